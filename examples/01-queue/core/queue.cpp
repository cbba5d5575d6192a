#include "queue.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

#include "core/overloaded.hpp"
#include "core/require.hpp"

namespace queue {

Queue::Queue(const Config& config, std::uint64_t seed)
    : config_(config), prng_(seed), keys_(config.chunk_bytes) {}

// ---- Inputs -------------------------------------------------------------------------------------

void Queue::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  Decisions out;
  touched_.clear();
  now_ = now;
  // A lease ends when its time is over, not when a Timeout happens to be handled.
  on_deadlines(now, out);
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(now, start, out); },
                 [&](const core::Request<Protocol>& request) { on_request(now, request, out); },
                 [&](const core::Closed& closed) { on_closed(closed.session); },
                 [&](const core::Persisted& persisted) { on_persisted(persisted, ready); },
                 [&](const core::Room& room) { on_room(room); },
                 [](const core::Timeout&) {},            // every step looks at the time
                 [](const core::Backlog&) {},            // a client gets no more than it asked for
                 [](const core::Receive<Protocol>&) {},  // a broker has no peers
                 [](const core::Loaded<Protocol>&) {},   // it loads nothing
             },
             input);
  serve_waiting(now, out);
  finish(out, ready);
}

void Queue::on_start(const core::Now& now, const core::Start<Protocol>& start, Decisions& out) {
  core::require(incarnation_ == 0, "a core starts once");
  core::require(start.incarnation > 0, "incarnations count from 1");
  incarnation_ = start.incarnation;
  journal_.start(start.recovered);
  for (const Record& record : start.recovered.snapshot) apply(now, record);
  log_growth_ = {};
  for (const core::Write<Protocol>& write : start.recovered.log) {
    for (const Record& record : write.records) apply(now, record);
  }
  on_deadlines(now, out);
}

void Queue::on_request(const core::Now& now, const core::Request<Protocol>& request,
                       Decisions& out) {
  const Caller caller{request.session, request.request};
  std::visit(core::Overloaded{
                 [&](const Enqueue& command) { on_enqueue(now, caller, command, out); },
                 [&](const Lease& command) { on_lease(now, caller, command, out); },
                 [&](const Ack& command) { on_ack(now, caller, command, out); },
                 [&](const AckMany& command) { on_ack_many(now, caller, command, out); },
                 [&](const Nack& command) { on_nack(now, caller, command, out); },
                 [&](const Extend& command) { on_extend(now, caller, command, out); },
                 [&](const Look& command) { on_look(caller, command, out); },
                 [&](const Inspect& command) { on_inspect(caller, command, out); },
                 [&](const ListQueues&) { answer(caller, Queues{queue_infos()}, out); },
                 [&](const SetQueue& command) { on_set_queue(now, caller, command, out); },
                 [&](const ListDead& command) { on_list_dead(caller, command, out); },
                 [&](const RetryDead& command) { on_retry_dead(now, caller, command, out); },
                 [&](const DropDead& command) { on_drop_dead(now, caller, command, out); },
             },
             request.command);
}

/// What the client asked for is done all the same; only its answers have nowhere to go. Tasks that
/// it holds come back when their leases expire: a worker may have lost its connection and still be
/// at work.
void Queue::on_closed(core::SessionId session) {
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto& [number, wait] = *next++;
    if (wait.caller.session == session) remove_poll(number);
  }
  journal_.forget([&](const Reply& reply) { return reply.session == session; });
}

void Queue::on_persisted(const core::Persisted& persisted, Ready& ready) {
  if (persisted.lane == core::Lane::control) {
    journal_.persisted(persisted.seq);
  } else if (snapshot_ && persisted.seq == journal_.last_bulk_write()) {
    write_chunk(ready);
  }
}

void Queue::on_room(const core::Room& room) {
  room_ = room.available;
  if (log_growth_.on_room(room, journal_.last_bulk_write())) snapshot_.reset();
}

// ---- Commands -----------------------------------------------------------------------------------

