// Who may speak to a node. Its host asks at each message, and the core sees none that may not.
//
// A node goes by its number, and numbers are given by people: a disk is emptied, a folder moves, a
// second cluster names a node of the first by mistake. A disk has a number that nobody gives twice,
// and so has a cluster. A core says which cluster it belongs to, and which disks its peers have;
// its host shows both with each message that it sends, and holds them against each that comes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "core/contract.hpp"

namespace core {

/// Why a node does not let another one in. What follows the first three, hosts see by themselves.
enum class Objection : std::uint8_t {
  other_cluster = 1,  // it belongs to another cluster
  other_disk = 2,     // the node of that number has another disk
  no_member = 3,      // it belongs to no cluster, and nobody has named it
  other_name = 4,     // its cluster has another name
  other_node = 5,     // it looks for another node at this address
  same_number = 6,    // it has the ID of this node, or of a connected peer
};

/// Of whoever is refused: "it " + this.
constexpr std::string_view reason(Objection objection) {
  switch (objection) {
    case Objection::other_cluster:
      return "belongs to another cluster";
    case Objection::other_disk:
      return "has a different disk than the cluster recorded";
    case Objection::no_member:
      return "is not a member of the cluster";
    case Objection::other_name:
      return "belongs to a cluster with a different name";
    case Objection::other_node:
      return "looks for another node at this address";
    case Objection::same_number:
      return "has the same ID as another running process";
  }
  return "is not welcome";
}

class Door {
 public:
  /// To be called after each step with what the core wants.
  template <class P>
  void hear(const Ready<P>& ready) {
    if (ready.cluster) cluster_ = *ready.cluster;
    if (ready.peers) peers_ = *ready.peers;
  }

  ClusterId cluster() const { return cluster_; }

  /// A node without a cluster lets everybody in: how else would it come to one?
  std::optional<Objection> objection(NodeId from, const Badge& badge) const {
    if (cluster_ == ClusterId{}) return {};
    const bool has_cluster = badge.cluster != ClusterId{};
    if (has_cluster && badge.cluster != cluster_) return Objection::other_cluster;
    const auto peer = std::ranges::find(peers_, from, &Peer::id);
    const bool is_named = peer != peers_.end();
    if (!is_named && !has_cluster) return Objection::no_member;
    if (is_named && peer->disk && *peer->disk != badge.disk) return Objection::other_disk;
    return {};
  }

  /// Whether the core may see this input, to be asked right before the step: what the steps before
  /// it have changed counts. Takes the badge off a message whose disk the core has named itself.
  template <class P>
  bool admits(Input<P>& input) const {
    auto* const received = std::get_if<Receive<P>>(&input);
    if (received == nullptr || !received->badge) return true;
    if (objection(received->from, *received->badge)) return false;
    const auto peer = std::ranges::find(peers_, received->from, &Peer::id);
    if (peer != peers_.end() && peer->disk) received->badge.reset();
    return true;
  }

 private:
  ClusterId cluster_;
  std::vector<Peer> peers_;
};

}  // namespace core
