// The few operations that show why a history is not linearizable.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "check/linearizability.hpp"
#include "check/operation.hpp"

namespace check {

/// Their numbers in the history, by time of call, but for the last one: the first answer that no
/// order explains. Nothing else is needed to see it, however the others are taken.
using Offence = std::vector<std::uint64_t>;

template <Model M>
class OffenceSearch {
 public:
  /// `history` is of one object, is not linearizable, and must outlive the search.
  explicit OffenceSearch(const History<M>& history) : initial_(space_.number_of(M::initial())) {
    for (const Operation<M>& operation : history) {
      if (operation.returned) matter_.push_back(steps_.size());
      steps_.push_back(space_.add(operation));
      candidates_.push_back(steps_.back());
    }
    std::ranges::stable_sort(matter_, {}, [&](std::uint64_t i) { return *steps_[i].returned; });
  }

  /// Finds the first answer that no order explains, and returns whether that was decided within
  /// `bounds`. If not, last() may be a later answer. `progress` is that of the failed search.
  bool locate(const Progress& progress, const Bounds& bounds) {
    const auto returned = [&](std::uint64_t i) { return *steps_[i].returned; };
    const auto first = matter_.begin();
    // A history that goes on after a bad one is bad, so the first bad one is found by halving.
    // Usually it ends with the operation that blocked the search, which two checks confirm.
    auto good = std::ranges::lower_bound(matter_, progress.reached, {}, returned);
    auto bad = matter_.end();
    const auto guess = std::ranges::upper_bound(matter_, progress.blocked, {}, returned);
    bool is_decided = true;
    while (bad - good > 1) {
      auto middle = good + (bad - good) / 2;
      if (good < guess && guess <= bad) middle = guess < bad ? guess : guess - 1;
      const Verdict verdict = check(weakened({first, middle}), bounds);
      (verdict == Verdict::not_linearizable ? bad : good) = middle;
      if (good == middle) is_decided = verdict == Verdict::linearizable;
    }
    matter_.erase(bad, matter_.end());
    return is_decided;
  }

  std::uint64_t last() const { return matter_.back(); }

  /// After locate(). What is undecided within `bounds` is kept.
  Offence shrink(const Bounds& bounds) {
    for (const std::int64_t size : {32, 256, 1'024}) {  // of a long history, only the end is tried
      if (matter_.size() > most_steps) keep_if_bad({matter_.end() - size, matter_.end()}, bounds);
    }
    if (matter_.size() <= most_steps) drop_what_does_not_matter(bounds);
    Offence offence = matter_;
    std::ranges::stable_sort(offence, {}, [&](std::uint64_t i) {
      return i == last() ? core::Instant::max() : steps_[i].called;
    });
    return offence;
  }

 private:
  /// For shrinking, because a search slows down with every pending operation.
  static constexpr std::uint64_t most_steps = 4'096;

  /// The history in which only the operations of `certain` are known to have happened. The others
  /// may have, at any time after their calls.
  std::vector<Step> weakened(const std::vector<std::uint64_t>& certain) const {
    std::vector<bool> is_certain(steps_.size());
    for (const std::uint64_t i : certain) is_certain[i] = true;
    std::vector<Step> steps;
    for (Step step : candidates_) {
      if (!is_certain[step.operation]) step.returned.reset();
      if (step.called <= *steps_[certain.back()].returned) steps.push_back(step);
    }
    return steps;
  }

  Verdict check(std::vector<Step> steps, const Bounds& bounds) {
    if (!bounds.allows_more()) return Verdict::undecided;
    return Search(space_, std::move(steps), initial_).run(bounds);
  }

  void keep_if_bad(std::vector<std::uint64_t> fewer, const Bounds& bounds) {
    std::vector<Step> steps = without_idle(space_, weakened(fewer));
    if (steps.size() > most_steps || check(steps, bounds) != Verdict::not_linearizable) return;
    matter_ = std::move(fewer);
    candidates_ = std::move(steps);
  }

  /// Leaves out half of them, a quarter, ... and at last one by one, but for the last.
  void drop_what_does_not_matter(const Bounds& bounds) {
    for (std::uint64_t size = matter_.size() / 2; size > 0; size /= 2) {
      for (std::uint64_t end = matter_.size() - 1; end > 0 && bounds.allows_more();) {
        const std::uint64_t begin = end > size ? end - size : 0;
        std::vector<std::uint64_t> fewer = matter_;
        fewer.erase(fewer.begin() + static_cast<std::int64_t>(begin),
                    fewer.begin() + static_cast<std::int64_t>(end));
        keep_if_bad(std::move(fewer), bounds);
        end = begin;
      }
    }
  }

  StateSpace<M> space_;
  StateId initial_;
  std::vector<Step> steps_;            // of the whole history
  std::vector<Step> candidates_;       // those that the answers of matter_ can depend on
  std::vector<std::uint64_t> matter_;  // by time of return
};

/// Of one object that is not linearizable. What is undecided within `bounds` is kept.
template <Model M>
Offence find_offence(const History<M>& history, const Bounds& bounds = {}) {
  OffenceSearch<M> search(history);
  search.locate(check_object<M>(history, bounds).progress, bounds);
  return search.shrink(bounds);
}

}  // namespace check
