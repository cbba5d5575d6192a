#include "logged_state.hpp"

#include <algorithm>
#include <chrono>

#include "core/overloaded.hpp"
#include "difference.hpp"
#include "messages_wire.hpp"
#include "phrases.hpp"
#include "sim/text.hpp"
#include "words.hpp"

namespace queue {

TaskInfo LoggedTask::view(core::Instant now) const {
  TaskInfo shown = info;
  if (!is_delayed(now)) shown.not_before.reset();
  return shown;
}

// ---- Records ------------------------------------------------------------------------------------

QueueInfo& LoggedState::open(const std::string& queue) {
  if (const auto found = queues.find(queue); found != queues.end()) return found->second;
  return queues.emplace(queue, QueueInfo{queue, settings_of(queue), {}}).first->second;
}

std::uint32_t LoggedState::number_of(const std::string& name) const {
  return static_cast<std::uint32_t>(std::ranges::find(names_, name) - names_.begin());
}

/// To be called whenever the task has been changed, added or removed.
void LoggedState::summarize(TaskId id) {
  auto place = std::ranges::lower_bound(summaries_, id, {}, &Summary::id);
  if (place == summaries_.end() || place->id != id) place = summaries_.emplace(place);
  const LoggedTask* task = find(id);
  if (task == nullptr) {
    summaries_.erase(place);
    return;
  }
  const auto intern = [&](const std::string& name) {
    const std::uint32_t number = number_of(name);
    if (number == names_.size()) names_.push_back(name);
    return number;
  };
  const TaskInfo& info = task->info;
  const bool has_end = task->is_held() || info.not_before;
  *place = {id, has_end ? task->until : core::Instant::min(), intern(info.queue),
            info.worker ? intern(*info.worker) : UINT32_MAX, info.state};
}

void LoggedState::apply(const core::Now& now, const Record& record) {
  if (const auto* set = std::get_if<QueueSet>(&record)) {
    open(set->queue).settings = set->settings;
  } else if (const auto* use = std::get_if<KeyUsed>(&record)) {
    keys.push_back(*use);
    by_key_[use->queue][use->key] = {use->task, tasks.at(use->task).info.payload};
  } else if (const auto* forgotten = std::get_if<KeysForgotten>(&record)) {
    for (std::uint64_t i = 0; i < forgotten->count; ++i, keys.pop_front()) {
      by_key_[keys.front().queue].erase(keys.front().key);
    }
  } else {
    const TaskId id = task_in(record).value_or(TaskId{});
    apply_to(tasks[id], now, record);
    summarize(id);
  }
}

void LoggedState::apply_to(LoggedTask& task, const core::Now& now, const Record& record) {
  TaskInfo& info = task.info;
  const auto worker = std::exchange(info.worker, {});
  info.not_before = info.expires_at = info.ended_at = {};
  info.reason = {};
  info.state = TaskState::pending;
  const auto wait = [&](std::uint32_t ms) -> std::optional<core::UnixTime> {
    task.length = std::chrono::milliseconds(ms);
    task.until = now.mono + task.length;
    task.has_waited = false;
    return ms == 0 ? std::nullopt : std::optional(now.wall + task.length);
  };
  const auto hold = [&](std::optional<std::string> by, std::uint32_t ms) {
    info.state = TaskState::processing;
    info.worker = std::move(by);
    info.expires_at = wait(ms);
  };
  const auto end = [&](TaskState state) {
    info.state = state;
    info.ended_at = now.wall;
  };
  const auto remove = [&](TaskId id) {
    stored_bytes -= stored_size(info.payload);
    tasks.erase(id);
  };
  std::visit(core::Overloaded{
                 [&](const TaskEnqueued& one) {
                   last_task = info.task = one.task;
                   info.queue = open(one.queue).queue;
                   info.payload = one.payload;
                   info.max_attempts = one.max_attempts;
                   info.enqueued_at = now.wall;
                   info.not_before = wait(one.delay_ms);
                   stored_bytes += stored_size(one.payload);
                 },
                 [&](const TaskLeased& one) {
                   task.token = one.lease;
                   info.attempts = one.attempt;
                   hold(one.worker, one.visibility_ms);
                 },
                 [&](const LeaseExtended& one) { hold(worker, one.visibility_ms); },
                 [&](const TaskReturned& one) { info.not_before = wait(one.delay_ms); },
                 [&](const TaskFailed& one) {
                   end(TaskState::failed);
                   info.reason = one.reason;
                 },
                 [&](const TaskMoved& one) {
                   info.queue = open(one.to).queue;
                   info.attempts = 0;
                   ++task.hops;
                 },
                 [&](const TaskRetried&) { info.attempts = task.hops = 0; },
                 [&](const TaskCompleted& one) {
                   end(TaskState::completed);
                   ++open(info.queue).counts.completed;
                   (completed[one.task] = info).payload = {};
                   if (completed.size() > config_.keep_completed)
                     completed.erase(completed.begin());
                   remove(one.task);
                 },
                 [&](const TaskDropped& one) {
                   ++open(info.queue).counts.dropped;
                   remove(one.task);
                 },
                 [](const auto&) {},
             },
             record);
}

/// The wall clock may have jumped. A delay that had ended may begin again, but need not.
void LoggedState::restart(core::Instant last_step, const Queue& broker) {
  const core::Now now = broker.now();
  for (auto& [id, task] : tasks) {
    const auto end = task.is_held() ? task.info.expires_at : task.info.not_before;
    if (!end) continue;
    task.has_waited = task.has_waited || (!task.is_held() && task.until <= last_step);
    task.until = now.mono + std::clamp(*end - now.wall, core::Duration(0), task.length);
    const auto actual = broker.tasks().find(id);
    if (!task.has_waited || actual == broker.tasks().end()) continue;
    if (!std::holds_alternative<Queue::Delayed>(actual->second.place)) task.until = now.mono;
  }
  for (const auto& [id, task] : tasks) summarize(id);
}

// ---- Queries ------------------------------------------------------------------------------------

const LoggedTask* LoggedState::find(TaskId id) const {
  const auto found = tasks.find(id);
  return found == tasks.end() ? nullptr : &found->second;
}

std::optional<TaskId> LoggedState::task_of_key(const std::string& queue,
                                               const std::string& key) const {
  const auto of_queue = by_key_.find(queue);
  if (of_queue == by_key_.end()) return {};
  const auto found = of_queue->second.find(key);
  return found == of_queue->second.end() ? std::nullopt : std::optional(found->second.task);
}

const core::Bytes& LoggedState::payload_of_key(const std::string& queue,
                                               const std::string& key) const {
  return by_key_.at(queue).at(key).payload;
}

Settings LoggedState::settings_of(const std::string& queue) const {
  const auto found = queues.find(queue);
  if (found != queues.end()) return found->second.settings;
  return {config_.max_queue_length, config_.default_attempts, ""};
}

std::optional<TaskId> LoggedState::oldest_available(const std::string& queue,
                                                    core::Instant now) const {
  const std::uint32_t number = number_of(queue);
  for (const Summary& task : summaries_) {
    if (task.state == TaskState::pending && task.until <= now && task.queue == number)
      return task.id;
  }
  return {};
}

std::optional<Deadline> LoggedState::next_due(core::Instant now) const {
  const Summary* first = nullptr;
  for (const Summary& task : summaries_) {
    const bool has_deadline = task.state == TaskState::processing || now < task.until;
    if (has_deadline && (first == nullptr || task.until < first->until)) first = &task;
  }
  return first == nullptr ? std::nullopt : std::optional(Deadline{first->until, first->id});
}

std::uint64_t LoggedState::leases_left(const std::string& worker) const {
  std::uint64_t in_all = config_.max_leases;
  std::uint64_t own = config_.max_leases_per_worker;
  const std::uint32_t number = number_of(worker);
  for (const Summary& task : summaries_) {
    in_all -= task.state == TaskState::processing ? 1 : 0;
    own -= task.worker == number ? 1 : 0;
  }
  return std::min(in_all, own);
}

bool LoggedState::is_full(const std::string& queue, std::uint64_t new_tasks) const {
  const std::uint32_t number = number_of(queue);
  for (const Summary& task : summaries_) new_tasks += task.queue == number ? 1 : 0;
  return new_tasks > settings_of(queue).max_length;
}

bool LoggedState::is_one_queue_too_many(const std::string& queue) const {
  return !queues.contains(queue) && queues.size() >= config_.max_queues;
}

QueueInfo LoggedState::view(const std::string& queue, const core::Now& now) const {
  QueueInfo shown = queues.at(queue);
  Counts& counts = shown.counts;
  for (const auto& [id, task] : tasks) {
    if (task.info.queue != queue) continue;
    counts.pending += task.info.state == TaskState::pending ? 1 : 0;
    counts.delayed += task.is_delayed(now.mono) ? 1 : 0;
    counts.processing += task.is_held() ? 1 : 0;
    counts.failed += task.info.state == TaskState::failed ? 1 : 0;
  }
  if (const auto oldest = oldest_available(queue, now.mono)) {
    const core::Duration age = now.wall - tasks.at(*oldest).info.enqueued_at;
    counts.oldest_ms = static_cast<std::uint64_t>(std::max(age, {}) / std::chrono::milliseconds(1));
  }
  return shown;
}

// ---- Comparing ----------------------------------------------------------------------------------

std::optional<std::string> LoggedState::difference(const Queue& broker, TaskId id,
                                                   core::Instant now) const {
  const LoggedTask* logged = find(id);
  const auto found = broker.tasks().find(id);
  if (logged == nullptr && found == broker.tasks().end()) return {};
  if (logged == nullptr) return "has " + name_of(id) + ", which its log does not have";
  if (found == broker.tasks().end()) return "lacks " + name_of(id) + ", which its log has";
  const Queue::Task& actual = found->second;
  const TaskInfo info = broker.info(id, actual);
  const bool has_ended_delay = logged->info.not_before && !logged->is_delayed(now);
  if (has_ended_delay ? info != logged->view(now) : info != logged->info) {
    return contrast(sim::to_text(info), sim::to_text(logged->view(now)));
  }
  if (actual.hops != logged->hops) {
    return "has " + counted(actual.hops, "hop") + " for " + name_of(id) + "; expected " +
           std::to_string(logged->hops);
  }
  const auto* held = std::get_if<Queue::Held>(&actual.place);
  if (held == nullptr || held->token == logged->token) return {};
  return "has " + name_of(held->token) + " for " + name_of(id) + "; expected " +
         name_of(logged->token);
}

std::optional<std::string> LoggedState::difference(const Queue& broker, core::Instant now) const {
  for (const auto& [id, task] : tasks) {
    if (auto wrong = difference(broker, id, now)) return wrong;
  }
  for (const auto& [id, task] : broker.tasks()) {
    if (broker.tasks().size() == tasks.size()) break;  // it has all logged tasks, and so no other
    if (!tasks.contains(id)) return difference(broker, id, now);
  }
  Queues actual;
  Queues expected;
  for (const auto& [name, queue] : broker.queues()) {
    actual.queues.push_back(
        {name, queue.settings, {.completed = queue.completed, .dropped = queue.dropped}});
  }
  for (const auto& [name, queue] : queues) expected.queues.push_back(queue);
  if (actual == expected) return {};
  return contrast(sim::to_text(actual), sim::to_text(expected));
}

}  // namespace queue
