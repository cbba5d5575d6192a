// Like net::ClientLoop, but over one WebSocket to a node on this machine, so that the node can push
// events. Each call's body is sent as one text message, and responses come back in order.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "net/client_loop.hpp"
#include "process/fd.hpp"

namespace torture {

class PushDriver : public net::ClientDriver {
 public:
  /// Returns false if `text` is not an event, and therefore a response.
  virtual bool on_push(std::string_view text) = 0;
};

class WebSocketLoop {
 public:
  /// `driver` must outlive the loop.
  WebSocketLoop(net::ClientOptions options, std::string path, PushDriver& driver);

  std::expected<void, std::string> run();
  /// From any thread.
  void stop() { stopped_ = true; }
  /// On the thread of run(), or before it.
  void after(core::Duration delay, std::function<void()> then);

 private:
  void connect();
  void disconnect();
  void wait();
  bool exchange_bytes();
  bool read_handshake();
  bool read_frames();
  void deliver(std::string text);
  void turn();
  void send_frame(unsigned opcode, std::string_view payload);

  net::ClientOptions options_;
  std::string path_;
  PushDriver& driver_;
  std::atomic<bool> stopped_ = false;
  std::multimap<core::Instant, std::function<void()>> timers_;

  lab::Fd socket_;
  std::size_t attempts_ = 0;
  bool is_open_ = false;  // the handshake is complete
  std::string in_;
  std::string out_;
  std::string fragments_;
  std::deque<core::RequestId> in_flight_;
};

}  // namespace torture
