// Scripted tests. Their fixture is examples/01-queue/proof/queue_test.hpp, whose leases last ten
// seconds.
#include "queue_test.hpp"

namespace queue {

TEST(LateWorker, TheCurrentHolderCanAck) {
  Bench bench;
  bench.enqueue("1");
  const auto leased = bench.lease("ann");
  ASSERT_EQ(leased.size(), 1U);
  EXPECT_TRUE(is_done(bench.done(ack_of(leased[0]))));
}

TEST(LateWorker, ThePreviousHoldersAckIsRejected) {
  Bench bench;
  bench.enqueue("1");
  const auto late = bench.lease("ann");
  ASSERT_EQ(late.size(), 1U);
  bench.pass(10'000ms);
  const auto now = bench.lease("bob");
  ASSERT_EQ(now.size(), 1U);
  EXPECT_EQ(refusal(bench.done(ack_of(late[0]))), Refusal::stale_lease);
  EXPECT_TRUE(is_done(bench.done(ack_of(now[0]))));
}

}  // namespace queue
