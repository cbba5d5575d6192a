// The part of Promises that catches a broker that rejects, withholds or miscounts what its earlier
// replies imply. A violation counts against the promise that the rule supports.
//
// A request may take effect at any time up to its reply, or without one, so each rule applies only
// where that leaves no doubt. A core may reject any request as bad_request, which the early stages
// do for those that they lack.
#include <algorithm>
#include <chrono>

#include "phrases.hpp"
#include "promises.hpp"
#include "words.hpp"

namespace queue {

namespace {

/// A core may keep its deadlines in whole milliseconds.
constexpr core::Duration rounding = std::chrono::milliseconds(1);

bool denies_task(Refusal reason) {
  return reason == Refusal::stale_lease || reason == Refusal::no_such_task ||
         reason == Refusal::not_failed;
}

/// Whether the reply says that the task is not in the state that the request needs.
bool denies(const Result& result, TaskId task) {
  if (const Refused* refused = std::get_if<Refused>(&result)) return denies_task(refused->reason);
  const Acked* acked = std::get_if<Acked>(&result);
  return acked != nullptr && std::ranges::any_of(acked->refused, [&](const RefusedAck& refused) {
           return refused.task == task && denies_task(refused.reason);
         });
}

bool is_long_poll(const Command& command) {
  const Lease* lease = std::get_if<Lease>(&command);
  return lease != nullptr && lease->wait_ms > 0;
}

}  // namespace

void Promises::violated(Promise promise, TaskId about, std::uint64_t since, std::string_view rule,
                        std::string what) {
  if (vantage_ == Vantage::broker) broken_since(promise, about, since, std::move(what), rule);
}

std::uint64_t Promises::pending_polls() const {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      asked_, [](const auto& one) { return std::holds_alternative<Lease>(one.second.command); }));
}

// ---- Leases and attempts ------------------------------------------------------------------------

void Promises::check_rejections(const core::Now& now, const Asked& asked, const Result& result) {
  for (const auto& [id, until] : asked.valid_until) {
    const std::optional<HandOut>& holder = find(id)->holder;
    if (!holder || now.mono + rounding >= until || !denies(result, id)) continue;
    if (std::holds_alternative<Ack>(asked.command)) find(id)->is_ack_rejected = true;
    violated(Promise::stale_lease_refused, id, holder->incarnation, "Valid Lease Accepted",
             "the broker rejected " + name_of(holder->token) + " for " + name_of(id) +
                 ", which had " + seconds(until - now.mono) + " left");
  }
}

/// A reply reports `attempts` in all, of which `seen_now` are delivered by that reply.
void Promises::check_attempts(TaskId id, const Task& task, std::uint32_t attempts,
                              std::uint32_t seen_now) {
  const std::uint32_t seen = (task.holder ? task.holder->attempt : 0) + seen_now;
  if (attempts <= seen || attempts <= seen + lost_polls_ - task.lost_polls + pending_polls())
    return;
  std::uint64_t since = task.settled_in != 0 ? task.settled_in : incarnation_;
  if (task.holder) since = task.holder->incarnation;
  violated(Promise::attempts_bounded, id, since, "One Attempt per Delivery",
           name_of(id) + " is at attempt " + std::to_string(attempts) + ", but the lease replies " +
               (task.operated_by != 0 ? "since its retry " : "") + "account for " +
               counted(seen, "attempt"));
}

void Promises::check_empty_poll(const Asked& asked, const Lease& command) {
  if (command.max == 0 || pending_polls() > 0) return;
  for (const auto& [id, backoff] : backoffs_) {
    const core::Duration waited = asked.seen.mono - backoff.since;
    const Task& task = *find(id);
    if (waited <= backoff.most + rounding || task.sent.queue != command.queue) continue;
    const std::string cause =
        task.holder
            ? "nacked " + seconds(waited) + " earlier, and its backoff after attempt " +
                  std::to_string(task.holder->attempt) + " is at most " + seconds(backoff.most)
            : "retried " + seconds(waited) + " earlier";
    violated(Promise::attempts_bounded, id, incarnation_, "Bounded Backoff",
             "a worker asked for a task and got none, but " + name_of(id) + " was " + cause);
  }
}

// ---- Dead letters -------------------------------------------------------------------------------

bool Promises::is_surely_dead(const Task& task) {
  return task.end == End::dead && task.listed_by > task.operated_by;
}

/// A retry has taken effect.
void Promises::reset_attempts(Task& task) {
  --task.retries;
  task.end = End::none;
  task.handed_out = 0;
  task.holder.reset();
}

