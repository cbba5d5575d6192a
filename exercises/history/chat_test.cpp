// Bob joins a room in which Ann has already posted.
#include "gtest/gtest.h"
#include "one_server.hpp"

namespace chat {

namespace {

void post_as_ann(OneServer& server, int count) {
  server.join(ann);
  for (int i = 1; i <= count; ++i) server.say(ann, "photo " + std::to_string(i));
}

}  // namespace

TEST(JoinHistory, ANewClientGetsTheLastThree) {
  OneServer server;
  post_as_ann(server, 5);
  EXPECT_EQ(server.join(bob), 3U);
  EXPECT_EQ(server.sent_to(bob), (Numbers{3, 4, 5}));
}

TEST(JoinHistory, ANewClientGetsAllOfAShortHistory) {
  OneServer server;
  post_as_ann(server, 2);
  EXPECT_EQ(server.join(bob), 1U);
  EXPECT_EQ(server.sent_to(bob), (Numbers{1, 2}));
}

TEST(JoinHistory, AReturningClientGetsWhatItMissed) {
  OneServer server;
  post_as_ann(server, 5);
  EXPECT_EQ(server.join(bob, 3), 4U);
  server.say(ann, "Welcome back!");
  EXPECT_EQ(server.sent_to(bob), (Numbers{4, 5, 6}));
}

TEST(JoinHistory, AClientThatIsUpToDateGetsNothing) {
  OneServer server;
  post_as_ann(server, 2);
  EXPECT_EQ(server.join(bob, 2), 3U);
  EXPECT_EQ(server.sent_to(bob), Numbers{});
}

}  // namespace chat
