// Scripted tests. Their fixture is examples/01-queue/proof/queue_test.hpp, whose leases last ten
// seconds. After a crash, it passes the durable writes to the next broker.
#include "queue_test.hpp"

namespace queue {

TEST(Log, AReplyWaitsUntilItsWriteIsDurable) {
  Bench bench;
  EXPECT_TRUE(bench.ask(Enqueue{"mail", {NewTask{core::Bytes("1")}}}).empty());
  EXPECT_EQ(bench.persist().size(), 1U);
}

TEST(Log, ARejectionWaitsForTheWriteThatCausedIt) {
  Bench bench;
  bench.enqueue("1");
  const Command ack = ack_of(first_task(bench.lease()));
  bench.ask(ack);
  EXPECT_TRUE(bench.ask(ack).empty())
      << "The reply to a repeated ack reveals that the task is completed, which a crash can still "
         "undo. Hold a reply for earlier writes even if its own step wrote nothing.";
}

TEST(Log, AnAcknowledgedTaskSurvivesACrash) {
  Bench bench;
  const TaskId task = bench.enqueue("photo 17");
  bench.crash();
  const auto leased = bench.lease();
  ASSERT_EQ(leased.size(), 1U);
  EXPECT_EQ(leased[0].task, task);
  EXPECT_EQ(leased[0].payload, core::Bytes("photo 17"));
}

TEST(Log, ANewTaskGetsAnIdThatNoOldOneHad) {
  Bench bench;
  const TaskId before = bench.enqueue("1");
  EXPECT_TRUE(is_done(bench.done(ack_of(first_task(bench.lease())))));
  bench.crash();
  EXPECT_LT(before, bench.enqueue("2"));
}

TEST(Log, ACompletedTaskStaysCompleted) {
  Bench bench;
  bench.enqueue("1");
  EXPECT_TRUE(is_done(bench.done(ack_of(first_task(bench.lease())))));
  bench.crash();
  EXPECT_TRUE(bench.lease().empty());
}

TEST(Log, AWorkerKeepsItsTaskWhileTheBrokerIsDown) {
  Bench bench;
  bench.enqueue("1");
  const auto leased = bench.lease("ann");
  ASSERT_EQ(leased.size(), 1U);
  bench.crash(4'000ms);  // of the ten seconds that the lease lasts
  EXPECT_TRUE(bench.lease("bob").empty());
  EXPECT_TRUE(is_done(bench.done(ack_of(leased[0]))));
}

TEST(Log, TheAttemptCountSurvivesACrash) {
  Bench bench;
  bench.enqueue("1");
  EXPECT_TRUE(is_done(bench.done(nack_of(first_task(bench.lease())))));
  bench.crash(30'000ms);
  const auto again = bench.lease();
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].attempt, 2U);
}

TEST(Log, ADelayedTaskStaysDelayedAcrossACrash) {
  Bench bench;
  bench.enqueue(NewTask{core::Bytes("1"), 5'000});
  bench.crash(1'000ms);
  EXPECT_TRUE(bench.lease().empty());
  bench.pass(5'000ms);
  EXPECT_EQ(bench.lease().size(), 1U);
}

TEST(Log, ADeadLetterSurvivesACrash) {
  Bench bench;
  NewTask once{core::Bytes("1")};
  once.max_attempts = 1;
  bench.enqueue(once);
  EXPECT_TRUE(is_done(bench.done(nack_of(first_task(bench.lease())))));
  bench.crash();
  EXPECT_TRUE(bench.lease().empty());
  EXPECT_EQ(reply_as<DeadLetters>(bench.done(ListDead{"mail", {}, 10})).tasks.size(), 1U);
}

}  // namespace queue
