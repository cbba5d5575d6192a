#include "queue.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

#include "core/overloaded.hpp"

namespace queue {

using std::chrono::milliseconds;

Queue::Queue(const Config& config, std::uint64_t seed) : config_(config), prng_(seed) {}

void Queue::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  end_leases(now);
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { incarnation_ = start.incarnation; },
                 [&](const core::Request<Protocol>& request) {
                   ready.replies.push_back(
                       {request.session, request.request, answer_to(now, request.command)});
                 },
                 [](const auto&) {},
             },
             input);
}

Result Queue::answer_to(const core::Now& now, const Command& command) {
  return std::visit(core::Overloaded{
                        [&](const Enqueue& enqueue) { return on_enqueue(now, enqueue); },
                        [&](const Lease& lease) { return on_lease(now, lease); },
                        [&](const Ack& ack) { return on_ack(ack); },
                        [&](const Nack& nack) { return on_nack(now, nack); },
                        [&](const Extend& extend) { return on_extend(now, extend); },
                        [&](const ListDead& list) { return on_list_dead(list); },
                        [&](const RetryDead& retry) { return on_retry_dead(retry); },
                        [&](const DropDead& drop) { return on_drop_dead(drop); },
                        [](const auto&) { return Result(Refused{Refusal::bad_request}); },
                    },
                    command);
}

// ---- Commands -----------------------------------------------------------------------------------

Result Queue::on_enqueue(const core::Now& now, const Enqueue& command) {
  Enqueued enqueued;
  for (const NewTask& sent : command.tasks) {
    Task& task = tasks_[next_task_];
    task.queue = command.queue;
    task.payload = sent.payload;
    task.max_attempts = sent.max_attempts != 0 ? sent.max_attempts : config_.default_attempts;
    task.until = now.mono + milliseconds(sent.delay_ms);
    enqueued.tasks.push_back(next_task_);
    ++next_task_.value;
  }
  return enqueued;
}

// ANCHOR: on_lease
Result Queue::on_lease(const core::Now& now, const Lease& command) {
  Leased leased;
  const milliseconds visibility(command.visibility_ms);
  for (auto& [id, task] : tasks_) {
    if (leased.tasks.size() == command.max) break;
    if (task.queue != command.queue || task.state != TaskState::pending) continue;
    if (now.mono < task.until) continue;
    task.state = TaskState::processing;
    task.until = now.mono + visibility;
    // ANCHOR: exercise-late-worker-on_lease
    task.token = {incarnation_, next_lease_++};
    ++task.attempts;
    leased.tasks.push_back(
        {id, task.token, task.attempts, task.max_attempts, now.wall + visibility, task.payload});
    // ANCHOR_END: exercise-late-worker-on_lease
  }
  return leased;
}
// ANCHOR_END: on_lease

Result Queue::on_ack(const Ack& command) {
  if (!is_held(command.held)) return Refused{Refusal::stale_lease};
  tasks_.erase(command.held.task);
  return Done{};
}

Result Queue::on_nack(const core::Now& now, const Nack& command) {
  if (!is_held(command.held)) return Refused{Refusal::stale_lease};
  give_back(now, tasks_.at(command.held.task));
  return Done{};
}

Result Queue::on_extend(const core::Now& now, const Extend& command) {
  if (!is_held(command.held)) return Refused{Refusal::stale_lease};
  tasks_.at(command.held.task).until = now.mono + milliseconds(command.visibility_ms);
  return Done{};
}

// ---- Leases -------------------------------------------------------------------------------------

// ANCHOR: exercise-late-worker-is_held
/// An earlier holder of the task has a different token.
bool Queue::is_held(const Holding& held) const {
  const auto found = tasks_.find(held.task);
  return found != tasks_.end() && found->second.state == TaskState::processing &&
         found->second.token == held.lease;
}
// ANCHOR_END: exercise-late-worker-is_held

void Queue::end_leases(const core::Now& now) {
  for (auto& [id, task] : tasks_) {
    if (task.state == TaskState::processing && task.until <= now.mono) give_back(now, task);
  }
}

// ANCHOR: exercise-retry-give_back
/// After a failed attempt, retries the task after a backoff or makes it a dead letter.
void Queue::give_back(const core::Now& now, Task& task) {
  if (task.attempts == task.max_attempts) {
    task.state = TaskState::failed;
    return;
  }
  task.state = TaskState::pending;
  task.until = now.mono + milliseconds(backoff_ms(task.attempts));
}
// ANCHOR_END: exercise-retry-give_back

/// Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks which
/// failed together don't come back together.
std::uint32_t Queue::backoff_ms(std::uint32_t attempts) {
  std::uint64_t pause = config_.backoff_ms;
  for (std::uint32_t i = 1; i < attempts && pause < config_.max_backoff_ms; ++i) pause *= 2;
  pause = std::min<std::uint64_t>(pause, config_.max_backoff_ms);
  return static_cast<std::uint32_t>(pause / 2 + prng_.below(pause / 2 + 1));
}

// ---- Dead letters -------------------------------------------------------------------------------

bool Queue::is_dead(const std::string& queue, TaskId id) const {
  const auto found = tasks_.find(id);
  return found != tasks_.end() && found->second.queue == queue &&
         found->second.state == TaskState::failed;
}

Result Queue::on_list_dead(const ListDead& command) {
  DeadLetters letters;
  for (const auto& [id, task] : tasks_) {
    if (id <= command.after || !is_dead(command.queue, id)) continue;
    letters.more = letters.tasks.size() == command.max;
    if (letters.more) break;
    TaskInfo info;
    info.task = id;
    info.queue = task.queue;
    info.state = task.state;
    info.attempts = task.attempts;
    info.max_attempts = task.max_attempts;
    info.payload = task.payload;
    letters.tasks.push_back(info);
  }
  return letters;
}

Result Queue::on_retry_dead(const RetryDead& command) {
  if (!is_dead(command.queue, command.task)) return Refused{Refusal::not_failed};
  Task& task = tasks_.at(command.task);
  task.state = TaskState::pending;
  task.attempts = 0;
  task.until = {};
  return Done{};
}

Result Queue::on_drop_dead(const DropDead& command) {
  if (!is_dead(command.queue, command.task)) return Refused{Refusal::not_failed};
  tasks_.erase(command.task);
  return Done{};
}

}  // namespace queue
