// Why a node cannot serve, for GET /ready, the log and the metrics.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "messages.hpp"

namespace store {

/// A reason for programs and an explanation for people; none: the node is ready.
using NotReady = std::optional<std::pair<std::string, std::string>>;

/// Derived from the node's own heartbeat, so that it works for a core in any language.
NotReady why_not_ready(const Heartbeat& own, bool is_founded);

}  // namespace store
