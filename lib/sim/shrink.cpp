#include "sim/shrink.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <utility>

#include "sim/workers.hpp"

namespace sim {
namespace {

struct Budget {
  std::uint64_t events = 1'500'000;
  std::uint64_t events_per_start = 0;

  /// In events. A run that died reports none, although it may have taken seconds to time out.
  std::uint64_t cost_of(const RunResult& run) const {
    if (run.checker == "hang") return events / 4;
    if (run.checker == "core") return events / 32;
    return events_per_start + run.events;
  }
};

Budget& budget() {
  static Budget current;
  return current;
}

/// The plan from `start` on, moved to time 0. Faults that were in effect then are kept.
Plan starting_at(const Plan& plan, core::Duration start) {
  Plan rest = plan;
  rest.lines.clear();
  for (Line line : plan.lines) {
    const core::Duration missed = start - line.at.time_since_epoch();
    line.at = core::Instant(std::max(-missed, core::Duration(0)));
    const auto remains = [&](auto& action) {
      if constexpr (requires { action.lasts; }) return (action.lasts -= missed) > core::Duration(0);
      return false;
    };
    if (missed <= core::Duration(0) || std::visit(remains, line.action)) rest.lines.push_back(line);
  }
  return rest;
}

class Shrinker {
 public:
  Shrinker(Failure failure, const Trials& trials, std::uint32_t effort)
      : best_(std::move(failure)), run_(trials), effort_(effort), seed_(best_.plan.seed) {
    if (!has_died(best_.result)) until_ = core::Instant(best_.result.simulated + max_delay);
    drop_later_lines();
  }

  /// Deleting a line shifts the timing of all that follows, so a failure that depends on timing
  /// keeps lines that do not cause it. Under another seed, it may not need them.
  Failure run() {
    while (shorten()) {
    }
    for (std::uint32_t round = 0; round <= max_reseeds * effort_ && size() > few_lines; ++round) {
      halve(few_lines, round == 0 ? best_.plan.seed : ++seed_);
      if (round == 0) delete_kinds();
    }
    halve(size(), best_.plan.seed);
    while (sweep(1, best_.plan.seed)) {
    }
    return std::move(best_);
  }

 private:
  // Without this limit a failure moves into the work after the heal: fewer lines, but a longer run.
  static constexpr core::Duration max_delay = std::chrono::milliseconds(100);
  static constexpr core::Duration short_run = std::chrono::seconds(1);
  static constexpr std::uint64_t max_trials = 500;
  static constexpr std::size_t max_batch = 8;
  static constexpr std::uint32_t max_reseeds = 6;
  static constexpr std::ptrdiff_t few_lines = 8;

  /// Not counting the heal, which is the last line.
  std::ptrdiff_t size() const { return std::ssize(best_.plan.lines) - 1; }

  /// A checker may date a violation earlier than its cause, so the shorter plan must be run too.
  void drop_later_lines() {
    if (has_died(best_.result)) return;
    Plan plan = best_.plan;
    const core::Instant violation(best_.result.simulated);
    const auto later = std::ranges::upper_bound(plan.lines, violation, {}, &Line::at);
    if (plan.lines.end() - later < 2) return;
    plan.lines.erase(later, plan.lines.end() - 1);
    const RunResult result = run_({plan}, until_, [](const RunResult&) { return true; }).back();
    if (still_fails(result, until_)) best_ = {std::move(plan), result};
  }

  bool still_fails(const RunResult& result, core::Instant until) const {
    return result.checker == best_.result.checker && core::Instant(result.simulated) <= until;
  }

  /// Tries only the last sixteenth of the run, then an eighth and so on, each under several seeds.
  /// These trials are cheap, and a success makes all later ones cheap too.
  bool shorten() {
    const core::Duration length =
        std::min(best_.result.simulated, best_.plan.lines.back().at.time_since_epoch());
    for (std::size_t parts = 16; parts > 1 && length > short_run && size() > few_lines;
         parts /= 2) {
      const core::Duration start = length - length / static_cast<int>(parts);
      std::vector<Plan> plans(std::min(parts, max_batch), starting_at(best_.plan, start));
      for (Plan& plan : plans) plan.seed = ++seed_;
      if (try_each(plans, until_ - start).second) return true;
    }
    return false;
  }

  /// Tries to delete all faults of one kind.
  void delete_kinds() {
    std::set<std::size_t> kinds;
    for (const Line& line : best_.plan.lines) kinds.insert(line.action.index());
    kinds.erase(best_.plan.lines.back().action.index());
    for (auto next = kinds.begin(); next != kinds.end() && size() > few_lines;) {
      std::vector<Plan> plans;
      for (auto kind = next; kind != kinds.end() && plans.size() < max_batch; ++kind) {
        std::erase_if(plans.emplace_back(best_.plan).lines,
                      [&](const Line& line) { return line.action.index() == *kind; });
      }
      std::advance(next, try_each(plans, until_).first);
    }
  }

  /// Tries to delete halves, then quarters, and so on, in at most `groups` groups of two or more.
  void halve(std::ptrdiff_t groups, std::uint64_t seed) {
    for (std::ptrdiff_t chunk = size(); chunk > 1 && chunk * groups >= size();
         chunk = (std::min(chunk, size()) + 1) / 2) {
      sweep(chunk, seed);
    }
  }

  /// Tries to delete each group of `chunk` lines. Returns whether any was deleted.
  bool sweep(std::ptrdiff_t chunk, std::uint64_t seed) {
    const std::ptrdiff_t before = size();
    for (std::ptrdiff_t end = before; end > 0; end = std::min(end, size())) {
      std::vector<Plan> plans;
      for (std::ptrdiff_t at = end; at > 0 && plans.size() < max_batch; at -= chunk) {
        Plan& plan = plans.emplace_back(best_.plan);
        plan.seed = seed;
        const auto first = plan.lines.begin();
        plan.lines.erase(first + std::max<std::ptrdiff_t>(0, at - chunk), first + at);
      }
      end -= chunk * try_each(plans, until_).first;
    }
    return size() < before;
  }

  /// Keeps the first plan that still fails. Returns how many are done with, and whether one did.
  std::pair<std::ptrdiff_t, bool> try_each(const std::vector<Plan>& plans, core::Instant until) {
    if (trials_ >= max_trials * effort_ || events_ >= budget().events * effort_) {
      return {std::ssize(plans), false};
    }
    const std::vector<RunResult> results =
        run_(plans, until, [&](const RunResult& result) { return still_fails(result, until); });
    trials_ += results.size();
    for (const RunResult& result : results) events_ += budget().cost_of(result);
    const bool is_found = still_fails(results.back(), until);
    if (is_found) {
      best_ = {plans[results.size() - 1], results.back()};
      until_ = until;
      drop_later_lines();
    }
    return {std::ssize(results), is_found};
  }

  Failure best_;
  const Trials& run_;
  std::uint32_t effort_;
  core::Instant until_ = core::Instant::max();
  std::uint64_t seed_;  // the last that was tried
  std::uint64_t trials_ = 0;
  std::uint64_t events_ = 0;
};

}  // namespace

void shrink_with_less_effort(std::uint64_t events, std::uint64_t events_per_start) {
  budget() = {events, events_per_start};
}

Failure shrink(Failure failure, const Trials& trials, std::uint32_t effort) {
  return Shrinker(std::move(failure), trials, effort).run();
}

}  // namespace sim
