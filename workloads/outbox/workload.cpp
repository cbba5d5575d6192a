#include <algorithm>
#include <set>

#include "workload/orders.hpp"

namespace workload::outbox {
namespace {

std::string counted(std::int64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

/// Orders have no IDs that clients can see, so this compares counts.
void check_photo(const History& history, const Json& photo, std::size_t shop, std::size_t printer,
                 const std::string& backlog, Violations& found) {
  const auto copies = [&](std::size_t read) {
    return std::ranges::count(history.operations[read].reply["photos"].items(), photo);
  };
  std::vector<std::size_t> shown{shop, printer};
  std::int64_t acknowledged = 0;
  std::int64_t possible = 0;
  std::size_t fullest = printer;  // a print cannot be taken back
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (one.node == "n2" && copies(i) > copies(fullest)) fullest = i;
    if (one.request["photo"] != photo) continue;
    shown.push_back(i);
    acknowledged += one.outcome() == Outcome::ok ? 1 : 0;
    possible += one.outcome() != Outcome::failed ? 1 : 0;
  }
  shown.push_back(fullest);
  const auto report = [&](const char* promise, const std::string& but) {
    const std::string has = "the shop ends with " + counted(copies(shop), "order");
    found.push_back(
        {promise, has + " for photo " + photo.dump() + ", but " + but,
         std::max(*history.operations[shop].returned, *history.operations[printer].returned),
         shown});
    found.back().about = Json::object({{"photo", photo}});
  };
  if (copies(shop) < acknowledged)
    report("recorded", "acknowledged " + std::to_string(acknowledged));
  if (copies(shop) > possible) report("recorded", "members placed " + std::to_string(possible));
  const std::string made = "the printer made " + counted(copies(fullest), "print");
  if (copies(printer) < copies(shop)) {
    report("printed", "the printer lists " + counted(copies(printer), "print") + backlog);
  }
  if (copies(fullest) > copies(shop)) report(copies(shop) == 0 ? "ordered" : "printed-once", made);
}

/// Reports the first read of the printer that lacks a print which was due before that read.
void check_deadlines(const History& history, Violations& found) {
  const std::vector<Operation>& all = history.operations;
  for (std::size_t read = 0; history.deadline && read < all.size(); ++read) {
    if (all[read].node != "n2" || all[read].is_final || all[read].outcome() != Outcome::ok)
      continue;
    const std::vector<Json>& photos = all[read].reply["photos"].items();
    std::multiset<Json> prints(photos.begin(), photos.end());
    for (std::size_t i = 0; i < read; ++i) {
      const bool is_order = all[i].request.type() == "order" && all[i].outcome() == Outcome::ok;
      if (!is_order || all[read].called <= history.deadline_of(all[i])) continue;
      if (prints.extract(all[i].request["photo"])) continue;
      const std::string what = all[i].name() + " was still not printed " + history.deadline_text();
      return found.push_back({"printed", what, *all[read].returned, {i, read}});
    }
  }
}

Violations check(const Settings& settings, const History& history) {
  const auto shop = final_read(history, "n1");
  const auto printer = final_read(history, "n2");
  Violations found;
  check_stays_listed(history, "n2", "photos", "printed", found);
  check_deadlines(history, found);
  if (!shop || !printer) return found;
  std::set<Json> photos;
  for (const Operation& one : history.operations) {
    if (one.request.type() == "order") photos.insert(one.request["photo"]);
    photos.insert(one.reply["photos"].items().begin(), one.reply["photos"].items().end());
  }
  const auto listed = [&](std::size_t read) {
    return std::ssize(history.operations[read].reply["photos"].items());
  };
  const std::int64_t waiting = listed(*shop) - listed(*printer);
  std::string backlog = ". The deadline is " +
                        std::to_string(settings.number("settle_ms") / 1'000) +
                        " s after the faults end";
  if (waiting > 1) backlog += ", and " + counted(waiting, "order") + " were still waiting then";
  for (const Json& photo : photos) check_photo(history, photo, *shop, *printer, backlog, found);
  return found;
}

/// Some photos are ordered more than once, so a photo does not identify an order.
Json generate(const Draw& draw) {
  if (draw.role == "printer") {
    return draw.prng.below(8) == 0 ? Json::object({{"type", "read"}}) : Json();
  }
  return Json::object({{"type", "order"}, {"photo", draw.number + draw.prng.between(0, 1)}});
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return order_workload(
      {.name = "outbox",
       .promises = {well_formed,
                    progress,
                    available,
                    {"recorded", "The shop lists every acknowledged order, and invents none."},
                    {"printed", "Every order is printed in the end, and a print stays listed."},
                    {"ordered", "No photo is printed unless the shop has an order for it."},
                    {"printed-once", "No photo is printed more often than it was ordered."}},
       .roles = {"shop", "printer"},
       .reply_fields = {{"read", "photos", Json::Kind::array}},
       .generate = generate,
       .check = check},
      {"shop", "printer"});
}

}  // namespace workload::outbox
