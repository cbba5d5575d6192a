#include "user_list.hpp"

namespace club {

// ANCHOR: exercise-presence-on_heartbeat
void UserList::on_heartbeat(const std::string& server, const Names& people, int now_ms) {
  latest_[server] = {people, now_ms};
}

Names UserList::online(int now_ms) const {
  std::set<std::string> names;
  for (const auto& [server, heartbeat] : latest_) {
    if (now_ms - heartbeat.at_ms >= timeout_ms) continue;
    names.insert(heartbeat.people.begin(), heartbeat.people.end());
  }
  return {names.begin(), names.end()};
}
// ANCHOR_END: exercise-presence-on_heartbeat

}  // namespace club
