#include "grounds.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

namespace queue {

namespace {

struct Grounds : Situation {
  std::set<Refusal> found = {};

  void when(bool applies, Refusal reason) {
    if (applies) found.insert(reason);
  }
  void range(std::uint64_t value, std::uint64_t least, std::uint64_t most) {
    when(value < least || value > most, Refusal::bad_request);
  }
  void name(const std::string& text) {
    when(text.empty() || text.size() > config.max_name_bytes || text[0] == '.', Refusal::bad_name);
    const auto is_allowed = [](char c) {
      const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
      return is_letter || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
    };
    when(!std::ranges::all_of(text, is_allowed), Refusal::bad_name);
  }
  void stores_in(const std::string& queue) {
    when(!has_room, Refusal::no_room);
    when(log.is_one_queue_too_many(queue), Refusal::too_many_queues);
  }
  void holds(const std::string& queue, const Holding& held) {
    if (const auto problem = problem_with(log, now.mono, queue, held)) found.insert(*problem);
  }
  void is_dead(const std::string& queue, TaskId id) {
    const LoggedTask* task = log.find(id);
    if (task == nullptr || task->info.queue != queue) return when(true, Refusal::no_such_task);
    when(task->info.state != TaskState::failed, Refusal::not_failed);
  }

  void operator()(const Enqueue& one) {
    name(one.queue);
    range(one.tasks.size(), 1, config.max_batch);
    std::uint64_t tasks = 0;
    std::uint64_t bytes = log.stored_bytes;
    std::uint64_t keys = log.keys.size();
    for (const NewTask& task : one.tasks) {
      when(task.payload.size() > config.max_payload_bytes, Refusal::payload_too_large);
      range(task.delay_ms, 0, config.max_delay_ms);
      range(task.max_attempts, 0, config.max_attempts);
      range(task.key.size(), 0, config.max_key_bytes);
      for (const char c : task.key) range(static_cast<unsigned char>(c), '!', '~');
      if (log.task_of_key(one.queue, task.key)) continue;
      ++tasks;
      bytes += stored_size(task.payload);
      keys += task.key.empty() ? 0 : 1;
    }
    when(reused_key(one, log).has_value(), Refusal::key_reused);
    if (tasks == 0) return;
    stores_in(one.queue);
    when(log.is_full(one.queue, tasks) || bytes > config.max_stored_bytes, Refusal::queue_full);
    when(keys > config.max_keys, Refusal::too_many_keys);
  }
  void operator()(const Lease& one) {
    name(one.queue);
    name(one.worker);
    range(one.max, 1, config.max_batch);
    range(one.visibility_ms, 1, config.max_visibility_ms);
    range(one.wait_ms, 0, config.max_wait_ms);
    when(log.leases_left(one.worker) == 0, Refusal::too_many_leases);
    when(one.wait_ms > 0 && polls >= config.max_waiting &&
             !log.oldest_available(one.queue, now.mono),
         Refusal::too_many_waiting);
  }
  void operator()(const Ack& one) { holds(one.queue, one.held); }
  void operator()(const Nack& one) { holds(one.queue, one.held); }
  void operator()(const AckMany& one) { range(one.held.size(), 1, config.max_batch); }
  void operator()(const Extend& one) {
    holds(one.queue, one.held);
    range(one.visibility_ms, 1, config.max_visibility_ms);
  }
  void operator()(const SetQueue& one) {
    name(one.queue);
    if (!one.settings.dead_letters_to.empty()) name(one.settings.dead_letters_to);
    range(one.settings.max_length, 0, config.max_queue_length);
    range(one.settings.max_attempts, 0, config.max_attempts);
    when(one.settings.dead_letters_to == one.queue, Refusal::bad_request);
    stores_in(one.queue);
  }
  void operator()(const Look& one) {
    const LoggedTask* task = log.find(one.task);
    const bool is_completed =
        log.completed.contains(one.task) && log.completed.at(one.task).queue == one.queue;
    when(!is_completed && (task == nullptr || task->info.queue != one.queue),
         Refusal::no_such_task);
  }
  void operator()(const Inspect& one) {
    when(!log.queues.contains(one.queue), Refusal::no_such_queue);
  }
  void operator()(const ListQueues&) {}
  void operator()(const ListDead& one) {
    (*this)(Inspect{one.queue});
    range(one.max, 1, config.max_batch);
  }
  void operator()(const RetryDead& one) { is_dead(one.queue, one.task); }
  void operator()(const DropDead& one) { is_dead(one.queue, one.task); }
};

}  // namespace

std::set<Refusal> grounds_for(const Command& command, const Situation& situation) {
  Grounds grounds{situation};
  std::visit(grounds, command);
  return std::move(grounds.found);
}

std::uint32_t key_wait_ms(const Enqueue& command, const Situation& situation) {
  const auto& keys = situation.log.keys;
  std::uint64_t needed = keys.size();
  for (const NewTask& task : command.tasks) {
    if (!task.key.empty() && !situation.log.task_of_key(command.queue, task.key)) ++needed;
  }
  const std::uint64_t excess = needed - situation.config.max_keys;
  if (excess > keys.size()) return situation.config.key_window_ms;
  const core::Duration age = situation.now.wall - std::max(keys[0].at, keys[excess - 1].at);
  const auto age_ms = std::chrono::floor<std::chrono::milliseconds>(age).count();
  return static_cast<std::uint32_t>(situation.config.key_window_ms - age_ms);
}

std::optional<Refused> reused_key(const Enqueue& command, const LoggedState& log) {
  std::map<std::string, core::Bytes> payloads;  // the first of each key
  for (const NewTask& task : command.tasks) {
    if (task.key.empty()) continue;
    const auto known = log.task_of_key(command.queue, task.key);
    payloads.emplace(task.key, known ? log.payload_of_key(command.queue, task.key) : task.payload);
    if (payloads.at(task.key) != task.payload)
      return Refused{Refusal::key_reused, {}, task.key, known};
  }
  return {};
}

std::optional<Refusal> problem_with(const LoggedState& log, core::Instant now,
                                    const std::string& queue, const Holding& held) {
  const LoggedTask* task = log.find(held.task);
  const bool never_was = held.task == TaskId{} || held.task > log.last_task;
  if (never_was || (task != nullptr && task->info.queue != queue)) return Refusal::no_such_task;
  const bool is_valid =
      task != nullptr && task->is_held() && task->token == held.lease && now < task->until;
  return is_valid ? std::nullopt : std::optional(Refusal::stale_lease);
}

}  // namespace queue
