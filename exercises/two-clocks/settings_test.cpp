// Each request has a kind, a number, the time at which it is logged, and the time it is applied.
#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

constexpr Minute nine = 9 * 60;

TEST(Settings, ThePhotoLimitCanChange) {
  const Request raise{Kind::photo_mb, 25, nine, nine};
  EXPECT_EQ(call(Replay{{raise}, 1}).photo_mb, 25);
}

TEST(Settings, UploadsAreClosedAndOpenedAgain) {
  const Request close{Kind::close_uploads, 30, nine, nine};
  const Request open{Kind::open_uploads, 0, nine + 10, nine + 10};
  EXPECT_EQ(call(Replay{{close}, 1}).closed_until, nine + 30);
  EXPECT_EQ(call(Replay{{close, open}, 2}).closed_until, 0);
}

TEST(Settings, ALaggingNodeGetsTheSameSettings) {
  const Request close{Kind::close_uploads, 30, nine, nine + 2};
  const Settings settings = call(Replay{{close}, 1});
  EXPECT_EQ(settings.closed_until, nine + 30) << "The entry was applied two minutes late.";
}

}  // namespace exercise
