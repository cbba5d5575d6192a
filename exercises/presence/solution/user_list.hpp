// The broker's list of who is online in one room.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace club {

using Names = std::vector<std::string>;

inline constexpr int timeout_ms = 5'000;

class UserList {
 public:
  /// `people` is everybody whom this server has in the room now. The time is the broker's.
  void on_heartbeat(const std::string& server, const Names& people, int now_ms);

  /// In alphabetical order, without duplicates.
  Names online(int now_ms) const;

 private:
  // ANCHOR: exercise-presence-Heartbeat
  struct Heartbeat {
    Names people;
    int at_ms = 0;
  };

  std::map<std::string, Heartbeat> latest_;  // by server
  // ANCHOR_END: exercise-presence-Heartbeat
};

}  // namespace club
