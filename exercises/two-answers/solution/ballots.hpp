// The club's nodes vote on a setting, once. Each node counts the votes that reach it.
#pragma once

#include <map>
#include <optional>
#include <string>

namespace club {

/// What each node voted for, by its number. A vote that hasn't arrived is missing.
using Votes = std::map<int, std::string>;

/// The value on which the cluster of `nodes` nodes has settled, if these votes show it.
std::optional<std::string> settled(const Votes& votes, int nodes);

}  // namespace club
