#include "workload/sets.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace workload {
namespace {

class SetChecker {
 public:
  SetChecker(const SetNames& names, const Settings& settings, const History& history)
      : names_(names), settings_(settings), history_(history), operations_(history.operations) {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const Operation& add = operations_[i];
      if (add.request.type() != names.add) continue;
      std::size_t& best = adds_.emplace(add.request[names.element], i).first->second;
      if (operations_[best].outcome() == Outcome::failed) best = i;
    }
  }

  Violations run() {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const Operation& read = operations_[i];
      if (read.request.type() != "read" || read.outcome() != Outcome::ok) continue;
      const std::set<Json> seen = values_of(i);
      check_missing(i, seen);
      if (read.is_final) check_agreement(i, seen);
    }
    return found_;
  }

 private:
  void report(std::string_view promise, std::size_t read, const std::string& what,
              std::vector<std::size_t> others = {}) {
    const Operation& operation = operations_[read];
    others.push_back(read);
    core::Instant at;
    for (const std::size_t i : others) at = std::max(at, operations_[i].returned.value_or(at));
    found_.push_back({std::string(promise), operation.name() + " " + what, at, std::move(others)});
    // Of two reads that differ, either may be right. A value that is overdue was never passed on.
    const bool is_overdue = promise == "delivery" && !operation.is_final;
    if (promise != "agreement" && !is_overdue) found_.back().rejected_reply = read;
  }

  std::set<Json> values_of(std::size_t read) {
    std::set<Json> seen;
    for (const Json& value : operations_[read].reply[names_.elements].items()) {
      const auto add = adds_.find(value);
      if (add == adds_.end() || operations_[add->second].called > *operations_[read].returned) {
        report("integrity", read, "returned " + value.brief() + ", which no request had added");
      } else if (operations_[add->second].outcome() == Outcome::failed) {
        report("integrity", read, "returned " + value.brief() + ", whose request was rejected",
               {add->second});
      } else if (!seen.insert(value).second) {
        report("integrity", read, "returned " + value.brief() + " twice", {add->second});
      }
    }
    return seen;
  }

  /// Reports only the first value that the read should have had.
  void check_missing(std::size_t index, const std::set<Json>& seen) {
    const Operation& read = operations_[index];
    const core::Duration budget = settings_.milliseconds("max_latency_ms");
    if (!read.is_final && budget.count() == 0 && !history_.deadline) return;
    for (const auto& [value, number] : adds_) {
      const Operation& add = operations_[number];
      if (add.outcome() != Outcome::ok || seen.contains(value)) continue;
      const std::string lacks = "lacks " + value.brief() + ", which " + add.node;
      if (read.is_final) return report("delivery", index, lacks + " acknowledged", {number});
      if (read.called > history_.deadline_of(add)) {
        return report("delivery", index, lacks + " acknowledged, " + history_.deadline_text(),
                      {number});
      }
      if (budget.count() == 0 || read.called - add.called <= budget) continue;
      return report(latency_budget.name, index,
                    lacks + " was given over " + settings_.text("max_latency_ms") + " ms earlier",
                    {number});
    }
  }

  /// Of the values whose request has an unknown outcome, every node has the same.
  void check_agreement(std::size_t index, const std::set<Json>& seen) {
    if (!first_final_) first_final_ = {index, seen};
    const auto& [other, seen_there] = *first_final_;
    for (const auto& [value, number] : adds_) {
      if (operations_[number].outcome() == Outcome::ok) continue;
      if (seen.contains(value) == seen_there.contains(value)) continue;
      report("agreement", index,
             (seen.contains(value) ? "has " : "lacks ") + value.brief() + ", unlike the one at " +
                 operations_[other].node,
             {number, other});
      return;
    }
  }

  const SetNames& names_;
  const Settings& settings_;
  const History& history_;
  const std::vector<Operation>& operations_;
  std::map<Json, std::size_t> adds_;  // by value: the first request that may have added it
  std::optional<std::pair<std::size_t, std::set<Json>>> first_final_;
  Violations found_;
};

/// The age of the oldest value that any read lacked. A read that waits for a value lacks none, so
/// the time that a read takes counts too.
core::Duration spread_time(const SetNames& names, const History& history) {
  core::Duration longest{};
  for (const Operation& read : history.operations) {
    if (read.request.type() != "read" || read.outcome() != Outcome::ok) continue;
    longest = std::max(longest, *read.returned - read.called);
    const std::vector<Json>& values = read.reply[names.elements].items();
    const std::set<Json> seen(values.begin(), values.end());
    for (const Operation& add : history.operations) {
      if (read.called - add.called <= longest) break;
      if (add.request.type() != names.add || add.outcome() != Outcome::ok) continue;
      if (!seen.contains(add.request[names.element])) longest = read.called - add.called;
    }
  }
  return longest;
}

}  // namespace

Workload set_workload(const std::string& name, const SetNames& names) {
  const Json read = Json::object({{"type", "read"}});
  return {
      .name = name,
      .promises = {well_formed,
                   available,
                   progress,
                   {"integrity", "A read returns only values that were added, each once."},
                   {"delivery", "Every acknowledged value reaches every node in the end."},
                   {"agreement", "A value that reaches one node reaches all of them in the end."}},
      .reply_fields = {{"read", names.elements, Json::Kind::array}},
      .generate =
          [=](const Draw& draw) {
            // The first request adds 0, which a program may mistake for no value.
            const std::int64_t value = draw.number == 1 ? 0 : draw.number;
            const Json add = Json::object({{"type", names.add}, {names.element, value}});
            return draw.prng.below(2) == 0 || value == 0 ? add : read;
          },
      .final_requests = [=](const Draw&) { return std::vector{read}; },
      .check = [=](const Settings& settings,
                   const History& history) { return SetChecker(names, settings, history).run(); },
      .spread_time = [=](const History& history) { return spread_time(names, history); },
  };
}

}  // namespace workload
