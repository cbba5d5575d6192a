#include "net/peer_list.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

#include "net/address.hpp"
#include "net/text.hpp"

namespace net {

namespace {

std::expected<core::Peer, std::string> peer_in(std::string_view text) {
  const std::size_t equals = std::min(text.find('='), text.size());
  const auto id = parse_number(text.substr(0, equals));
  const std::string address(text.substr(std::min(equals + 1, text.size())));
  const bool is_id = id && *id >= 1 && *id <= std::numeric_limits<std::uint32_t>::max();
  if (!is_id || !parse_address(address)) {
    return std::unexpected("\"" + std::string(text) +
                           "\" is not ID=HOST:PORT, such as 1=127.0.0.1:4411");
  }
  return core::Peer{{static_cast<std::uint32_t>(*id)}, address};
}

}  // namespace

std::expected<std::vector<core::Peer>, std::string> peers_in(std::string_view text) {
  std::vector<core::Peer> peers;
  if (text.empty()) return peers;
  while (true) {
    const std::size_t end = std::min(text.find(','), text.size());
    auto peer = peer_in(text.substr(0, end));
    if (!peer) return std::unexpected(std::move(peer).error());
    if (std::ranges::find(peers, peer->id, &core::Peer::id) != peers.end()) {
      return std::unexpected("node " + std::to_string(peer->id.value) + " appears twice");
    }
    if (std::ranges::find(peers, peer->address, &core::Peer::address) != peers.end()) {
      return std::unexpected("two nodes have the address " + peer->address);
    }
    peers.push_back(std::move(*peer));
    if (end == text.size()) return peers;
    text.remove_prefix(end + 1);
  }
}

}  // namespace net
