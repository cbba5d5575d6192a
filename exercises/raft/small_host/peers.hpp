// Messages between nodes. A node sends on the connections that it opens, and receives on the
// connections that it accepts. Any message may be lost.
#pragma once

#include <boost/asio/thread_pool.hpp>

#include "log.hpp"
#include "messages_wire.hpp"
#include "sockets.hpp"
#include "wire/frame.hpp"

namespace small_host {

inline constexpr std::size_t max_unsent_bytes = 4 << 20;
inline constexpr std::uint32_t max_message_bytes = 16 << 20;
inline constexpr int max_peer_connections = 64;
inline constexpr std::uint16_t hello_frame = 1;

struct Envelope {
  core::NodeId from;
  core::NodeId to;
  raft::Message message;
};

/// Tells wire::encode() and wire::decode() which fields an Envelope has.
constexpr auto describe(wire::Type<Envelope>) {
  return wire::record<1>("envelope", wire::field<1>("from", &Envelope::from),
                         wire::field<2>("to", &Envelope::to),
                         wire::field<3>("message", &Envelope::message));
}

/// The first frame on each connection.
struct Hello {
  core::NodeId from;
  core::NodeId to;
  LogIds logs;
};

constexpr auto describe(wire::Type<Hello>) {
  return wire::record<3>("hello", wire::field<1>("from", &Hello::from),
                         wire::field<2>("to", &Hello::to), wire::field<3>("logs", &Hello::logs));
}

/// The outgoing connection to one peer. It reconnects for as long as the node runs.
class Link {
 public:
  Link(asio::io_context& loop, core::NodeId self, core::NodeId peer, const Address& address,
       const Log& log)
      : name_("node " + std::to_string(peer.value) + " at " + address.text()),
        self_(self),
        peer_(peer),
        log_(log),
        stream_(loop) {
    spawn(loop.get_executor(), stay_connected(address));
  }

  // ANCHOR: send
  void send(const Envelope& envelope) {
    if (!connected_ || unsent_.size() > max_unsent_bytes) return;  // dropped
    wire::append_frame(unsent_, /*kind=*/0, wire::encode(envelope));
    if (idle_) stream_.cancel();  // wakes up write_messages()
  }
  // ANCHOR_END: send

 private:
  Task stay_connected(Address address) {
    const std::string port = std::to_string(address.port);
    asio::thread_pool lookups(1);  // so that a slow name lookup delays no other link
    tcp::resolver resolver(lookups);
    while (true) {
      try {
        // The name is looked up every time, because a restarted container may have moved.
        const auto endpoints = co_await resolver.async_resolve(address.host, port, or_throw);
        stream_.expires_after(1s);
        co_await stream_.async_connect(endpoints, or_throw);
        stream_.socket().set_option(tcp::no_delay(true));  // send small messages at once
        close_when_silent(stream_);
        if (std::exchange(in_outage_, false)) print_line("Connected to " + name_);
        connected_ = true;
        unsent_.clear();
        log_.stop_if_deleted();  // or a new log would save the ID of one that never returns
        wire::append_frame(unsent_, hello_frame, wire::encode(Hello{self_, peer_, log_.ids()}));
        co_await write_messages();
      } catch (const NetworkError& error) {
        if (!connected_) report_outage(error.code());
      }
      connected_ = false;
      stream_.close();
      co_await sleep_for(100ms);
    }
  }

  void report_outage(boost::system::error_code cause) {
    if (in_outage_ || peer_ == self_) return;
    in_outage_ = true;
    if (cause == boost::beast::error::timeout) cause = asio::error::timed_out;  // a clearer text
    print_line("Cannot reach " + name_ + ": " + cause.message() + ". Retrying.");
  }

  Task write_messages() {
    while (true) {
      while (!unsent_.empty()) {
        const std::string bytes = std::exchange(unsent_, "");
        stream_.expires_after(10s);
        co_await asio::async_write(stream_, asio::buffer(bytes), or_throw);
      }
      // The peer sends nothing here, so this read ends when the peer leaves or send() cancels it.
      char byte = 0;
      idle_ = true;
      stream_.expires_never();
      const auto [error, size] = co_await stream_.async_read_some(asio::buffer(&byte, 1), or_error);
      idle_ = false;
      if (error != asio::error::operation_aborted) co_return;
    }
  }

