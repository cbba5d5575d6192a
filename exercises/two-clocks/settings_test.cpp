// Each request has a kind, a number, the time at which it is logged, and the time it is applied.
#include "gtest/gtest.h"
#include "interface.hpp"
#include "story.hpp"

namespace exercise {

namespace {

constexpr Minute nine = 9 * 60;

Settings settings_after(const std::vector<Request>& log) {
  tell("with new Settings:");
  for (const Request& one : log) {
    tell("the leader logs " + std::string(wire::name_of(one.kind)) + " " +
         std::to_string(one.number) + " at now = " + std::to_string(one.logged_at) +
         ", and a node applies it at now = " + std::to_string(one.applied_at));
  }
  return call(Replay{log, static_cast<std::uint32_t>(log.size())});
}

void expect_closed_until(const std::vector<Request>& log, Minute expected,
                         std::string_view advice = "") {
  expect_text("closed until " + std::to_string(settings_after(log).closed_until),
              "closed until " + std::to_string(expected), advice);
}

}  // namespace

TEST(Settings, ThePhotoLimitCanChange) {
  const Settings settings = settings_after({{Kind::photo_mb, 25, nine, nine}});
  expect_text("a limit of " + std::to_string(settings.photo_mb) + " MB", "a limit of 25 MB");
}

TEST(Settings, UploadsAreClosedAndOpenedAgain) {
  const Request close{Kind::close_uploads, 30, nine, nine};
  expect_closed_until({close}, nine + 30);
  expect_closed_until({close, {Kind::open_uploads, 0, nine + 10, nine + 10}}, 0);
}

TEST(Settings, ALaggingNodeGetsTheSameSettings) {
  expect_closed_until(
      {{Kind::close_uploads, 30, nine, nine + 2}}, nine + 30,
      "This node applied the entry two minutes late, but must get the same result.");
}

TEST(Settings, TheResultIsTheSameWhateverANodesClockShows) {
  for (const Minute applied_at : {0, nine - 7, nine + 58, nine + 59, nine + 60, 23 * 60 + 59}) {
    expect_closed_until({{Kind::close_uploads, 59, nine, applied_at}}, nine + 59,
                        "A node's clock may be behind the leader's, or far ahead of it.");
  }
}

TEST(Settings, UploadsCloseAtAnyTimeAndForAnyDuration) {
  for (const auto& [logged_at, minutes] : {std::pair{0, 1}, {1, 1'400}, {23 * 60 + 1, 58}}) {
    expect_closed_until({{Kind::close_uploads, minutes, logged_at, logged_at + 3}},
                        logged_at + minutes, "Uploads reopen that long after the leader's now.");
  }
}

TEST(Settings, EachClosingCountsFromItsOwnRequest) {
  for (const int minutes : {90, 5}) {
    expect_closed_until({{Kind::close_uploads, 59, nine, nine + 300},
                         {Kind::close_uploads, minutes, nine + 10, nine + 300}},
                        nine + 10 + minutes, "The later request replaces the earlier one.");
  }
}

TEST(Settings, ARequestChangesOnlyItsOwnSettingHoweverLateItIsApplied) {
  constexpr Minute late = 23 * 60;
  const Request limit{Kind::photo_mb, 2'000, nine, late};
  const Request close{Kind::close_uploads, 30, nine, late};
  const Request open{Kind::open_uploads, 0, nine, late};
  expect_closed_until({close, limit}, nine + 30, "Changing the limit does not reopen uploads.");
  expect_closed_until({close, open}, 0, "A node that lags must still open uploads.");
  expect_text("a limit of " + std::to_string(settings_after({limit, close, open}).photo_mb) + " MB",
              "a limit of 2000 MB", "Closing and opening uploads does not change the limit.");
}

TEST(Settings, ANodeReplaysAThousandEntries) {
  Replay replay{{}, 1'100};
  for (Minute now = 1; now <= 1'100; ++now) {
    replay.log.push_back({Kind::close_uploads, 1 + now % 7, now, 1'400});
  }
  tell("the leader logs close_uploads every minute, the last time for 2 minutes at now = 1100");
  tell("a node applies all 1,100 entries at now = 1400");
  expect_text("closed until " + std::to_string(call(replay).closed_until), "closed until 1102");
}

}  // namespace exercise
