// The invariants about optional features. A mistake is made by changing what the shipped core
// sends, or by giving it other settings than the checker.
#include "invariants.hpp"

#include <gtest/gtest.h>

#include <functional>

namespace raft {
namespace {

class RaftInvariants : public testing::Test {
 protected:
  using Mistake = std::function<void(Ready&)>;

  RaftInvariants() {
    config_.self = {1};
    config_.members = {{{1}, ""}};
    config_.max_entries = 2;
    config_.max_message_bytes = 100;
    config_.snapshot_bytes = 1;
    config_.keep_entries = 0;
  }

  void start(const Config& actual) {
    raft_.emplace(actual, 1);
    invariants_.emplace(config_);
    step(core::Start<Protocol>{{}, 1});
  }

  /// Writes are durable at once.
  void step(const Input& input) {
    Ready ready;
    raft_->step(now_, input, ready);
    mistake_(ready);
    rules_.on_input({1}, input);
    invariants_->check({now_.mono, *raft_, input, ready, rules_});
    invariants_->end_turn({1});
    rules_.on_output({1}, ready);
    for (const auto& write : ready.writes) step(core::Persisted{write.lane, write.seq});
  }

  void time_out() {
    now_.mono = raft_->next_timeout().value();
    step(core::Timeout{});
  }

  /// What the checker finds if the sole voter sends this while it leads.
  std::string after_sending(const Message& message) {
    mistake_ = [](Ready&) {};
    start(config_);
    time_out();
    mistake_ = [=](Ready& ready) { ready.messages.push_back({{2}, core::Lane::control, message}); };
    step(core::Receive<Protocol>{{2}, RequestPreVote{{2}, 9, {1}}});
    return found();
  }

  /// Node 1 leads nodes 2 and 3, which have both replied to round 1. Node 2 is full in round 2.
  void lead_a_full_follower() {
    config_.members = {{{1}, ""}, {{2}, ""}, {{3}, ""}};
    config_.pre_vote = false;
    config_.check_quorum = false;
    config_.snapshot_bytes = 1'000;
    start(config_);
    time_out();
    step(core::Receive<Protocol>{{2}, Voted{{1}, true}});
    time_out();
    step(core::Receive<Protocol>{{2}, Appended{{1}, 0, 1}});
    step(core::Receive<Protocol>{{3}, Appended{{1}, 0, 1}});
    time_out();
    step(core::Receive<Protocol>{{2}, Ping{{1}, 2, true}});
  }

  void let_followers_fall_silent() {
    const core::Instant until = now_.mono + 2 * raft_->election_timeout();
    while (now_.mono < until) time_out();
  }

  /// What the checker finds if the node responds to a put with no_room.
  std::string after_no_room() {
    mistake_ = [](Ready& ready) {
      ready = {};
      ready.replies.push_back({{1}, {1}, Refused{Refusal::no_room}});
    };
    step(core::Request<Protocol>{{1}, {1}, ClientRequest{kv::Put{"k", core::Bytes("v"), {}}}});
    return found();
  }

  std::string found() const { return invariants_->found().value_or(sim::Finding{}).what; }

