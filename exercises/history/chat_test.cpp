// Bob joins a room in which Ann has already posted.
#include "gtest/gtest.h"
#include "one_server.hpp"

namespace chat {

namespace {

void post_as_ann(OneServer& server, unsigned count) {
  server.join(ann);
  server.say_photos(ann, count);
}

}  // namespace

TEST(JoinHistory, ANewClientGetsTheLastThreeMessages) {
  OneServer server;
  post_as_ann(server, 5);
  server.join(bob);
  server.expect_first(3, "A new client starts with the last shown_messages messages.");
  server.expect_sent(bob, {3, 4, 5});
}

TEST(JoinHistory, ANewClientGetsAllOfAShortHistory) {
  OneServer server;
  post_as_ann(server, 2);
  server.join(bob);
  server.expect_first(1, "The room has fewer messages than shown_messages, so all are sent.");
  server.expect_sent(bob, {1, 2});
}

TEST(JoinHistory, AReturningClientGetsWhatItMissed) {
  OneServer server;
  post_as_ann(server, 5);
  server.join(bob, 3);
  server.expect_first(4, "Bob has everything up to message 3.");
  server.expect_last(5);
  server.say(ann, "Welcome back!");
  server.expect_sent(bob, {4, 5, 6});
  server.expect_sent(ann, from_to(1, 6), "The history goes only to the connection that joins.");
}

TEST(JoinHistory, AClientThatIsUpToDateGetsNothing) {
  OneServer server;
  post_as_ann(server, 2);
  server.join(bob, 2);
  server.expect_first(3, "Bob has everything up to message 2.");
  server.expect_sent(bob, {});
}

TEST(JoinHistory, AClientThatIsAheadStartsAtTheEndOfTheLog) {
  OneServer server;
  post_as_ann(server, 2);
  server.join(bob, 7);
  server.expect_first(3,
                      "Bob's offset is beyond the room's last message, 2, as after a reset. "
                      "The next message that he gets is 3.");
  server.expect_sent(bob, {}, "A client that is ahead gets no history.");
  server.say(ann, "Welcome back!");
  server.expect_sent(bob, {3});
}

TEST(JoinHistory, AnEmptyRoomStartsWithMessageOne) {
  OneServer server;
  post_as_ann(server, 4);
  server.join_room(bob, "alps");
  server.expect_first(1, "The room alps has no messages yet.");
  server.join_room(pat, "alps", 1);
  server.expect_first(1, "The room alps has no messages yet.");
  server.expect_sent(bob, {}, "The history is that of the room that is joined.");
}

TEST(JoinHistory, TheConfigurationDecidesHowMuchANewClientGets) {
  for (const Number shown : {0U, 1U, 6U, 7U, 8U}) {
    const Number first = shown < 7 ? 8 - shown : 1;
    OneServer server(shown);
    server.summarize("a new server has 7 messages", [&] { post_as_ann(server, 7); });
    server.join(bob);
    server.expect_first(first, "A new client starts with the last shown_messages messages.");
    server.expect_sent(bob, from_to(first, 7));
  }
}

TEST(JoinHistory, AClientThatLeftAnEmptyRoomGetsEverything) {
  OneServer server;
  post_as_ann(server, 5);
  server.join(bob, 0);
  server.expect_first(1, "An after of 0 is not a missing after. Bob needs every message.");
  server.expect_sent(bob, from_to(1, 5));
}

TEST(JoinHistory, ALongHistoryIsSentCompletely) {
  OneServer server(many - 50);
  post_as_ann(server, many);
  server.join(bob, 2);
  server.expect_first(3, "A returning client needs everything, however long it was away.");
  server.expect_sent(bob, from_to(3, many), "Bob has only the messages 1 and 2.");
  server.join(pat);
  server.expect_sent(pat, from_to(51, many), "A new client gets the last shown_messages.");
}

TEST(JoinHistory, EachJoinGetsItsOwnHistory) {
  OneServer server;
  post_as_ann(server, 5);
  server.join(bob, 4);
  server.join(bobs_phone);
  server.expect_sent(bobs_phone, {3, 4, 5}, "Bob is in the room, but this connection is new.");
  server.expect_sent(bob, {5}, "The history goes only to the connection that joins.");
  server.leave(bob, darkroom);
  server.say(ann, "Where is Bob?");
  server.join(bob, 5);
  server.expect_sent(bob, {5, 6}, "A connection that returns to a room gets what it missed.");
}

TEST(JoinHistory, TheHistoryEndsWhereTheBroadcastBegins) {
  OneServer server;
  post_as_ann(server, 4);
  server.pause_disk();
  server.say(ann, "Who has the lake?");
  server.join(bob, 3);
  server.join(pat);
  server.expect_first(2, "The room's last message is 4, because 5 is not durable yet.");
  server.expect_sent(bob, {4}, "A crash could still lose message 5.");
  server.resume_disk();
  server.expect_sent(bob, {4, 5}, "Each message is either in the history or broadcast.");
  server.expect_sent(pat, {2, 3, 4, 5}, "Each message is either in the history or broadcast.");
}

TEST(JoinHistory, TheHistorySurvivesARestart) {
  OneServer server;
  post_as_ann(server, 6);
  server.restart();
  server.join(bob, 1);
  server.expect_sent(bob, from_to(2, 6), "room.messages includes the messages on the disk.");
  server.join(pat);
  server.expect_sent(pat, {4, 5, 6}, "room.messages includes the messages on the disk.");
}

}  // namespace chat
