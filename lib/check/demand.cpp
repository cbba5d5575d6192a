#include "check/demand.hpp"

#include <algorithm>
#include <ranges>

namespace check {

namespace {

constexpr core::Instant never = core::Instant::max();
// Beyond it a change counts as read, where looking for it in states takes time.
constexpr std::uint64_t most_listed = 500;

std::vector<Index> by_call(const std::vector<Step>& steps) {
  std::vector<Index> order;
  for (Index i = 0; i < steps.size(); ++i) order.push_back(i);
  std::ranges::stable_sort(order, {}, [&](Index i) { return steps[i].called; });
  return order;
}

}  // namespace

Demand::Demand(const Space& space, const std::vector<Step>& steps, bool is_plain)
    : space_(space),
      steps_(steps),
      is_plain_(is_plain),
      taken_(steps.size()),
      readers_(steps.size()) {
  StateId states = 0;
  for (const Step& step : steps) {
    if (step.needs != no_state) states = std::max(states, step.needs + 1);
    if (step.leaves != no_state) states = std::max(states, step.leaves + 1);
  }
  must_find_.resize(states);
  needed_until_.resize(states, core::Instant::min());
  sources_.resize(states);
  core::Instant last = core::Instant::min();
  for (const Index i : by_call(steps)) {
    const Step& step = steps[i];
    if (step.needs != no_state) {
      needers_.push_back(i);
      last = std::max(last, step.returned.value_or(never));
      returned_by_then_.push_back(last);
      if (!step.is_pending()) {
        ++must_find_[step.needs];
        needed_until_[step.needs] = std::max(needed_until_[step.needs], *step.returned);
      }
    }
    if (step.leaves != no_state && !step.reads) ++sources_[step.leaves];
  }
  const std::vector<core::Instant> until = horizons();
  for (Index i = 0; i < steps.size(); ++i) {
    if (!steps[i].reads) readers_[i] = candidates(i, until[i]);
  }
}

/// Of each operation: when the first of those returns that were called after its return and leave
/// nothing of it.
std::vector<core::Instant> Demand::horizons() const {
  std::vector<core::Instant> horizons(steps_.size(), never);
  const std::vector<Index> order = by_call(steps_);
  std::vector<Index> by_return;
  for (const Index i : order) {
    if (!steps_[i].is_pending()) by_return.push_back(i);
  }
  std::ranges::stable_sort(by_return, {}, [&](Index i) { return *steps_[i].returned; });
  auto later = order.rbegin();
  core::Instant earliest = never;
  for (const Index i : by_return | std::views::reverse) {
    for (; later != order.rend() && steps_[*later].called > *steps_[i].returned; ++later) {
      const Step& step = steps_[*later];
      if (step.replaces() && !step.is_pending()) earliest = std::min(earliest, *step.returned);
    }
    horizons[i] = earliest;
  }
  return horizons;
}

Demand::Readers Demand::candidates(Index change, core::Instant horizon) const {
  // All before this one returned before the call of `change`.
  const auto first = std::ranges::lower_bound(returned_by_then_, steps_[change].called);
  const auto last =
      std::ranges::upper_bound(needers_, horizon, {}, [&](Index i) { return steps_[i].called; });
  const auto next = static_cast<std::uint64_t>(first - returned_by_then_.begin());
  const auto end = static_cast<std::uint64_t>(last - needers_.begin());
  return {{}, next, end, !space_.has_hints() || (!is_plain_ && end > next + most_listed)};
}

bool Demand::find_next_reader(Index change, core::Instant until) const {
  const Step& step = steps_[change];
  Readers& readers = readers_[change];
  while (readers.next < readers.end && steps_[needers_[readers.next]].called <= until) {
    const Index needer = needers_[readers.next++];
    if (needer == change) continue;
    const StateId needs = steps_[needer].needs;
    if (is_plain_ ? needs == step.leaves : space_.shows(step.operation, needs)) {
      readers.found.push_back(needer);
      return true;
    }
  }
  return false;
}

void Demand::take(Index operation) {
  const Step& step = steps_[operation];
  taken_[operation] = true;
  if (step.needs != no_state && !step.is_pending()) --must_find_[step.needs];
  if (step.leaves != no_state && !step.reads) --sources_[step.leaves];
}

void Demand::put_back(Index operation) {
  const Step& step = steps_[operation];
  taken_[operation] = false;
  if (step.needs != no_state && !step.is_pending()) ++must_find_[step.needs];
  if (step.leaves != no_state && !step.reads) ++sources_[step.leaves];
}

bool Demand::is_read(Index change, core::Instant until) const {
  const Readers& readers = readers_[change];
  if (readers.are_many) return true;
  for (std::uint64_t i = 0; i < readers.found.size() || find_next_reader(change, until); ++i) {
    const Index reader = readers.found[i];
    if (steps_[reader].called > until) return false;
    if (!taken_[reader]) return true;
  }
  return false;
}

bool Demand::is_lost(StateId state) const {
  return state < must_find_.size() && must_find_[state] > 0 && sources_[state] == 0;
}

}  // namespace check
