// Ann and Bob use darkroom, alps and other rooms.
#include "gtest/gtest.h"
#include "inherited_name.hpp"
#include "one_server.hpp"

namespace chat {

TEST(Rooms, AMessageStaysInItsRoom) {
  OneServer server;
  server.join_room(ann, "darkroom");
  server.join_room(bob, "alps");
  server.say_in(ann, "darkroom", "Who has the lake?");
  server.expect_sent(ann, {1});
  server.expect_sent(bob, {}, "A message goes only to the connections that have joined its room.");
}

TEST(Rooms, EachRoomCountsFromOne) {
  OneServer server;
  server.join_room(ann, "darkroom");
  server.join_room(ann, "alps");
  server.say_in(ann, "darkroom", "Who has the lake?");
  server.say_in(ann, "alps", "Snow on the pass!");
  server.expect_said(1, "Each room has its own numbers, or its readers would see gaps.");
  server.say_in(ann, "darkroom", "Anybody?");
  server.expect_said(2);
  server.expect_sent(ann, {1, 1, 2}, "One connection can be in several rooms.");
  const char* name = exercise::inherited_name();
  server.join_room(bob, name);
  server.say_in(bob, name, "Hello?");
  server.expect_sent(bob, {1});
}

TEST(Rooms, OnlyItsMembersPostInARoom) {
  OneServer server;
  server.join_room(ann, "darkroom");
  server.join_room(bob, "alps");
  server.say_in(ann, "alps", "Can I come?");
  server.expect_sent(bob, {}, "Ann has not joined alps, so her message is rejected.");
  server.expect_reply("Refused", "Ann has not joined alps.");
  server.say_in(ann, "lakes", "Anybody?");
  server.expect_reply("Refused", "Nobody has joined lakes.");
  server.say_in(bob, "alps", "Snow on the pass!");
  server.expect_said(1, "A rejected message must not use up a number.");
}

TEST(Rooms, LeavingOneRoomKeepsTheOther) {
  OneServer server;
  server.join_room(ann, "darkroom");
  server.join_room(ann, "alps");
  server.join_room(bob, "darkroom");
  server.join_room(bob, "alps");
  server.leave(bob, "alps");
  server.expect_people(ann, "alps", {"Ann"}, "Bob has left alps.");
  server.expect_people(ann, "darkroom", {"Ann", "Bob"}, "Bob is still in darkroom.");
  server.say_in(bob, "alps", "One more thing!");
  server.expect_reply("Refused", "Bob has left alps.");
  server.say_in(ann, "alps", "Snow on the pass!");
  server.expect_sent(bob, {}, "Bob has left alps.");
  server.say_in(ann, "darkroom", "Who has the lake?");
  server.expect_sent(bob, {1}, "Bob is still in darkroom.");
}

TEST(Rooms, AClosedConnectionLeavesAllItsRooms) {
  OneServer server;
  server.join_room(ann, "darkroom");
  server.join_room(ann, "alps");
  server.join_room(bob, "darkroom");
  server.expect_people(ann, "darkroom", {"Ann", "Bob"});
  server.expect_people(ann, "alps", {"Ann"}, "Each room has its own user list.");
  server.join_room(bob, "alps");
  server.close(bob);
  for (const char* room : {"darkroom", "alps"}) {
    server.expect_people(ann, room, {"Ann"}, "A close ends all of a connection's subscriptions.");
  }
}

TEST(Rooms, EveryoneInACrowdedRoomGetsTheNewUserList) {
  OneServer server;
  const auto guests = server.fill_room();
  server.join_room(ann, darkroom);
  for (const core::SessionId guest : guests) {
    server.expect_people(guest, darkroom, {"Ann", "Guest"},
                         "A new user list goes to each connection in the room.");
  }
}

TEST(Rooms, LeavingARoomThatWasNeverJoinedChangesNothing) {
  OneServer server;
  server.join_room(ann, "alps");
  server.leave(ann, "lakes");
  server.expect_reply("Left");
  server.close(bob);
  server.say_in(ann, "alps", "Snow on the pass!");
  server.expect_sent(ann, {1}, "Ann is still in alps.");
}

TEST(Rooms, AUsersConnectionsHaveTheirOwnRooms) {
  OneServer server;
  server.join_room(bob, "alps");
  server.join_room(bobs_phone, "lakes");
  server.say_in(bobs_phone, "alps", "Can I come?");
  server.expect_reply("Refused", "Only Bob's other connection has joined alps.");
  server.join_room(bobs_phone, "alps");
  server.close(bobs_phone);
  server.say_in(bob, "alps", "Snow on the pass!");
  server.expect_sent(bob, {1}, "A close ends only the subscriptions of its own connection.");
}

TEST(Rooms, ADrainedBufferGetsTheUserListOfEveryRoom) {
  const std::array rooms = {"alps", "darkroom", "lakes"};
  OneServer server;
  for (const char* room : rooms) server.join_room(bob, room);
  server.set_buffer_full(bob, true);
  for (const char* room : rooms) server.join_room(ann, room);
  server.set_buffer_full(bob, false);
  for (const char* room : rooms) {
    server.expect_people(bob, room, {"Ann", "Bob"},
                         "A send buffer belongs to a connection, which can be in several rooms.");
  }
}

TEST(Rooms, MessagesThatAreWrittenTogetherReachTheirOwnRooms) {
  OneServer server;
  server.join_room(ann, "darkroom");
  server.join_room(bob, "alps");
  server.pause_disk();
  server.say_in(bob, "alps", "Hello?");
  server.say_in(bob, "alps", "Snow on the pass!");
  server.say_in(ann, "darkroom", "Hello?");
  server.resume_disk();
  server.expect_sent(bob, {1, 2}, "Each message names its own room.");
  server.expect_sent(ann, {1}, "Each room has its own numbers and its own IDs.");
}

TEST(Rooms, AnEmptyRoomKeepsItsMessages) {
  OneServer server;
  server.join_room(ann, "alps");
  server.pause_disk();
  server.say_in(ann, "alps", "Snow on the pass!");
  server.leave(ann, "alps");
  server.resume_disk();
  server.join_room(bob, "alps", 1);
  server.say_in(bob, "alps", "Anybody?");
  server.expect_said(2, "A room keeps its messages when its last user leaves.");
  server.close(bob);
  server.join_room(ann, "alps", 2);
  server.expect_first(3, "A room keeps its messages when its last connection closes.");
}

TEST(Rooms, AReadReturnsTheMessagesOfItsOwnRoom) {
  OneServer server;
  for (const char* room : {"darkroom", "alps", "Alps"}) server.join_room(ann, room);
  server.say_photos(ann, 2);
  server.say_in(ann, "alps", "Snow on the pass!");
  server.expect_page(ann, "alps", {1}, "A read names its room.");
  server.expect_page(ann, "darkroom", {1, 2}, "A read names its room.");
  server.expect_page(ann, "Alps", {}, "Each name has a room of its own.");
  server.expect_page(ann, "lakes", {}, "Nobody has used that room yet.");
}

TEST(Rooms, ARestartSortsTheMessagesIntoTheirRooms) {
  OneServer server;
  server.summarize("Ann posts in alps, darkroom, alps, darkroom and alps", [&] {
    server.join_room(ann, "darkroom");
    server.join_room(ann, "alps");
    for (int at = 1; at <= 5; ++at) {
      server.say_in(ann, at % 2 == 1 ? "alps" : "darkroom", "photo " + std::to_string(at));
    }
  });
  server.restart();
  server.join_room(ann, "alps", 3);
  server.join_room(ann, "darkroom", 2);
  server.expect_last(2);
  server.expect_page(ann, "alps", {1, 2, 3}, "Each saved message names its room.");
  server.expect_page(ann, "darkroom", {1, 2}, "Each saved message names its room.");
  server.say_in(ann, "alps", "photo 3");
  server.expect_said(2, "This is a retry. Each room recovers the IDs of its messages.");
  server.say_in(ann, "darkroom", "photo 1");
  server.expect_said(3, "Each room continues its own numbers, and darkroom lacks this ID.");
}

TEST(Rooms, ThereCanBeAnyNumberOfRooms) {
  const std::string last = "trip-" + std::to_string(many);
  OneServer server;
  server.join_room(ann, "alps");
  server.say_in(ann, "alps", "Snow on the pass!");
  server.summarize("Bob joins alps and 1100 other rooms", [&] {
    server.join_room(bob, "alps", 1);
    for (unsigned at = 1; at <= many; ++at) {
      server.join_room(bob, "trip-" + std::to_string(at));
      server.expect_first(1, "This room is new, so it has no messages.");
    }
  });
  server.say_in(bob, "alps", "I'm still here.");
  server.expect_said(2, "Neither a room nor a subscription ends because there are many others.");
  server.set_buffer_full(bob, true);
  server.join_room(ann, last);
  server.expect_people(ann, last, {"Ann", "Bob"});
  server.set_buffer_full(bob, false);
  server.expect_people(bob, last, {"Ann", "Bob"}, "A drained buffer is served in all its rooms.");
  server.close(bob);
  server.expect_people(ann, last, {"Ann"}, "A close ends all of a connection's subscriptions.");
}

}  // namespace chat
