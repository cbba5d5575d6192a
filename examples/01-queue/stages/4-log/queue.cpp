// ANCHOR: all
#include "queue.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

#include "core/overloaded.hpp"
#include "core/require.hpp"

namespace queue {

using std::chrono::milliseconds;

namespace {

/// When a period ends that began at `since`, maybe before a restart. Only the wall clock survives
/// that, and it may have jumped: what is left is clamped between nothing and the whole period.
core::Instant end_of(const core::Now& now, core::UnixTime since, std::uint32_t ms) {
  const core::Duration whole = milliseconds(ms);
  return now.mono + std::clamp(since + whole - now.wall, core::Duration(0), whole);
}

}  // namespace

Queue::Queue(const Config& config, std::uint64_t seed) : config_(config), prng_(seed) {}

// ---- Inputs -------------------------------------------------------------------------------------

void Queue::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  // ANCHOR: inputs
  Decisions out;
  end_leases(now, out);
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(now, start); },
                 [&](const core::Request<Protocol>& request) {
                   Result result = answer_to(now, request.command, out);
                   out.replies.push_back({request.session, request.request, std::move(result)});
                 },
                 [&](const core::Closed& closed) { on_closed(closed.session); },
                 [&](const core::Persisted& persisted) { persisted_ = persisted.seq; },
                 [](const auto&) {},
             },
             input);
  finish(out, ready);
  // ANCHOR_END: inputs
}

// ANCHOR: on_start
void Queue::on_start(const core::Now& now, const core::Start<Protocol>& start) {
  core::require(start.recovered.snapshot.empty(),
                "this stage cannot read a snapshot; nothing was changed; use another data folder");
  incarnation_ = start.incarnation;
  last_write_ = start.recovered.last_control;
  persisted_ = last_write_;
  for (const core::Write<Protocol>& write : start.recovered.log) {
    for (const Record& record : write.records) apply(now, record);
  }
}
// ANCHOR_END: on_start

void Queue::on_closed(core::SessionId session) {
  std::erase_if(held_replies_,
                [&](const HeldReply& held) { return held.reply.session == session; });
}

// ANCHOR: finish
/// One write holds all of a step's changes, so a crash keeps all of them or none. The replies
/// wait for that write. Even a rejection waits, because it may depend on a change that is not
/// durable yet.
void Queue::finish(Decisions& out, Ready& ready) {
  if (!out.records.empty()) {
    ++last_write_.value;
    core::Write<Protocol> write;
    write.seq = last_write_;
    write.records = std::move(out.records);
    ready.writes.push_back(std::move(write));
  }
  for (Reply& reply : out.replies) held_replies_.push_back({last_write_, std::move(reply)});
  // ANCHOR_END: finish
  // ANCHOR: release
  while (!held_replies_.empty() && held_replies_.front().after <= persisted_) {
    ready.replies.push_back(std::move(held_replies_.front().reply));
    held_replies_.pop_front();
  }
  // ANCHOR_END: release
}

Result Queue::answer_to(const core::Now& now, const Command& command, Decisions& out) {
  return std::visit(core::Overloaded{
                        [&](const Enqueue& enqueue) { return enqueue_once(now, enqueue, out); },
                        [&](const Lease& lease) { return on_lease(now, lease, out); },
                        [&](const Ack& ack) { return on_ack(now, ack, out); },
                        [&](const Nack& nack) { return on_nack(now, nack, out); },
                        [&](const Extend& extend) { return on_extend(now, extend, out); },
                        [&](const ListDead& list) { return on_list_dead(list); },
                        [&](const RetryDead& retry) { return on_retry_dead(now, retry, out); },
                        [&](const DropDead& drop) { return on_drop_dead(now, drop, out); },
                        [](const auto&) { return Result(Refused{Refusal::bad_request}); },
                    },
                    command);
}

// ---- Commands -----------------------------------------------------------------------------------

// ANCHOR: on_enqueue
Enqueued Queue::on_enqueue(const core::Now& now, const Enqueue& command, Decisions& out) {
  Enqueued enqueued;
  for (const NewTask& sent : command.tasks) {
    const TaskId id = next_task_;
    const std::uint32_t max_attempts =
        sent.max_attempts != 0 ? sent.max_attempts : config_.default_attempts;
    change(now,
           TaskEnqueued{id, command.queue, sent.payload, now.wall, sent.delay_ms, max_attempts, 0},
           out);
    enqueued.tasks.push_back(id);
  }
  return enqueued;
}
// ANCHOR_END: on_enqueue

