// Two servers send heartbeats. Each event is a time in milliseconds, a server and its users.
#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

namespace {

Names online_at(int now_ms, std::vector<Event> heartbeats) {
  heartbeats.push_back({now_ms});
  return call(Replay{heartbeats}).people;
}

}  // namespace

TEST(UserList, CombinesTheUsersOfAllServers) {
  EXPECT_EQ(online_at(400, {{0, "chat-1", {"Pat"}}, {200, "chat-2", {"Ann"}}}),
            (Names{"Ann", "Pat"}));
}

TEST(UserList, DropsAUserWhoHasLeft) {
  EXPECT_EQ(online_at(200, {{0, "chat-1", {"Ann", "Pat"}}, {200, "chat-1", {"Ann"}}}),
            Names{"Ann"});
}

TEST(UserList, DropsTheUsersOfAFrozenServer) {
  const std::vector<Event> heartbeats{{0, "chat-1", {"Pat"}}, {3'000, "chat-2", {"Ann"}}};
  EXPECT_EQ(online_at(4'000, heartbeats), (Names{"Ann", "Pat"}));
  EXPECT_EQ(online_at(6'000, heartbeats), Names{"Ann"});
}

TEST(UserList, ListsThemAgainWhenItResumes) {
  EXPECT_EQ(online_at(9'000, {{0, "chat-1", {"Pat"}}, {9'000, "chat-1", {"Pat"}}}), Names{"Pat"});
}

}  // namespace exercise
