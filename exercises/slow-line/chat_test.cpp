// Bob's send buffer fills up and drains again.
#include "gtest/gtest.h"
#include "one_server.hpp"

namespace chat {

TEST(SlowLine, EveryoneStillGetsNewMessages) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.say(ann, "Who has the lake?");
  server.say(bob, "Pat has it.");
  server.expect_sent(ann, {1, 2});
  server.expect_sent(bob, {1, 2});
}

TEST(SlowLine, AReturningClientStillResumes) {
  OneServer server;
  server.join(ann);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.say(ann, "Hello?");
  server.join(bob, 1);
  server.expect_sent(bob, {2, 3});
}

TEST(SlowLine, ASlowClientCatchesUpLater) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.expect_sent(bob, {}, "Nothing may be sent to a connection whose buffer is full.");
  server.set_buffer_full(bob, false);
  server.expect_sent(bob, {1, 2},
                     "Once the buffer has drained, Bob gets what he missed, in order.");
}

TEST(SlowLine, BobCatchingUpSendsAnnNoDuplicates) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.set_buffer_full(bob, false);
  server.expect_sent(ann, {1, 2}, "Each connection needs its own position in the log.");
}

TEST(SlowLine, EveryKindOfClientStillGetsItsHistory) {
  OneServer server;
  server.join(ann);
  server.say_photos(ann, 5);
  server.restart();
  server.join(ann, 9);
  server.join(bob, 0);
  server.join(pat);
  server.expect_sent(bob, from_to(1, 5), "A returning client gets everything after its offset.");
  server.expect_sent(pat, {3, 4, 5}, "A new client gets the last shown_messages messages.");
  server.say(ann, "Hello?");
  server.expect_sent(ann, {6}, "A client that is ahead starts at the end of the log.");
}

TEST(SlowLine, ASlowClientHoldsUpNobodyElse) {
  OneServer server;
  for (const core::SessionId who : {ann, bob, pat, bobs_phone}) server.join(who);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  for (const core::SessionId who : {ann, pat, bobs_phone}) {
    server.expect_sent(who, {1}, "Only the connection whose buffer is full has to wait.");
  }
  server.close(pat);
  server.expect_sent(bob, {}, "Bob's buffer is still full.");
  server.set_buffer_full(bob, false);
  server.expect_sent(bob, {1}, "Each connection needs its own position, even if two share a name.");
}

TEST(SlowLine, SlowClientsCatchUpSeparatelyAndRepeatedly) {
  OneServer server;
  for (const core::SessionId who : {ann, bob, pat}) server.join(who);
  server.set_buffer_full(bob, true);
  server.say_photos(ann, 2);
  server.set_buffer_full(pat, true);
  server.say(ann, "Anybody?");
  server.set_buffer_full(bob, false);
  server.expect_sent(pat, {1, 2}, "Pat's buffer is still full.");
  server.set_buffer_full(bob, true);
  server.say(bob, "Hello?");
  server.expect_sent(bob, {1, 2, 3}, "Bob has caught up, but his buffer is full again.");
  server.set_buffer_full(pat, false);
  server.set_buffer_full(bob, false);
  for (const core::SessionId who : {bob, pat}) {
    server.expect_sent(who, {1, 2, 3, 4}, "Every connection gets each message once, in order.");
  }
}

TEST(SlowLine, AClientThatIsFarBehindGetsEverything) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.say_photos(ann, many);
  server.set_buffer_full(bob, false);
  server.expect_sent(bob, from_to(1, many), "Bob gets all that he missed, however much it is.");
  server.say(ann, "Welcome back!");
  server.expect_sent(bob, from_to(1, many + 1));
  server.join(pat, 1);
  server.expect_sent(pat, from_to(2, many + 1), "Pat gets all that he missed, however much it is.");
}

TEST(SlowLine, EachConnectionOfACrowdedRoomCatchesUp) {
  OneServer server;
  const auto guests = server.fill_room();
  server.join(ann);
  server.set_buffer_full(guests.front(), true);
  server.say(ann, "Welcome, everybody!");
  server.set_buffer_full(guests.front(), false);
  for (const core::SessionId guest : guests) {
    server.expect_sent(guest, {1}, "Each connection has its own position, however many there are.");
  }
}

TEST(SlowLine, TheHistoryWaitsForTheBufferToo) {
  OneServer server;
  server.join(ann);
  server.say_photos(ann, 5);
  server.join_room(bob, "alps");
  server.set_buffer_full(bob, true);
  server.join(bob, 1);
  server.say(ann, "Welcome back!");
  server.expect_sent(bob, {}, "Nothing may be sent to a connection whose buffer is full.");
  server.set_buffer_full(bob, false);
  server.expect_sent(bob, from_to(2, 6), "Bob gets the history, and then the new message.");
}

TEST(SlowLine, TheUserListWaitsForTheBufferToo) {
  OneServer server;
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.join(ann);
  server.expect_people(bob, darkroom, {"Bob"}, "Nothing may be sent while Bob's buffer is full.");
  server.set_buffer_full(bob, false);
  server.expect_people(bob, darkroom, {"Ann", "Bob"}, "Bob gets the list once he can receive it.");
}

TEST(SlowLine, AClientCatchesUpInEachOfItsRooms) {
  OneServer server;
  server.summarize("Ann and Bob join darkroom, alps and lakes, and darkroom gets 2 messages", [&] {
    for (const char* room : {"darkroom", "alps", "lakes"}) {
      server.join_room(ann, room);
      server.join_room(bob, room);
    }
    server.say_photos(ann, 2);
  });
  server.set_buffer_full(bob, true);
  server.leave(bob, "darkroom");
  server.say_in(ann, "alps", "Snow on the pass!");
  server.say_in(ann, "lakes", "Who has the boat?");
  server.expect_sent(bob, {1, 2}, "A full buffer holds back the messages of every room.");
  server.set_buffer_full(bob, false);
  server.expect_sent(bob, {1, 2, 1, 1},
                     "Bob needs message 1 of alps and of lakes. Each room has its own offsets.");
}

TEST(SlowLine, CatchingUpSendsOnlyDurableMessages) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.pause_disk();
  server.say(ann, "Anybody?");
  server.set_buffer_full(bob, false);
  server.join(pat, 1);
  server.expect_sent(bob, {1}, "A crash could still lose message 2.");
  server.resume_disk();
  server.expect_sent(bob, {1, 2});
  server.expect_sent(pat, {2}, "Pat joined while message 2 was being written, and still needs it.");
}

}  // namespace chat