void Queue::on_enqueue(const core::Now& now, Caller caller, const Enqueue& command,
                       Decisions& out) {
  forget_old_keys(now, out);
  if (const auto refused = refusal_of(command)) return answer(caller, *refused, out);
  Enqueued enqueued;
  for (const NewTask& task : command.tasks) {
    enqueued.tasks.push_back(enqueue(now, command.queue, task, out));
  }
  answer(caller, std::move(enqueued), out);
}

void Queue::on_lease(const core::Now& now, Caller caller, const Lease& command, Decisions& out) {
  if (const auto reason = refusal_of(command)) return answer(caller, Refused{*reason}, out);
  Leased leased{grant(now, command, out)};
  if (!leased.tasks.empty() || command.wait_ms == 0) {
    return answer(caller, std::move(leased), out);
  }
  if (waiting_.size() >= config_.max_waiting) {
    return answer(caller, Refused{Refusal::too_many_waiting}, out);
  }
  add_poll({caller, command, now.mono + std::chrono::milliseconds(command.wait_ms)});
}

void Queue::on_ack(const core::Now& now, Caller caller, const Ack& command, Decisions& out) {
  const auto reason = refusal_of(command.queue, command.held);
  if (reason) return answer(caller, Refused{*reason}, out);
  change(now, TaskCompleted{command.held.task, now.wall}, out);
  answer(caller, Done{}, out);
}

void Queue::on_ack_many(const core::Now& now, Caller caller, const AckMany& command,
                        Decisions& out) {
  if (command.held.empty() || command.held.size() > config_.max_batch) {
    return answer(caller, Refused{Refusal::bad_request}, out);
  }
  Acked acked;
  for (const Holding& held : command.held) {
    if (const auto reason = refusal_of(command.queue, held)) {
      acked.refused.push_back({held.task, *reason});
      continue;
    }
    change(now, TaskCompleted{held.task, now.wall}, out);
    acked.done.push_back(held.task);
  }
  answer(caller, std::move(acked), out);
}

void Queue::on_nack(const core::Now& now, Caller caller, const Nack& command, Decisions& out) {
  const auto reason = refusal_of(command.queue, command.held);
  if (reason) return answer(caller, Refused{*reason}, out);
  give_back(now, command.held.task, ReturnReason::nacked, out);
  answer(caller, Done{}, out);
}

void Queue::on_extend(const core::Now& now, Caller caller, const Extend& command, Decisions& out) {
  if (command.visibility_ms == 0 || command.visibility_ms > config_.max_visibility_ms) {
    return answer(caller, Refused{Refusal::bad_request}, out);
  }
  const auto reason = refusal_of(command.queue, command.held);
  if (reason) return answer(caller, Refused{*reason}, out);
  change(now, LeaseExtended{command.held.task, now.wall, command.visibility_ms}, out);
  answer(caller, Done{}, out);
}

void Queue::on_set_queue(const core::Now& now, Caller caller, const SetQueue& command,
                         Decisions& out) {
  if (const auto reason = refusal_of(command)) return answer(caller, Refused{*reason}, out);
  Settings settings = command.settings;
  if (settings.max_length == 0) settings.max_length = default_settings().max_length;
  if (settings.max_attempts == 0) settings.max_attempts = default_settings().max_attempts;
  change(now, QueueSet{command.queue, settings}, out);
  answer(caller, Done{}, out);
}

void Queue::on_retry_dead(const core::Now& now, Caller caller, const RetryDead& command,
                          Decisions& out) {
  const auto reason = refusal_of_dead(command.queue, command.task);
  if (reason) return answer(caller, Refused{*reason}, out);
  change(now, TaskRetried{command.task}, out);
  answer(caller, Done{}, out);
}

void Queue::on_drop_dead(const core::Now& now, Caller caller, const DropDead& command,
                         Decisions& out) {
  const auto reason = refusal_of_dead(command.queue, command.task);
  if (reason) return answer(caller, Refused{*reason}, out);
  change(now, TaskDropped{command.task}, out);
  answer(caller, Done{}, out);
}

