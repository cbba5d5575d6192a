#include "node/node_support.hpp"
#include "workload/orders.hpp"

namespace workload::saga {
namespace {

constexpr std::int64_t opening_balance = 10;

struct Print {
  std::int64_t order = 0;
  LAB_FIELDS(Print, order)
};

/// Another company's service. It decides each order once, and cannot take a print back.
class Printer : public lab::Node {
 public:
  using Messages = std::variant<Print>;
  struct Result {
    std::int64_t order = 0;
    bool ok = false;
    LAB_FIELDS(Printed, order, ok)
  };

  void on_start() override { printed_ = load("printed", printed_); }
  void on_message(const std::string& sender, const Print& print) {
    const bool ok = printed_[print.order] = print.order % 3 != 0;
    save("printed", printed_);
    send(sender, Result{print.order, ok});
  }
  Json view() const override { return Json::object({{"printed", lab::to_json(printed_)}}); }

 private:
  std::map<std::int64_t, bool> printed_;  // false: declined
};

/// True if it was printed, false if it was declined, and null if the printer never got it.
const Json& fate_of(const History& history, const Operation& order) {
  return history.views.at("n3")["printed"][order.request["order"].dump()];
}

void check_member(const History& history, const std::vector<std::size_t>& orders, std::size_t last,
                  bool has_faults, Violations& found) {
  const std::string& member = history.operations[orders.front()].request["member"].text();
  const core::Instant at = *history.operations[last].returned;
  std::int64_t wanted = 0;
  for (const std::size_t i : orders) wanted += history.operations[i].request["price"].integer();
  std::int64_t cost = 0;
  for (const std::size_t i : orders) {
    const Operation& order = history.operations[i];
    const Json& fate = fate_of(history, order);
    if (fate == true) cost += order.request["price"].integer();
    const auto report = [&](const char* promise, const char* but) {
      found.push_back({promise, order.name() + " got " + order.reply.brief() + but, at, {i}});
    };
    if (order.outcome() == Outcome::unknown) continue;
    if (order.reply["accepted"] == true) {
      if (fate.is_null()) report("as-told", ", but never reached the printer");
    } else if (fate == true) {
      report("as-told", ", but was printed");
    } else if (!has_faults && fate.is_null() && wanted <= opening_balance) {
      report("fault-free", ", although the member had enough credits");
      found.back().rejected_reply = i;
    }
  }
  const Json& listed = history.operations[last].reply["balances"][member];
  const Json balance = listed.is_null() ? opening_balance : listed;
  if (cost <= opening_balance && balance == opening_balance - cost) return;
  std::string what = "member " + member + " began with " + std::to_string(opening_balance) +
                     " credits and got " +
                     (cost == 0 ? "no prints" : "prints that cost " + std::to_string(cost));
  if (cost <= opening_balance) {
    what += ", so should have " + std::to_string(opening_balance - cost) + ", but has " +
            balance.dump();
  }
  found.push_back({has_faults ? "paid-for" : "fault-free", what, at, orders});
  found.back().operations.push_back(last);
}

/// An order is late if the first message that the printer got for it was sent after its deadline.
void check_deadlines(const History& history, Violations& found) {
  if (!history.deadline) return;
  std::map<Json, core::Instant> sent_at;  // by order
  for (const Sent& sent : history.sent) {
    if (sent.to == "n3" && sent.has_arrived) sent_at.emplace(sent.body["order"], sent.at);
  }
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& order = history.operations[i];
    const core::Instant deadline = history.deadline_of(order);
    const core::Instant at = sent_at.emplace(order.request["order"], history.end).first->second;
    if (order.reply["accepted"] != true || at <= deadline) continue;
    const std::string what = " was accepted, but had not reached the printer ";
    found.push_back({"as-told",
                     order.name() + what + history.deadline_text(),
                     deadline + core::Duration(1),
                     {i}});
  }
}

Violations check(const Settings& settings, const History& history) {
  const auto last = final_read(history, "n2");
  Violations found;
  check_deadlines(history, found);
  if (!last || !history.views.contains("n3")) return found;
  std::map<Json, std::vector<std::size_t>> members;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (one.request.type() == "order" && !one.is_final) members[one.request["member"]].push_back(i);
    if (!one.is_final || one.reply["accepted"] != false) continue;
    const char* although = " was rejected, although it was affordable and the faults were over";
    found.push_back(rejecting({"progress", one.name() + although, history.end, {i}}));
  }
  for (const auto& [member, orders] : members) {
    check_member(history, orders, *last, settings.text("faults") != "none", found);
  }
  return found;
}

/// A member places about three orders in a row, and can afford about two.
Json generate(const Draw& draw) {
  if (draw.role != "shop") return {};
  const std::int64_t member = (draw.number + draw.prng.between(3, 6)) / 3;
  constexpr std::int64_t first_final = 1'000'000;  // the order after the faults is a new member's
  const std::string name = draw.number < first_final
                               ? "m" + std::to_string(member)
                               : "guest" + std::to_string(draw.number - first_final);
  return Json::object({{"type", "order"},
                       {"order", draw.number},
                       {"member", name},
                       {"price", draw.prng.between(2, 7)}});
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return order_workload(
      {.name = "saga",
       .promises = {well_formed,
                    progress,
                    available,
                    {"as-told", "An accepted order reaches the printer, and no other is printed."},
                    {"fault-free", "Without faults, members get what they can afford, and pay."},
                    {"paid-for", "In the end, members have paid for exactly their prints."}},
       .roles = {"shop", "credits", "printer"},
       .reply_fields = {{"order", "accepted", Json::Kind::boolean},
                        {"read", "balances", Json::Kind::object}},
       .generate = generate,
       .check = check,
       .reads_views = true,
       .reads_messages = true,
       .services = [](lab::Protocol& protocol) { protocol.add<Printer>("printer"); }},
      {"credits"});
}

}  // namespace workload::saga
