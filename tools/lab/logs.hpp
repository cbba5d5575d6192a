#pragma once

// The lines of all processes as ./lab logs and ./lab up show them.

#include <cstddef>
#include <functional>
#include <string>

#include "paths.hpp"

namespace lab {

// Shows the last `lines` of what there is, each after the name of its process, and then what comes,
// for as long as `goes_on` says so.
void follow_all_logs(const Paths& paths, std::size_t lines, const std::function<bool()>& goes_on);

// For an error: a heading, and the last lines of a process's log.
std::string end_of_log(const Paths& paths, const std::string& name);

}  // namespace lab
