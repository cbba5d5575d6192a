// ANCHOR: all
// The broker's core, stage 4: every change is a record in a log on disk, and nobody is told of a
// change before its record is durable. A restart makes the same changes again.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/contract.hpp"
#include "core/prng.hpp"
#include "messages.hpp"

namespace queue {

using Input = core::Input<Protocol>;
using Ready = core::Ready<Protocol>;
using Reply = core::Reply<Protocol>;

class Queue {
 public:
  using Protocol = ::queue::Protocol;

  /// `seed` is for the jitter of the pauses between attempts.
  Queue(const Config& config, std::uint64_t seed);

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;
  std::optional<core::Instant> next_timeout() const { return {}; }  // it needs no timer
  core::Violation check_invariants(bool) const { return {}; }

 private:
  struct Task {
    std::string queue;
    core::Bytes payload;
    std::uint32_t max_attempts = 0;
    std::uint32_t attempts = 0;  // number of deliveries so far
    TaskState state = TaskState::pending;
    LeaseToken token;     // of its last lease
    core::Instant until;  // pending: nobody gets it before; processing: the lease ends
  };

  using KeyName = std::pair<std::string, std::string>;  // the queue and the key

  /// An answer that waits until the write `after` is durable.
  struct HeldReply {
    core::WriteSeq after;
    Reply reply;
  };

  /// What one step has decided so far.
  struct Decisions {
    std::vector<Record> records;
    std::vector<Reply> replies;
  };

  // Inputs.
  void on_start(const core::Now& now, const core::Start<Protocol>& start);
  void on_closed(core::SessionId session);

  // Commands.
  Result answer_to(const core::Now& now, const Command& command, Decisions& out);
  Enqueued on_enqueue(const core::Now& now, const Enqueue& command, Decisions& out);
  Result on_lease(const core::Now& now, const Lease& command, Decisions& out);
  Result on_ack(const core::Now& now, const Ack& command, Decisions& out);
  Result on_nack(const core::Now& now, const Nack& command, Decisions& out);
  Result on_extend(const core::Now& now, const Extend& command, Decisions& out);
  Result on_list_dead(const ListDead& command);
  Result on_retry_dead(const core::Now& now, const RetryDead& command, Decisions& out);
  Result on_drop_dead(const core::Now& now, const DropDead& command, Decisions& out);

  // What they are made of.
  void end_leases(const core::Now& now, Decisions& out);
  bool is_held(const Holding& held) const;
  bool is_dead(const std::string& queue, TaskId id) const;
  void give_back(const core::Now& now, TaskId id, ReturnReason reason, Decisions& out);
  std::uint32_t backoff_ms(std::uint32_t attempts);
  void finish(Decisions& out, Ready& ready);

  // Idempotency keys.
  Result enqueue_once(const core::Now& now, const Enqueue& command, Decisions& out);
  const KeyUsed* find_key(const std::string& queue, const std::string& key) const;
  void forget_old_keys(const core::Now& now, Decisions& out);
  std::optional<Refused> check_keys(const Enqueue& command) const;

  // The only functions that change tasks and keys: what the records say.
  void change(const core::Now& now, const Record& record, Decisions& out);
  void apply(const core::Now& now, const Record& record);
  void apply_one(const core::Now& now, const TaskEnqueued& record);
  void apply_one(const core::Now& now, const TaskLeased& record);
  void apply_one(const core::Now& now, const LeaseExtended& record);
  void apply_one(const core::Now& now, const TaskReturned& record);
  void apply_one(const TaskRetried& record);
  void apply_one(const KeyUsed& record);
  void apply_one(const KeysForgotten& record);

  Config config_;
  core::Prng prng_;
  std::uint64_t incarnation_ = 0;  // different at each start of the broker
  std::map<TaskId, Task> tasks_;   // the oldest first
  TaskId next_task_{1};
  std::uint64_t next_lease_ = 1;
  std::map<KeyName, KeyUsed> keys_;
  std::deque<KeyName> key_order_;  // the oldest first
  core::WriteSeq last_write_;
  core::WriteSeq persisted_;
  std::deque<HeldReply> held_replies_;  // in the order of their writes
};

}  // namespace queue
// ANCHOR_END: all
