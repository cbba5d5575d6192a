// A node whose core is another process, in any language. It serves the keys and the dashboard of
// http.hpp, but not what goes beyond Figure 2: sessions, membership changes, leadership transfer.
#pragma once

#include "messages.hpp"
#include "net/options.hpp"

namespace raft {

/// Serves until it is stopped, with the core selected for AnyRaft. Returns the exit code.
int run_any_node(const Config& config, net::NodeOptions options);

}  // namespace raft
