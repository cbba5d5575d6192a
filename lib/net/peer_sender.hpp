// The outgoing half of peer_links.cpp, which alone includes this.
#pragma once

#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "net/address.hpp"
#include "net/backoff.hpp"
#include "net/peer_hello.hpp"
#include "net/peer_links.hpp"
#include "net/socket_writer.hpp"
#include "wire/frame.hpp"

namespace net {

using boost::asio::ip::tcp;
using Error = boost::system::error_code;

/// A shorter outage, such as a restart of the peer, is not logged.
inline constexpr std::chrono::seconds quiet_outage(2);

inline std::string name_of(core::NodeId node) { return "node " + std::to_string(node.value); }

inline std::string name_of(core::NodeId node, const std::string& address) {
  return name_of(node) + " at " + address;
}

inline bool is_hang_up(Error error) {
  return error == boost::asio::error::eof || error == boost::asio::error::connection_reset;
}

/// Has the kernel end the connection when nothing sent on it was confirmed for so long. By itself
/// it repeats what was lost less and less often: a network that was cut for half a minute would be
/// silent for half a minute more. Only Linux can be told so.
inline void end_when_unanswered([[maybe_unused]] tcp::socket& socket,
                                [[maybe_unused]] std::uint32_t limit_ms) {
#ifdef TCP_USER_TIMEOUT
  ::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms);
#endif
}

/// A link to a peer: connects, says hello, sends; connects again when the connection is lost.
class PeerSender : public std::enable_shared_from_this<PeerSender> {
 public:
  /// `only_answers`: to a caller.
  PeerSender(PeerLinks& links, core::NodeId peer, PeerLinks::Addresses addresses, core::Lane lane,
             bool only_answers)
      : links_(&links),
        peer_(peer),
        named_(std::move(addresses)),
        addresses_(named_),
        lane_(lane),
        only_answers_(only_answers),
        backoff_(limits().first_retry_ms, limits().last_retry_ms,
                 core::mix64(links.options_.node.value) ^ core::mix64(peer.value) ^
                     static_cast<std::uint64_t>(lane)),
        resolver_(links.io_),
        socket_(links.io_),
        retry_(links.io_),
        release_(links.io_) {}

  bool is_to(const PeerLinks::Addresses& addresses, bool only_answers) const {
    return named_ == addresses && only_answers_ == only_answers;
  }

  /// It called from there: worth a try where the others fail.
  void may_be_at(const std::string& address) {
    if (std::ranges::find(addresses_, address) != addresses_.end()) return;
    addresses_ = named_;
    addresses_.push_back(address);
  }

  void connect() {
    const std::string& text = addresses_[tries_ % addresses_.size()];
    target_ = text;
    const auto address = parse_address(text);
    if (!address) {
      links_->tell(name_of(peer_) + ": \"" + text + "\" is not host:port");
      return try_again();
    }
    state_ = State::resolving;
    resolver_.async_resolve(
        address->host, std::to_string(address->port),
        [self = shared_from_this()](Error error, const tcp::resolver::results_type& found) {
          if (self->links_) error ? self->on_unreachable(error) : self->connect_to(found);
        });
  }

  /// Ends the wait before the next attempt, if there is one.
  void retry_now() { retry_.cancel(); }
  bool is_connected() const { return state_ == State::connected; }

  /// False when there is no connection or the queue is at its limit, and the message was dropped.
  bool send(std::string_view payload) {
    if (state_ != State::connected) return false;
    if (payload.size() > limits().max_message_bytes) {
      return drop("peer_message", "is larger than", limits().max_message_bytes);
    }
    if (writer_.bytes() + held_.bytes() + payload.size() > limits().max_queued_bytes) {
      return drop("peer_link", "does not fit into the link's queue of", limits().max_queued_bytes);
    }
    const auto delay = links_->faults_.delay_to(peer_);
    if (delay.count() == 0) {
      queue(payload);
    } else {
      hold(payload, delay);
    }
    return true;
  }

  std::size_t held() const { return held_.size(); }

  /// What is held when its link is blocked is lost; else it waits for the new delay at most.
  void on_faults() {
    if (links_->faults_.blocks(peer_)) {
      links_->counts_.blocked += held_.size();
      held_.clear();
    }
    held_.hurry(std::chrono::steady_clock::now() + links_->faults_.delay_to(peer_));
    release();
  }

  /// Also in between, when the badge has changed.
  void greet() {
    if (state_ != State::connected) return;
    greeted_at_ = std::chrono::steady_clock::now();
    const bool hides_port = only_answers_ || links_->has_announced_stop_;
    wire::append_framed(writer_.queue(), static_cast<std::uint16_t>(PeerFrame::hello),
                        Hello{links_->options_.cluster, links_->options_.node, peer_, lane_,
                              hides_port ? std::uint16_t{0} : links_->port(),
                              links_->driver_.badge(), links_->disks_.recorded()});
  }

  void flush() {
    if (state_ != State::connected || writer_.writing() || writer_.queue().empty()) return;
    const auto at_once = writer_.write(
        socket_, [self = shared_from_this()](Error error) { self->on_written(error); });
    if (at_once) on_written(*at_once);
  }

  void check_deadline(SteadyTime now) {
    const bool late = now - since_ > std::chrono::milliseconds(limits().connect_timeout_ms);
    if (state_ == State::connecting && late) give_up_connecting();
    const bool is_due = now - greeted_at_ >= std::chrono::milliseconds(limits().heartbeat_ms);
    if (lane_ == core::Lane::bulk && is_due && writer_.empty()) greet();
  }

  void close() {
    links_ = nullptr;
    give_up_connecting();
    retry_.cancel();
    release_.cancel();
  }

