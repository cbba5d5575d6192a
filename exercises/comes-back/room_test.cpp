// People join a room, and their connections close.
#include <set>

#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

namespace {

using enum Action;
using Connections = std::multiset<int>;  // in any order
using Names = std::vector<std::string>;

Presence after(const std::vector<Event>& events) { return call(Replay{events}); }

Connections listeners(const Presence& room) {
  return {room.listeners.begin(), room.listeners.end()};
}

}  // namespace

TEST(Room, JoiningAddsAListener) {
  const Presence room = after({{join, 1, "Pat"}, {join, 2, "Ann"}});
  EXPECT_EQ(listeners(room), (Connections{1, 2}));
  EXPECT_EQ(room.people, (Names{"Ann", "Pat"}));
}

TEST(Room, ClosingRemovesAListener) {
  const Presence room = after({{join, 1, "Pat"}, {join, 2, "Ann"}, {closed, 1, "Pat"}});
  EXPECT_EQ(listeners(room), Connections{2});
  EXPECT_EQ(room.people, Names{"Ann"});
}

TEST(Room, ALateCloseKeepsTheNewConnection) {
  const Presence room = after({{join, 1, "Ann"}, {join, 2, "Ann"}, {closed, 1, "Ann"}});
  EXPECT_EQ(listeners(room), Connections{2});
  EXPECT_EQ(room.people, Names{"Ann"});
}

}  // namespace exercise
