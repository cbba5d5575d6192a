#include "generic/statement.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "generic/plans.hpp"
#include "generic/sweep.hpp"
#include "node/fields.hpp"

namespace generic {
namespace {

std::string plural_of(sim::Fault kind) {
  using sim::Fault;
  static const std::map<Fault, std::string> names{
      {Fault::crash, "crashes"},
      {Fault::pause, "pauses"},
      {Fault::clock_rate, "clock drift of up to 5%"},
      {Fault::clock_jump, "jumps of the wall clock in both directions"},
      {Fault::cut, "broken client connections"},
      {Fault::loss, "message loss"},
      {Fault::duplicate, "late duplicates"},
      {Fault::reorder, "message delays"},
      {Fault::partition, "partitions"},
      {Fault::one_way, "one-way partitions"},
      {Fault::bridge, "broken links"}};
  return names.at(kind);
}

/// What a fault hits.
std::string target_of(const DeclaredFault& fault) {
  using sim::Fault;
  if (fault.kind == Fault::cut) return "clients";
  if (fault.role.empty()) {
    const bool hits_a_node =
        fault.kind == Fault::crash || fault.kind == Fault::pause || untimed_faults.has(fault.kind);
    return hits_a_node ? "any node" : "the network";
  }
  std::string role = fault.role;
  std::ranges::replace(role, '_', ' ');
  if (fault.kind == Fault::bridge) return "between the " + role + " nodes";
  return (fault.nodes.size() == 1 ? "the " : "any ") + role + " node";
}

std::string length_text(core::Duration length) {
  const std::int64_t ms = length / std::chrono::milliseconds(1);
  return ms % 1'000 == 0 ? std::to_string(ms / 1'000) + " s" : std::to_string(ms) + " ms";
}

std::string timing_of(const DeclaredFault& fault) {
  if (untimed_faults.has(fault.kind)) return "at any time";
  if (!fault.limit) return "for any length of time";
  const bool has_least = fault.least > core::Duration(0);
  return "for " + (has_least ? length_text(fault.least) : "up") + " to " +
         length_text(*fault.limit);
}

std::string list_of(const std::vector<std::string>& items) {
  std::string list;
  for (std::size_t i = 0; i < items.size(); ++i) {
    list += (i == 0 ? "" : i + 1 == items.size() ? " and " : ", ") + items[i];
  }
  return list;
}

/// The names of the timed kinds, or of the exclusive ones among them.
std::vector<std::string> kinds_of(const Sweep& sweep, bool only_exclusive) {
  std::vector<std::string> kinds;
  for (const DeclaredFault& fault : sweep.targets()) {
    const bool is_new = std::ranges::count(kinds, plural_of(fault.kind)) == 0;
    if (is_new && (!only_exclusive || sweep.is_exclusive(fault.kind))) {
      kinds.push_back(plural_of(fault.kind));
    }
  }
  return kinds;
}

/// In Markdown, for the exercise's page. Faults with the same timing and target share a row.
std::string table_of(const Sweep& sweep) {
  using Row = std::pair<bool, std::string>;  // the untimed faults come last
  std::map<Row, std::vector<std::string>> rows;
  for (const DeclaredFault& fault : sweep.model().declared()) {
    const bool is_swept = std::ranges::count(sweep.targets(), fault.kind, &DeclaredFault::kind) > 0;
    if (!is_swept && !untimed_faults.has(fault.kind)) continue;  // the cluster is too small for it
    const Row row{untimed_faults.has(fault.kind), target_of(fault) + " | " + timing_of(fault)};
    rows[row].push_back(plural_of(fault.kind));
  }
  if (rows.empty()) return "";
  std::string text = "| what can go wrong | where | when |\n|---|---|---|";
  for (const auto& [row, kinds] : rows) text += "\n| " + list_of(kinds) + " | " + row.second + " |";
  const std::vector<std::string> exclusive = kinds_of(sweep, true);
  if (exclusive.empty()) return text;
  const bool are_all = exclusive == kinds_of(sweep, false);
  return text + (are_all ? "\n\nThese faults" : "\n\nThe " + list_of(exclusive)) +
         " come one at a time, at least " + length_text(sweep.settings().milliseconds("apart_ms")) +
         " apart.";
}

/// Claims no more than the sweep does.
std::string summary_of(const Sweep& sweep) {
  if (sweep.targets().empty()) return "";
  const auto is_limited = [](const DeclaredFault& fault) { return fault.limit.has_value(); };
  const bool has_a_limit = std::ranges::any_of(sweep.targets(), is_limited);
  const std::string longest = std::to_string(longest_fault.count()) + " minutes";
  std::string lengths = "lasting up to " + (has_a_limit ? "their limits" : longest);
  if (has_a_limit && !std::ranges::all_of(sweep.targets(), is_limited)) {
    lengths += ", or up to " + longest + " if they have none";
  }
  return "The runs had " + list_of(kinds_of(sweep, false)) + ", " + lengths +
         ". They are a sample, not a proof.";
}

}  // namespace

std::expected<lab::Json, std::string> statement_of(const workload::Workload& workload,
                                                   const workload::Settings& settings) {
  const auto model = faults_of(workload, settings);
  if (!model) return std::unexpected(model.error());
  const std::vector<std::string> roles = roles_of(workload, settings);
  const Sweep sweep(*model, settings, roles);
  lab::Json named = lab::Json::object();
  for (const workload::Setting& setting : settings.all()) named.add(setting.name, setting.value);
  return lab::Json::object({{"statement", table_of(sweep)},
                            {"tried", summary_of(sweep)},
                            {"first_seed", first_sweep_seed},
                            {"seeds", sweep.size()},
                            {"roles", lab::to_json(roles)},
                            {"settings", named}});
}

}  // namespace generic
