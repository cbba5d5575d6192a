// Requests that arrive while the broker deletes a room, resets all rooms or takes a snapshot.
#pragma once

#include <vector>

#include "scripted_chat.hpp"

namespace chat {

/// One case for each operation, each number of its writes that are already durable, and each way
/// in which the remaining writes can end.
std::vector<ScriptCase> race_cases();

}  // namespace chat
