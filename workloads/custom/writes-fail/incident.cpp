// The requests, faults and checks of "All nodes are up, but writes fail".
#include "../incident.hpp"

#include <map>
#include <set>

namespace workload::writes_fail {
namespace {

using core::Instant;
using Indexes = std::vector<std::size_t>;

constexpr std::size_t servers = 3;
constexpr std::chrono::milliseconds disk_time{500};  // until an acknowledged write is on the disk
constexpr std::chrono::seconds max_outage{3};
constexpr std::chrono::seconds recent{1};  // a failed write shows for so long that all would fail
constexpr std::size_t max_moves = 2;       // for each fault

bool is_written(const Operation& write) { return write.reply.type() == "written"; }

/// Too long a time in which `running` servers kept rejecting these writes.
Verdict check_outage(const History& history, const Indexes& writes, std::size_t running) {
  std::map<std::string, Instant> failed_at;
  std::optional<std::size_t> first;
  for (const std::size_t index : writes) {
    const Operation& write = history.operations[index];
    failed_at[write.node] = write.called;
    if (is_written(write)) failed_at.clear();
    std::erase_if(failed_at, [&](const auto& one) { return write.called - one.second > recent; });
    if (failed_at.size() < running) {
      first.reset();
      continue;
    }
    first = first.value_or(index);
    const Instant began = history.operations[*first].called;
    const auto is_early = [&](const auto& one) { return one.second - began <= max_outage; };
    if (std::ranges::any_of(failed_at, is_early)) continue;
    const bool are_all_up = running == servers;
    return blame(history, are_all_up ? "no-outage" : "survives-crash",
                 "every write from " + ms_text(began.time_since_epoch()) + " to " +
                     ms_text(write.called.time_since_epoch()) + " failed, although " +
                     (are_all_up ? "all" : "two") + " servers were up",
                 {*first, index});
  }
  return {};
}

Verdict check_outages(const History& history, const Indexes& writes) {
  if (Verdict found = check_outage(history, writes, servers)) return found;
  for (const Interval& fault : history.faults) {
    Indexes during = writes;
    std::erase_if(during, [&](std::size_t i) {
      return history.operations[i].called <= fault.from || history.operations[i].called >= fault.to;
    });
    std::set<std::string> running;
    for (const std::size_t i : during) running.insert(history.operations[i].node);
    if (running.size() == servers) continue;
    if (Verdict found = check_outage(history, during, servers - 1)) return found;
  }
  return {};
}

/// Each pair of consecutive acknowledgments that came from different servers.
std::vector<std::pair<std::size_t, std::size_t>> moves_in(const History& history, Indexes writes) {
  const std::vector<Operation>& all = history.operations;
  std::erase_if(writes, [&](std::size_t i) { return !is_written(all[i]); });
  std::ranges::stable_sort(writes, {}, [&](std::size_t i) { return end_of(all[i]); });
  std::vector<std::pair<std::size_t, std::size_t>> moves;
  for (std::size_t i = 1; i < writes.size(); ++i) {
    if (all[writes[i - 1]].node != all[writes[i]].node)
      moves.emplace_back(writes[i - 1], writes[i]);
  }
  return moves;
}

Verdict check(const History& history) {
  const std::vector<Operation>& all = history.operations;
  Indexes writes(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) writes[i] = i;
  const auto moves = moves_in(history, writes);
  for (const auto& [before, after] : moves) {
    const core::Duration gap = end_of(all[after]) - end_of(all[before]);
    if (gap >= disk_time) continue;
    return rejecting(blame(history, "one-writer",
                           all[before].node + " and " + all[after].node +
                               " acknowledged writes only " + ms_text(gap) + " apart",
                           {before, after}));
  }
  if (Verdict found = check_outages(history, writes)) return found;
  std::map<Instant, Indexes> by_fault;  // by the start of the latest fault
  for (const auto& [before, after] : moves) {
    Instant latest;
    for (const Interval& fault : history.faults) {
      if (fault.from <= all[after].called) latest = std::max(latest, fault.from);
    }
    by_fault[latest].push_back(after);
    if (by_fault[latest].size() <= max_moves) continue;
    return blame(history, "few-interruptions",
                 "writes stopped and moved to another server 3 times after " +
                     ms_text(latest.time_since_epoch()),
                 by_fault[latest]);
  }
  return {};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of incidents calls it
Workload define() {
  return incident(
      {.name = {},
       .promises =
           {{"no-outage", "While all servers run, writes never fail for more than 3 s."},
            {"survives-crash", "While one server is down, writes never fail for more than 3 s."},
            {"one-writer", "Two servers never acknowledge writes within 500 ms of each other."},
            {"few-interruptions", "One fault moves the writes to another server at most twice."}},
       .settings = {{"nodes", "3"},
                    {"faults", "bridge:5s-7s,one-way:5s-7s,crash:5s-7s,partition:5s-7s"},
                    {"exclusive", "crash,partition,one-way,bridge"},
                    {"apart_ms", "2000"},
                    {"seconds", "9"},
                    {"requests", "130"},
                    {"latency_ms", "5"},
                    {"timeout_ms", "300"},
                    {"settle_ms", "0"}},
       .roles = {"server"},
       .generate =
           [](const Draw& draw) {
             return Json::object({{"type", "write"}, {"photo", draw.number}});
           },
       .check = {}},
      check);
}

}  // namespace workload::writes_fail
