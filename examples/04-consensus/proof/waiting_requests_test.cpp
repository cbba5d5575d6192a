// WaitingRequests alone, without a cluster.
#include "waiting_requests.hpp"

#include <gtest/gtest.h>

namespace raft {
namespace {

class Waiting : public testing::Test {
 protected:
  using Results = std::map<std::uint64_t, Result>;  // by request

  static WaitingRequests::Client client(std::uint64_t request) { return {{1}, {request}}; }

  Results results() const {
    Results results;
    for (const auto& reply : ready_.replies) results.emplace(reply.request.value, reply.result);
    return results;
  }

  WaitingRequests waiting_{Config{}};
  WaitingRequests::Ready ready_;
};

TEST_F(Waiting, OnlyTheProposalOfTheCommittedTermSucceeds) {
  waiting_.add_proposal({}, client(1), 7, {1});
  waiting_.add_proposal({}, client(2), 7, {2});
  waiting_.add_proposal({}, client(3), 8, {2});
  waiting_.answer_proposals(7, {2}, Done{}, ready_);
  EXPECT_EQ(results(), (Results{{1, Refused{Refusal::not_carried_out}}, {2, Done{}}}));
}

TEST_F(Waiting, AnExpiredWriteIsUnknownAndAnExpiredReadIsRejected) {
  waiting_.add_proposal({}, client(1), 7, {1});
  waiting_.add_read({}, client(2), {"a"}, 7);
  waiting_.add_proposal(core::Instant(core::Duration(1)), client(3), 8, {1});
  const core::Instant first = waiting_.next_timeout().value();
  waiting_.expire(first, ready_);
  EXPECT_EQ(results(), (Results{{1, Unknown{}}, {2, Refused{Refusal::no_leader}}}));
  EXPECT_EQ(waiting_.next_timeout(), first + core::Duration(1));
}

TEST_F(Waiting, OnlyAForwardedTransferOutlivesItsTerm) {
  waiting_.add_forward({}, client(1), OpenSession{});
  const std::uint64_t transfer = waiting_.add_forward({}, client(2), TransferLeadership{{2}});
  waiting_.abandon_forwards(ready_);
  waiting_.answer_forward(transfer, Done{}, ready_);
  EXPECT_EQ(results(), (Results{{1, Unknown{}}, {2, Done{}}}));
}

}  // namespace
}  // namespace raft
