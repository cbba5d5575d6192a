// People join a room, and their connections close.
#include <algorithm>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "interface.hpp"
#include "narrator.hpp"

namespace exercise {

namespace {

using enum Action;
void expect_after(const std::vector<Event>& events, std::string_view listeners,
                  std::string_view people, std::string_view advice = "") {
  for (const Event& event : events) {
    tell((event.action == join ? "join(" : "closed(") + std::to_string(event.connection) + ", " +
         in_quotes(event.name) + ")");
  }
  Presence room = call(Replay{events});
  std::ranges::sort(room.listeners);  // any order is right
  expect_text("listeners() returns " + listed(room.listeners),
              "listeners() returns " + std::string(listeners), advice);
  expect_text("people() returns " + listed(room.people), "people() returns " + std::string(people),
              advice);
}

}  // namespace

TEST(Room, JoiningAddsAListener) {
  expect_after({{join, 1, "Pat"}, {join, 2, "Ann"}}, "[1, 2]", "[Ann, Pat]");
}

TEST(Room, ClosingRemovesAListener) {
  expect_after({{join, 1, "Pat"}, {join, 2, "Ann"}, {closed, 1, "Pat"}}, "[2]", "[Ann]");
}

TEST(Room, ALateCloseKeepsTheNewConnection) {
  expect_after({{join, 1, "Ann"}, {join, 2, "Ann"}, {closed, 1, "Ann"}}, "[2]", "[Ann]",
               "Only Ann's old connection has closed. She is still there on the new one.");
}

TEST(Room, EachOfAUsersConnectionsIsAListener) {
  expect_after({{join, 4, "Pat"}, {join, 7, "Ann"}, {join, 9, "Pat"}, {join, 12, "Pat"}},
               "[4, 7, 9, 12]", "[Ann, Pat]",
               "Every connection receives the messages, but the user list has each name once.");
}

TEST(Room, ACloseRemovesOnlyItsOwnConnection) {
  expect_after({{join, 1, "Ann"}, {join, 2, "Ann"}, {join, 3, "Ann"}, {closed, 2, "Ann"}}, "[1, 3]",
               "[Ann]", "Ann's other two connections are still open.");
}

TEST(Room, ClosingTheNewConnectionKeepsTheOldOne) {
  expect_after({{join, 1, "Ann"}, {join, 2, "Ann"}, {closed, 2, "Ann"}}, "[1]", "[Ann]",
               "Ann has put her phone away, but her laptop is still connected.");
}

TEST(Room, AUserLeavesWithTheirLastConnection) {
  expect_after({{join, 1, "Ann"}, {join, 2, "Ann"}, {closed, 1, "Ann"}, {closed, 2, "Ann"}}, "[]",
               "[]", "Both of Ann's connections have closed.");
}

TEST(Room, SimilarNamesAreDifferentUsers) {
  expect_after({{join, 1, "Anna"}, {join, 10, "Ann"}, {join, 11, "Annabel"}, {closed, 1, "Anna"}},
               "[10, 11]", "[Ann, Annabel]");
}

TEST(Room, AUserCanHaveAnyNumberOfConnections) {
  constexpr int count = 1'010;
  tell("Ann joins on the connections 1 to 1010, and connection 500 closes");
  Replay replay;
  std::vector<int> expected;
  for (int connection = 1; connection <= count; ++connection) {
    replay.events.push_back({join, connection, "Ann"});
    if (connection != 500) expected.push_back(connection);
  }
  replay.events.push_back({closed, 500, "Ann"});
  std::vector<int> listeners = call(replay).listeners;
  std::ranges::sort(listeners);
  expect(listeners == expected, "listeners() returns " + abridged(expected),
         "listeners() returns " + abridged(listeners), "Every open connection is a listener.");
}

TEST(Room, TheUserListCanHaveAnyLength) {
  tell("300 users join, named Guest 399 down to Guest 100");
  Replay replay;
  std::vector<std::string> expected;
  for (int connection = 1; connection <= 300; ++connection) {
    replay.events.push_back({join, connection, "Guest " + std::to_string(400 - connection)});
    expected.push_back("Guest " + std::to_string(99 + connection));
  }
  expect_names(call(replay).people, expected, "people() has every name, in alphabetical order.");
}

}  // namespace exercise
