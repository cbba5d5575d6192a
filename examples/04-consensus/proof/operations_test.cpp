// Operational trouble: unhealthy leaders, removed nodes and restored backups.
#include "raft_test.hpp"

namespace raft {
namespace {

/// Three nodes with disks, and a leader.
class Operations : public testing::Test {
 protected:
  void start(const Config& config = {}) {
    cluster =
        TestCluster(TestCluster::Lists{{1, {1, 2, 3}}, {2, {1, 2, 3}}, {3, {1, 2, 3}}}, config);
    cluster.elect();
    leader = cluster.leader();
    follower = leader % 3 + 1;
    other = follower % 3 + 1;
    term = cluster.node(leader).current_term();
  }

  bool writes(std::uint32_t id, const std::string& value = "1") {
    const std::uint64_t request = cluster.put(id, "a", value);
    cluster.run(milliseconds(100));
    return cluster.is_stored(request);
  }

  std::uint64_t set_role(std::uint32_t id, MemberRole role) {
    const std::uint64_t request =
        cluster.ask(leader, ChangeMembers{{{{{id}, TestCluster::address(id)}, role}}});
    cluster.run(milliseconds(100));
    return request;
  }

  void expect_no_election() {
    EXPECT_EQ(cluster.leader(), leader);
    EXPECT_EQ(cluster.node(leader).current_term(), term);
  }

