// Invariants: every record has a cause, and every valid request has its effect.
#include <algorithm>
#include <chrono>

#include "core/overloaded.hpp"
#include "difference.hpp"
#include "invariants.hpp"
#include "messages_wire.hpp"
#include "phrases.hpp"
#include "queue_work.hpp"
#include "sim/text.hpp"
#include "words.hpp"

namespace queue {

void Invariants::require_record(const Record& actual, const Record& expected,
                                std::string_view why) {
  if (actual == expected) return;
  const std::string name(actual.index() == expected.index() ? wire::name_of(actual) : "logged");
  broken("written-as-told",
         "the " + name + " record " + contrast(sim::to_text(actual), sim::to_text(expected)) +
             std::string(why),
         task_in(expected));
}

void Invariants::take_record(const Record& record, sim::OutputId write, Pending* current) {
  if (found()) return;
  write_ = write;
  task_ = task_in(record);
  if (const auto* leased = std::get_if<TaskLeased>(&record)) {
    check_lease(*leased, current);
  } else if (current != nullptr) {
    check_requested(record, *current);
  } else {
    check_expiry(record);
  }
  write_ = {};
  task_.reset();
  if (!found()) log_.apply(now_, record);
}

void Invariants::check_expiry(const Record& record) {
  if (std::holds_alternative<KeysForgotten>(record)) {
    const auto kept = std::ranges::find_if(log_.keys, [&](const KeyUsed& use) {
      return now_.wall < use.at + std::chrono::milliseconds(config_.key_window_ms);
    });
    return require_record(record,
                          KeysForgotten{static_cast<std::uint64_t>(kept - log_.keys.begin())},
                          ", the number of keys whose window has passed");
  }
  const LoggedTask* task = log_.find(task_in(record).value_or(TaskId{}));
  if (task == nullptr || !task->is_held()) {
    return broken("written-as-told", "nothing called for the record " + phrase_of(record));
  }
  if (now_.mono < task->until) {
    return broken("one-live-lease",
                  name_of(task->token) + " of " + name_of(task->info.task) + " had " +
                      sim::to_text(task->until - now_.mono) + " left, but the broker logged " +
                      phrase_of(record),
                  task->info.task);
  }
  check_failed_attempt(record, *task, ReturnReason::expired);
}

void Invariants::check_failed_attempt(const Record& record, const LoggedTask& task,
                                      ReturnReason reason) {
  const TaskInfo& info = task.info;
  const auto require = [&](const Record& expected) {
    if (record == expected) return;
    require_record(record, expected,
                   ". The task has used " + std::to_string(info.attempts) + " of " +
                       counted(info.max_attempts, "attempt") + " and " + std::to_string(task.hops) +
                       " of " + counted(config_.max_hops, "hop"));
  };
  if (info.attempts < info.max_attempts) {
    const auto* returned = std::get_if<TaskReturned>(&record);
    const std::uint32_t delay_ms = returned != nullptr ? returned->delay_ms : 0;
    require(TaskReturned{info.task, reason, now_.wall, delay_ms});
    if (returned != nullptr) check_backoff(*returned, info.attempts);
    return;
  }
  const std::string to = log_.settings_of(info.queue).dead_letters_to;
  const bool stays = to.empty() || task.hops >= config_.max_hops ||
                     log_.is_one_queue_too_many(to) || log_.is_full(to, 1);
  require(stays ? Record(TaskFailed{info.task, reason, now_.wall})
                : Record(TaskMoved{info.task, to, reason}));
}

void Invariants::check_backoff(const TaskReturned& record, std::uint32_t attempts) {
  const std::uint64_t most = std::min<std::uint64_t>(
      std::uint64_t{config_.backoff_ms} << std::min(attempts - 1, 31U), config_.max_backoff_ms);
  if (record.delay_ms < most / 2 || record.delay_ms > most) {
    return broken("pause-kept",
                  name_of(record.task) + " backs off for " + std::to_string(record.delay_ms) +
                      " ms after attempt " + std::to_string(attempts) + "; expected " +
                      std::to_string(most / 2) + " to " + std::to_string(most) + " ms",
                  record.task);
  }
  if (most < 100) return;
  short_backoffs_ = record.delay_ms - most / 2 > most / 3 ? 0 : short_backoffs_ + 1;
  if (short_backoffs_ < 70) return;  // by chance, once in a trillion
  broken("pause-kept", "none of the last 70 backoffs was in the top third of its range");
}

// ---- Leases -------------------------------------------------------------------------------------

bool Invariants::can_take(const Pending& poll, const std::string& queue) const {
  if (!poll.polls_until) return false;
  const auto& command = std::get<Lease>(poll.request.command);
  return command.queue == queue && poll.effects < command.max &&
         log_.leases_left(command.worker) > 0;
}

/// The oldest available task goes to the request that has just arrived, or else to the oldest poll.
void Invariants::check_lease(const TaskLeased& record, Pending* current) {
  const LoggedTask* task = log_.find(record.task);
  const auto lease = [&] {
    return "the broker leased " + name_of(record.task) + " to " + record.worker;
  };
  if (task == nullptr || !task->is_available(now_.mono)) {
    const bool is_early = task != nullptr && task->is_delayed(now_.mono);
    return broken(is_early ? "pause-kept" : "one-live-lease",
                  lease() + (is_early ? " with " + sim::to_text(task->until - now_.mono) +
                                            " of its delay left"
                                      : ", which was not pending"),
                  record.task);
  }
  const std::string& queue = task->info.queue;
  Pending* poll = current != nullptr && can_take(*current, queue) ? current : nullptr;
  for (Pending& other : pending_) {
    if (poll == nullptr && can_take(other, queue)) poll = &other;
  }
  if (poll == nullptr) {
    return broken("written-as-told", lease() + ", but no valid request had room for it");
  }
  if (record.lease <= last_token_) {
    broken("stale-lease-refused", lease() + " with " + name_of(record.lease) + " after " +
                                      name_of(last_token_) + "; expected a higher token");
  }
  last_token_ = record.lease;
  const auto& command = std::get<Lease>(poll->request.command);
  require_record(record, TaskLeased{log_.oldest_available(queue, now_.mono).value_or(TaskId{}),
                                    record.lease, command.worker, task->info.attempts + 1,
                                    now_.wall, command.visibility_ms});
  ++poll->effects;
  std::get<Leased>(poll->success)
      .tasks.push_back({record.task, record.lease, record.attempt, task->info.max_attempts,
                        now_.wall + std::chrono::milliseconds(command.visibility_ms),
                        task->info.payload});
}

// ---- Requests -----------------------------------------------------------------------------------

void Invariants::check_requested(const Record& record, Pending& pending) {
  const Command& command = pending.request.command;
  const auto uncalled = [&](const std::string& why) {
    broken(
        pending.grounds.contains(Refusal::stale_lease) ? "stale-lease-refused" : "written-as-told",
        "the broker logged " + phrase_of(record) + ", but " + pending.name() + why);
  };
  if (!pending.grounds.empty()) {
    return uncalled(" should be " + phrase_of(Result(Refused{*pending.grounds.begin()})));
  }
  const std::uint64_t number = pending.effects++;
  const auto* acked = std::get_if<Acked>(&pending.success);
  if (const auto* enqueue = std::get_if<Enqueue>(&command)) {
    return check_enqueued(record, *enqueue, std::get<Enqueued>(pending.success));
  }
  if (acked != nullptr && number < acked->done.size()) {
    return require_record(record, TaskCompleted{acked->done[number], now_.wall});
  }
  if (number > 0 || !std::holds_alternative<Done>(pending.success)) {
    return uncalled(" does not call for that");
  }
  const TaskId id = task_in(command).value_or(TaskId{});
  std::visit(core::Overloaded{
                 [&](const Ack&) { require_record(record, TaskCompleted{id, now_.wall}); },
                 [&](const Nack&) {
                   check_failed_attempt(record, log_.tasks.at(id), ReturnReason::nacked);
                 },
                 [&](const Extend& one) {
                   require_record(record, LeaseExtended{id, now_.wall, one.visibility_ms});
                 },
                 [&](const RetryDead&) { require_record(record, TaskRetried{id}); },
                 [&](const DropDead&) { require_record(record, TaskDropped{id}); },
                 [&](const SetQueue& one) {
                   Settings wanted = one.settings;
                   if (wanted.max_length == 0) wanted.max_length = config_.max_queue_length;
                   if (wanted.max_attempts == 0) wanted.max_attempts = config_.default_attempts;
                   require_record(record, QueueSet{one.queue, wanted});
                 },
                 [](const auto&) {},
             },
             command);
}

void Invariants::skip_known_keys(const Enqueue& command, Enqueued& reply) const {
  while (reply.tasks.size() < command.tasks.size()) {
    const auto known = log_.task_of_key(command.queue, command.tasks[reply.tasks.size()].key);
    if (!known) return;
    reply.tasks.push_back(*known);
  }
}

void Invariants::check_enqueued(const Record& record, const Enqueue& command, Enqueued& reply) {
  if (std::holds_alternative<KeyUsed>(record) && !reply.tasks.empty()) {
    const NewTask& task = command.tasks[reply.tasks.size() - 1];
    if (task.key.empty()) broken("stored-once", "the broker logged a key for a task that has none");
    return require_record(record, KeyUsed{command.queue, task.key, reply.tasks.back(), now_.wall,
                                          hash_of(task.payload)});
  }
  skip_known_keys(command, reply);
  if (reply.tasks.size() == command.tasks.size()) {
    return broken("stored-once", "the broker logged " + phrase_of(record) +
                                     ", but every task of the request was stored already");
  }
  const NewTask& task = command.tasks[reply.tasks.size()];
  const TaskId id{log_.last_task.value + 1};
  const std::uint32_t attempts =
      task.max_attempts != 0 ? task.max_attempts : log_.settings_of(command.queue).max_attempts;
  require_record(
      record, TaskEnqueued{id, command.queue, task.payload, now_.wall, task.delay_ms, attempts, 0});
  reply.tasks.push_back(id);
}

void Invariants::check_complete(Pending& pending) {
  const auto* enqueue = std::get_if<Enqueue>(&pending.request.command);
  const auto* acked = std::get_if<Acked>(&pending.success);
  if (enqueue != nullptr && !log_.keys.empty()) {
    const KeyUsed& oldest = log_.keys.front();
    const core::UnixTime expiry = oldest.at + std::chrono::milliseconds(config_.key_window_ms);
    if (expiry <= now_.wall && oldest.at != now_.wall) {
      broken("written-as-told", "an enqueue kept the expired key of " + name_of(oldest.task));
    }
  }
  if (!pending.grounds.empty()) return;
  bool is_complete = pending.effects > 0 || !std::holds_alternative<Done>(pending.success);
  if (acked != nullptr) is_complete = pending.effects == acked->done.size();
  if (enqueue != nullptr) {
    auto& reply = std::get<Enqueued>(pending.success);
    skip_known_keys(*enqueue, reply);
    is_complete = reply.tasks.size() == enqueue->tasks.size() &&
                  std::ranges::all_of(enqueue->tasks, [&](const NewTask& task) {
                    return task.key.empty() || log_.task_of_key(enqueue->queue, task.key);
                  });
  }
  if (!is_complete) {
    broken("written-as-told", pending.name() + " is valid, but the broker did not log all of it");
  }
}

}  // namespace queue
