// ANCHOR: exercise-retry-intro
// The broker's core, stage 3: a lease has a token, so a worker that lost its task cannot end it.
// A task that fails is tried again, later each time, and in the end put aside as a dead letter.
// ANCHOR_END: exercise-retry-intro
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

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
    // ANCHOR: exercise-late-worker-Task
    LeaseToken token;     // of its last lease
    core::Instant until;  // pending: nobody gets it before; processing: the lease ends
    // ANCHOR_END: exercise-late-worker-Task
  };

  Result answer_to(const core::Now& now, const Command& command);
  Result on_enqueue(const core::Now& now, const Enqueue& command);
  Result on_lease(const core::Now& now, const Lease& command);
  Result on_ack(const Ack& command);
  Result on_nack(const core::Now& now, const Nack& command);
  Result on_extend(const core::Now& now, const Extend& command);
  Result on_list_dead(const ListDead& command);
  Result on_retry_dead(const RetryDead& command);
  Result on_drop_dead(const DropDead& command);

  void end_leases(const core::Now& now);
  bool is_held(const Holding& held) const;
  bool is_dead(const std::string& queue, TaskId id) const;
  void give_back(const core::Now& now, Task& task);
  std::uint32_t backoff_ms(std::uint32_t attempts);

  Config config_;
  core::Prng prng_;
  std::uint64_t incarnation_ = 0;  // different at each start of the broker
  std::map<TaskId, Task> tasks_;   // the oldest first
  TaskId next_task_{1};
  std::uint64_t next_lease_ = 1;
};

}  // namespace queue
