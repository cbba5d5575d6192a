#include "workload/orders.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>

namespace workload {
namespace {

std::multiset<Json> items_of(const Operation& read, const char* field) {
  const std::vector<Json>& items = read.reply[field].items();
  return {items.begin(), items.end()};
}

}  // namespace

Workload order_workload(Workload workload, const std::vector<std::string>& readers) {
  // The budget also gives some seeds no faults, and in those, orders must succeed.
  const std::string nodes = std::to_string(workload.roles.size());
  workload.settings = {{"nodes", nodes, {nodes}},
                       {"requests", "60"},
                       {"in_flight", "4"},
                       {"settle_ms", "15000"},
                       {"max_messages_per_op", "20"},
                       {"calm_below", "20"},
                       {"steady", "15"},
                       {"idle_seconds", "120"}};
  workload.final_requests = [readers, generate = workload.generate](const Draw& draw) {
    const bool reads = std::ranges::count(readers, draw.role) > 0;
    if (!reads && draw.role != "shop") return std::vector<Json>();
    return std::vector{reads ? Json::object({{"type", "read"}}) : generate(draw)};
  };
  return workload;
}

std::optional<std::size_t> final_read(const History& history, const std::string& node) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& read = history.operations[i];
    if (read.is_final && read.node == node && read.outcome() == Outcome::ok) return i;
  }
  return std::nullopt;
}

void check_stays_listed(const History& history, const std::string& node, const char* field,
                        const char* promise, Violations& found) {
  const std::vector<Operation>& all = history.operations;
  std::vector<std::size_t> reads;
  for (std::size_t late = 0; late < all.size(); ++late) {
    if (all[late].node != node || all[late].outcome() != Outcome::ok) continue;
    const auto is_before = [&](std::size_t i) { return *all[i].returned < all[late].called; };
    const auto early = std::ranges::find_if(reads | std::views::reverse, is_before);
    std::vector<Json> gone;
    if (early != reads.rend()) {
      std::ranges::set_difference(items_of(all[*early], field), items_of(all[late], field),
                                  std::back_inserter(gone));
    }
    if (!gone.empty()) {
      const std::string what = node + " had listed " + gone.front().dump() + " in " + field +
                               ", but a later read got " + all[late].reply[field].brief();
      return found.push_back(rejecting({promise, what, *all[late].returned, {*early, late}}));
    }
    reads.push_back(late);
  }
}

}  // namespace workload
