// ProgressTracker and its parts alone, without a cluster.
#include "progress.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace raft {
namespace {

TEST(ProgressTracker, ANodeIsHealthyOnlyIfItHasRepliedRecentlyAndHasSpace) {
  using Nodes = std::set<core::NodeId>;
  Config config;
  config.self = {1};
  ProgressTracker tracker(config);
  for (const std::uint32_t node : {1U, 2U, 3U}) tracker.restart({node}, 1, {});
  const core::Instant later(2 * std::chrono::milliseconds(config.election_timeout_ms));
  tracker.at({2}).hear(later);
  tracker.at({2}).report_full(1);
  tracker.at({2}).confirm_round(1);
  EXPECT_EQ(tracker.healthy(later, true), Nodes{{1}});
  tracker.at({2}).confirm_round(2);
  EXPECT_EQ(tracker.healthy(later, false), Nodes{{2}});
}

TEST(Progress, SendsNothingFromAMismatchUntilTheNextAcknowledgment) {
  Log log;
  for (int i = 0; i < 5; ++i) log.append({{1}, Nothing{}});
  Progress progress(6, {});
  const Mismatch mismatch{{1}, 5, 2, {1}, 0};
  EXPECT_TRUE(progress.back_up(mismatch, log));
  EXPECT_FALSE(progress.back_up(mismatch, log));  // a duplicate
  EXPECT_EQ(progress.next_index(), 3U);
  EXPECT_FALSE(progress.may_send(1));
  progress.acknowledge({{1}, 2, 0}, 0, 0);
  EXPECT_TRUE(progress.may_send(1));
}

TEST(SnapshotSender, ResendsAChunkOnlyAfterAProbe) {
  const Config config;
  const Machine machine(config.machine);
  SnapshotSender sender(config, {5, {1}, {SnapshotHead{}}, ScanOf<Machine>(machine)}, machine);
  const SnapshotReceived nothing_yet{{1}, 5, 0};
  EXPECT_EQ(sender.on_received(config, nothing_yet, machine), SnapshotSender::Next::wait);
  for (std::uint32_t ms = 0; ms < config.election_timeout_ms; ms += config.heartbeat_ms) {
    EXPECT_FALSE(sender.on_heartbeat(config, {1}));
  }
  EXPECT_TRUE(sender.on_heartbeat(config, {1}));
  EXPECT_EQ(sender.on_received(config, nothing_yet, machine), SnapshotSender::Next::send_chunk);
}

}  // namespace
}  // namespace raft
