// What a host is told at its start. Every limit states what happens to whoever goes beyond it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/ids.hpp"
#include "disk/file_system.hpp"

namespace net {

struct HttpLimits {
  std::uint32_t max_connections = 1'000;  // beyond: 503 except for probes, closed
  std::uint32_t max_turned_away = 64;     // of those at a time; beyond: the oldest is closed
  /// Of the header, and separately of the chunk extensions and trailers; beyond: 431, closed.
  std::uint32_t max_header_bytes = 16 << 10;
  std::uint32_t max_body_bytes = 1 << 20;  // beyond: 413, closed
  /// Requests of one connection that wait for their answer. At the limit nothing more is read from
  /// it.
  std::uint32_t max_outstanding = 32;
  /// Bytes of answers that a client has not taken. Above the high mark nothing more is read from
  /// it, until they are below the low mark; beyond the cap it is closed.
  std::uint32_t send_high_bytes = 1 << 20;
  std::uint32_t send_low_bytes = 256 << 10;
  std::uint32_t send_cap_bytes = 16 << 20;
  std::uint32_t header_timeout_ms = 10'000;  // first byte to end of header; then 408, closed
  std::uint32_t body_timeout_ms = 30'000;    // end of header to end of body; then 408, closed
  std::uint32_t idle_timeout_ms = 75'000;    // without a request; then closed
  std::uint32_t write_timeout_ms = 30'000;   // without the client taking a byte; then closed
  std::uint32_t linger_timeout_ms = 2'000;   // for a refused client to read why; then closed
  /// For the core to respond, on top of its own request_timeout_ms if it has one; then 504, closed.
  /// It must exceed the longest long poll.
  std::uint32_t response_timeout_ms = 40'000;
  /// Replaces response_timeout_ms once the disk has finished no write for this long.
  std::uint32_t stalled_response_timeout_ms = 10'000;
};

/// Of a WebSocket.
struct SocketLimits {
  std::uint32_t max_text_bytes = 64 << 10;  // beyond: closed
  /// Requests of one connection without a reply. At the limit nothing more is read from it, and it
  /// is closed if no reply comes within HttpLimits::response_timeout_ms.
  std::uint32_t max_outstanding = 64;
  /// Bytes that a client has not taken. Above the high mark the core is told, and nothing more is
  /// read from it, until they are below the low mark; beyond the cap it is closed. Replies, and
  /// pushes in the same turn, do not count toward the cap, because max_outstanding bounds them.
  std::uint32_t send_high_bytes = 256 << 10;
  std::uint32_t send_low_bytes = 64 << 10;
  std::uint32_t send_cap_bytes = 4 << 20;
  std::uint32_t write_timeout_ms = 30'000;  // without the client taking a byte; then closed
  std::uint32_t silence_ms = 30'000;        // without an answer to a ping; then closed
  std::uint32_t close_timeout_ms = 5'000;   // for the client's half of a close; then closed
};

struct PeerLimits {
  std::uint32_t max_message_bytes = 16 << 20;  // larger: not sent, counted; received: link closed
  std::uint32_t max_queued_bytes = 32 << 20;   // of one link; beyond: message dropped, counted
  std::uint32_t max_incoming = 256;            // connections from peers; beyond: closed
  std::uint32_t max_callers = 16;              // nodes that are no peers; beyond: not answered
  std::uint32_t connect_timeout_ms = 1'000;    // then tried again
  std::uint32_t hello_timeout_ms = 5'000;      // for the first frame; then closed
  std::uint32_t answer_timeout_ms = 1'500;     // for bytes to be confirmed; then connected again
  std::uint32_t first_retry_ms = 50;           // doubles with each failure, with jitter,
  std::uint32_t last_retry_ms = 500;           // up to this
  std::uint32_t heartbeat_ms = 500;            // between repeated hellos: see peer_hello.hpp
};

/// Of the socket for --lab.
struct LabLimits {
  std::uint32_t max_connections = 16;      // beyond: closed
  std::uint32_t max_line_bytes = 1'000;    // beyond: refused, closed
  std::uint32_t idle_timeout_ms = 10'000;  // without a whole line; then closed
};

/// An address to listen on. Port 0 takes any free one.
struct Listen {
  std::string address = "127.0.0.1";
  std::uint16_t port = 0;
};

/// NodeOptions::how_to_take_in for a core that cannot replace a disk.
inline constexpr const char* how_to_restore_disk =
    ". Restart the refused node with its original data folder. To start over, stop all nodes and "
    "delete all of their data folders, or add --fresh to your ./lab up command";

struct NodeOptions {
  std::string system;           // "queue": names the traces and the folder's owner
  std::string cluster = "lab";  // a peer of another cluster is refused
  core::NodeId node{1};

  Listen http;
  std::vector<std::string> allowed_hosts;    // beside localhost, 127.0.0.1, [::1] and http.address
  std::vector<std::string> allowed_origins;  // of pages that others serve: "http://127.0.0.1:3000"
  std::string dashboard_ports = {};  // "4401-4405": pages from these ports of this host may read
  std::optional<Listen> peers;       // none: this node takes no connections from peers
  HttpLimits http_limits;
  SocketLimits socket_limits;
  PeerLimits peer_limits;

  /// What stands behind the refusal of a node that may be taken in: a command, for the log.
  std::string how_to_take_in;
  /// Saves each peer's disk ID in data_dir, and refuses a peer with another: see peer_disks.hpp.
  bool records_peer_disks = false;
  bool forgets_peer_disks = false;  // those of earlier starts

  /// Opens the socket `control` in data_dir, which takes orders to block and delay links.
  bool lab = false;
  LabLimits lab_limits;

  /// Where to keep what must outlive the process; empty: in memory, and nothing outlives it.
  std::string data_dir;
  /// The core's incarnation is at least the wall clock in microseconds, as it always is in memory.
  /// So it does not repeat after a restore, or in a new folder.
  bool incarnation_follows_clock = false;
  /// Keeps what is written in the process until it is synced, so that killing the process loses
  /// what a power cut would.
  bool lose_unsynced = false;
  std::uint32_t sync_us = 0;  // so much longer takes each sync, before anything of it counts
  /// Instead of data_dir, for tests: any file system.
  std::shared_ptr<disk::FileSystem> files;
  /// Writes not yet durable. At the limit no more requests are read until the disk has caught up.
  std::uint64_t max_unsynced_bytes = 64 << 20;
  std::uint32_t full_disk_retry_ms = 1'000;  // how often a full disk is asked whether it has room
  /// A disk that finishes no pending write for this long is stalled: the node is not ready, and
  /// beyond max_unsynced_bytes it rejects requests with 503 instead of leaving them unread.
  std::uint32_t disk_stall_ms = 2'000;

  std::string record;      // the file that gets the trace; empty: none
  std::uint64_t seed = 0;  // of the core; 0: drawn from the operating system

  /// After a signal: the limit for pending requests and a leader's hand-over. Requests that remain
  /// are told that their outcome is unknown, and clients get as long again to read the responses.
  std::uint32_t drain_ms = 1'000;
};

}  // namespace net
