// Adds the README's procedure for replacing a disk to random runs: one node loses its disk or is
// restored from a backup, and then all nodes restart with --new-cluster while faults continue.
#pragma once

#include "sim/program.hpp"
#include "sim/system.hpp"

namespace store {

/// Leaves out what the procedure does not cover, such as a second damaged disk.
void prepare_for_rebootstrap(sim::Cluster& cluster);

/// Adds the procedure to the plans of `random` that have the option new_cluster=1.
sim::Program with_rebootstrap(const sim::Program& random);

}  // namespace store
