// The broker's core, stage 2: a worker holds a task for a while, under a lease. If it has not said
// by then that the task is done, somebody else gets it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/contract.hpp"
#include "messages.hpp"

namespace queue {

using Input = core::Input<Protocol>;
using Ready = core::Ready<Protocol>;
using Reply = core::Reply<Protocol>;

class Queue {
 public:
  using Protocol = ::queue::Protocol;

  Queue(const Config& config, std::uint64_t seed);

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;
  std::optional<core::Instant> next_timeout() const { return {}; }  // it needs no timer
  core::Violation check_invariants(bool) const { return {}; }

  // ANCHOR: private
 private:
  struct Task {
    std::string queue;
    core::Bytes payload;
    core::Instant held_until;    // monotonic; no other worker gets the task until then
    std::uint32_t attempts = 0;  // number of deliveries so far
  };

  Result answer_to(const core::Now& now, const Command& command);
  Result on_enqueue(const Enqueue& command);
  Result on_lease(const core::Now& now, const Lease& command);
  Result on_ack(const Ack& command);

  std::map<TaskId, Task> tasks_;  // the oldest first
  TaskId next_task_{1};
  std::uint64_t next_lease_ = 1;
  // ANCHOR_END: private
};

}  // namespace queue
