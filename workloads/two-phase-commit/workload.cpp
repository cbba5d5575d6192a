#include <algorithm>
#include <array>
#include <chrono>

#include "workload/orders.hpp"

namespace workload::two_phase_commit {
namespace {

bool lists(const Operation& read, const char* field, const Json& order) {
  return std::ranges::count(read.reply[field].items(), order) > 0;
}

/// Whether another order was in progress, or had committed with the same credit or frame.
bool had_rival(const History& history, const Operation& order) {
  return std::ranges::any_of(history.operations, [&](const Operation& other) {
    if (&other == &order || other.node != "n1" || other.called > *order.returned) return false;
    const bool shares = other.request["credit"] == order.request["credit"] ||
                        other.request["frame"] == order.request["frame"];
    return (shares && other.reply["committed"] == true) ||
           other.returned.value_or(history.end) + std::chrono::milliseconds(250) > order.called;
  });
}

/// `finals` are the final reads of the credits and of the stock.
void check_order(const History& history, std::size_t index,
                 const std::array<std::size_t, 2>& finals, Violations& found) {
  const std::vector<Operation>& all = history.operations;
  const Json& order = all[index].request["order"];
  const auto report = [&](const char* promise, const std::string& what, std::size_t witness) {
    found.push_back({promise,
                     "order " + order.dump() + " " + what,
                     std::max(*all[finals[0]].returned, *all[finals[1]].returned),
                     {index, witness, finals[0], finals[1]}});
    found.back().about = Json::object({{"order", order}});
  };
  for (const std::size_t last : finals) {
    const std::string& at = all[last].node;
    const bool is_committed = lists(all[last], "committed", order);
    if (lists(all[last], "prepared", order)) {
      return report("resolved", "is still prepared at " + at + " at the end", last);
    }
    for (std::size_t i = 0; !is_committed && i < all.size(); ++i) {
      if (!lists(all[i], "committed", order)) continue;
      report("atomic", "was committed at " + all[i].node + ", but " + at + " ends without it", i);
    }
    if (all[index].outcome() != Outcome::unknown &&
        (all[index].reply["committed"] == true) != is_committed) {
      const char* end = is_committed ? " has committed it" : " ends without it";
      report("atomic", "got " + all[index].reply.brief() + ", but " + at + end, last);
    }
    const std::string item = all[last].node == "n2" ? "credit" : "frame";
    for (std::size_t i = 0; is_committed && i < index; ++i) {
      const Json& other = all[i].request;
      if (other[item] != all[index].request[item]) continue;
      if (!lists(all[last], "committed", other["order"])) continue;
      report("sold-once",
             "and order " + other["order"].dump() + " both got " + item + " " + other[item].dump(),
             i);
    }
  }
}

/// Its frame is new, and its credit is free unless an earlier order has committed with it.
void check_last_order(const History& history, std::size_t index, const Operation& credits,
                      Violations& found) {
  const Operation& last = history.operations[index];
  const auto took_credit = [&](const Operation& other) {
    return !other.is_final && other.request["credit"] == last.request["credit"] &&
           lists(credits, "committed", other.request["order"]);
  };
  if (last.reply["committed"] != false) return;
  if (std::ranges::any_of(history.operations, took_credit)) return;
  found.push_back(
      rejecting({"progress",
                 last.name() + " was aborted, although its items were free and the faults over",
                 history.end,
                 {index}}));
}

/// Reports the first read that lists an order as prepared after that order's deadline.
void check_deadlines(const History& history, Violations& found) {
  const std::vector<Operation>& all = history.operations;
  for (std::size_t read = 0; history.deadline && read < all.size(); ++read) {
    for (std::size_t i = 0; !all[read].is_final && i < read; ++i) {
      const Json& order = all[i].request["order"];
      if (all[i].request.type() != "order" || !lists(all[read], "prepared", order)) continue;
      if (all[read].called <= history.deadline_of(all[i])) continue;
      const std::string what = "order " + order.dump() + " was still prepared at " +
                               all[read].node + " " + history.deadline_text();
      return found.push_back({"resolved", what, *all[read].returned, {i, read}});
    }
  }
}

/// Reports the first read that lacks an order which the shop had already called committed. The
/// final reads are left to check_order().
void check_held(const History& history, Violations& found) {
  const std::vector<Operation>& all = history.operations;
  for (std::size_t index = 0; index < all.size(); ++index) {
    const Operation& read = all[index];
    if (read.request.type() != "read" || read.outcome() != Outcome::ok || read.is_final) continue;
    for (std::size_t i = 0; i < index; ++i) {
      if (all[i].reply["committed"] != true || *all[i].returned >= read.called) continue;
      const Json& order = all[i].request["order"];
      if (lists(read, "prepared", order) || lists(read, "committed", order)) continue;
      const std::string what = "order " + order.dump() + " got " + all[i].reply.brief() +
                               ", but a later read at " + read.node +
                               " lists it as neither prepared nor committed";
      found.push_back({"atomic", what, *read.returned, {i, index}});
      found.back().about = Json::object({{"order", order}});
      return;
    }
  }
}

Violations check(const Settings& settings, const History& history) {
  const auto credits = final_read(history, "n2");
  const auto stock = final_read(history, "n3");
  Violations found;
  for (const char* at : {"n2", "n3"}) check_stays_listed(history, at, "committed", "atomic", found);
  check_held(history, found);
  check_deadlines(history, found);
  for (std::size_t i = 0; credits && stock && i < history.operations.size(); ++i) {
    const Operation& order = history.operations[i];
    if (order.request.type() != "order") continue;
    if (order.is_final) {
      check_last_order(history, i, history.operations[*credits], found);
      continue;
    }
    check_order(history, i, {*credits, *stock}, found);
    if (settings.text("faults") != "none" || order.reply["committed"] == true) continue;
    if (order.returned && had_rival(history, order)) continue;
    const std::string got = order.returned ? order.reply.brief() + ", although its items were free"
                                           : "no reply, although nothing had failed";
    found.push_back(rejecting({"fault-free", order.name() + " got " + got, history.end, {i}}));
  }
  return found;
}

/// Orders that are close in time often want the same credit or the same frame. The last one wants
/// an old credit, which a participant may have failed to release.
Json generate(const Draw& draw) {
  if (draw.role != "shop") {
    return draw.prng.below(8) == 0 ? Json::object({{"type", "read"}}) : Json();
  }
  const bool is_last = draw.number >= 1'000'000;
  const std::int64_t near = is_last ? draw.prng.between(1, 60) : draw.number;
  return Json::object({{"type", "order"},
                       {"order", draw.number},
                       {"credit", 100 + near + draw.prng.between(0, 3)},
                       {"frame", 200 + draw.number + draw.prng.between(0, 3)}});
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return order_workload(
      {.name = "two-phase-commit",
       .promises =
           {well_formed,
            progress,
            {"fault-free", "Without faults, every order is served, and commits if it can."},
            {"atomic",
             "An order commits for good at both services or at neither, as its reply says."},
            {"sold-once", "No credit and no frame goes to two committed orders."},
            {"resolved", "Once the faults end, no order stays prepared."}},
       .roles = {"shop", "credits", "stock"},
       .reply_fields = {{"order", "committed", Json::Kind::boolean},
                        {"read", "committed", Json::Kind::array},
                        {"read", "prepared", Json::Kind::array}},
       .generate = generate,
       .check = check},
      {"credits", "stock"});
}

}  // namespace workload::two_phase_commit
