// What stands on a connection between peers: a hello, then messages. Each is one frame of
// wire/frame.hpp; the version of the format stands in every frame's header. Another hello comes
// when the badge of the one before has changed.
//
// A node that stops repeats its hello with port 0. Each peer confirms that by repeating its own
// hello, once it has answered the requests that it had accepted. Older versions ignore both.
//
// The bulk lane also repeats the hello as a heartbeat. So a receiver can tell a peer that has
// reconnected from two processes with one ID, even if their cores have nothing to send.
//
// The other way there is at most one byte: a core::Objection, from whoever lets its peer not in.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/contract.hpp"
#include "wire/contract.hpp"
#include "wire/type.hpp"

namespace net {

enum class PeerFrame : std::uint16_t { hello = 1, message = 2 };

struct NodeDisk {
  core::NodeId node;
  core::DiskId disk;
};

constexpr auto describe(wire::Type<NodeDisk>) {
  return wire::record<2>("node_disk", wire::field<1>("node", &NodeDisk::node),
                         wire::field<2>("disk", &NodeDisk::disk));
}

/// The first frame of a connection: who speaks, to whom, about what.
struct Hello {
  std::string cluster;
  core::NodeId from;
  core::NodeId to;
  core::Lane lane = core::Lane::control;
  std::uint16_t port = 0;  // where its sender takes connections; 0: it wants none for an answer
  core::Badge badge = {};
  std::optional<std::vector<NodeDisk>> disks = {};  // that its sender has recorded: peer_disks.hpp
};

constexpr auto describe(wire::Type<Hello>) {
  return wire::record<1>("hello", wire::field<1>("cluster", &Hello::cluster),
                         wire::field<2>("from", &Hello::from), wire::field<3>("to", &Hello::to),
                         wire::field<4>("lane", &Hello::lane), wire::field<5>("port", &Hello::port),
                         wire::field<6>("badge", &Hello::badge),
                         wire::field<7>("disks", &Hello::disks));
}

}  // namespace net