Result Queue::on_lease(const core::Now& now, const Lease& command, Decisions& out) {
  Leased leased;
  const milliseconds visibility(command.visibility_ms);
  for (const auto& [id, task] : tasks_) {
    if (leased.tasks.size() == command.max) break;
    if (task.queue != command.queue || task.state != TaskState::pending) continue;
    if (now.mono < task.until) continue;
    const LeaseToken token{incarnation_, next_lease_++};
    change(
        now,
        TaskLeased{id, token, command.worker, task.attempts + 1, now.wall, command.visibility_ms},
        out);
    leased.tasks.push_back(
        {id, token, task.attempts, task.max_attempts, now.wall + visibility, task.payload});
  }
  return leased;
}

Result Queue::on_ack(const core::Now& now, const Ack& command, Decisions& out) {
  if (!is_held(command.held)) return Refused{Refusal::stale_lease};
  change(now, TaskCompleted{command.held.task, now.wall}, out);
  return Done{};
}

Result Queue::on_nack(const core::Now& now, const Nack& command, Decisions& out) {
  if (!is_held(command.held)) return Refused{Refusal::stale_lease};
  give_back(now, command.held.task, ReturnReason::nacked, out);
  return Done{};
}

Result Queue::on_extend(const core::Now& now, const Extend& command, Decisions& out) {
  if (!is_held(command.held)) return Refused{Refusal::stale_lease};
  change(now, LeaseExtended{command.held.task, now.wall, command.visibility_ms}, out);
  return Done{};
}

// ---- Leases -------------------------------------------------------------------------------------

/// An earlier holder of the task has a different token.
bool Queue::is_held(const Holding& held) const {
  const auto found = tasks_.find(held.task);
  return found != tasks_.end() && found->second.state == TaskState::processing &&
         found->second.token == held.lease;
}

void Queue::end_leases(const core::Now& now, Decisions& out) {
  for (const auto& [id, task] : tasks_) {
    const bool is_over = task.state == TaskState::processing && task.until <= now.mono;
    if (is_over) give_back(now, id, ReturnReason::expired, out);
  }
}

/// After a failed attempt, retries the task after a backoff or makes it a dead letter.
void Queue::give_back(const core::Now& now, TaskId id, ReturnReason reason, Decisions& out) {
  const Task& task = tasks_.at(id);
  if (task.attempts < task.max_attempts) {
    change(now, TaskReturned{id, reason, now.wall, backoff_ms(task.attempts)}, out);
  } else {
    change(now, TaskFailed{id, reason, now.wall}, out);
  }
}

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

Result Queue::on_retry_dead(const core::Now& now, const RetryDead& command, Decisions& out) {
  if (!is_dead(command.queue, command.task)) return Refused{Refusal::not_failed};
  change(now, TaskRetried{command.task}, out);
  return Done{};
}

Result Queue::on_drop_dead(const core::Now& now, const DropDead& command, Decisions& out) {
  if (!is_dead(command.queue, command.task)) return Refused{Refusal::not_failed};
  change(now, TaskDropped{command.task}, out);
  return Done{};
}

// ---- Idempotency keys ---------------------------------------------------------------------------

/// Stores only the tasks that are not retries. A key is in the same write as its task.
Result Queue::enqueue_once(const core::Now& now, const Enqueue& command, Decisions& out) {
  forget_old_keys(now, out);
  if (const auto refused = check_keys(command)) return *refused;
  Enqueued enqueued;
  for (const NewTask& sent : command.tasks) {
    const KeyUsed* known = find_key(command.queue, sent.key);
    const TaskId id = known != nullptr
                          ? known->task
                          : on_enqueue(now, {command.queue, {sent}}, out).tasks.front();
    if (known == nullptr && !sent.key.empty()) {
      change(now, KeyUsed{command.queue, sent.key, id, now.wall, hash_of(sent.payload)}, out);
    }
    enqueued.tasks.push_back(id);
  }
  return enqueued;
}

