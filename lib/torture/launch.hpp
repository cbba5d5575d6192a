// The command line of one node.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/contract.hpp"

namespace torture {

/// Where each node listens for its peers, as "host:port".
using Addresses = std::map<core::NodeId, std::string>;

using Flags = std::vector<std::string>;
using Settings = std::vector<std::pair<std::string, std::uint64_t>>;  // flags that take a number

struct Launch {
  core::NodeId node;
  std::filesystem::path data;
  std::uint16_t port = 0;  // for clients
  Addresses addresses;
  core::Duration sync{};  // added to each fsync
  bool power = false;     // killing it must also lose its unsynced writes
};

/// For a node on lib/net that has no peers.
Flags server_flags(const Launch& launch, const Settings& settings);

/// For a node on lib/net that starts out knowing `members`.
Flags cluster_flags(const Launch& launch, const std::vector<core::Peer>& members,
                    const Settings& settings);

}  // namespace torture
