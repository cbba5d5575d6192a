// What must hold after every step. A violation is a bug in the core, whatever clients and disks
// did.
#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "queue.hpp"

namespace queue {

namespace {

std::string about(TaskId id, const std::string& what) {
  return "task " + std::to_string(id.value) + " " + what;
}

std::string after_attempts(const Queue::Task& task) {
  return " with attempts=" + std::to_string(task.attempts) +
         " and max_attempts=" + std::to_string(task.max_attempts);
}

std::string above(const std::string& name, std::uint64_t value, const char* limit,
                  std::uint64_t most) {
  return name + " is " + std::to_string(value) + ", above " + limit + "=" + std::to_string(most);
}

std::string miscounted(const std::string& name, std::uint64_t value, std::uint64_t recount) {
  return name + " is " + std::to_string(value) + ", but a recount of the tasks gives " +
         std::to_string(recount);
}

/// For two unequal sets: the first task that an index has in error, or lacks.
template <class Entry, class Id = std::identity>
std::string misindexed(const std::string& name, const std::set<Entry>& index,
                       const std::set<Entry>& right, Id id = {}) {
  const auto [has, needs] = std::ranges::mismatch(index, right);
  if (has == index.end() || (needs != right.end() && *needs < *has)) {
    return about(std::invoke(id, *needs), "is missing from " + name);
  }
  return about(std::invoke(id, *has), "has a stale entry in " + name);
}

}  // namespace

core::Violation Queue::check_invariants(bool full) const {
  if (const auto violation = check_totals()) return violation;
  for (const TaskId id : touched_) {
    const auto task = tasks_.find(id);
    if (task == tasks_.end()) continue;  // completed or dropped in the same step
    if (const auto violation = check_task(task->first, task->second)) return violation;
  }
  // A step moves a task three times at the most, and the one that it drops, once. Only a start may
  // move more.
  if (next_lease_ > 1 && touched_.size() > 3 * tasks_.size() + 1) {
    return "touched_ still has tasks from earlier steps";
  }
  if (!full) return {};
  for (const auto& [id, task] : tasks_) {
    if (const auto violation = check_task(id, task)) return violation;
  }
  if (const auto violation = check_places()) return violation;
  if (const auto violation = check_backlog()) return violation;
  if (const auto violation = check_queues()) return violation;
  if (const auto violation = check_keys()) return violation;
  if (const auto violation = check_waiting()) return violation;
  return journal_.check();
}

core::Violation Queue::check_task(TaskId id, const Task& task) const {
  if (id >= next_task_) return about(id, "has an ID that has not been assigned yet");
  if (completed_.contains(id)) return about(id, "is in both tasks_ and completed_");
  if (!queues_.contains(task.queue))
    return about(id, "is in " + task.queue + ", which does not exist");
  if (task.max_attempts == 0) return about(id, "has max_attempts=0");
  if (task.attempts > task.max_attempts)
    return about(id, "has had too many attempts," + after_attempts(task));
  if (task.hops > config_.max_hops)
    return about(id,
                 "has moved too often: " + above("hops", task.hops, "max_hops", config_.max_hops));
  const bool is_last = task.attempts == task.max_attempts;
  const bool is_first = task.attempts == 0;
  if (const Held* held = std::get_if<Held>(&task.place)) {
    if (is_first) return about(id, "is leased" + after_attempts(task));
    if (held->token.incarnation > incarnation_) {
      return about(id, "has a lease token from incarnation " +
                           std::to_string(held->token.incarnation) + ", but the broker is in " +
                           std::to_string(incarnation_));
    }
    if (!deadlines_.contains({held->period.until, id})) {
      return about(id, "is leased, but the end of its lease is not in deadlines_");
    }
    return {};
  }
  if (const Delayed* delayed = std::get_if<Delayed>(&task.place)) {
    if (is_last) return about(id, "is waiting for another attempt" + after_attempts(task));
    if (!delays_.contains({delayed->period.until, id})) {
      return about(id, "is delayed, but the end of its delay is not in delays_");
    }
    return {};
  }
  if (std::holds_alternative<Failed>(task.place)) {
    if (!is_last) return about(id, "is a dead letter" + after_attempts(task));
    return {};
  }
  if (is_last) return about(id, "is available for another attempt" + after_attempts(task));
  return {};
}

/// Every task that ever was is live, failed, completed or dropped.
core::Violation Queue::check_totals() const {
  for (const auto* timed : {&deadlines_, &delays_}) {
    if (timed->empty() || timed->begin()->first > now_.mono) continue;
    return about(timed->begin()->second, "has a deadline in the past that was not handled");
  }
  std::uint64_t total = 0;
  for (const auto& [name, queue] : queues_) {
    total += queue.length() + queue.completed + queue.dropped;
  }
  if (total != next_task_.value - 1) {
    return "the queues count " + std::to_string(total) +
           " live, completed and dropped tasks, but " + std::to_string(next_task_.value - 1) +
           " were enqueued";
  }
  struct Limited {
    const char* name;
    std::uint64_t value;
    const char* limit;
    std::uint64_t most;
  };
  const Limited all[] = {
      {"the number of long polls", waiting_.size(), "max_waiting", config_.max_waiting},
      {"the number of queues", queues_.size(), "max_queues", config_.max_queues},
      {"stored_bytes_", stored_bytes_, "max_stored_bytes", config_.max_stored_bytes},
      {"the number of leases", leases_, "max_leases", config_.max_leases},
      {"the number of idempotency keys", keys_.size(), "max_keys", config_.max_keys},
      {"the size of completed_", completed_.size(), "keep_completed", config_.keep_completed},
  };
  for (const auto& [name, value, limit, most] : all) {
    if (value > most) return above(name, value, limit, most);
  }
  return {};
}

/// Each task is where it says that it is, and nowhere else.
core::Violation Queue::check_places() const {
  std::map<std::string, TaskQueue> found;
  std::map<std::string, std::uint32_t> leases_of;
  std::set<LeaseToken> tokens;
  std::set<std::pair<core::Instant, TaskId>> deadlines;
  std::set<std::pair<core::Instant, TaskId>> delays;
  std::uint64_t stored_bytes = 0;
  for (const auto& [id, task] : tasks_) {
    stored_bytes += stored_size(task.payload);
    TaskQueue& queue = found[task.queue];
    if (std::holds_alternative<Available>(task.place)) queue.available.insert(id);
    if (std::holds_alternative<Failed>(task.place)) queue.failed.insert(id);
    if (const Delayed* delayed = std::get_if<Delayed>(&task.place)) {
      ++queue.delayed;
      delays.insert({delayed->period.until, id});
    }
    if (const Held* held = std::get_if<Held>(&task.place)) {
      ++queue.held;
      ++leases_of[held->worker];
      deadlines.insert({held->period.until, id});
      if (!tokens.insert(held->token).second)
        return about(id, "has the lease token of another task");
    }
  }
  for (const auto& [name, queue] : queues_) {
    const TaskQueue& there = found[name];
    if (queue.available != there.available)
      return misindexed("the available tasks of " + name, queue.available, there.available);
    if (queue.failed != there.failed)
      return misindexed("the dead letters of " + name, queue.failed, there.failed);
    if (queue.delayed != there.delayed)
      return miscounted("the delayed count of " + name, queue.delayed, there.delayed);
    if (queue.held != there.held)
      return miscounted("the held count of " + name, queue.held, there.held);
  }
  if (stored_bytes != stored_bytes_)
    return miscounted("stored_bytes_", stored_bytes_, stored_bytes);
  if (leases_of != leases_of_) {
    const auto [has, needs] = std::ranges::mismatch(leases_of_, leases_of);
    const bool lacks =
        has == leases_of_.end() || (needs != leases_of.end() && needs->first < has->first);
    const std::string worker = lacks ? needs->first : has->first;
    return miscounted("the entry of " + worker + " in leases_of_", lacks ? 0 : has->second,
                      leases_of[worker]);
  }
  if (tokens.size() != leases_) return miscounted("leases_", leases_, tokens.size());
  if (deadlines != deadlines_)
    return misindexed("deadlines_", deadlines_, deadlines,
                      &std::pair<core::Instant, TaskId>::second);
  if (delays != delays_)
    return misindexed("delays_", delays_, delays, &std::pair<core::Instant, TaskId>::second);
  return {};
}

core::Violation Queue::check_backlog() const {
  std::uint64_t moved = 0;
  std::map<core::Instant, std::uint64_t> backlog;
  for (const auto& [id, task] : tasks_) {
    if (!std::holds_alternative<Available>(task.place)) continue;
    ++(task.hops > 0 ? moved : backlog[task.available_at]);
  }
  if (moved != moved_) return miscounted("moved_", moved_, moved);
  if (backlog != backlog_) return "backlog_ differs from a recount of the available tasks";
  return {};
}

core::Violation Queue::check_queues() const {
  for (const auto& [name, queue] : queues_) {
    const Settings& settings = queue.settings;
    if (queue.length() > config_.max_queue_length)
      return above("the length of " + name, queue.length(), "max_queue_length",
                   config_.max_queue_length);
    if (settings.max_length == 0 || settings.max_length > config_.max_queue_length) {
      return name + " has max_length=" + std::to_string(settings.max_length) + "; expected 1 to " +
             std::to_string(config_.max_queue_length);
    }
    if (settings.max_attempts == 0 || settings.max_attempts > config_.max_attempts) {
      return name + " has max_attempts=" + std::to_string(settings.max_attempts) +
             "; expected 1 to " + std::to_string(config_.max_attempts);
    }
    if (settings.dead_letters_to == name) return name + " is its own dead-letter queue";
  }
  for (const auto& [worker, count] : leases_of_) {
    if (count > config_.max_leases_per_worker)
      return above("the lease count of " + worker, count, "max_leases_per_worker",
                   config_.max_leases_per_worker);
  }
  return {};
}

core::Violation Queue::check_keys() const {
  std::uint64_t count = 0;
  for (const KeysPacked& block : keys_.packed()) {
    for (const KeyUsed& use : unpack(block)) {
      ++count;
      if (use.task >= next_task_) return about(use.task, "has a key, but was never enqueued");
      if (keys_.find(use.queue, use.key) == use) continue;
      return about(use.task, "has an idempotency key that the index does not find");
    }
  }
  if (count == keys_.size()) return {};
  return "the index has " + std::to_string(keys_.size()) +
         " idempotency keys, but the blocks have " + std::to_string(count);
}

/// Nobody waits for a task that lies there.
core::Violation Queue::check_waiting() const {
  for (const auto& [number, wait] : waiting_) {
    if (wait.until <= now_.mono)
      return "a long poll of " + wait.command.worker + " is still waiting after its deadline";
    const auto queue = queues_.find(wait.command.queue);
    if (queue == queues_.end() || queue->second.available.empty()) continue;
    if (leases_left(wait.command.worker) == 0) continue;
    return about(*queue->second.available.begin(), "is available in " + wait.command.queue +
                                                       ", but a long poll of " +
                                                       wait.command.worker + " is still waiting");
  }
  return {};
}

}  // namespace queue
