// Scripted scenarios: the orders of events that expose the classic mistakes, and that random faults
// rarely produce.
#pragma once

#include "sim/program.hpp"

namespace store {

/// Makes the first seeds of `random` run those scripts that fit the --set options.
sim::Program with_scripts(const sim::Program& random);

}  // namespace store
