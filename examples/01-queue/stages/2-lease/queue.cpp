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

// ANCHOR: on_enqueue-to-on_ack
Result Queue::on_enqueue(const Enqueue& command) {
  Enqueued enqueued;
  for (const NewTask& task : command.tasks) {
    tasks_[next_task_] = {command.queue, task.payload, {}, 0};
    enqueued.tasks.push_back(next_task_);
    ++next_task_.value;
  }
  return enqueued;
}

Result Queue::on_lease(const core::Now& now, const Lease& command) {
  Leased leased;
  const auto visibility = std::chrono::milliseconds(command.visibility_ms);
  for (auto& [id, task] : tasks_) {
    if (leased.tasks.size() == command.max) break;
    if (task.queue != command.queue || now.mono < task.held_until) continue;
    task.held_until = now.mono + visibility;
    ++task.attempts;
    const LeaseToken lease{1, next_lease_++};
    leased.tasks.push_back(
        {id, lease, task.attempts, task.attempts, now.wall + visibility, task.payload});
  }
  return leased;
}

Result Queue::on_ack(const Ack& command) {
  const bool was_there = tasks_.erase(command.held.task) == 1;
  return was_there ? Result(Done{}) : Result(Refused{Refusal::no_such_task});
}
// ANCHOR_END: on_enqueue-to-on_ack

}  // namespace queue
