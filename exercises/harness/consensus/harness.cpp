#include "harness.hpp"

#include "system.hpp"

exercise::Harness exercise::harness() { return harness_of<raft::Definition>(); }