  std::string name_;
  core::NodeId self_;
  core::NodeId peer_;
  const Log& log_;
  Stream stream_;
  std::string unsent_;
  bool connected_ = false;
  bool in_outage_ = false;
  bool idle_ = false;
};

inline void warn_unless_listening(asio::io_context& loop, const Options& options) {
  const auto listening = asio::ip::make_address(options.for_peers.host);
  if (listening.is_unspecified()) return;  // 0.0.0.0 means every address
  const std::string& name = options.members.at(options.id).host;
  boost::system::error_code unknown_name;
  for (const auto& found : tcp::resolver(loop).resolve(name, "0", unknown_name)) {
    if (found.endpoint().address() == listening) return;
  }
  print_line("Warning: --peers lists this node at " + name + ", but it listens on " +
             options.for_peers.host +
             ". Set --peer-listen to an IP address that the other nodes can reach.");
}

class Peers {
 public:
  Peers(asio::io_context& loop, const Options& options, Log& log,
        std::function<void(const Envelope&)> on_message)
      : id_(options.id),
        log_(log),
        on_message_(std::move(on_message)),
        listener_(loop, options.for_peers, max_peer_connections, [this](Stream& stream) {
          close_when_silent(stream);
          return receive(stream);
        }) {
    warn_unless_listening(loop, options);
    for (const auto& [id, address] : options.members) {
      links_.try_emplace(id, loop, id_, id, address, log);
    }
  }

  void send(const Envelope& envelope) { links_.at(envelope.to).send(envelope); }

 private:
  // ANCHOR: receive
  Task receive(Stream& stream) {
    wire::FrameReader reader(max_message_bytes);
    char bytes[16'384];
    bool is_admitted = false;
    while (true) {
      const auto next = reader.next();
      if (!next) co_return report(next.error());  // too large, or a wrong checksum: disconnect
      const std::optional<wire::Frame>& frame = next.value();
      if (frame) {
        if (!handle(*frame, is_admitted)) co_return;
      } else {  // no complete frame is left, so read more
        stream.expires_after(60s);
        auto size = co_await stream.async_read_some(asio::buffer(bytes), or_throw);
        reader.feed({bytes, size});
      }
    }
  }
  // ANCHOR_END: receive

  static void report(wire::FrameError error) {
    if (error != wire::FrameError::too_large) {
      return print_line(
          "Closed a connection that sent no valid message. Do all nodes have the same --peers?");
    }
    print_line("Dropped a message, because it exceeds " + std::to_string(max_message_bytes >> 20) +
               " MiB. The sender must split its data into smaller messages. In Raft, use batch.");
  }

  /// Returns false to close the connection. A node that waits for an ID does so after a hello, so
  /// its peer reconnects and says what it has learned since. A peer that is not admitted stays
  /// connected, because it would only reconnect.
  bool handle(const wire::Frame& frame, bool& is_admitted) {
    if (frame.kind == hello_frame) {
      const auto hello = wire::decode<Hello>(frame.payload);
      if (!hello || !is_for_us(hello->from, hello->to, hello->logs.ids.size())) return false;
      is_admitted = log_.admit(hello->from, hello->logs);
      return !is_admitted || log_.waiting_notice().empty();
    }
    const auto envelope = wire::decode<Envelope>(frame.payload);
    if (!envelope || !is_for_us(envelope->from, envelope->to, links_.size())) return false;
    if (is_admitted) on_message_(*envelope);
    return true;
  }

  bool is_for_us(core::NodeId from, core::NodeId to, std::size_t nodes) const {
    if (to == id_ && links_.contains(from) && nodes == links_.size()) return true;
    print_line("Rejected a misdirected message. Do all nodes have the same --peers?");
    return false;
  }

  core::NodeId id_;
  Log& log_;
  std::function<void(const Envelope&)> on_message_;
  Listener listener_;
  std::map<core::NodeId, Link> links_;  // also to this node, in case the core sends to itself
};

}  // namespace small_host
