#include "workload/workload.hpp"

#include <algorithm>
#include <map>

namespace workload::unique_ids {
namespace {

Json generate(const Draw&) { return Json::object({{"type", "generate"}}); }

Violations check(const Settings&, const History& history) {
  Violations found;
  std::map<Json, std::size_t> first;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    if (operation.outcome() != Outcome::ok) continue;
    const auto [entry, is_new] = first.emplace(operation.reply["id"], i);
    if (is_new) continue;
    const Operation& other = history.operations[entry->second];
    found.push_back(rejecting(
        {"unique",
         other.name() + " and " + operation.name() + " both returned " + entry->first.brief(),
         std::max(*other.returned, *operation.returned),
         {entry->second, i}},
        other.returned > operation.returned ? entry->second : i));
  }
  return found;
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "unique-ids",
      .promises = {well_formed,
                   available,
                   progress,
                   {"unique", "No two requests get the same ID."}},
      .settings = {{"nodes", "3"}, {"settle_ms", "0"}, {"requests", "300"}, {"in_flight", "4"}},
      .reply_fields = {{"generate", "id"}},
      .generate = generate,
      .final_requests = [](const Draw& draw) { return std::vector{generate(draw)}; },
      .check = check,
  };
}

}  // namespace workload::unique_ids
