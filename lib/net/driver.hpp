// The line between sockets and a core. Below it (loop.cpp, http_session.cpp, peer_links.cpp) bytes
// come and go and nobody knows a protocol; above it (node.hpp) stands a core and nobody knows a
// socket.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/bytes.hpp"
#include "core/contract.hpp"
#include "core/door.hpp"
#include "disk/error.hpp"
#include "disk/raw.hpp"
#include "net/http.hpp"
#include "net/limits.hpp"

namespace net {

/// What the disk thread has done; at most one of each lane's Persisted per batch.
struct LoadedRaw {
  core::LoadId load;
  std::expected<std::vector<disk::RawWrite>, core::LoadError> writes;
};
/// Of its records.
std::uint64_t size_of(const disk::RawWrite& write);

struct DiskDone {
  std::vector<core::Persisted> persisted;
  std::vector<LoadedRaw> loaded;
  std::vector<core::Room> room;       // each change, and each retry of a snapshot
  std::optional<disk::Error> failed;  // nothing more will be done
  std::uint64_t syncs = 0;
  std::uint64_t writes = 0;              // that are durable now
  std::uint64_t bytes = 0;               // of those writes
  std::chrono::nanoseconds sync_time{};  // of the last sync
};

/// What a turn wants done on the outside.
struct Outbox {
  struct Response {
    core::SessionId session;
    core::RequestId request;
    HttpResponse response;
  };
  struct Text {
    std::vector<core::SessionId> sessions;
    std::string text;
    bool is_reply = false;  // to a request; false for a push
  };
  struct PeerMessage {
    core::NodeId to;
    core::Lane lane = core::Lane::control;
    std::string payload;
  };
  std::vector<Response> responses;
  std::vector<Text> texts;  // to WebSockets
  std::vector<PeerMessage> messages;
  std::vector<core::SessionId> closes;
  std::optional<std::vector<core::Peer>> peers;
  bool has_new_badge = false;
  std::vector<disk::RawWrite> writes;
  std::vector<core::Load> loads;
};

/// As `whole = {}`, but its two busiest lists keep their memory, which the next turn needs again.
template <class Whole, class A, class B>
void start_anew(Whole& whole, std::vector<A>& answers, std::vector<B>& messages) {
  auto kept = std::pair(std::exchange(answers, {}), std::exchange(messages, {}));
  whole = {};
  answers = std::move(kept.first);
  messages = std::move(kept.second);
  answers.clear();
  messages.clear();
}

/// Why a node cannot serve: a snake_case reason for programs, and a sentence for people.
using NotReady = std::pair<std::string, std::string>;

/// A core and its Api as the loop sees them. The on_ calls of a turn come first, then one turn().
class Driver {
 public:
  virtual ~Driver() = default;

  virtual void on_http(core::SessionId session, core::RequestId request,
                       const HttpRequest& http) = 0;
  /// Whether this request may turn its connection into a WebSocket, and in which subprotocol.
  virtual std::optional<std::string_view> subprotocol(const HttpRequest& http) const = 0;
  virtual void on_text(core::SessionId session, std::string_view text) = 0;
  virtual void on_closed(core::SessionId session) = 0;
  virtual void on_backlog(core::SessionId session, std::uint32_t bytes, bool full) = 0;
  /// False when the payload is no message of this protocol.
  virtual bool on_peer(core::NodeId from, const core::Badge& badge, const core::Bytes& payload) = 0;
  /// Why that node may not speak to this one, as things stand now.
  virtual std::optional<core::Objection> objection(core::NodeId from,
                                                   const core::Badge& badge) const = 0;
  /// What this node shows with its own messages.
  virtual core::Badge badge() const = 0;
  virtual void on_disk(DiskDone done) = 0;

  /// Hands all that came since the last turn to the core, then a due Timeout.
  virtual void turn(const core::Now& now, Outbox& outbox) = 0;
  virtual bool has_inputs() const = 0;
  virtual std::optional<core::Instant> next_timeout() const = 0;

  /// The core as JSON, for /state.
  virtual std::string state() const = 0;
  /// The system's own reason why it cannot serve, for /ready.
  virtual std::optional<NotReady> not_ready() const = 0;
  /// Whether the system evaluates `header` on this write: see check_write_headers().
  virtual bool honors(const HttpRequest& http, std::string_view header) const = 0;
  /// The Api's RouteTable::names(), its own metrics and its limits. All may be empty.
  virtual std::vector<std::string> routes() const = 0;
  virtual std::string metrics() const = 0;
  virtual std::vector<Limit> limits() const = 0;

  /// The leader as this node knows it (0: unknown). None if the Api does not report a leader.
  virtual std::optional<core::NodeId> leader() const = 0;
  /// Asks the core to make one of these peers the leader. Returns which; 0 if it was not asked.
  virtual core::NodeId hand_over(const std::vector<core::NodeId>& peers) = 0;
  /// Whether the core has yet to report the result of hand_over().
  virtual bool is_handing_over() const = 0;
};

}  // namespace net
