// The WebSockets (RFC 6455) of a node: connections on which texts go both ways, until one side ends
// them. Only net's own .cpp files include this.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string_view>
#include <unordered_map>

#include "core/ids.hpp"
#include "net/clocks.hpp"
#include "net/driver.hpp"
#include "net/http.hpp"
#include "net/metrics.hpp"
#include "net/options.hpp"

namespace net {

class WebSocket;

class WebSockets {
 public:
  /// `takes_texts` is false while the disk is too far behind.
  WebSockets(const SocketLimits& limits, Driver& driver, Metrics& metrics,
             std::function<bool()> takes_texts);

  /// From now on this connection, which asked for it by HTTP, is a WebSocket.
  void open(boost::asio::ip::tcp::socket socket, core::SessionId session,
            const HttpRequest& request, std::string_view subprotocol);
  /// The same, and it sends back what it gets.
  void open_echo(boost::asio::ip::tcp::socket socket, core::SessionId session,
                 const HttpRequest& request);

  /// Made a frame once, whoever gets it.
  void send(const Outbox::Text& text);
  /// Writes what was sent, once for each connection. With many connections it leaves some for the
  /// next calls, so that what is sent meanwhile shares their write.
  void flush();
  bool has_unwritten() const { return !dirty_.empty(); }
  /// Ends a connection that the core has no more use for. Nothing, if it is none of these.
  void close(core::SessionId session);
  /// Ends all of them, with a reason.
  void shut_down();
  /// The same without a word.
  void drop_all();
  void check_deadlines(SteadyTime now, std::uint32_t response_timeout_ms);
  /// Reads on after takes_texts() was false.
  void resume();
  std::size_t size() const { return sockets_.size(); }
  /// Of all messages so far.
  std::uint64_t bytes_received() const { return bytes_received_; }
  /// How many have a send buffer above the high mark.
  std::size_t slow() const;

 private:
  friend class WebSocket;

  /// `act` may close the socket that it is given.
  template <class Act>
  void for_each(Act act) {
    for (auto next = sockets_.begin(); next != sockets_.end();) {
      const auto socket = (next++)->second;
      act(*socket);
    }
  }

  const SocketLimits& limits_;
  SocketLimits echo_limits_;
  Driver& driver_;
  Metrics& metrics_;
  std::function<bool()> takes_texts_;
  std::unordered_map<std::uint64_t, std::shared_ptr<WebSocket>> sockets_;  // by session ID
  std::deque<std::shared_ptr<WebSocket>> dirty_;  // with something to write, the oldest first
  std::uint64_t bytes_received_ = 0;
  bool has_long_queue_ = false;  // so the next flush() leaves nothing
};

}  // namespace net
