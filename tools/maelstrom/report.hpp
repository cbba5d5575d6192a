// The verdict of a run, and its explanation.
#pragma once

#include <string>
#include <vector>

#include "clients.hpp"
#include "figures.hpp"

namespace maelstrom {

inline constexpr workload::Promise mostly_available{"availability",
                                                    "The given share of the requests is served."};

/// What a run with these options is held to.
std::vector<workload::Promise> promises_for(const Options& options);

/// Completes `run.violations` and `run.notes`. Afterwards the history's replies are pruned.
void judge(const Options& options, const Figures& figures, Run& run);

/// About one screen, which ends with the verdict.
std::string report_of(const Options& options, const Figures& figures, const Run& run);

}  // namespace maelstrom
