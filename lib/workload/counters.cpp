#include "workload/counters.hpp"

#include <algorithm>

namespace workload {
namespace {

/// 0 for anything but an add that may have taken effect. Plans may be written by hand, so it is
/// limited to what no sum can overflow with.
std::int64_t delta_of(const Operation& operation) {
  constexpr std::int64_t most = std::int64_t{1} << 40;
  const bool counts = operation.request.type() == "add" && operation.outcome() != Outcome::failed;
  return counts ? std::clamp(operation.request["delta"].integer(), -most, most) : 0;
}

/// Both ends are included.
struct Range {
  std::int64_t least = 0;
  std::int64_t most = 0;

  bool contains(std::int64_t value) const { return least <= value && value <= most; }
};

/// For each n, the least and the most that adds among the first n operations can sum to.
std::vector<Range> bounds_of(const History& history) {
  std::vector<Range> bounds(1);
  for (const Operation& add : history.operations) {
    Range next = bounds.back();
    const std::int64_t delta = delta_of(add);
    (delta < 0 ? next.least : next.most) += delta;
    bounds.push_back(next);
  }
  return bounds;
}

/// The sorted ranges, and the same moved by `delta`. Sums soon lie side by side, so few remain.
std::vector<Range> with_optional(const std::vector<Range>& sums, std::int64_t delta) {
  std::vector<Range> all = sums;
  for (const auto& [least, most] : sums) all.push_back({least + delta, most + delta});
  std::ranges::stable_sort(all, {}, &Range::least);
  std::vector<Range> merged;
  for (const Range& range : all) {
    if (merged.empty() || merged.back().most + 1 < range.least) merged.push_back(range);
    merged.back().most = std::max(merged.back().most, range.most);
  }
  return merged;
}

struct Totals {
  std::int64_t acknowledged = 0;
  bool has_unknown_adds = false;
  std::vector<Range> extras{Range()};  // the sum of each subset of the adds with an unknown outcome

  bool allow(std::int64_t value) const {
    return std::ranges::any_of(extras,
                               [&](Range one) { return one.contains(value - acknowledged); });
  }
};

Totals totals_of(const History& history) {
  Totals totals;
  for (const Operation& add : history.operations) {
    const std::int64_t delta = delta_of(add);
    if (add.outcome() == Outcome::ok) {
      totals.acknowledged += delta;
    } else if (delta != 0) {
      totals.has_unknown_adds = true;
      totals.extras = with_optional(totals.extras, delta);
    }
  }
  return totals;
}

/// A sum does not say which add is wrong. This is the last one before the read that is as large as
/// the error, or else the last of all.
std::optional<std::size_t> suspect_of(const History& history, const Operation& read,
                                      std::int64_t expected) {
  const std::int64_t value = read.reply["value"].integer();
  std::optional<std::size_t> last;
  for (std::size_t i = history.operations.size(); i-- > 0;) {
    const std::int64_t delta = delta_of(history.operations[i]);
    if (delta == 0 || history.operations[i].called > *read.returned) continue;
    if (value == expected + delta || value == expected - delta) return i;
    last = last.value_or(i);
  }
  return last;
}

Violations check_counter(const Settings&, const History& history) {
  Violations found;
  const std::vector<Range> bounds = bounds_of(history);
  const Totals totals = totals_of(history);
  std::optional<std::size_t> first_final;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& read = history.operations[i];
    if (read.request.type() != "read" || read.outcome() != Outcome::ok) continue;
    const std::int64_t value = read.reply["value"].integer();
    const auto report = [&](const char* promise, const std::string& why, std::int64_t expected) {
      const auto is_earlier = [&](const Violation& one) {
        return one.promise == promise && one.at <= *read.returned;
      };
      if (std::ranges::any_of(found, is_earlier)) return false;  // the search for a suspect is slow
      found.push_back(
          rejecting({promise,
                     read.name() + " returned " + std::to_string(value) + ", but " + why,
                     *read.returned,
                     {i}}));
      if (const auto add = suspect_of(history, read, expected))
        found.back().operations.push_back(*add);
      return true;
    };
    const auto later =
        std::ranges::upper_bound(history.operations, *read.returned, {}, &Operation::called);
    const Range allowed = bounds[static_cast<std::size_t>(later - history.operations.begin())];
    if (!allowed.contains(value)) {
      report("in-bounds",
             "the adds so far allow only " + std::to_string(allowed.least) + " to " +
                 std::to_string(allowed.most),
             std::clamp(value, allowed.least, allowed.most));
    } else if (read.is_final && !totals.allow(value)) {
      report("total",
             "the acknowledged adds sum to " + std::to_string(totals.acknowledged) +
                 (totals.has_unknown_adds
                      ? ", and those with an unknown outcome do not explain the difference"
                      : ""),
             totals.acknowledged);
    } else if (read.is_final) {
      first_final = first_final.value_or(i);
      const Operation& other = history.operations[*first_final];
      const std::int64_t theirs = other.reply["value"].integer();
      if (theirs == value) continue;
      if (!report("agreement", "the one at " + other.node + " returned " + std::to_string(theirs),
                  theirs))
        continue;
      found.back().at = std::max(*read.returned, *other.returned);
      found.back().operations.push_back(*first_final);
    }
  }
  return found;
}

}  // namespace

Workload counter_workload(const std::string& name, std::int64_t least_delta) {
  const Json read = Json::object({{"type", "read"}});
  return {
      .name = name,
      .promises = {well_formed,
                   available,
                   progress,
                   {"in-bounds", "A read never counts an add twice, or before it was made."},
                   {"total", "In the end, every node has counted every acknowledged add once."},
                   {"agreement", "In the end, all nodes return the same value."}},
      .settings = {{"nodes", "3"}},
      .reply_fields = {{"read", "value", Json::Kind::integer}},
      .generate =
          [=](const Draw& draw) {
            if (draw.prng.below(3) == 0) return Json(read);
            return Json::object({{"type", "add"}, {"delta", draw.prng.between(least_delta, 9)}});
          },
      .final_requests = [=](const Draw&) { return std::vector{read}; },
      .check = check_counter,
  };
}

}  // namespace workload
