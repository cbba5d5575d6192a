// What the broker promises about keys: the same key, the same task.
#include "queue_test.hpp"

namespace queue {
namespace {

NewTask keyed(const std::string& key) { return NewTask{core::Bytes("1"), 0, 0, key}; }

TEST(QueueKey, StoresATaskOnceHoweverOftenItIsSent) {
  Bench broker;
  const TaskId task = broker.enqueue(keyed("a-1"));
  EXPECT_EQ(broker.enqueue(keyed("a-1")), task);
  EXPECT_NE(broker.enqueue(keyed("a-2")), task);
  EXPECT_EQ(broker.counts().pending, 2U);
}

TEST(QueueKey, KnowsTheKeyOfATaskThatIsCompleted) {
  Bench broker;
  const TaskId task = broker.enqueue(keyed("a-1"));
  broker.done(ack_of(broker.lease().at(0)));
  EXPECT_EQ(broker.enqueue(keyed("a-1")), task);
  EXPECT_EQ(broker.counts().pending, 0U);
}

TEST(QueueKey, KnowsKeysAcrossACrash) {
  Bench broker;
  const TaskId task = broker.enqueue(keyed("a-1"));
  broker.crash();
  EXPECT_EQ(broker.enqueue(keyed("a-1")), task);
}

TEST(QueueKey, WritesATaskAndItsKeyTogether) {
  Bench broker;
  broker.enqueue(keyed("a-1"));
  EXPECT_EQ(broker.log().back().records.size(), 2U);
}

TEST(QueueKey, AnswersARepetitionOnlyWhenTheFirstIsDurable) {
  Bench broker;
  EXPECT_TRUE(broker.ask(Enqueue{"mail", {keyed("a-1")}}).empty());
  EXPECT_TRUE(broker.ask(Enqueue{"mail", {keyed("a-1")}}).empty());
  EXPECT_EQ(broker.persist().size(), 2U);
}

TEST(QueueKey, KeepsTheKeysOfDifferentQueuesApart) {
  Bench broker;
  EXPECT_NE(broker.enqueue(keyed("a-1"), "mail"), broker.enqueue(keyed("a-1"), "other"));
}

TEST(QueueKey, TakesARepetitionWithinABatch) {
  Bench broker;
  const Enqueue command{"mail", {keyed("a"), keyed("b"), keyed("a")}};
  const auto tasks = std::get<Enqueued>(broker.done(command)).tasks;
  ASSERT_EQ(tasks.size(), 3U);
  EXPECT_EQ(tasks[0], tasks[2]);
  EXPECT_NE(tasks[0], tasks[1]);
  EXPECT_EQ(broker.counts().pending, 2U);
}

TEST(QueueKey, RejectsAWholeRequestThatReusesAKeyWithAnotherPayload) {
  Config config;
  config.snapshot_bytes = 1;
  Bench broker(config);
  const std::string payload(201, 'x');
  const TaskId task = broker.enqueue(NewTask{core::Bytes(payload), 0, 0, "a"});
  broker.done(ack_of(broker.lease().at(0)));
  broker.crash();
  for (std::size_t i = 0; i < payload.size(); ++i) {
    const NewTask other{core::Bytes(std::string(payload).replace(i, 1, "y")), 0, 0, "a"};
    ASSERT_EQ(broker.done(Enqueue{"mail", {keyed("b"), other}}),
              Result(Refused{Refusal::key_reused, {}, "a", task}));
  }
  EXPECT_EQ(broker.done(Enqueue{"mail", {keyed("b"), {core::Bytes("2"), 0, 0, "b"}}}),
            Result(Refused{Refusal::key_reused, {}, "b"}));
  EXPECT_EQ(broker.enqueue(NewTask{core::Bytes(payload), 0, 0, "a"}), task);
  EXPECT_EQ(broker.counts().pending, 0U);
}

TEST(QueueKey, MatchesAnyPayloadIfItHasNoHash) {
  EXPECT_TRUE((KeyUsed{"mail", "a", TaskId{1}, {}}).matches(core::Bytes("2")));
}

TEST(QueueKey, ForgetsAKeyWhenItsTimeIsOver) {
  Config config;
  config.key_window_ms = 60'000;
  Bench broker(config);
  const TaskId task = broker.enqueue(keyed("a-1"));
  broker.pass(59'999ms);
  EXPECT_EQ(broker.enqueue(keyed("a-1")), task);
  broker.pass(1ms);
  const TaskId other = broker.enqueue(keyed("a-1"));
  EXPECT_NE(other, task);
  broker.crash();
  EXPECT_EQ(broker.enqueue(keyed("a-1")), other);
}

TEST(QueueKey, AnswersARepetitionEvenWhenTheQueueOrTheDiskIsFull) {
  Config config;
  config.max_queue_length = 1;
  Bench broker(config);
  const TaskId task = broker.enqueue(keyed("a-1"));
  EXPECT_EQ(refusal(broker.done(Enqueue{"mail", {keyed("a-2")}})), Refusal::queue_full);
  EXPECT_EQ(broker.enqueue(keyed("a-1")), task);
  broker.step(core::Room{false});
  EXPECT_EQ(broker.enqueue(keyed("a-1")), task);
}

TEST(QueueKey, BoundsTheKeysThatItRemembers) {
  Config config;
  config.max_keys = 2;
  config.key_window_ms = 60'000;
  Bench broker(config);
  broker.enqueue(keyed("a"));
  broker.pass(30s);
  broker.enqueue(keyed("b"));
  EXPECT_EQ(refusal(broker.done(Enqueue{"mail", {keyed("c")}})), Refusal::too_many_keys);
  broker.enqueue(NewTask{core::Bytes("1")});
  broker.pass(30s);
  broker.enqueue(keyed("c"));
}

TEST(QueueKey, SaysWhenEnoughKeysWillHaveExpired) {
  Config config;
  config.max_keys = 2;
  config.key_window_ms = 60'000;
  Bench broker(config);
  broker.enqueue(keyed("a"));
  broker.pass(10s);
  broker.enqueue(keyed("b"));
  broker.pass(5s);
  const Enqueue one{"mail", {keyed("c")}};
  const Enqueue two{"mail", {keyed("b"), keyed("c"), keyed("d")}};
  EXPECT_EQ(broker.done(one), Result(Refused{Refusal::too_many_keys, 45'000}));
  EXPECT_EQ(broker.done(two), Result(Refused{Refusal::too_many_keys, 55'000}));
  broker.pass(44'999ms);
  EXPECT_EQ(broker.done(one), Result(Refused{Refusal::too_many_keys, 1}));
  broker.pass(1ms);
  broker.enqueue(keyed("c"));
}

TEST(QueueKey, HasRoomForAThousandKeysASecondByDefault) {
  EXPECT_EQ(Config{}.key_window_ms, 3'600'000U);
  EXPECT_GT(Config{}.max_keys, 1'000U * 3'600U);
}

TEST(QueueKey, KnowsExactlyTheUnexpiredKeysAcrossSnapshotsAndCrashes) {
  for (const std::uint32_t block_bytes : {1U, 100U, 100'000U}) {
    Config config;
    config.key_window_ms = 20'000;
    config.snapshot_bytes = 1;
    config.chunk_bytes = block_bytes;
    config.keep_completed = 1;
    Bench broker(config);
    for (std::uint64_t i = 1; i <= 100; ++i) {
      broker.pass(1s);
      EXPECT_EQ(broker.enqueue(keyed(std::to_string(i % 20))), TaskId{i});  // it has just expired
      broker.done(ack_of(broker.lease().at(0)));
      if (i % 7 == 0) broker.crash();
      const std::uint64_t oldest = i < 20 ? 1 : i - 19;
      EXPECT_EQ(broker.enqueue(keyed(std::to_string(oldest % 20))), TaskId{oldest});
    }
    EXPECT_LT(broker.log().size(), 30U);
  }
}

TEST(QueueKey, TellsApartKeysWithTheSameHash) {
  constexpr std::uint64_t count = 200'000;  // among these, several 32-bit hashes collide
  Keys keys(4'096);
  for (std::uint64_t i = 1; i <= count; ++i) keys.add({"mail", std::to_string(i), TaskId{i}, {}});
  for (std::uint64_t i = 1; i <= count; ++i) {
    ASSERT_EQ(keys.find("mail", std::to_string(i)).value().task, TaskId{i});
  }
}

TEST(QueueKey, SharesFullBlocksWithASnapshot) {
  Keys keys(1);
  keys.add({"mail", "a", TaskId{1}, {}});
  const std::vector<KeysPacked> snapshot = keys.packed();
  EXPECT_EQ(static_cast<const void*>(snapshot.at(0).keys.view().data()),
            keys.packed().at(0).keys.view().data());
  keys.forget(1);
  EXPECT_TRUE(keys.packed().empty());
  EXPECT_EQ(unpack(snapshot.at(0)), (std::vector<KeyUsed>{{"mail", "a", TaskId{1}, {}}}));
}

TEST(QueueKey, RefusesKeysThatItCouldNotPrint) {
  Bench broker;
  for (const std::string bad : {"a b", "\xff", "a\n"}) {
    EXPECT_EQ(refusal(broker.done(Enqueue{"mail", {keyed(bad)}})), Refusal::bad_request);
  }
  const std::string longest(200, 'k');
  EXPECT_EQ(refusal(broker.done(Enqueue{"mail", {keyed(longest + "k")}})), Refusal::bad_request);
  broker.enqueue(keyed(longest));
}

}  // namespace
}  // namespace queue
