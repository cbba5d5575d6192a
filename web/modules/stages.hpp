// The cores in one system's module, by name.
#pragma once

#include <functional>
#include <map>
#include <string>

namespace web {

/// Each function selects its core for the whole program.
using Stages = std::map<std::string, void (*)(), std::less<>>;

Stages& stages();

}  // namespace web
