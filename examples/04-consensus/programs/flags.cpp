#include "flags.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

#include "net/address.hpp"

namespace raft {

namespace {

constexpr std::uint32_t first_port = 4'400;       // + id
constexpr std::uint32_t first_peer_port = 4'410;  // + id

std::expected<std::uint16_t, std::string> port_from(std::uint32_t first, core::NodeId id,
                                                    std::string_view flag) {
  const std::uint32_t most = std::numeric_limits<std::uint16_t>::max();
  if (id.value <= most - first) return static_cast<std::uint16_t>(first + id.value);
  return std::unexpected("this --id is too large for a default port: set " + std::string(flag));
}

}  // namespace

std::expected<void, std::string> agree(const std::vector<core::Peer>& peers, Defaults defaults,
                                       net::NodeOptions& options, Config& config) {
  if (options.node.value == 0) return std::unexpected("--id must be 1 or more");
  if (peers.size() > config.max_members) {
    return std::unexpected("--peers: a cluster has at most " + std::to_string(config.max_members) +
                           " members");
  }
  const auto self = std::ranges::find(peers, options.node, &core::Peer::id);
  if (!peers.empty() && self == peers.end()) {
    return std::unexpected("--peers does not include this node (--id " +
                           std::to_string(options.node.value) +
                           "): add it, or omit --peers to join an existing cluster");
  }
  if (config.heartbeat_ms >= config.election_timeout_ms) {
    return std::unexpected(
        "--heartbeat-ms must be less than --election-timeout-ms, or followers time out between "
        "heartbeats");
  }
  if (defaults.port) {
    const auto port = port_from(first_port, options.node, "--port");
    if (!port) return std::unexpected(port.error());
    options.http.port = *port;
  }
  const auto own = self == peers.end() ? std::nullopt : net::parse_address(self->address);
  if (defaults.peer_listen && own && own->host == "::1") options.peers->address = own->host;
  if (defaults.peer_port && own) {
    options.peers->port = own->port;
  } else if (defaults.peer_port) {
    const auto port = port_from(first_peer_port, options.node, "--peer-port");
    if (!port) return std::unexpected(port.error());
    options.peers->port = *port;
  }
  config.self = options.node;
  config.members = peers;
  return {};
}

}  // namespace raft