void Queue::on_look(Caller caller, const Look& command, Decisions& out) {
  const auto live = tasks_.find(command.task);
  if (live != tasks_.end() && live->second.queue == command.queue) {
    return answer(caller, info(live->first, live->second), out);
  }
  const auto done = completed_.find(command.task);
  if (done != completed_.end() && done->second.queue == command.queue) {
    return answer(caller, info(done->first, done->second), out);
  }
  answer(caller, Refused{Refusal::no_such_task}, out);
}

void Queue::on_inspect(Caller caller, const Inspect& command, Decisions& out) {
  const std::optional<QueueInfo> found = queue_info(command.queue);
  if (!found) return answer(caller, Refused{Refusal::no_such_queue}, out);
  answer(caller, *found, out);
}

void Queue::on_list_dead(Caller caller, const ListDead& command, Decisions& out) {
  if (command.max == 0 || command.max > config_.max_batch) {
    return answer(caller, Refused{Refusal::bad_request}, out);
  }
  const auto queue = queues_.find(command.queue);
  if (queue == queues_.end()) return answer(caller, Refused{Refusal::no_such_queue}, out);
  const std::set<TaskId>& failed = queue->second.failed;
  DeadLetters letters;
  auto next = failed.upper_bound(command.after);
  for (; next != failed.end() && letters.tasks.size() < command.max; ++next) {
    letters.tasks.push_back(info(*next, tasks_.at(*next)));
  }
  letters.more = next != failed.end();
  answer(caller, std::move(letters), out);
}

// ---- Time ---------------------------------------------------------------------------------------

/// Nothing is written when a delay is over: a restart would find out by itself.
void Queue::on_deadlines(const core::Now& now, Decisions& out) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now.mono) {
    give_back(now, deadlines_.begin()->second, ReturnReason::expired, out);
  }
  while (!delays_.empty() && delays_.begin()->first <= now.mono) {
    const TaskId id = delays_.begin()->second;
    put(id, tasks_.at(id), Available{});
  }
}

/// Whoever has waited longest comes first. Only polls that have expired or may get a task are
/// visited, so idle workers cost nothing.
void Queue::serve_waiting(const core::Now& now, Decisions& out) {
  std::set<std::uint64_t> due;
  for (const auto& [until, number] : polls_by_deadline_) {
    if (now.mono < until) break;
    due.insert(number);
  }
  const auto add_next = [&](const std::string& queue, std::uint64_t after) {
    if (!has_available(queue)) return;
    if (const auto next = next_poll(queue, after)) due.insert(*next);
  };
  for (const std::string& queue : refilled_) add_next(queue, 0);
  while (!due.empty()) {
    const std::uint64_t number = due.extract(due.begin()).value();
    const Waiting& wait = waiting_.at(number);
    Leased leased{grant(now, wait.command, out)};
    add_next(wait.command.queue, number);
    if (leased.tasks.empty() && now.mono < wait.until) continue;
    answer(wait.caller, std::move(leased), out);
    remove_poll(number);
  }
  // A queue remains only while its workers are at their limit of leases.
  std::erase_if(refilled_, [&](const std::string& queue) {
    return !has_available(queue) || !next_poll(queue, 0);
  });
}

std::optional<core::Instant> Queue::next_timeout() const {
  std::optional<core::Instant> next;
  const auto wake_by = [&](core::Instant time) { next = std::min(time, next.value_or(time)); };
  if (!deadlines_.empty()) wake_by(deadlines_.begin()->first);
  if (!delays_.empty()) wake_by(delays_.begin()->first);
  if (!waiting_.empty()) wake_by(polls_by_deadline_.begin()->first);
  return next;
}

// ---- Long polls ---------------------------------------------------------------------------------

void Queue::add_poll(Waiting wait) {
  const std::uint64_t number = waiting_.empty() ? 1 : waiting_.rbegin()->first + 1;
  polls_by_queue_.insert({wait.command.queue, number});
  polls_by_deadline_.insert({wait.until, number});
  waiting_.emplace(number, std::move(wait));
}

void Queue::remove_poll(std::uint64_t number) {
  const Waiting& wait = waiting_.at(number);
  polls_by_queue_.erase({wait.command.queue, number});
  polls_by_deadline_.erase({wait.until, number});
  waiting_.erase(number);
}

