// The requests, faults and checks of "I see someone else's page".
#include "../incident.hpp"

#include <array>
#include <set>

namespace workload::wrong_page {
namespace {

constexpr std::array members{"Ann", "Bob", "Eve", "Kim", "Pat"};
constexpr std::size_t max_connections = 10;
constexpr std::chrono::seconds margin{1};  // a request this close to a fault may fail

Json generate(const Draw& draw) {
  if (draw.role != "web_server") return {};
  const char* member = members.at(draw.prng.below(members.size()));
  return Json::object({{"type", "profile"}, {"member", member}});
}

Verdict check_request(const History& history, std::size_t index,
                      const std::set<std::string>& pages) {
  const Operation& one = history.operations[index];
  const std::string& member = one.request["member"].text();
  if (!one.returned) {
    return blame(history, "answered", member + " got no reply within a second", {index});
  }
  if (one.reply.type() == "page") {
    const std::string& text = one.reply["text"].text();
    if (pages.contains(text) && text.starts_with(member + ":")) return {};
    return rejecting(
        blame(history, "own-page", member + " was shown the page \"" + text + "\"", {index}));
  }
  if (has_fault(history, one.called - margin, one.called + margin)) return {};
  return rejecting(
      blame(history, "page-loads", member + " got no page, although all was well", {index}));
}

Verdict check(const History& history) {
  std::set<std::string> pages;
  std::set<std::int64_t> connections;
  core::Instant last_opened;
  for (const Sent& sent : history.sent) {
    if (sent.from != "n2") continue;
    pages.insert(sent.body["text"].text());
    if (connections.insert(sent.body["connection"].integer()).second) last_opened = sent.at;
  }
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    if (Verdict found = check_request(history, i, pages)) return found;
  }
  if (connections.size() <= max_connections || !history.faults.empty()) return {};
  return Violation{"economical",
                   "the web server used " + std::to_string(connections.size()) +
                       " connections in a run without faults",
                   last_opened};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of incidents calls it
Workload define() {
  return incident(
      {.name = {},
       .promises = {{"own-page", "A member sees only their own page."},
                    {"answered", "Every request gets a page or an error within a second."},
                    {"page-loads",
                     "A request gets a page, unless a fault comes within a second of it."},
                    budget("economical", "A run without faults uses at most 10 connections.")},
       .settings = {{"nodes", "2"},
                    {"faults", "pause@cache"},
                    {"calm", "1"},
                    {"ordered", "1"},
                    {"latency_ms", "10"},
                    {"seconds", "6"},
                    {"requests", "30"},
                    {"in_flight", "3"}},
       .roles = {"web_server", "cache"},
       .generate = generate,
       .final_requests =
           [](const Draw& draw) {
             return draw.role == "web_server" ? std::vector{generate(draw)} : std::vector<Json>();
           },
       .check = {},
       .reads_messages = true},
      check);
}

}  // namespace workload::wrong_page
