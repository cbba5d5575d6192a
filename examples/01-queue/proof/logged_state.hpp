// What the broker's log records say, so that its state and its replies can be compared with them.
// It decides nothing: invariants.hpp checks whether a record was justified.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "queue.hpp"

namespace queue {

struct LoggedTask {
  TaskInfo info;  // `not_before` stays after the delay has ended
  std::uint32_t hops = 0;
  LeaseToken token;
  core::Duration length{0};  // of its lease or delay
  core::Instant until;       // when that ends
  bool has_waited = false;   // its delay ended before a restart

  bool is_held() const { return info.state == TaskState::processing; }
  bool is_delayed(core::Instant now) const { return info.not_before && now < until; }
  bool is_available(core::Instant now) const {
    return info.state == TaskState::pending && !is_delayed(now);
  }
  TaskInfo view(core::Instant now) const;
};

struct Deadline {
  core::Instant at;
  TaskId task;
};

class LoggedState {
 public:
  explicit LoggedState(const Config& config) : config_(config) {}

  /// The record's task must exist, unless the record creates it.
  void apply(const core::Now& now, const Record& record);
  /// Moves the deadlines to the restarted broker's clock. `last_step` is by the previous one's.
  void restart(core::Instant last_step, const Queue& broker);

  const LoggedTask* find(TaskId id) const;
  std::optional<TaskId> task_of_key(const std::string& queue, const std::string& key) const;
  /// Of the task that has this key, which must be known.
  const core::Bytes& payload_of_key(const std::string& queue, const std::string& key) const;
  Settings settings_of(const std::string& queue) const;
  std::optional<TaskId> oldest_available(const std::string& queue, core::Instant now) const;
  /// The earliest end of a lease or of a running delay.
  std::optional<Deadline> next_due(core::Instant now) const;
  /// How many more tasks the worker may lease.
  std::uint64_t leases_left(const std::string& worker) const;
  bool is_full(const std::string& queue, std::uint64_t new_tasks) const;
  bool is_one_queue_too_many(const std::string& queue) const;
  /// Without the long polls, which are not logged.
  QueueInfo view(const std::string& queue, const core::Now& now) const;

  /// How the broker differs, as in "has attempts=2 for task 7; expected attempts=3".
  std::optional<std::string> difference(const Queue& broker, TaskId id, core::Instant now) const;
  std::optional<std::string> difference(const Queue& broker, core::Instant now) const;

  std::map<TaskId, LoggedTask> tasks;
  std::map<TaskId, TaskInfo> completed;     // the last keep_completed
  std::map<std::string, QueueInfo> queues;  // only `completed` and `dropped` are counted
  std::deque<KeyUsed> keys;
  std::uint64_t stored_bytes = 0;
  TaskId last_task;

 private:
  /// What the frequent queries need of a task. These are much faster to scan than `tasks`.
  struct Summary {
    TaskId id;
    core::Instant until;       // the end of its lease or delay; the earliest instant if it has none
    std::uint32_t queue = 0;   // see number_of()
    std::uint32_t worker = 0;  // UINT32_MAX unless it is held
    TaskState state = TaskState::pending;
  };

  /// The position of a name in `names_`, or the size of that if it is unknown.
  std::uint32_t number_of(const std::string& name) const;
  void summarize(TaskId id);
  QueueInfo& open(const std::string& queue);
  void apply_to(LoggedTask& task, const core::Now& now, const Record& record);

  /// The checker compares whole payloads, so it would notice a weak hash.
  struct Keyed {
    TaskId task;
    core::Bytes payload;
  };

  Config config_;
  std::map<std::string, std::map<std::string, Keyed>> by_key_;  // by queue, then key
  std::vector<Summary> summaries_;                              // in the order of `tasks`
  std::vector<std::string> names_;                              // of queues and workers
};

}  // namespace queue
