#include "room.hpp"
// ANCHOR: exercise-comes-back-imports

#include <set>
// ANCHOR_END: exercise-comes-back-imports

namespace club {

// ANCHOR: exercise-comes-back-join
void Room::join(Connection connection, const std::string& name) { people_[connection] = name; }

void Room::closed(Connection connection, const std::string&) { people_.erase(connection); }

std::vector<Connection> Room::listeners() const {
  std::vector<Connection> all;
  for (const auto& [connection, name] : people_) all.push_back(connection);
  return all;
}

std::vector<std::string> Room::people() const {
  std::set<std::string> names;  // some have two connections
  for (const auto& [connection, name] : people_) names.insert(name);
  return {names.begin(), names.end()};
}
// ANCHOR_END: exercise-comes-back-join

}  // namespace club
