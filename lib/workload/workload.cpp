#include "workload/workload.hpp"

#include <algorithm>
#include <set>

namespace workload {
namespace {

bool lists(const Workload& workload, const Promise& promise) {
  return std::ranges::count(workload.promises, promise.name, &Promise::name) > 0;
}

/// Empty if the reply is well-formed.
std::string defect_of(const Workload& workload, const Operation& operation) {
  const Json& reply = operation.reply;
  if (reply.type() == "error") return reply["code"].is_integer() ? "" : "has no numeric code";
  const std::string& type = operation.request.type();
  if (reply.type() != type + "_ok") return "is not of type " + type + "_ok";
  for (const auto& [request, field, kind] : workload.reply_fields) {
    if (request != type) continue;
    if (std::ranges::count(reply.keys(), field) == 0) return "lacks the field " + field;
    if (kind && reply[field].kind() != *kind) return "has the wrong type of value in " + field;
  }
  return "";
}

void remove_malformed(const Workload& workload, History& history, Violations& found) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    Operation& operation = history.operations[i];
    const std::string defect = operation.returned ? defect_of(workload, operation) : "";
    if (defect.empty()) continue;
    found.push_back(
        rejecting({std::string(well_formed.name),
                   operation.name() + " got " + operation.reply.brief() + ", which " + defect,
                   *operation.returned,
                   {i}}));
    operation.reply = {};
    operation.returned.reset();
    operation.is_excused = true;
  }
}

void check_available(const Workload& workload, const Settings& settings, const History& history,
                     Violations& found) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    if (operation.is_excused || workload.is_served(operation)) continue;
    const std::string got = operation.returned
                                ? operation.reply.brief()
                                : "no reply within " + settings.text("timeout_ms") + " ms";
    found.push_back(rejecting(
        {std::string(available.name),
         operation.name() + " got " + got + ", although the node was running",
         operation.returned.value_or(operation.called + settings.milliseconds("timeout_ms")),
         {i}}));
  }
}

/// Whether the node was running, and no fault came within a client's timeout of the call.
bool had_fair_chance(const Settings& settings, const History& history, const Operation& operation) {
  const core::Duration margin = settings.milliseconds("timeout_ms");
  return !operation.is_excused && std::ranges::none_of(history.faults, [&](const Interval& fault) {
    return fault.from - margin <= operation.called && operation.called - margin <= fault.to;
  });
}

void check_served(const Workload& workload, const Settings& settings, const History& history,
                  std::size_t enough_attempts, Violations& found) {
  const bool needs_each = workload.serves_every_kind || settings.number("serve_each_type") > 0;
  std::map<std::string, std::vector<std::size_t>> kinds;  // the operations of each
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Json& request = history.operations[i].request;
    const std::string kind = workload.kind_of ? workload.kind_of(request) : request.type();
    kinds[needs_each ? kind : "request"].push_back(i);
  }
  const auto is_evidence = [&](std::size_t i) {
    const Operation& one = history.operations[i];
    return needs_each ? workload.is_served(one) : one.outcome() == Outcome::ok;
  };
  for (auto& [kind, attempts] : kinds) {
    if (std::ranges::any_of(attempts, is_evidence)) continue;
    const std::size_t made = attempts.size();
    std::erase_if(attempts, [&](std::size_t i) {
      return !had_fair_chance(settings, history, history.operations[i]);
    });
    if (attempts.size() < enough_attempts) continue;
    const Operation& example = history.operations[attempts.front()];
    found.push_back({std::string(served.name),
                     "no " + kind + " succeeded (0 of " + std::to_string(made) +
                         "), which leaves nothing to check; for example, " + example.name() +
                         " got " + (example.returned ? example.reply.brief() : "no reply"),
                     history.end,
                     {attempts.front()}});
  }
}

void check_latency(const Settings& settings, const History& history, Violations& found) {
  const core::Duration most = settings.milliseconds("max_latency_ms");
  for (std::size_t i = 0; most.count() > 0 && i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    if (operation.returned.value_or(history.end) - operation.called <= most) continue;
    found.push_back(
        {std::string(latency_budget.name),
         operation.name() + " took longer than " + settings.text("max_latency_ms") + " ms",
         operation.returned.value_or(operation.called + most + core::Duration(1)),
         {i}});
  }
}

void check_messages(const Settings& settings, const History& history, Violations& found) {
  const std::uint64_t most = settings.number("max_messages_per_op");
  const std::uint64_t operations = history.operations.size();
  // A plan with only a few requests must not fail because of its heartbeats.
  const std::uint64_t counted = std::max<std::uint64_t>(operations, settings.number("requests"));
  if (most == 0 || !history.is_complete || history.messages <= most * counted) return;
  found.push_back({std::string(message_budget.name),
                   "the nodes sent " + std::to_string(history.messages) +
                       " messages; the budget is " + std::to_string(most * counted) +
                       ", which is " + std::to_string(most) + " for each of " +
                       std::to_string(counted) + " requests",
                   history.end});
}

void check_storage(const Settings& settings, const History& history, Violations& found) {
  const std::uint64_t most = settings.number("max_stored_bytes");
  for (const auto& [node, bytes] : history.stored_bytes) {
    if (most == 0 || !history.is_complete || bytes <= most) continue;
    found.push_back({std::string(storage_budget.name),
                     node + " ends with " + std::to_string(bytes) +
                         " bytes of saved keys and values; the budget is " + std::to_string(most),
                     history.end});
  }
}

}  // namespace

std::vector<Promise> promises_of(const Workload& workload, const Settings& settings) {
  std::vector<Promise> promises = workload.promises;
  if (settings.number("max_messages_per_op") > 0) promises.push_back(message_budget);
  if (settings.number("max_latency_ms") > 0) promises.push_back(latency_budget);
  if (settings.number("max_stored_bytes") > 0) promises.push_back(storage_budget);
  return promises;
}

Violations judge(const Workload& workload, const Settings& settings, History history,
                 std::size_t enough_attempts) {
  Violations found;
  if (lists(workload, well_formed)) remove_malformed(workload, history, found);
  if (lists(workload, available)) check_available(workload, settings, history, found);
  for (Violation& one : workload.check(settings, history)) found.push_back(std::move(one));
  if (settings.text("faults") == "none") {
    check_latency(settings, history, found);
    check_messages(settings, history, found);
  } else {
    std::erase_if(found, [](const Violation& one) { return one.promise == latency_budget.name; });
  }
  check_storage(settings, history, found);
  if (history.is_complete) check_served(workload, settings, history, enough_attempts, found);
  std::ranges::stable_sort(found, {}, &Violation::at);
  std::set<std::string> broken;
  std::erase_if(found, [&](const Violation& one) { return !broken.insert(one.promise).second; });
  return found;
}

}  // namespace workload
