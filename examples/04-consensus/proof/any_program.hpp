// The simulator of the cluster when its core may be any: AnyRaft::use() has said which.
#pragma once

#include <cstdint>
#include <string>

#include "sim/program.hpp"

namespace raft {

/// Judges the first `judged` of the five promises (promises.hpp); without the last no node crashes.
/// The first seeds are scripted scenarios (scripts.hpp).
/// `flags`: what a replay needs on its command line to run the same core.
sim::Program any_program(std::uint32_t judged, std::string flags);

}  // namespace raft
