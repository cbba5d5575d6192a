// Ann and Bob post messages, and retry one.
#include "gtest/gtest.h"
#include "one_server.hpp"

namespace chat {

TEST(Broadcast, ReachesEveryoneIncludingTheSender) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.say(ann, "Who has the lake?");
  server.say(bob, "Pat has it.");
  EXPECT_EQ(server.sent_to(ann), (Numbers{1, 2}));
  EXPECT_EQ(server.sent_to(bob), (Numbers{1, 2}));
}

TEST(Broadcast, ARetryGetsTheOriginalNumber) {
  OneServer server;
  server.join(ann);
  EXPECT_EQ(server.say(ann, "Who has the lake?"), 1U);
  EXPECT_EQ(server.say(ann, "Anybody?"), 2U);
  EXPECT_EQ(server.say(ann, "Who has the lake?"), 1U);
  EXPECT_EQ(server.say(ann, "Hello?"), 3U);
}

TEST(Broadcast, ARetryIsNotSentAgain) {
  OneServer server;
  server.join(ann);
  server.join(bob);
  server.say(ann, "Who has the lake?");
  server.say(ann, "Who has the lake?");
  EXPECT_EQ(server.sent_to(bob), Numbers{1});
}

}  // namespace chat
