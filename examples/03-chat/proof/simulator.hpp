#pragma once

#include "sim/program.hpp"

namespace chat {

/// Like Definition::simulator(), but for a selected core that has all the features of the shipped
/// one: it adds small limits, lost and restored disks, and the scripts for them.
sim::Program full_simulator();

}  // namespace chat
