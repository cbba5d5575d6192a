// ANCHOR: all
#include "queue.hpp"

#include <chrono>
#include <variant>

#include "core/overloaded.hpp"

namespace queue {

Queue::Queue(const Config&, std::uint64_t) {}

void Queue::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  const auto* request = std::get_if<core::Request<Protocol>>(&input);
  if (request == nullptr) return;
  ready.replies.push_back({request->session, request->request, answer_to(now, request->command)});
}

Result Queue::answer_to(const core::Now& now, const Command& command) {
  return std::visit(core::Overloaded{
                        [&](const Enqueue& enqueue) { return on_enqueue(enqueue); },
                        [&](const Lease& lease) { return on_lease(now, lease); },
                        [&](const Ack& ack) { return on_ack(ack); },
                        [](const auto&) { return Result(Refused{Refusal::bad_request}); },
                    },
                    command);
}

Result Queue::on_enqueue(const Enqueue& command) {
  Enqueued enqueued;
  for (const NewTask& task : command.tasks) {
    queues_[command.queue].push_back({next_task_, task.payload});
    enqueued.tasks.push_back(next_task_);
    ++next_task_.value;
  }
  return enqueued;
}

// ANCHOR: on_lease
Result Queue::on_lease(const core::Now& now, const Lease& command) {
  Leased leased;
  std::deque<Task>& tasks = queues_[command.queue];
  const core::UnixTime expires_at = now.wall + std::chrono::milliseconds(command.visibility_ms);
  // ANCHOR: exercise-hand-out-on_lease
  while (leased.tasks.size() < command.max && !tasks.empty()) {
    const Task& oldest = tasks.front();
    leased.tasks.push_back({oldest.id, {1, oldest.id.value}, 1, 1, expires_at, oldest.payload});
    tasks.pop_front();
  }
  // ANCHOR_END: exercise-hand-out-on_lease
  return leased;
}
// ANCHOR_END: on_lease

Result Queue::on_ack([[maybe_unused]] const Ack& command) {
  // ANCHOR: exercise-hand-out-on_ack
  return Done{};  // the task is already gone
  // ANCHOR_END: exercise-hand-out-on_ack
}

}  // namespace queue
// ANCHOR_END: all
