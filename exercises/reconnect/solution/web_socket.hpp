// The checker's stand-in for a WebSocket and a timer. You do not need to change this file.
#pragma once

#include <string>
#include <vector>

namespace club {

class WebSocket {
 public:
  struct Call {
    std::string name;
    int number = 0;
    std::string id = {};
    std::string text = {};
  };

  explicit WebSocket(int permille) : permille_(permille) {}

  /// Joins the room, and asks for the messages after this number.
  void send_join(int after) { calls.push_back({"join", after}); }
  /// Like anything sent, it is lost if the connection is closed or closes too soon.
  void send_say(const std::string& id, const std::string& text) {
    calls.push_back({"say", 0, id, text});
  }
  /// Tries to connect after this delay, which ends in on_open() or on_close().
  void reconnect_in(int ms) { calls.push_back({"reconnect", ms}); }
  /// A random number from `low` to `high`, inclusive.
  int random(int low, int high) const { return low + (high - low) * permille_ / 1000; }

  std::vector<Call> calls;

 private:
  int permille_;
};

}  // namespace club
