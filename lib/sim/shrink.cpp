#include "sim/shrink.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace sim {
namespace {

class Shrinker {
 public:
  Shrinker(Failure failure, const Trial& trial)
      : best_(std::move(failure)), trial_(trial), until_(best_.result.simulated + max_delay) {}

  Failure run() {
    const auto& lines = best_.plan.lines;
    const core::Instant violation(best_.result.simulated);
    try_without(std::ranges::upper_bound(lines, violation, {}, &Line::at) - lines.begin(), size());
    for (std::ptrdiff_t chunk = size(); chunk > 1; chunk = (std::min(chunk, size()) + 1) / 2) {
      sweep(chunk);
    }
    while (sweep(1)) {
    }
    return std::move(best_);
  }

 private:
  // Without this limit a failure moves into the work after the heal: fewer lines, but a longer run.
  static constexpr core::Duration max_delay = std::chrono::milliseconds(100);
  static constexpr std::uint64_t max_trials = 500;
  static constexpr std::uint64_t max_events = 600'000;

  /// Not counting the heal, which is the last line.
  std::ptrdiff_t size() const { return std::ssize(best_.plan.lines) - 1; }

  /// Tries to delete each group of `chunk` lines. Returns whether any was deleted.
  bool sweep(std::ptrdiff_t chunk) {
    const std::ptrdiff_t before = size();
    for (std::ptrdiff_t end = before; end > 0; end -= chunk) {
      try_without(std::max<std::ptrdiff_t>(0, end - chunk), end);
    }
    return size() < before;
  }

  void try_without(std::ptrdiff_t begin, std::ptrdiff_t end) {
    if (begin >= end || trials_ >= max_trials || events_ >= max_events) return;
    Plan plan = best_.plan;
    plan.lines.erase(plan.lines.begin() + begin, plan.lines.begin() + end);
    RunResult result = trial_(plan, until_);
    ++trials_;
    events_ += result.events;
    if (result.checker != best_.result.checker || core::Instant(result.simulated) > until_) return;
    best_ = {std::move(plan), std::move(result)};
  }

  Failure best_;
  const Trial& trial_;
  core::Instant until_;
  std::uint64_t trials_ = 0;
  std::uint64_t events_ = 0;
};

}  // namespace

Failure shrink(Failure failure, const Trial& trial) {
  return Shrinker(std::move(failure), trial).run();
}

}  // namespace sim
