// Scripted scenarios: the orders of events that expose the classic mistakes, and that random faults
// rarely produce.
#pragma once

#include "sim/program.hpp"

namespace raft {

/// Makes seeds 0 to 8 of `random` run the scripts instead, unless --set is given.
sim::Program with_scripts(const sim::Program& random);

}  // namespace raft
