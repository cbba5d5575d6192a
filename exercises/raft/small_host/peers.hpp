// Messages between nodes. A node sends on the connections that it opens, and receives on the
// connections that it accepts. Any message may be lost.
#pragma once

#include <boost/asio/thread_pool.hpp>

#include "messages_wire.hpp"
#include "sockets.hpp"
#include "wire/frame.hpp"

namespace small_host {

inline constexpr std::size_t max_unsent_bytes = 4 << 20;
inline constexpr std::uint32_t max_message_bytes = 16 << 20;
inline constexpr int max_peer_connections = 64;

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

/// The outgoing connection to one peer. It reconnects for as long as the node runs.
class Link {
 public:
  Link(asio::io_context& loop, core::NodeId peer, const Address& address, bool is_self)
      : name_("node " + std::to_string(peer.value) + " at " + address.text()),
        is_self_(is_self),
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
        co_await write_messages();
      } catch (const NetworkError& error) {
        if (!connected_) report_outage(error.code());
        unsent_.clear();
      }
      connected_ = false;
      stream_.close();
      co_await sleep_for(100ms);
    }
  }

  void report_outage(boost::system::error_code cause) {
    if (in_outage_ || is_self_) return;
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
  bool is_self_;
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
  Peers(asio::io_context& loop, const Options& options,
        std::function<void(const Envelope&)> on_message)
      : id_(options.id),
        on_message_(std::move(on_message)),
        listener_(loop, options.for_peers, max_peer_connections, [this](Stream& stream) {
          close_when_silent(stream);
          return receive(stream);
        }) {
    warn_unless_listening(loop, options);
    for (const auto& [id, address] : options.members) {
      links_.try_emplace(id, loop, id, address, id == id_);
    }
  }

  void send(const Envelope& envelope) { links_.at(envelope.to).send(envelope); }

 private:
  // ANCHOR: receive
  Task receive(Stream& stream) {
    wire::FrameReader reader(max_message_bytes);
    char bytes[16'384];
    while (true) {
      const auto next = reader.next();
      if (!next) co_return;  // too large, or a wrong checksum: disconnect
      const std::optional<wire::Frame>& frame = next.value();
      if (frame) {
        const auto envelope = wire::decode<Envelope>(frame->payload);
        if (!envelope || !is_for_us(*envelope)) co_return;
        on_message_(*envelope);
      } else {  // no complete frame is left, so read more
        stream.expires_after(60s);
        auto size = co_await stream.async_read_some(asio::buffer(bytes), or_throw);
        reader.feed({bytes, size});
      }
    }
  }
  // ANCHOR_END: receive

  bool is_for_us(const Envelope& envelope) const {
    if (envelope.to == id_ && links_.contains(envelope.from)) return true;
    print_line("Rejected a misdirected message. Do all nodes have the same --peers?");
    return false;
  }

  core::NodeId id_;
  std::function<void(const Envelope&)> on_message_;
  Listener listener_;
  std::map<core::NodeId, Link> links_;  // also to this node, in case the core sends to itself
};

}  // namespace small_host
