// Scripted scenarios: the orders of events that expose the classic mistakes, and that random faults
// rarely produce.
#pragma once

#include <vector>

#include "sim/scripts.hpp"

namespace store {

/// Makes the first seeds of `random` run those scripts that fit the --set options. `more`
/// follow those that every core must pass.
sim::Program with_scripts(const sim::Program& random, const std::vector<sim::Script>& more = {});

}  // namespace store
