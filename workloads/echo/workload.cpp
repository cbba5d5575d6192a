#include "workload/workload.hpp"

namespace workload::echo {
namespace {

Json generate(const Draw& draw) {
  return Json::object({{"type", "echo"}, {"echo", "photo " + std::to_string(draw.number)}});
}

Violations check(const Settings&, const History& history) {
  Violations found;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    const Json& echoed = operation.reply["echo"];
    if (operation.outcome() != Outcome::ok || echoed == operation.request["echo"]) continue;
    found.push_back(rejecting(
        {"same-text", operation.name() + " returned " + echoed.brief(), *operation.returned, {i}}));
  }
  return found;
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "echo",
      .promises = {well_formed, available, {"same-text", "A reply repeats its request's text."}},
      .settings = {{"nodes", "1"}, {"settle_ms", "0"}},
      .reply_fields = {{"echo", "echo"}},
      .generate = generate,
      .check = check,
  };
}

}  // namespace workload::echo
