// A store node around the core that AnyStore::use() has selected. It serves the routes of http.hpp.
#pragma once

#include "messages.hpp"
#include "net/options.hpp"

namespace store {

/// Serves until it is stopped. Gives the program's exit code.
int run_any_node(const Config& config, net::NodeOptions options);

}  // namespace store
