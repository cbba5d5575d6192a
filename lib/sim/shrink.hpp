// Reduces a failing plan to the few lines that the failure needs.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/plan.hpp"
#include "sim/run_result.hpp"

namespace sim {

/// A plan, and its run up to the first violation.
struct Failure {
  Plan plan;
  RunResult result;
};

using Accept = std::function<bool(const RunResult& result)>;

/// Runs each plan until its first violation, and no further than `until`. Returns the results in
/// order, up to the first that is accepted. Later plans may be tried at the same time.
using Trials = std::function<std::vector<RunResult>(const std::vector<Plan>& plans,
                                                    core::Instant until, const Accept& accept)>;

/// For a core in a child process, where an event takes tens of microseconds instead of one.
/// Starting a trial's nodes counts as `events_per_start` events.
void shrink_with_less_effort(std::uint64_t events = 200'000, std::uint64_t events_per_start = 0);

/// Drops the start of the run and deletes lines, as long as the same checker fails first and at
/// most 100 ms of simulated time later. The heal stays. The work is bounded by counting trials
/// and events, so the result is deterministic but not always minimal. `effort` scales the bounds.
Failure shrink(Failure failure, const Trials& trials, std::uint32_t effort);

}  // namespace sim
