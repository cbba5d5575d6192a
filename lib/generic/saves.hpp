// A handler's saves in the log. A write should fit a segment of the simulated disk, so large saves
// are spread over several, and count only once the last of them is durable.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/contract.hpp"
#include "generic/protocol.hpp"

namespace generic {

using Write = core::Write<Protocol>;

/// `write` itself, or its parts, numbered from its `seq` on.
std::vector<Write> split(Write write);

/// Whether it completes a handler's saves.
bool is_last_part(const Write& write);

/// What is saved after these writes.
std::map<std::string, Body> saved_in(const std::vector<Write>& log);

}  // namespace generic
