// Reduces a failing plan to the few lines that the failure needs.
#pragma once

#include <functional>

#include "sim/plan.hpp"
#include "sim/run_result.hpp"

namespace sim {

/// A plan, and its run up to the first violation.
struct Failure {
  Plan plan;
  RunResult result;
};

/// Runs a plan until its first violation, and no further than `until`.
using Trial = std::function<RunResult(const Plan& plan, core::Instant until)>;

/// Deletes lines as long as the same checker fails first, and at most 100 ms of simulated time
/// later than in the original. The heal stays. The effort is bounded by counting trials and events,
/// so the result is deterministic but not always minimal.
Failure shrink(Failure failure, const Trial& trial);

}  // namespace sim