void Promises::see_operator_request(Asked& asked) {
  const bool is_retry = std::holds_alternative<RetryDead>(asked.command);
  if (!is_retry && !std::holds_alternative<DropDead>(asked.command)) return;
  Task* task = find(task_in(asked.command).value_or(TaskId{}));
  if (task == nullptr) return;
  asked.names_dead_letter = is_surely_dead(*task);
  task->operated_by = asked.number;
  if (is_retry) ++task->retries;
}

void Promises::see_operator_reply(const core::Now& now, const Asked& asked, const Result& result) {
  const TaskId id = task_in(asked.command).value_or(TaskId{});
  Task* task = find(id);
  if (task == nullptr) return;
  const bool is_retry = std::holds_alternative<RetryDead>(asked.command);
  if (!std::holds_alternative<Done>(result)) {
    if (is_retry && task->retries > 0) --task->retries;
    if (!asked.names_dead_letter || !denies(result, id)) return;
    return violated(Promise::attempts_bounded, id, task->settled_in, "Dead Letter Retention",
                    "the broker listed " + name_of(id) + " as a dead letter, but would not " +
                        (is_retry ? "retry" : "drop") + " it");
  }
  task->settled_in = incarnation_;
  if (!is_retry) task->end = End::dropped;
  // A delivery since the request has already shown the retry, or the next one will.
  if (!is_retry || task->retries == 0 || task->delivered_after >= asked.number) return;
  reset_attempts(*task);
  task->lost_polls = asked.lost_polls;
  if (asked.lost_polls == lost_polls_) backoffs_[id] = {now.mono, core::Duration(0)};
}

void Promises::check_dead_letter(const Task& task, const TaskInfo& letter) {
  const std::string name = name_of(letter.task);
  if (task.end == End::dropped) {
    return violated(Promise::attempts_bounded, letter.task, task.settled_in,
                    "Dead Letter Retention", name + " is listed after it was dropped");
  }
  if (!sent_.contains(task.payload)) return;
  if (letter.max_attempts != max_attempts_of(task)) {
    violated(Promise::attempts_bounded, letter.task, incarnation_, "Dead Letter Listing",
             name + " allows " + counted(max_attempts_of(task), "attempt") +
                 ", but is listed with max_attempts " + std::to_string(letter.max_attempts));
  }
  check_attempts(letter.task, task, letter.attempts, 0);
}

void Promises::check_listing(const Asked& asked, const ListDead& command,
                             const DeadLetters& letters) {
  for (std::size_t i = 0; i < letters.tasks.size(); ++i) {
    const TaskId id = letters.tasks[i].task;
    if (i < command.max && id > command.after) continue;
    violated(Promise::attempts_bounded, id, incarnation_, "Dead Letter Listing",
             name_of(id) + " is entry " + std::to_string(i + 1) + " of a listing with max " +
                 std::to_string(command.max) + " and after " + std::to_string(command.after.value));
  }
  if (letters.more) return;
  for (const auto& [id, task] : tasks_) {
    const bool is_missing = is_surely_dead(task) && task.listed_by < asked.number;
    if (!is_missing || id <= command.after || task.sent.queue != command.queue) continue;
    violated(Promise::attempts_bounded, id, task.settled_in, "Dead Letter Retention",
             name_of(id) + " is no longer listed, although it was neither retried nor dropped");
  }
}

// ---- Missing replies ----------------------------------------------------------------------------

/// Without a write in flight or a timer, nothing is left that could trigger a reply.
void Promises::check_unanswered(const core::Input<Protocol>& input,
                                const core::Ready<Protocol>& ready, Cores cores) {
  if (vantage_ != Vantage::broker) return;
  if (const auto* room = std::get_if<core::Room>(&input)) has_room_ = room->available;
  if (const auto* persisted = std::get_if<core::Persisted>(&input)) {
    const auto last = writing_.find(persisted->lane);
    if (last != writing_.end() && last->second <= persisted->seq) writing_.erase(last);
  }
  for (const core::Write<Protocol>& write : ready.writes) writing_[write.lane] = write.seq;
  if (!writing_.empty() || !has_room_) return;
  for (const auto& [request, asked] : asked_) {
    if (is_long_poll(asked.command)) continue;
    const std::optional<AnyQueue>& broker = cores.front();
    if (!broker || broker->next_timeout()) return;
    return found(misanswered, task_in(asked.command),
                 "a client " + phrase_of(asked.command) +
                     " and gets no reply, although all writes are durable and no timer is set" +
                     (asked.outlived_session ? " (another client disconnected meanwhile)" : ""),
                 "Every Request Answered");
  }
}

}  // namespace queue