std::optional<std::uint64_t> Queue::next_poll(const std::string& queue, std::uint64_t after) const {
  const auto next = polls_by_queue_.upper_bound({queue, after});
  if (next == polls_by_queue_.end() || next->first != queue) return {};
  return next->second;
}

bool Queue::has_available(const std::string& queue) const {
  const auto found = queues_.find(queue);
  return found != queues_.end() && !found->second.available.empty();
}

// ---- What handlers are made of ------------------------------------------------------------------

TaskId Queue::enqueue(const core::Now& now, const std::string& queue, const NewTask& task,
                      Decisions& out) {
  if (const auto known = keys_.find(queue, task.key)) return known->task;
  const TaskId id = next_task_;
  const std::uint32_t max_attempts =
      task.max_attempts != 0 ? task.max_attempts : settings_of(queue).max_attempts;
  change(now, TaskEnqueued{id, queue, task.payload, now.wall, task.delay_ms, max_attempts, 0}, out);
  if (!task.key.empty()) {
    change(now, KeyUsed{queue, task.key, id, now.wall, hash_of(task.payload)}, out);
  }
  return id;
}

/// A key is remembered for its window, by the wall clock, for the window must outlive a restart.
core::UnixTime Queue::key_expiry(std::uint64_t index) const {
  return keys_.used_at(index) + std::chrono::milliseconds(config_.key_window_ms);
}

void Queue::forget_old_keys(const core::Now& now, Decisions& out) {
  std::uint64_t count = 0;
  while (count < keys_.size() && key_expiry(count) <= now.wall) ++count;
  if (count > 0) change(now, KeysForgotten{count}, out);
}

std::vector<LeasedTask> Queue::grant(const core::Now& now, const Lease& command, Decisions& out) {
  std::vector<LeasedTask> granted;
  const auto found = queues_.find(command.queue);
  if (found == queues_.end()) return granted;
  const TaskQueue& queue = found->second;
  const std::uint32_t most = std::min(command.max, leases_left(command.worker));
  while (granted.size() < most && !queue.available.empty()) {
    const TaskId id = *queue.available.begin();
    const Task& task = tasks_.at(id);
    const LeaseToken token{incarnation_, next_lease_++};
    const std::uint32_t attempt = task.attempts + 1;
    change(now, TaskLeased{id, token, command.worker, attempt, now.wall, command.visibility_ms},
           out);
    const core::UnixTime expires_at = now.wall + std::chrono::milliseconds(command.visibility_ms);
    granted.push_back({id, token, attempt, task.max_attempts, expires_at, task.payload});
  }
  return granted;
}

/// An attempt has failed. There is another after a pause, or the task becomes a dead letter.
void Queue::give_back(const core::Now& now, TaskId id, ReturnReason reason, Decisions& out) {
  const Task& task = tasks_.at(id);
  if (task.attempts < task.max_attempts) {
    change(now, TaskReturned{id, reason, now.wall, backoff_ms(task.attempts)}, out);
  } else if (may_move(task)) {
    change(now, TaskMoved{id, settings_of(task.queue).dead_letters_to, reason}, out);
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

Settings Queue::settings_of(const std::string& queue) const {
  const auto found = queues_.find(queue);
  return found != queues_.end() ? found->second.settings : default_settings();
}

Settings Queue::default_settings() const {
  return {config_.max_queue_length, config_.default_attempts, ""};
}

void Queue::answer(Caller caller, Result result, Decisions& out) const {
  out.replies.push_back({caller.session, caller.request, std::move(result)});
}

void Queue::change(const core::Now& now, const Record& record, Decisions& out) {
  apply(now, record);
  out.records.push_back(record);
}

/// One write holds all that the step changed, so that a crash keeps all of it or nothing. The
/// answers wait for it; even a refusal does, for what it says may rest on a change that is still
/// being written.
void Queue::finish(Decisions& out, Ready& ready) {
  journal_.write(std::move(out.records), ready);
  for (Reply& reply : out.replies) journal_.hold(std::move(reply));
  while (auto reply = journal_.next()) ready.replies.push_back(std::move(*reply));
  if (snapshot_is_due()) begin_snapshot(ready);
}

}  // namespace queue
