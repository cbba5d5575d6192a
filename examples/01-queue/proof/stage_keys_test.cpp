// Stage 4's idempotency keys. The exercise `log` does not require keys, so its tests omit them.
#include <gtest/gtest.h>

#include <chrono>

#include "../stages/4-log/queue.hpp"

namespace queue {
namespace {

NewTask task(const std::string& key, const std::string& payload) {
  return {core::Bytes(payload), 0, 0, key};
}

/// Restarts the broker before each request, so only what it has logged counts.
class StageKeys : public testing::Test {
 protected:
  Result enqueue(const std::vector<NewTask>& tasks) {
    Queue broker({.max_keys = 2, .key_window_ms = 60'000}, 1);
    Ready ready;
    broker.step(now, core::Start<Protocol>{disk, 1}, ready);
    broker.step(now, core::Request<Protocol>{{1}, {1}, Enqueue{"mail", tasks}}, ready);
    for (const core::Write<Protocol>& write : ready.writes) {
      disk.log.push_back(write);
      disk.last_control = write.seq;
    }
    broker.step(now, core::Persisted{core::Lane::control, disk.last_control}, ready);
    return ready.replies.at(0).result;
  }

  core::Now now;
  core::Recovered<Protocol> disk;
};

TEST_F(StageKeys, StoreARetryOnceAndRejectAnotherPayload) {
  EXPECT_EQ(enqueue({task("a", "1"), task("a", "1")}), Result(Enqueued{{{1}, {1}}}));
  EXPECT_EQ(enqueue({task("b", "1"), task("a", "2")}),
            Result(Refused{Refusal::key_reused, {}, "a", TaskId{1}}));
  EXPECT_EQ(enqueue({task("b", "1"), task("b", "2")}),
            Result(Refused{Refusal::key_reused, {}, "b"}));
  EXPECT_EQ(enqueue({task("", "1"), task("a", "1"), task("", "2")}),
            Result(Enqueued{{{2}, {1}, {3}}}));
}

TEST_F(StageKeys, AreLimitedAndExpire) {
  enqueue({task("a", "1"), task("b", "1")});
  now.wall += std::chrono::milliseconds(59'999);
  EXPECT_EQ(enqueue({task("c", "1")}), Result(Refused{Refusal::too_many_keys}));
  now.wall += std::chrono::milliseconds(1);
  for (int attempt = 0; attempt < 2; ++attempt) {
    EXPECT_EQ(enqueue({task("a", "2"), task("c", "1")}), Result(Enqueued{{{3}, {4}}}));
  }
}

}  // namespace
}  // namespace queue
