#include "net/busy_wait.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace net {
namespace {

using std::chrono::microseconds;

/// Time passes only in yield().
struct FakeScheduler {
  static inline std::chrono::steady_clock::time_point time_;
  static inline microseconds yield_time_;
  static inline int yields_ = 0;

  static std::chrono::steady_clock::time_point now() { return time_; }
  static void yield() {
    time_ += yield_time_;
    ++yields_;
  }
};

class BusyWaitTest : public testing::Test {
 protected:
  /// How often a wait of 100 microseconds yields if its event never comes.
  int yields_until_timeout(microseconds yield_time) {
    FakeScheduler::yield_time_ = yield_time;
    FakeScheduler::yields_ = 0;
    EXPECT_FALSE(wait_.until(FakeScheduler::now() + microseconds(100), [] { return false; }));
    return FakeScheduler::yields_;
  }

  BusyWait<FakeScheduler> wait_;
};

TEST_F(BusyWaitTest, EndsAsSoonAsTheEventComes) {
  FakeScheduler::yield_time_ = microseconds(1);
  int polls = 0;
  EXPECT_TRUE(wait_.until(FakeScheduler::now() + microseconds(100), [&] { return ++polls == 3; }));
  EXPECT_EQ(polls, 3);
}

TEST_F(BusyWaitTest, EndsAtTheDeadline) { EXPECT_EQ(yields_until_timeout(microseconds(10)), 10); }

TEST_F(BusyWaitTest, PausesAfterASlowYieldAndResumesLater) {
  EXPECT_EQ(yields_until_timeout(microseconds(3'000)), 1);
  EXPECT_EQ(yields_until_timeout(microseconds(10)), 0);
  FakeScheduler::time_ += std::chrono::seconds(1);
  EXPECT_EQ(yields_until_timeout(microseconds(10)), 10);
}

}  // namespace
}  // namespace net
