// Scripted tests. Their fixture is examples/01-queue/proof/queue_test.hpp, whose leases last ten
// seconds.
#include "queue_test.hpp"

namespace queue {

TEST(HandOut, TheOldestPhotoComesFirst) {
  Bench bench;
  const TaskId first = bench.enqueue("1");
  bench.enqueue("2");
  const auto leased = bench.lease("ann");
  ASSERT_EQ(leased.size(), 1U);
  EXPECT_EQ(leased[0].task, first);
  EXPECT_EQ(leased[0].payload.view(), "1");
}

TEST(HandOut, TheNextWorkerGetsTheNextPhoto) {
  Bench bench;
  const TaskId first = bench.enqueue("1");
  const TaskId second = bench.enqueue("2");
  EXPECT_EQ(first_task(bench.lease("ann")).task, first);
  EXPECT_EQ(first_task(bench.lease("bob")).task, second);
  EXPECT_TRUE(bench.lease("cid").empty());
}

TEST(HandOut, AWorkerCanLeaseSeveralPhotos) {
  Bench bench;
  for (const char* photo : {"1", "2", "3"}) bench.enqueue(photo);
  EXPECT_EQ(bench.lease("ann", 2).size(), 2U);
  EXPECT_GE(bench.lease("bob", 5).size(), 1U);
}

}  // namespace queue