const KeyUsed* Queue::find_key(const std::string& queue, const std::string& key) const {
  const auto found = keys_.find({queue, key});
  return found == keys_.end() ? nullptr : &found->second;
}

void Queue::forget_old_keys(const core::Now& now, Decisions& out) {
  KeysForgotten expired;
  for (const KeyName& name : key_order_) {
    if (now.wall < keys_.at(name).at + milliseconds(config_.key_window_ms)) break;
    ++expired.count;
  }
  if (expired.count > 0) change(now, expired, out);
}

/// A key belongs to the first payload that came with it, in this request or an earlier one.
std::optional<Refused> Queue::check_keys(const Enqueue& command) const {
  std::map<std::string, core::Bytes> new_keys;
  for (const NewTask& sent : command.tasks) {
    if (const KeyUsed* known = find_key(command.queue, sent.key)) {
      if (!known->matches(sent.payload))
        return Refused{Refusal::key_reused, {}, sent.key, known->task};
    } else if (!sent.key.empty()) {
      new_keys.emplace(sent.key, sent.payload);
      if (new_keys.at(sent.key) != sent.payload) return Refused{Refusal::key_reused, {}, sent.key};
    }
  }
  if (new_keys.empty() || keys_.size() + new_keys.size() <= config_.max_keys) return {};
  return Refused{Refusal::too_many_keys};
}

// ---- The changes --------------------------------------------------------------------------------

// ANCHOR: change
void Queue::change(const core::Now& now, const Record& record, Decisions& out) {
  apply(now, record);
  out.records.push_back(record);
}
// ANCHOR_END: change

void Queue::apply(const core::Now& now, const Record& record) {
  std::visit(
      core::Overloaded{
          [&](const TaskEnqueued& enqueued) { apply_one(now, enqueued); },
          [&](const TaskLeased& leased) { apply_one(now, leased); },
          [&](const LeaseExtended& extended) { apply_one(now, extended); },
          [&](const TaskReturned& returned) { apply_one(now, returned); },
          [&](const TaskCompleted& completed) { tasks_.erase(completed.task); },
          [&](const TaskFailed& failed) { tasks_.at(failed.task).state = TaskState::failed; },
          [&](const TaskRetried& retried) { apply_one(retried); },
          [&](const TaskDropped& dropped) { tasks_.erase(dropped.task); },
          [&](const KeyUsed& used) { apply_one(used); },
          [&](const KeysForgotten& forgotten) { apply_one(forgotten); },
          [](const auto&) {},  // what this stage never writes
      },
      record);
}

void Queue::apply_one(const core::Now& now, const TaskEnqueued& record) {
  Task& task = tasks_[record.task];
  task.queue = record.queue;
  task.payload = record.payload;
  task.max_attempts = record.max_attempts;
  task.until = end_of(now, record.at, record.delay_ms);
  next_task_ = TaskId{record.task.value + 1};
}

void Queue::apply_one(const core::Now& now, const TaskLeased& record) {
  Task& task = tasks_.at(record.task);
  task.state = TaskState::processing;
  task.token = record.lease;
  task.attempts = record.attempt;
  task.until = end_of(now, record.at, record.visibility_ms);
}

void Queue::apply_one(const core::Now& now, const LeaseExtended& record) {
  tasks_.at(record.task).until = end_of(now, record.at, record.visibility_ms);
}

void Queue::apply_one(const core::Now& now, const TaskReturned& record) {
  Task& task = tasks_.at(record.task);
  task.state = TaskState::pending;
  task.until = end_of(now, record.at, record.delay_ms);
}

void Queue::apply_one(const TaskRetried& record) {
  Task& task = tasks_.at(record.task);
  task.state = TaskState::pending;
  task.attempts = 0;
  task.until = {};
}

void Queue::apply_one(const KeyUsed& record) {
  key_order_.emplace_back(record.queue, record.key);
  keys_[key_order_.back()] = record;
}

void Queue::apply_one(const KeysForgotten& record) {
  for (std::uint64_t i = 0; i < record.count; ++i) {
    keys_.erase(key_order_.front());
    key_order_.pop_front();
  }
}

}  // namespace queue
// ANCHOR_END: all
