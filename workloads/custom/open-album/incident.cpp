// The requests, faults and checks of "A stranger can open my album".
#include "../incident.hpp"

#include <array>
#include <map>

namespace workload::open_album {
namespace {

constexpr std::array members{"Ann", "Bob", "Pat"};
constexpr std::array titles{"owls",  "herons",  "wrens", "cranes", "lakes", "peaks",
                            "huts",  "sunsets", "ferns", "foxes",  "boats", "barns",
                            "dunes", "swans",   "moths", "roses"};
constexpr std::chrono::seconds reply_time{1};  // how long a member waits
constexpr std::chrono::seconds quiet_time{3};  // how long the system may take to recover

Json request_of(const char* type, const Draw& draw) {
  return Json::object({{"type", type}, {"member", members.at(draw.prng.below(members.size()))}});
}

/// No title repeats, so a title identifies its owner.
Json generate(const Draw& draw) {
  if (draw.role != "web_server") return {};
  if (draw.number % 2 == 1) return request_of("open", draw);
  const auto album = static_cast<std::size_t>(draw.number / 2);
  const std::size_t round = album / titles.size();
  Json request = request_of("create", draw);
  request.add("title", titles.at(album % titles.size()) +
                           (round == 0 ? "" : " " + std::to_string(round + 1)));
  return request;
}

Verdict check_owners(const History& history, std::size_t opening) {
  const std::vector<Operation>& all = history.operations;
  const std::string& member = all[opening].request["member"].text();
  for (const Json& title : all[opening].reply["titles"].items()) {
    std::vector<std::size_t> blamed;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].request["title"] == title) blamed.push_back(i);
    }
    const auto is_own = [&](std::size_t i) { return all[i].request["member"] == member; };
    if (std::ranges::any_of(blamed, is_own)) continue;
    blamed.push_back(opening);
    std::string what = member + " can open the album " + title.dump();
    return rejecting(
        blame(history, "own-albums", what.append(", which is not " + member + "'s"), blamed));
  }
  return {};
}

Verdict check_complete(const History& history, std::size_t opening) {
  const Operation& opened = history.operations[opening];
  const core::Instant since = opened.called - quiet_time;
  if (has_fault(history, since, opened.called + reply_time)) return {};
  std::map<Json, std::ptrdiff_t> due;  // a plan may repeat a title
  for (std::size_t i = 0; i < opening; ++i) {
    const Operation& one = history.operations[i];
    const Json& title = one.request["title"];
    const bool is_due = one.request["member"] == opened.request["member"] &&
                        one.reply.type() == "created" && end_of(one) <= since;
    if (!is_due || std::ranges::count(opened.reply["titles"].items(), title) >= ++due[title])
      continue;
    const std::string what = one.request["member"].text() + "'s album " + title.dump() + " is gone";
    return rejecting(blame(history, "complete", what, {i, opening}));
  }
  return {};
}

Verdict check(const History& history) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (one.reply.type() == "opened") {
      if (Verdict found = check_owners(history, i)) return found;
      if (Verdict found = check_complete(history, i)) return found;
      continue;
    }
    const auto begins_meanwhile = [&](const Interval& fault) {
      // A request that is sent just after a crash does not know of it yet.
      const core::Duration network = std::chrono::milliseconds(5);
      return one.called - network <= fault.from && fault.from <= one.called + reply_time;
    };
    if (one.request.type() == "create" && one.reply.type() == "created") continue;
    if (std::ranges::any_of(history.faults, begins_meanwhile)) continue;
    const std::string& member = one.request["member"].text();
    return blame(history, "responsive",
                 "a request of " + member + " did not succeed within a second", {i});
  }
  return {};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of incidents calls it
Workload define() {
  return incident(
      {.name = {},
       .promises = {{"own-albums", "A member sees only their own albums."},
                    {"responsive",
                     "Every request succeeds within a second, unless a fault begins in that "
                     "second."},
                    {"complete",
                     "After three seconds without a fault, a member sees all the albums that they "
                     "created before."}},
       .settings = {{"nodes", "4"},
                    {"faults", "crash@database,pause@database,crash@web_server,bridge@database"},
                    {"exclusive", "crash,pause"},
                    {"apart_ms", "1000"},
                    {"flood", "2000"},
                    {"latency_ms", "10"},
                    {"seconds", "6"},
                    {"requests", "32"},
                    {"clients", "5"},
                    {"in_flight", "4"}},
       .roles = {"web_server", "database", "database", "access_list"},
       .generate = generate,
       .final_requests =
           [](const Draw& draw) {
             if (draw.role != "web_server") return std::vector<Json>();
             std::vector<Json> openings;
             for (const char* member : members) {
               openings.push_back(Json::object({{"type", "open"}, {"member", member}}));
             }
             return openings;
           },
       .check = {}},
      check);
}

}  // namespace workload::open_album
