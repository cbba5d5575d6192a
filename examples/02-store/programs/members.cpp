#include "members.hpp"

#include <algorithm>
#include <utility>

#include "net/address.hpp"
#include "net/peer_list.hpp"

namespace store {

namespace {

constexpr std::size_t most_nodes = 15;

}  // namespace

std::expected<void, std::string> join(std::string_view peers, net::NodeOptions& options,
                                      Config& config) {
  config.self = options.node;
  if (peers.empty()) {
    if (options.node.value != 1) return std::unexpected("--id must be 1 unless --peers is given");
    config.members = {{options.node, "127.0.0.1:" + std::to_string(options.peers->port)}};
    return {};
  }
  auto named = net::peers_in(peers);
  if (!named) return std::unexpected("--peers: " + named.error());
  config.members = std::move(*named);
  std::ranges::sort(config.members, {}, &core::Peer::id);
  // Epochs are numbered by these ids.
  if (config.members.back().id.value != config.members.size()) {
    return std::unexpected("--peers: the ids must be 1, 2, 3 and so on, without gaps");
  }
  if (config.members.size() > most_nodes) {
    return std::unexpected("--peers: the maximum number of nodes is " + std::to_string(most_nodes));
  }
  if (options.node.value < 1 || options.node.value > config.members.size()) {
    return std::unexpected("--peers must include this node, whose id is " +
                           std::to_string(options.node.value));
  }
  options.peers->port = net::parse_address(config.members[options.node.value - 1].address)->port;
  return {};
}

}  // namespace store
