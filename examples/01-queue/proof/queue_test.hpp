// A broker's core driven by hand, for the tests: one input at a time, and a disk that is durable
// when told.
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "messages_wire.hpp"
#include "queue.hpp"
#include "sim/scripted_host.hpp"
#include "wire/to_json.hpp"

namespace queue {

using namespace std::chrono_literals;

inline constexpr core::SessionId producer_session{1};
inline constexpr core::SessionId worker_session{2};

/// The four counts that most tests look at.
struct Tally {
  std::uint64_t pending = 0;
  std::uint64_t processing = 0;
  std::uint64_t completed = 0;
  std::uint64_t waiting = 0;

  friend bool operator==(const Tally&, const Tally&) = default;
};

/// These two fail the test instead of throwing, because a browser has no exceptions.
template <class T>
T reply_as(const Result& result) {
  if (const T* reply = std::get_if<T>(&result)) return *reply;
  ADD_FAILURE() << "unexpected reply: " << wire::to_json(result);
  return {};
}

template <class T>
T first_task(const std::vector<T>& tasks) {
  if (!tasks.empty()) return tasks.front();
  ADD_FAILURE() << "the reply should contain a task, but is empty";
  return {};
}

class Bench {
 public:
  explicit Bench(const Config& config = {}) : config_(config) { start(); }

  /// Sends a command and gives back what is answered at once, if anything is.
  std::vector<Result> ask(const Command& command, core::SessionId session = worker_session) {
    ++last_request_.value;
    return step(core::Request<Protocol>{session, last_request_, command});
  }

  /// The same, with all that was written made durable. There must be one answer.
  Result done(const Command& command) {
    std::vector<Result> results = ask(command);
    for (Result& result : persist()) results.push_back(std::move(result));
    EXPECT_EQ(results.size(), 1U);
    return results.empty() ? Result(Refused{}) : results.front();
  }

  /// All that was written becomes durable, and what is written on hearing of it, too.
  std::vector<Result> persist() {
    std::vector<Result> results;
    while (!host_.unsynced.empty()) {
      for (Result& result : persist_once()) results.push_back(std::move(result));
    }
    return results;
  }

  /// All that was written becomes durable.
  std::vector<Result> persist_once() {
    std::vector<Result> results;
    for (std::size_t left = host_.unsynced.size(); left > 0; --left) {
      for (Result& result : step(host_.sync_one())) results.push_back(std::move(result));
    }
    return results;
  }

  /// The oldest `count` writes to the log become durable, and one input reports them all.
  std::vector<Result> persist_oldest(std::size_t count) {
    const auto persisted = host_.sync(core::Lane::control, count);
    return persisted ? step(*persisted) : std::vector<Result>();
  }

  /// Time goes by, and the timer fires if it was set for then.
  std::vector<Result> pass(core::Duration time) {
    now_.mono += time;
    now_.wall += time;
    if (!host_.is_due(now_.mono)) return {};
    return step(core::Timeout{});
  }

  /// The same without the timer: it is late.
  void pass_silently(core::Duration time) {
    now_.mono += time;
    now_.wall += time;
  }

  void jump_wall_clock(core::Duration by) { now_.wall += by; }

  /// The process dies, what was not durable is lost, and another starts `down` later.
  void crash(core::Duration down = 0ms) {
    now_.mono = core::Instant(5s);  // another process, another monotonic clock
    now_.wall += down;
    start();
  }

  std::vector<Result> step(const Input& input) {
    Ready ready = host_.step(now_, input);
    EXPECT_EQ(core().check_invariants(true), std::nullopt);
    std::vector<Result> results;
    for (Reply& reply : ready.replies) {
      answered_.push_back(reply.request);
      results.push_back(std::move(reply.result));
    }
    return results;
  }

  // What most tests begin with.

  TaskId enqueue(const std::string& payload, const std::string& queue = "mail") {
    return enqueue(NewTask{core::Bytes(payload)}, queue);
  }

  TaskId enqueue(const NewTask& task, const std::string& queue = "mail") {
    return first_task(reply_as<Enqueued>(done(Enqueue{queue, {task}})).tasks);
  }

  /// The tasks that are leased, each for ten seconds.
  std::vector<LeasedTask> lease(const std::string& worker = "ann", std::uint32_t max = 1) {
    return reply_as<Leased>(done(lease_command(worker, max))).tasks;
  }

  static Lease lease_command(const std::string& worker = "ann", std::uint32_t max = 1,
                             std::uint32_t wait_ms = 0) {
    return Lease{"mail", worker, max, 10'000, wait_ms};
  }

  Counts counts(const std::string& queue = "mail") {
    return reply_as<QueueInfo>(done(Inspect{queue})).counts;
  }

  Tally tally(const std::string& queue = "mail") {
    const Counts all = counts(queue);
    return {all.pending, all.processing, all.completed, all.waiting};
  }

  TaskInfo look(TaskId task, const std::string& queue = "mail") {
    return reply_as<TaskInfo>(done(Look{queue, task}));
  }

  /// Leases what is to be had in `queue` and gives it back, until no attempt is left.
  void fail_all_attempts(const std::string& queue = "mail") {
    while (true) {
      const auto leased = reply_as<Leased>(done(Lease{queue, "ann", 1, 10'000, 0})).tasks;
      if (leased.empty()) return;
      const LeasedTask& task = leased[0];
      EXPECT_TRUE(std::holds_alternative<Done>(done(Nack{queue, {task.task, task.lease}})));
      pass(std::chrono::milliseconds(config_.max_backoff_ms));
    }
  }

  const Queue& core() const { return *host_.core; }
  core::Now now() const { return now_; }
  const std::vector<core::RequestId>& answered() const { return answered_; }
  core::RequestId last_request() const { return last_request_; }
  const std::vector<core::Write<Protocol>>& log() const { return host_.disk.contents.log; }
  const std::vector<Record>& snapshot() const { return host_.disk.contents.snapshot; }

 private:
  void start() { EXPECT_TRUE(step(host_.start(config_, host_.disk.starts)).empty()); }

  Config config_;
  sim::ScriptedHost<Queue> host_;
  core::Now now_{core::Instant(1s), core::UnixTime(1'700'000'000s)};
  core::RequestId last_request_;
  std::vector<core::RequestId> answered_;
};

/// GoogleTest calls these, by this name, to show a task and a refusal.
// NOLINTBEGIN(readability-identifier-naming)
inline void PrintTo(TaskId task, std::ostream* out) { *out << "task " << task.value; }
inline void PrintTo(Refusal reason, std::ostream* out) { *out << wire::name_of(reason); }
// NOLINTEND(readability-identifier-naming)

inline Refusal refusal(const Result& result) {
  const Refused* refused = std::get_if<Refused>(&result);
  if (refused != nullptr) return refused->reason;
  ADD_FAILURE() << "the command succeeded, but should have been rejected";
  return Refusal::bad_request;
}

inline bool is_done(const Result& result) { return std::holds_alternative<Done>(result); }

inline Holding held(const LeasedTask& task) { return {task.task, task.lease}; }
inline Ack ack_of(const LeasedTask& task) { return {"mail", held(task)}; }
inline Nack nack_of(const LeasedTask& task) { return {"mail", held(task)}; }

}  // namespace queue
