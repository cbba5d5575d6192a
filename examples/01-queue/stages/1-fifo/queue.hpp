// ANCHOR: all
// ANCHOR: exercise-hand-out-intro
// The broker's core, stage 1: a queue in memory. A worker gets the oldest task, and the broker
// forgets it.
// ANCHOR_END: exercise-hand-out-intro
#pragma once

#include <cstdint>
#include <deque>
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

 private:
  struct Task {
    TaskId id;
    core::Bytes payload;
  };

  Result answer_to(const core::Now& now, const Command& command);
  Result on_enqueue(const Enqueue& command);
  Result on_lease(const core::Now& now, const Lease& command);
  Result on_ack(const Ack& command);

  std::map<std::string, std::deque<Task>> queues_;  // oldest task first
  TaskId next_task_{1};
};

}  // namespace queue
// ANCHOR_END: all