  TestCluster cluster{0};
  std::uint32_t leader = 0;
  std::uint32_t follower = 0;
  std::uint32_t other = 0;
  Term term;
};

TEST_F(Operations, AVoterThatCatchesUpDuringATransferIsRejectedAndDisconnected) {
  start();
  set_role(follower, MemberRole::none);
  cluster.hold_disk(follower);
  const std::uint64_t added = set_role(follower, MemberRole::voter);
  cluster.cut(other);
  cluster.ask(leader, TransferLeadership{{other}});
  cluster.sync(follower);
  cluster.deliver();
  EXPECT_EQ(cluster.refusal(added), Refusal::no_leader);
  EXPECT_EQ(cluster.peers(leader).size(), 1U);
}

TEST_F(Operations, ALeaderWithAFullDiskIsReplacedAndCatchesUpWhenThereIsSpace) {
  start();
  cluster.set_disk_full(leader, true);
  cluster.run(milliseconds(100));
  EXPECT_NE(cluster.leader(), leader);
  const Index last = cluster.node(leader).log().last_index();
  EXPECT_TRUE(writes(leader));
  EXPECT_EQ(cluster.node(leader).log().last_index(), last);
  cluster.set_disk_full(leader, false);
  cluster.run(milliseconds(200));
  EXPECT_EQ(cluster.text(cluster.get(leader, "a", Consistency::stale)), "1");
}

TEST_F(Operations, WhenTheQuorumNeedsAFullFollowerItGetsDeletesButNoNewData) {
  start();
  cluster.set_disk_full(follower, true);
  EXPECT_TRUE(writes(leader));
  cluster.crash(other);
  cluster.run(milliseconds(700));
  EXPECT_EQ(cluster.refusal(cluster.put(leader, "a", "2")), Refusal::no_room);
  cluster.ask(leader, ClientRequest{kv::Delete{"a", {}}});
  cluster.run(milliseconds(100));
  EXPECT_EQ(cluster.node(leader).machine().size(), 0U);
  cluster.start(other);
  cluster.run(milliseconds(200));
  EXPECT_TRUE(writes(leader));
}

TEST_F(Operations, WhenAllFollowersAreFullNewDataIsRejectedAndNoBacklogIsSent) {
  start();
  cluster.set_disk_full(follower, true);
  cluster.run(milliseconds(100));
  for (int i = 0; i < 40; ++i) cluster.put(leader, "large", std::string(250'000, 'x'));
  cluster.run(milliseconds(100));
  const Index last = cluster.node(follower).log().last_index();
  cluster.set_disk_full(other, true);
  cluster.run(milliseconds(200));
  EXPECT_EQ(cluster.refusal(cluster.put(leader, "a", "2")), Refusal::no_room);
  cluster.ask(leader, ClientRequest{kv::Delete{"large", {}}});
  cluster.run(milliseconds(100));
  EXPECT_EQ(cluster.node(leader).machine().size(), 0U);
  EXPECT_EQ(cluster.node(follower).log().last_index(), last);
  cluster.set_disk_full(other, false);
  cluster.run(milliseconds(200));
  EXPECT_TRUE(writes(leader));
}

TEST_F(Operations, WhenMostDisksAreFullTheLeaderStaysAndServesReads) {
  start();
  EXPECT_TRUE(writes(leader));
  cluster.set_disk_full(follower, true);
  cluster.run(milliseconds(100));
  cluster.set_disk_full(leader, true);
  cluster.run(milliseconds(3'000));
  expect_no_election();
  EXPECT_EQ(cluster.refusal(cluster.put(leader, "a", "2")), Refusal::no_room);
  const std::uint64_t read = cluster.get(other, "a");
  cluster.deliver();
  EXPECT_EQ(cluster.text(read), "1");
  const ClientRequest deletion{kv::Delete{"a", {}}};
  cluster.ask(leader, deletion);
  cluster.run(milliseconds(100));
  EXPECT_EQ(cluster.node(leader).machine().size(), 0U);
  EXPECT_EQ(cluster.refusal(cluster.ask(leader, deletion)), Refusal::no_room);
}

TEST_F(Operations, ALeaderWithAStalledDiskServesUntilItIsReplaced) {
  start();
  cluster.hold_disk(leader);
  for (int i = 0; i < 15; ++i) EXPECT_TRUE(writes(follower));
  EXPECT_NE(cluster.leader(), leader);
  EXPECT_TRUE(writes(leader));
}

TEST_F(Operations, ALargeWriteIsNotMistakenForAStall) {
  start();
  cluster.hold_disk(leader);
  for (int i = 0; i < 8; ++i) EXPECT_TRUE(writes(leader, std::string(1 << 20, 'x')));
  cluster.run(milliseconds(2'000));
  expect_no_election();
}

TEST_F(Operations, SlowDisksOfFollowersCauseNoElection) {
  start();
  cluster.hold_disk(follower);
  cluster.hold_disk(other);
  const std::uint64_t write = cluster.put(leader, "a", "1");
  cluster.run(milliseconds(3'000));
  EXPECT_FALSE(cluster.answer(write));
  cluster.sync(follower);
  cluster.deliver();
  EXPECT_TRUE(cluster.is_stored(write));
  expect_no_election();
}

TEST_F(Operations, ALeaderThatCannotReceiveIsReplacedWithinTwoElectionTimeouts) {
  start();
  cluster.drop_incoming(leader);
  cluster.run(milliseconds(600));
  EXPECT_TRUE(writes(follower));
}

TEST_F(Operations, ARemovedNodeIsNotifiedAndRejoinsWithoutAnElection) {
  Config config;
  config.pre_vote = false;
  start(config);
  set_role(follower, MemberRole::none);
  cluster.run(milliseconds(5'000));
  EXPECT_TRUE(cluster.node(follower).is_removed());
  EXPECT_TRUE(cluster.is_done(set_role(follower, MemberRole::voter)));
  EXPECT_FALSE(cluster.node(follower).is_removed());
  expect_no_election();
}

TEST_F(Operations, ANodeRemovedWhileItWasDownFindsOutAndDeposesNobody) {
  for (const MemberRole role : {MemberRole::voter, MemberRole::learner}) {
    for (const bool safeguards : {true, false}) {
      Config config;
      config.pre_vote = safeguards;
      config.check_quorum = safeguards;
      config.snapshot_bytes = 1;
      start(config);
      set_role(follower, role);
      EXPECT_TRUE(writes(leader, std::string(1'000, 'x')));  // the snapshot records the role
      cluster.crash(follower);
      set_role(follower, MemberRole::none);
      cluster.run(milliseconds(2'000));
      cluster.start(follower);
      cluster.run(milliseconds(5'000));
      EXPECT_TRUE(cluster.node(follower).is_removed());
      EXPECT_EQ(cluster.node(follower).role(), Role::follower);
      expect_no_election();
    }
  }
}

TEST_F(Operations, ARestoredFollowerCatchesUpFromTheLogOrASnapshot) {
  for (const std::uint32_t keep_entries : {0U, 100U}) {
    Config config;
    config.snapshot_bytes = 1;
    config.keep_entries = keep_entries;
    start(config);
    const auto backup = cluster.disk_of(follower);
    for (int i = 0; i < 20; ++i) EXPECT_TRUE(writes(leader, std::to_string(i)));
    cluster.start_from(follower, backup);
    cluster.run(milliseconds(200));
    EXPECT_EQ(cluster.text(cluster.get(follower, "a", Consistency::stale)), "19");
    EXPECT_FALSE(cluster.node(follower).is_rolled_back());
    expect_no_election();
  }
}

TEST_F(Operations, ARestoredFollowerElectsNobodyWhoLacksWhatItLost) {
  for (const bool pre_vote : {true, false}) {
    Config config;
    config.pre_vote = pre_vote;
    start(config);
    const auto backup = cluster.disk_of(follower);
    cluster.crash(other);
    EXPECT_TRUE(writes(leader));
    cluster.start_from(follower, backup);
    cluster.time_out(leader);
    cluster.deliver(leader, follower);
    cluster.deliver(follower, leader);
    cluster.deliver(leader, follower);
    cluster.crash(leader);
    cluster.lose();
    cluster.start(other);
    cluster.run(milliseconds(5'000));
    EXPECT_EQ(cluster.leader(), 0U);
    cluster.start(leader);
    cluster.elect();
    EXPECT_EQ(cluster.text(cluster.get(other, "a", Consistency::stale)), "1");
  }
}

TEST_F(Operations, RequestsToARestoredFollowerAreNotDroppedAsDuplicates) {
  start();
  const auto backup = cluster.disk_of(follower);
  for (int i = 0; i < 2; ++i) {
    cluster.start_from(follower, backup);
    cluster.run(milliseconds(100));
    const std::uint64_t read = cluster.get(follower, "a");
    cluster.deliver();
    EXPECT_EQ(cluster.text(read), "(missing)");
  }
}

TEST_F(Operations, TheLogStaysShortWhenRestartsComeBeforeSnapshots) {
  Config config;
  config.snapshot_bytes = 1'000;
  start(config);
  for (int i = 0; i < 40; ++i) {
    EXPECT_TRUE(writes(cluster.leader(), std::string(300, 'x')));
    for (const std::uint32_t id : {1U, 2U, 3U}) {
      EXPECT_LT(cluster.log_on_disk(id), 20U);
      cluster.crash(id);
      cluster.start(id);
    }
    cluster.elect();
  }
}

TEST_F(Operations, FewLargeEntriesStayInMemoryAfterASnapshot) {
  start();
  const ClientRequest put{kv::Put{"a", core::Bytes(std::string(1 << 20, 'x')), {}}};
  for (int i = 0; i < 100; ++i) {
    cluster.ask(leader, put);
    cluster.deliver();
  }
  const Log& log = cluster.node(leader).log();
  EXPECT_LT(log.last_index() - log.base_index(), 72U);
}

}  // namespace
}  // namespace raft
