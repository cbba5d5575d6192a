// How long writes are unavailable when a lost disk is replaced.
#pragma once

#include <cstdint>
#include <string>

#include "cluster.hpp"

namespace bench {

/// Runs a cluster of its own. Throws Wrong if the new disk lacks a key afterward.
void show_new_disk(const std::string& program, const Setting& setting, std::uint32_t keys);

}  // namespace bench
