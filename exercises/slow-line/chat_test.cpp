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
  EXPECT_EQ(server.sent_to(ann), (Numbers{1, 2}));
  EXPECT_EQ(server.sent_to(bob), (Numbers{1, 2}));
}

TEST(SlowLine, AReturningClientStillResumes) {
  OneServer server;
  server.join(ann);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.say(ann, "Hello?");
  server.join(bob, 1);
  EXPECT_EQ(server.sent_to(bob), (Numbers{2, 3}));
}

TEST(SlowLine, ASlowClientCatchesUpLater) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  EXPECT_EQ(server.sent_to(bob), Numbers{});
  server.set_buffer_full(bob, false);
  EXPECT_EQ(server.sent_to(bob), (Numbers{1, 2}));
}

TEST(SlowLine, BobCatchingUpSendsAnnNoDuplicates) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.set_buffer_full(bob, true);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Anybody?");
  server.set_buffer_full(bob, false);
  EXPECT_EQ(server.sent_to(ann), (Numbers{1, 2}));
}

}  // namespace chat