 private:
  enum class State : std::uint8_t { resolving, connecting, connected, waiting };

  const PeerLimits& limits() const { return links_->options_.peer_limits; }

  bool drop(std::string_view limit, const std::string& cause, std::uint32_t bytes) const {
    log_limit(limit, "A message to " + name_of(peer_, target_) + " was dropped, because it " +
                         cause + " " + std::to_string(bytes) + " bytes.");
    return false;
  }

  void queue(std::string_view payload) {
    wire::append_frame(writer_.queue(), static_cast<std::uint16_t>(PeerFrame::message), payload);
  }

  void hold(std::string_view payload, std::chrono::milliseconds delay) {
    const bool first = held_.empty();
    held_.add(payload, std::chrono::steady_clock::now() + delay);
    if (first) release();
  }

  /// Queues what has been held for long enough, and comes back for the rest.
  void release() {
    const SteadyTime now = std::chrono::steady_clock::now();
    while (const auto payload = held_.take(now)) queue(*payload);
    if (held_.empty()) return;
    release_.expires_at(held_.next());
    release_.async_wait([self = shared_from_this()](Error error) {
      if (!error && self->links_) self->release();
    });
  }

  void connect_to(const tcp::resolver::results_type& found) {
    const std::string ip = found.begin()->endpoint().address().to_string();
    if (!target_.contains(ip)) target_ += " (" + ip + ")";
    state_ = State::connecting;
    since_ = std::chrono::steady_clock::now();
    boost::asio::async_connect(socket_, found,
                               [self = shared_from_this()](Error failed, const tcp::endpoint&) {
                                 if (self->links_)
                                   failed ? self->on_unreachable(failed) : self->on_connected();
                               });
  }

  void on_unreachable(Error error) {
    const SteadyTime now = std::chrono::steady_clock::now();
    if (!unreachable_since_) unreachable_since_ = now;
    if (lane_ == core::Lane::control && now - *unreachable_since_ > quiet_outage) {
      if (error == boost::asio::error::operation_aborted) error = boost::asio::error::timed_out;
      links_->tell("cannot reach " + name_of(peer_, target_) + ": " + error.message());
    }
    try_again();
  }

  void on_connected() {
    unreachable_since_.reset();
    Error ignored;
    socket_.set_option(tcp::no_delay(true), ignored);
    socket_.non_blocking(true, ignored);
    end_when_unanswered(socket_, limits().answer_timeout_ms);
    state_ = State::connected;
    since_ = std::chrono::steady_clock::now();
    greet();
    watch_for_refusal();
    flush();
  }

  /// A receiver says nothing but why this node is not let in. What ends this read otherwise is the
  /// end of the connection.
  void watch_for_refusal() {
    socket_.async_read_some(boost::asio::buffer(answer_),
                            [self = shared_from_this()](Error error, std::size_t bytes) {
                              if (!self->links_) return;
                              if (!error) self->on_answer(bytes);
                              if (is_hang_up(error))
                                self->links_->on_hang_up(self->peer_, self->target_);
                              self->on_lost();
                            });
  }

  void on_answer(std::size_t bytes) {
    using core::Objection;
    const auto why = static_cast<Objection>(answer_[0]);
    if (bytes > 1 || why < Objection::other_cluster || why > Objection::same_number) {
      return links_->tell("cannot reach " + name_of(peer_, target_) +
                          ": that address is not a peer port, because it answered in another "
                          "protocol. Use the node's peer port, not its client port");
    }
    links_->tell(
        name_of(peer_, target_) + " refuses this node: it " + std::string(core::reason(why)), why);
  }

  void on_written(Error error) {
    if (!links_) return;
    error ? on_lost() : flush();
  }

  /// A connection that ended soon was no success: a peer that refuses this node lets it connect
  /// first, and must not be asked again and again.
  void on_lost() {
    if (state_ != State::connected) return;
    const std::chrono::milliseconds long_enough(limits().last_retry_ms);
    if (std::chrono::steady_clock::now() - since_ > long_enough) backoff_.reset();
    try_again();
  }

  /// Whoever waits for the connection is told that it failed.
  void give_up_connecting() {
    Error ignored;
    resolver_.cancel();
    socket_.close(ignored);
  }

  void try_again() {
    state_ = State::waiting;
    ++tries_;
    ++links_->counts_.failed;
    Error ignored;
    socket_.close(ignored);
    socket_ = tcp::socket(links_->io_);
    // It is old by the time there is a connection: peers send again what still matters then.
    writer_.drop_queue();
    held_.clear();
    retry_.expires_after(backoff_.next());
    retry_.async_wait([self = shared_from_this()](Error) {
      if (self->links_) self->connect();
    });
  }

  PeerLinks* links_;  // null once closed
  core::NodeId peer_;
  PeerLinks::Addresses named_;      // by the core, or by the caller
  PeerLinks::Addresses addresses_;  // and from where it has called
  std::uint64_t tries_ = 0;         // that failed: each goes to the next address
  core::Lane lane_;
  bool only_answers_;
  Backoff backoff_;
  tcp::resolver resolver_;
  tcp::socket socket_;
  boost::asio::steady_timer retry_;
  State state_ = State::waiting;
  SteadyTime since_;    // when that state began
  std::string target_;  // of the current attempt, with the IP address if it is a name
  std::optional<SteadyTime> unreachable_since_;
  SteadyTime greeted_at_;
  std::array<char, 2> answer_{};  // a refusal is one byte, so a second byte shows another protocol
  SocketWriter writer_;
  DelayLine held_;  // what a fault delays
  boost::asio::steady_timer release_;
};

}  // namespace net
