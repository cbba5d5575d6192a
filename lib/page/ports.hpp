// Lets the dashboard of one node read the other nodes on this machine, so that it can show the
// whole cluster and outlive its own node.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace page {

inline constexpr const char* ports_help =
    "The client ports of all nodes on this machine, comma-separated. Their dashboards may then "
    "send requests to each other's nodes, and each shows the whole cluster";

/// Takes the value of --dashboard-ports, and adds those dashboards to `allowed_origins`. Returns
/// what is wrong with it, or an empty string. Call it before the node starts.
std::string share_between(std::string_view ports, std::vector<std::string>& allowed_origins);

/// Those ports as a JSON array.
std::string ports_json();

/// Their origins, each after a space.
std::string shared_origins();

}  // namespace page
