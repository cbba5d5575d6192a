// Ann, Bob and Pat post messages, and retry some.
#include "gtest/gtest.h"
#include "one_server.hpp"

namespace chat {

TEST(Broadcast, ReachesEveryoneIncludingTheSender) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.say(ann, "Who has the lake?");
  server.say(bob, "Pat has it.");
  server.expect_sent(ann, {1, 2}, "Everyone in the room gets every message, including its sender.");
  server.expect_sent(bob, {1, 2});
}

TEST(Broadcast, ARetryGetsTheOriginalNumber) {
  OneServer server;
  server.join(ann);
  server.say(ann, "Who has the lake?");
  server.expect_said(1);
  server.say(ann, "Anybody?");
  server.expect_said(2);
  server.say(ann, "Who has the lake?");
  server.expect_said(1, "A retry gets the number that its ID got the first time.");
  server.say(ann, "Hello?");
  server.expect_said(3, "A retry must not use up a number.");
}

TEST(Broadcast, ARetryIsNotSentAgain) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Who has the lake?");
  server.expect_sent(bob, {1}, "A retry must not be stored or sent again.");
}

TEST(Broadcast, ReachesEachConnectionOfAUser) {
  OneServer server;
  for (const core::SessionId who : {ann, bob, bobs_phone}) server.join(who);
  server.say(bob, "Who has the lake?");
  for (const core::SessionId who : {ann, bob, bobs_phone}) {
    server.expect_sent(who, {1}, "A message goes to each connection, even if two share a name.");
  }
}

TEST(Broadcast, ReachesOnlyThoseWhoAreInTheRoom) {
  OneServer server;
  for (const core::SessionId who : {ann, bob, bobs_phone}) server.join(who);
  server.join_room(pat, "alps");
  server.say(ann, "Who has the lake?");
  server.leave(bob, darkroom);
  server.close(bobs_phone);
  server.say(ann, "Anybody?");
  server.expect_sent(pat, {}, "Pat is in another room.");
  server.expect_sent(bob, {1}, "Bob left the room before message 2.");
  server.expect_sent(bobs_phone, {1}, "That connection closed before message 2.");
  server.expect_sent(ann, {1, 2});
}

TEST(Broadcast, ReachesEveryoneInACrowdedRoom) {
  OneServer server;
  const auto guests = server.fill_room();
  server.join(ann);
  server.say(ann, "Welcome, everybody!");
  for (const core::SessionId guest : guests) {
    server.expect_sent(guest, {1}, "A message goes to each connection in the room.");
  }
}

TEST(Broadcast, AFullSendBufferLosesNoMessage) {
  OneServer server;
  server.join(bob);
  server.join(ann);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.expect_sent(ann, {1});
  server.set_buffer_full(bob, false);
  server.expect_sent(bob, {1}, "Unlike a user list, a message that is skipped is not sent later.");
}

TEST(Broadcast, AMessageIsSentOnlyOnceItIsDurable) {
  OneServer server;
  server.join(ann);
  server.pause_disk();
  server.say(ann, "Who has the lake?");
  server.expect_reply("no reply", "A crash could still lose the message.");
  server.say(ann, "Anybody?");
  server.expect_sent(ann, {}, "A crash could still lose both messages.");
  server.join(bob, 0);
  server.finish_oldest_write();
  server.expect_sent(ann, {1}, "Only message 1 is durable.");
  server.resume_disk();
  server.expect_sent(ann, {1, 2});
  server.expect_sent(bob, {1, 2}, "A message goes to everyone in the room when it is durable.");
}

TEST(Broadcast, ARetryWaitsUntilTheOriginalIsDurable) {
  OneServer server;
  server.join(ann);
  server.pause_disk();
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.say(ann, "Who has the lake?");
  server.expect_reply("no reply", "A crash could still lose the original.");
  server.resume_disk();
  server.expect_said(1, "A retry gets the original number, even while that is being written.");
  server.expect_sent(ann, {1, 2}, "A retry must not be stored or sent again.");
}

TEST(Broadcast, OnlyTheIdIdentifiesARetry) {
  OneServer server;
  server.join(bob);
  server.say(bob, "Hello?", "x7");
  server.say(bob, "Hello?", "k2");
  server.expect_said(2, "The text is the same, but the ID is new, so this is a new message.");
  server.close(bob);
  server.join(bobs_phone, 2);
  server.say(bobs_phone, "Hello?", "x7");
  server.expect_said(1, "A retry usually arrives on a new connection.");
  server.expect_sent(bobs_phone, {}, "A retry must not be sent again.");
}

TEST(Broadcast, EachRoomHasItsOwnIds) {
  OneServer server;
  server.join(ann);
  server.join_room(ann, "alps");
  server.say(ann, "Who has the lake?");
  server.say(ann, "Hello?");
  server.say_in(ann, "alps", "Hello?");
  server.expect_said(1, "The room alps has no message with this ID, so it is not a retry.");
  server.expect_sent(ann, {1, 2, 1});
}

TEST(Broadcast, ARetryIsRecognizedMuchLaterAndAfterARestart) {
  OneServer server;
  server.join(ann);
  server.say_photos(ann, many);
  server.say(ann, "photo 1");
  server.expect_said(1, "A room remembers the ID of every message.");
  server.expect_sent(ann, from_to(1, many));
  server.restart();
  server.join(ann, many);
  server.expect_first(many + 1, "A retry must not be saved, or a restart finds it on the disk.");
  server.say(ann, "photo 2");
  server.expect_said(2, "The IDs of the saved messages are known after a restart.");
  server.say(ann, "Hello?");
  server.expect_sent(ann, {many + 1}, "Only the new message is sent.");
}

}  // namespace chat
