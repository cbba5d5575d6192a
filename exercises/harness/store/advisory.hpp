// The store's advisory promises.
#pragma once

#include <span>
#include <string>

#include "sim/program.hpp"

namespace store {

/// With `--set nodes=1` among the `words`, checks immediate-reads while the disk is stalled.
/// Otherwise checks highest-version-wins: in each seed, a follower receives writes out of order.
sim::Program advisory(std::string flags, std::span<char* const> words);

}  // namespace store
