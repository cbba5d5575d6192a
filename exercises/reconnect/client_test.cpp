// Bob's connection opens and closes. Each test looks at what his client does on the last event.
#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

namespace {

using Texts = std::vector<std::string>;

Texts calls_after(const std::vector<Step>& events) {
  Texts texts;
  for (const Step& made : call(Replay{events}).calls) {
    texts.push_back(made.name + " " + (made.name == "say" ? made.id : std::to_string(made.number)));
  }
  return texts;
}

}  // namespace

TEST(Reconnect, RejoinsAfterTheLastMessage) {
  EXPECT_EQ(calls_after({{"open"}}), Texts{"join 0"});
  EXPECT_EQ(calls_after({{"open"}, {"joined"}, {"message", 1}, {"close"}, {"open"}}),
            Texts{"join 1"});
}

TEST(Reconnect, ReconnectsOnceAfterAClose) {
  const Texts calls = calls_after({{"open"}, {"joined"}, {"close"}});
  ASSERT_EQ(calls.size(), 1U);
  EXPECT_TRUE(calls.front().starts_with("reconnect ")) << calls.front();
}

TEST(Reconnect, ResendsOnlyUnacknowledgedMessages) {
  std::vector<Step> events{{"open"},
                           {"joined"},
                           {"post", 0, "a", "Who has the lake?"},
                           {"said", 0, "a"},
                           {"post", 0, "b", "Anybody?"},
                           {"close"},
                           {"open"}};
  Texts calls = calls_after(events);
  events.push_back({"joined"});
  for (const std::string& later : calls_after(events)) calls.push_back(later);
  EXPECT_EQ(calls, (Texts{"join 0", "say b"}));
}

}  // namespace exercise
