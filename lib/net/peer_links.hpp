// Connections between nodes. Each node sends on two connections of its own to each peer, control
// and bulk, and receives on those that its peers open. Who stays connected to this node can be
// answered, although it is none of the peers that the core has named: it is a caller, and gets two
// connections for as long as it holds its own. Who may speak at all, the core's door says
// (core/door.hpp); both sides are told why one may not. Only net's own .cpp files include this.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/contract.hpp"
#include "net/clocks.hpp"
#include "net/driver.hpp"
#include "net/link_faults.hpp"
#include "net/options.hpp"
#include "net/peer_disks.hpp"
#include "net/peer_versions.hpp"
#include "net/port.hpp"

namespace net {

class PeerSender;
class PeerReceiver;

struct PeerCounts {
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t dropped = 0;  // the link was down or full, or there was no such peer
  std::uint64_t failed = 0;   // tries to reach a peer that failed, and links that were lost
  std::uint64_t refused = 0;  // connections of another cluster, version or of something else
  std::uint64_t blocked = 0;  // messages in either direction that a fault has dropped
};

class PeerLinks {
 public:
  /// `driver` must outlive the links.
  PeerLinks(boost::asio::io_context& io, const NodeOptions& options, Driver& driver);
  PeerLinks(const PeerLinks&) = delete;
  PeerLinks& operator=(const PeerLinks&) = delete;
  ~PeerLinks();

  /// `has_writes`: whether the core has ever written to the data folder.
  std::expected<void, std::string> listen(bool has_writes);
  /// 0 when this node takes no connections from peers.
  std::uint16_t port() const { return port_.number(); }

  /// Opens links to who is new, closes those to who is not in the list.
  void set_peers(const std::vector<core::Peer>& peers);
  bool has_peers() const { return !senders_.empty(); }
  /// After this node's badge has changed.
  void greet_again();

  /// Queues the message; it is dropped when its link is down or at the limit.
  void send(const Outbox::PeerMessage& message);
  /// One gathered write per link with something queued.
  void flush();
  void check_deadlines(SteadyTime now);
  void close();

  /// What is blocked and delayed from now on, what waits already included.
  void set_faults(LinkFaults faults);
  const LinkFaults& faults() const { return faults_; }

  /// Whether an incompatible version was seen, and this node and the compatible peers that are
  /// connected are no majority. So one upgraded node does not take the others out of service.
  bool lacks_compatible_majority(SteadyTime now) const;

  /// Set while the data folder is new, which means that peers' messages are dropped.
  std::optional<NotReady> awaits_peers() const;
  disk::IoResult<void> check_folder() { return disks_.check_folder(); }

  /// Tells the peers that this node is stopping: see peer_hello.hpp.
  void announce_stop();
  bool is_stop_confirmed() const { return unconfirmed_.empty(); }
  /// When a peer last announced its stop, until confirm_stops() is called.
  std::optional<SteadyTime> stop_announced_at() const { return stop_announced_at_; }
  void confirm_stops();
  /// Whether the peer is reachable, is not stopping, and has sent a message since it connected.
  bool is_available(core::NodeId id) const { return reaches(id) && !unavailable_.contains(id); }
  /// Of those, the peers that are connected in both directions.
  std::vector<core::NodeId> available() const;

  std::string metrics() const;
  std::uint64_t bytes_received() const { return bytes_received_; }

 private:
  friend class PeerSender;
  friend class PeerReceiver;
  using LinkId = std::pair<core::NodeId, core::Lane>;
  using Addresses = std::vector<std::string>;

  void on_accepted(boost::asio::ip::tcp::socket socket);
  void tell(const std::string& line);
  void tell(const std::string& line, core::Objection why);
  void end_others(const PeerReceiver& newest);
  void on_caller(core::NodeId caller, const std::string& address);
  void on_left(core::NodeId from);
  void on_hang_up(core::NodeId peer, const std::string& address);
  void on_hello(core::NodeId from, bool is_first, bool is_stopping);
  bool is_connected(core::NodeId from) const;
  bool reaches(core::NodeId peer) const;
  void connect_to_all();

  boost::asio::io_context& io_;
  const NodeOptions& options_;
  Driver& driver_;
  PeerCounts counts_;
  std::uint64_t bytes_received_ = 0;
  LinkFaults faults_;
  PeerDisks disks_;
  PeerVersions versions_;
  Port port_;
  std::map<core::NodeId, Addresses> peers_;      // that the core has named
  std::map<core::NodeId, std::string> callers_;  // that have connected
  std::map<LinkId, std::shared_ptr<PeerSender>> senders_;
  std::set<std::shared_ptr<PeerReceiver>> receivers_;
  std::map<std::string, SteadyTime> told_;  // when which line was logged
  bool has_announced_stop_ = false;
  std::set<core::NodeId> unconfirmed_;  // peers that have yet to confirm this node's stop
  std::set<core::NodeId> unavailable_;  // stopping, or silent like a leader that has restarted
  std::optional<SteadyTime> stop_announced_at_;
};

}  // namespace net
