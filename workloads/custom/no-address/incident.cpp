// The requests, faults and checks of "Our name no longer resolves".
#include "../incident.hpp"

namespace workload::no_address {
namespace {

constexpr std::chrono::milliseconds plan_interval{500};
constexpr std::chrono::seconds max_lag{2};

Json generate(const Draw& draw) {
  return draw.role == "dns" ? Json::object({{"type", "resolve"}}) : Json();
}

/// A run without a pause has three late messages from one updater to the DNS server.
std::vector<ScriptedFault> script(const Settings& settings, core::Prng& prng) {
  std::vector<ScriptedFault> lines;
  if (settings.text("faults") != "none") return lines;
  const std::string link = "delay{from=" + std::to_string(prng.between(3, 4)) + " to=1";
  for (const std::int64_t first : {0, 5, 10}) {
    const std::string number = std::to_string(first + prng.between(0, 4));
    lines.push_back({{}, std::string(link).append(" lane=control number=" + number + " by=2s}")});
  }
  return lines;
}

std::int64_t newest_at(core::Instant at) {
  return 1 + std::max(at, core::Instant()).time_since_epoch() / plan_interval;
}

/// As the planner makes them: the four web servers take turns to be out of service.
Json servers_of(std::int64_t plan) {
  Json servers = Json::array();
  for (const std::int64_t server : {1, 2, 3, 4}) {
    if (server != plan % 4 + 1) servers.push(server);
  }
  return servers;
}

Verdict check(const History& history) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& lookup = history.operations[i];
    const std::int64_t plan = lookup.reply["plan"].integer();
    if (lookup.reply.type() != "resolved" || lookup.reply["servers"].items().empty()) {
      return rejecting(blame(history, "resolves", "the club's name resolved to no address", {i}));
    }
    if (plan > newest_at(end_of(lookup)) || lookup.reply["servers"] != servers_of(plan)) {
      return rejecting(
          blame(history, "resolves", "the club's name resolved to the wrong servers", {i}));
    }
  }
  std::int64_t previous = 0;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& lookup = history.operations[i];
    const std::int64_t expected = std::max(previous, newest_at(lookup.called - max_lag));
    previous = lookup.reply["plan"].integer();
    if (previous >= expected) continue;
    return blame(history, "follows-plans",
                 "a lookup returned plan " + std::to_string(previous) +
                     ", when it should have returned plan " + std::to_string(expected) +
                     " or a later one",
                 {i});
  }
  return {};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of incidents calls it
Workload define() {
  return incident(
      {.name = {},
       .promises = {{"resolves", "Every lookup returns the servers of a plan."},
                    {"follows-plans",
                     "The name follows the plans in order, and is at most 2 s behind."}},
       .settings = {{"nodes", "4"},
                    {"faults", "pause@updater:3s"},
                    {"episodes", "1"},
                    {"calm", "1"},
                    {"calm_below", "40"},
                    {"seconds", "7"},
                    {"settle_ms", "500"},
                    {"requests", "100"},
                    {"latency_ms", "20"}},
       .roles = {"dns", "planner", "updater"},
       .generate = generate,
       .final_requests =
           [](const Draw& draw) {
             return draw.role == "dns" ? std::vector{generate(draw)} : std::vector<Json>();
           },
       .check = {},
       .script = script},
      check);
}

}  // namespace workload::no_address
