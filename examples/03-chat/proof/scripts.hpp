// Scripted scenarios: the orders of events that expose the classic mistakes. README.md lists them.
#pragma once

#include <functional>
#include <vector>

#include "sim/scripts.hpp"

namespace chat {

/// For any core. Each script calls `uses_broker` to choose between one server and two.
std::vector<sim::Script> basic_scripts(const std::function<bool()>& uses_broker);

/// For a single server that sends no history. They run with `--set history=0`.
std::vector<sim::Script> broadcast_scripts();

/// The basic scripts, and then the limits and operator actions that only the shipped core supports.
std::vector<sim::Script> all_scripts();

}  // namespace chat