  Config config_;
  core::Now now_;
  Rules rules_{1, {}};
  std::optional<Raft> raft_;
  std::optional<Invariants> invariants_;
  Mistake mistake_ = [](Ready&) {};
};

TEST_F(RaftInvariants, CatchAnElectionWithoutPreVotes) {
  config_.members.push_back({{2}, ""});
  Config actual = config_;
  actual.pre_vote = false;
  start(actual);
  time_out();
  EXPECT_EQ(found(),
            "Pre-Vote: node 1, in term 1, started an election with pre-votes from only node 1");
}

TEST_F(RaftInvariants, CatchAPreVoteAgainstALiveLeader) {
  EXPECT_EQ(after_sending(PreVoted{{1}, {2}, false}), "");
  EXPECT_TRUE(after_sending(PreVoted{{1}, {2}, true}).starts_with("Pre-Vote: ")) << found();
}

TEST_F(RaftInvariants, CatchATransferToANodeThatIsBehind) {
  EXPECT_TRUE(after_sending(TimeoutNow{{1}}).ends_with("before that node had index 1")) << found();
}

TEST_F(RaftInvariants, CatchAnOversizedMessage) {
  const Entry small{{1}, Nothing{}};
  const Entry large{{1}, Change{kv::Put{"k", core::Bytes(std::string(100, 'x')), {}}}};
  const auto carrying = [](const std::vector<Entry>& entries) {
    return AppendEntries{{1}, 0, {}, entries};
  };
  EXPECT_EQ(after_sending(carrying({large})), "");
  EXPECT_EQ(after_sending(carrying({small, small})), "");
  EXPECT_TRUE(after_sending(carrying({small, large})).contains("2 items with 101 bytes"));
  EXPECT_TRUE(after_sending(carrying({small, small, small})).contains("3 items with 0 bytes"));
}

TEST_F(RaftInvariants, CatchALogThatIsNotCompacted) {
  Config actual = config_;
  actual.keep_entries = 1;
  start(actual);
  time_out();
  EXPECT_TRUE(found().contains("saved its snapshot up to index 1, but still keeps")) << found();
}

TEST_F(RaftInvariants, CatchALogThatGrowsWithoutASnapshot) {
  Config actual = config_;
  actual.snapshot_bytes = 1'000;
  start(actual);
  time_out();
  EXPECT_TRUE(found().contains("without beginning a snapshot")) << found();
}

TEST_F(RaftInvariants, CatchARequestThatIsNotForwarded) {
  config_.members.push_back({{2}, ""});
  start(config_);
  step(core::Receive<Protocol>{{2}, AppendEntries{{1}, 0, {}, {}}});
  step(core::Request<Protocol>{{1}, {1}, ClientQuery{{"a"}}});
  EXPECT_EQ(found(), "");
  mistake_ = [](Ready& ready) { ready.messages.clear(); };
  step(core::Request<Protocol>{{1}, {2}, ClientQuery{{"b"}}});
  EXPECT_TRUE(found().ends_with("neither answered nor forwarded get(b)")) << found();
}

TEST_F(RaftInvariants, CatchARejectionBelowTheLimit) {
  config_.members.push_back({{2}, ""});
  Config actual = config_;
  actual.max_waiting = 1;
  for (const std::uint32_t limit : {1U, 2U}) {
    config_.max_waiting = limit;
    start(actual);
    step(core::Receive<Protocol>{{2}, AppendEntries{{1}, 0, {}, {}}});
    step(core::Request<Protocol>{{1}, {1}, ClientQuery{{"a"}}});
    step(core::Request<Protocol>{{1}, {2}, ClientQuery{{"b"}}});
    EXPECT_EQ(found().ends_with("1 requests were waiting, and max_waiting is 2"), limit == 2);
    EXPECT_EQ(found().empty(), limit == 1) << found();
  }
}

TEST_F(RaftInvariants, CatchNoRoomWhileAQuorumIsHealthy) {
  lead_a_full_follower();
  EXPECT_TRUE(after_no_room().ends_with("its disk has room")) << found();
}

TEST_F(RaftInvariants, AllowNoRoomWhenOneFollowerIsFullAndTheOtherIsSilent) {
  lead_a_full_follower();
  let_followers_fall_silent();
  EXPECT_EQ(after_no_room(), "");
}

TEST_F(RaftInvariants, CatchNoRoomAfterTheFullFollowerHasRecovered) {
  lead_a_full_follower();
  let_followers_fall_silent();
  step(core::Receive<Protocol>{{2}, Appended{{1}, 0, 3}});
  EXPECT_TRUE(after_no_room().ends_with("its disk has room")) << found();
}

TEST_F(RaftInvariants, CatchASnapshotThatIsNeverCommitted) {
  mistake_ = [](Ready& ready) {
    std::erase_if(ready.writes, [](const auto& w) { return w.kind == core::WriteKind::commit; });
  };
  start(config_);
  time_out();
  EXPECT_TRUE(found().contains("stopped writing its snapshot up to index 1")) << found();
}

TEST_F(RaftInvariants, CatchAWrongSnapshotWithoutARestart) {
  mistake_ = [](Ready& ready) {
    for (auto& write : ready.writes) {
      if (write.kind == core::WriteKind::chunk)
        write.records.push_back(MachinePart{kv::Changes{7}});
    }
  };
  start(config_);
  time_out();
  EXPECT_TRUE(found().contains("saved a snapshot of index 1, but")) << found();
}

TEST_F(RaftInvariants, CatchATransferThatGetsNoResponse) {
  start(config_);
  time_out();
  mistake_ = [](Ready& ready) { ready.replies.clear(); };
  step(core::Request<Protocol>{{1}, {1}, TransferLeadership{{1}}});
  for (std::uint32_t ms = 0; ms < config_.request_timeout_ms; ms += config_.heartbeat_ms)
    time_out();
  EXPECT_EQ(found(), "");
  time_out();
  EXPECT_TRUE(found().ends_with("timeout of a leadership transfer to node 1")) << found();
}

}  // namespace
}  // namespace raft
