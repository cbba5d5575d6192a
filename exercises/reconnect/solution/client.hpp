// Bob's side of the chat. The socket makes its first connection by itself.
#pragma once

#include <deque>
#include <string>
#include <utility>

#include "web_socket.hpp"

namespace club {

class Client {
 public:
  explicit Client(WebSocket& socket) : socket_(socket) {}

  void on_open();
  /// The server has accepted the join.
  void on_joined();
  void on_message(int number);
  /// Bob has typed a message, whether or not there is a connection. Its ID is unique.
  void post(const std::string& id, const std::string& text);
  /// The server has acknowledged this message.
  void on_said(const std::string& id);
  /// The connection was lost, or an attempt to connect failed.
  void on_close();

 private:
  WebSocket& socket_;
  // ANCHOR: exercise-reconnect-Client
  int last_ = 0;
  int backoff_ms_ = 300;
  std::deque<std::pair<std::string, std::string>> pending_;  // ID and text, oldest first

  void send_oldest();
  // ANCHOR_END: exercise-reconnect-Client
};

}  // namespace club
