#include "queue_answers.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "core/digest.hpp"
#include "difference.hpp"
#include "messages_wire.hpp"
#include "phrases.hpp"
#include "sim/text.hpp"
#include "wire/wire.hpp"
#include "words.hpp"

namespace queue {

namespace {

std::optional<std::uint64_t> number_in(const Record& record) {
  return task_in(record).transform([](TaskId task) { return task.value; });
}

/// "in 1.250 ms". It shows microseconds, because deadlines may differ by one.
std::string relative(core::Duration time) {
  const std::int64_t us = std::chrono::abs(time).count();
  const std::string ms =
      std::to_string(us / 1'000) + "." + std::to_string(1'000 + us % 1'000).substr(1) + " ms";
  return time < core::Duration(0) ? ms + " ago" : "in " + ms;
}

/// When the task's lease or delay ends according to the broker's state.
std::optional<core::Instant> deadline_in(const Queue& broker, TaskId id) {
  const auto task = broker.tasks().find(id);
  if (task == broker.tasks().end()) return {};
  const Queue::Place& place = task->second.place;
  if (const auto* held = std::get_if<Queue::Held>(&place)) return held->period.until;
  if (const auto* delayed = std::get_if<Queue::Delayed>(&place)) return delayed->period.until;
  return {};
}

}  // namespace

std::string Answers::Caller::name() const {
  return "the " + std::string(command) + " request" + (task ? " for " + name_of(*task) : "");
}

Answers::Answers(const Config& config) : config_(config), ledger_(config), durable_(config) {}

// ---- What the broker does -----------------------------------------------------------------------

/// After a finding the two have parted, and whatever follows would only be its consequence.
void Answers::see_step(const Queue& broker, const Input& input,
                       std::span<const core::Write<Protocol>> writes,
                       std::span<const Reply> replies) {
  if (found()) return;
  now_ = broker.now();
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) see_start(broker, *start);
  if (const auto* room = std::get_if<core::Room>(&input)) room_ = room->available;
  if (const auto* closed = std::get_if<core::Closed>(&input)) see_closed(closed->session);
  const auto* persisted = std::get_if<core::Persisted>(&input);
  if (persisted != nullptr && persisted->lane == core::Lane::control) see_durable(persisted->seq);

  see_writes(writes);
  see_ended_leases();
  const auto* request = std::get_if<core::Request<Protocol>>(&input);
  if (request != nullptr) {
    const Command& command = request->command;
    see_request({request->session, request->request, wire::name_of(command), task_in(command)},
                command);
  }
  see_waiting();
  see_unasked();
  see_replies(replies);
  if (request != nullptr && request->request.value % 8 == 0) {
    see_first_tasks(broker, request->request.value / 8 % 32);
  }
  see_timeout(broker);
  last_step_ = now_.mono;
}

/// What was written and not durable may be gone. What was durable must be there.
void Answers::see_start(const Queue& broker, const core::Start<Protocol>& start) {
  last_write_ = start.recovered.last_control;
  if (last_write_ < last_durable_) {
    broken("survives-restart",
           "the broker recovered its log up to write " + std::to_string(last_write_.value) +
               ", but write " + std::to_string(last_durable_.value) + " had been reported durable");
  }
  see_durable(last_write_);
  undurable_.clear();
  durable_.restart(last_step_, broker);
  ledger_ = durable_;
  room_ = true;
  incarnation_ = start.incarnation;
  last_lease_ = 0;
  waiting_.clear();
  owed_.clear();
}

void Answers::see_durable(core::WriteSeq last) {
  while (!undurable_.empty() && undurable_.front().write.seq <= last) {
    const Write& next = undurable_.front();
    for (const Record& record : next.write.records) durable_.take(next.at, record);
    undurable_.pop_front();
  }
  last_durable_ = std::max(last_durable_, last);
}

/// Its requests get no answers.
void Answers::see_closed(core::SessionId session) {
  std::erase_if(waiting_, [&](const Waiting& wait) { return wait.caller.session == session; });
  std::erase_if(owed_, [&](const Owed& owed) { return owed.reply.session == session; });
}

void Answers::see_writes(std::span<const core::Write<Protocol>> writes) {
  written_.clear();
  expected_ = 0;
  for (const core::Write<Protocol>& write : writes) {
    if (write.lane != core::Lane::control) continue;
    undurable_.push_back({now_, write});
    last_write_ = write.seq;
    written_.insert(written_.end(), write.records.begin(), write.records.end());
  }
}

void Answers::see_ended_leases() {
  while (const auto task = ledger_.ended_lease(now_.mono)) {
    expect_end_of(*task, ReturnReason::expired);
    if (found()) return;
  }
}

void Answers::see_request(Caller caller, const Command& command) {
  std::optional<Result> answer =
      std::visit([&](const auto& one) { return answer_to(one); }, command);
  if (answer) return owe(caller, std::move(*answer));
  const Lease& lease = std::get<Lease>(command);
  waiting_.push_back({caller, lease, now_.mono + std::chrono::milliseconds(lease.wait_ms)});
}

/// Whoever has waited longest comes first.
void Answers::see_waiting() {
  std::erase_if(waiting_, [&](const Waiting& wait) {
    Leased leased = hand_out(wait.command);
    if (leased.tasks.empty() && now_.mono < wait.until) return false;
    owe(wait.caller, std::move(leased));
    return true;
  });
}

void Answers::see_unasked() {
  if (expected_ == written_.size()) return;
  const auto* refused =
      decided_.empty() ? nullptr : std::get_if<Refused>(&decided_.front().reply.result);
  const bool is_stale = refused != nullptr && refused->reason == Refusal::stale_lease;
  const std::string grounds = refused == nullptr ? "no request or expired lease calls for it"
                                                 : decided_.front().caller.name() + " should be " +
                                                       phrase_of(Result(*refused));
  broken(is_stale ? "stale-lease-refused" : "written-as-told",
         "the broker logged " + sim::to_brief_text(written_[expected_]) + ", but " + grounds,
         number_in(written_[expected_]));
}

/// The broker answers in the order in which it decides.
void Answers::see_replies(std::span<const Reply> replies) {
  for (Owed& owed : decided_) owed_.push_back(std::move(owed));
  decided_.clear();
  auto told = replies.begin();
  for (; !owed_.empty() && owed_.front().after <= last_durable_; owed_.pop_front()) {
    const auto& [after, caller, due] = owed_.front();
    if (told == replies.end() || told->session != due.session || told->request != due.request) {
      return broken("answered-once",
                    "the reply to " + caller.name() + " (" + phrase_of(due.result) +
                        ") was due, but the broker sent " +
                        (told == replies.end() ? "none" : "the reply to another request"));
    }
    if (told->result != due.result) {
      broken("told-as-it-is", "the reply to " + caller.name() + " " +
                                  contrast(sim::to_text(told->result), sim::to_text(due.result)));
    }
    ++told;
  }
  if (told != replies.end()) see_early_reply(*told);
}

void Answers::see_early_reply(const Reply& reply) {
  const auto is_its = [&](const Caller& caller) {
    return caller.session == reply.session && caller.request == reply.request;
  };
  const auto owed = std::ranges::find_if(owed_, is_its, &Owed::caller);
  const auto wait = std::ranges::find_if(waiting_, is_its, &Waiting::caller);
  std::string what = "a request that was already answered, or whose connection is closed";
  if (owed != owed_.end()) {
    what = owed->caller.name() + " before log write " + std::to_string(owed->after.value) +
           " was durable";
  } else if (wait != waiting_.end()) {
    what = "a long poll of " + wait->command.worker + " that should end " +
           relative(wait->until - now_.mono);
  }
  broken("answered-once", "the broker replied (" + phrase_of(reply.result) + ") to " + what);
}

/// The live page shows them. No request asks for them, so they are looked at when there was one;
/// not at each, for that would take more time than all else.
void Answers::see_first_tasks(const Queue& broker, std::size_t most) {
  const std::vector<TaskInfo> told = broker.first_tasks(most);
  const std::vector<TaskInfo> due = ledger_.first_tasks(broker.now().mono, most);
  if (told == due) return;
  broken("told-as-it-is", "the dashboard's list, first_tasks(" + std::to_string(most) + "), " +
                              contrast(sim::to_text(told), sim::to_text(due)));
}

void Answers::see_timeout(const Queue& broker) {
  std::optional<core::Instant> due;
  const Ledger::Task* const first = ledger_.next_to_end(now_.mono);
  if (first != nullptr) due = first->until;
  for (const Waiting& wait : waiting_) due = std::min(due.value_or(wait.until), wait.until);
  if (broker.next_timeout() == due) return;
  std::string what = "the next deadline is " + deadline_at(due) + ", but next_timeout() is " +
                     deadline_at(broker.next_timeout());
  const auto own = first != nullptr ? deadline_in(broker, first->info.task) : std::nullopt;
  if (own && *own != first->until) {
    what += ". The broker's own deadline for " + name_of(first->info.task) + " is " +
            relative(*own - now_.mono);
  }
  broken("woken-in-time", what);
}

/// When it is, and what ends then.
std::string Answers::deadline_at(std::optional<core::Instant> at) const {
  if (!at) return "absent";
  std::string when = relative(*at - now_.mono);
  for (const auto& [id, task] : ledger_.tasks()) {
    if (task.until != *at || !(task.info.expires_at || task.info.not_before)) continue;
    return when + " (the end of the " + seconds(task.whole) +
           (task.info.expires_at ? " lease of " : " delay of ") + name_of(id) + ")";
  }
  const auto wait = std::ranges::find(waiting_, *at, &Waiting::until);
  if (wait == waiting_.end()) return when;
  return when + " (the end of " + wait->command.worker + "'s long poll, number " +
         std::to_string(wait - waiting_.begin() + 1) + " of " + std::to_string(waiting_.size()) +
         " waiting)";
}

// ---- What it ought to write ---------------------------------------------------------------------

void Answers::expect(const Record& record) {
  if (found()) return;
  if (expected_ == written_.size()) {
    return broken("written-as-told",
                  "the broker did not log " + sim::to_brief_text(record) + grounds_for(record),
                  number_in(record));
  }
  const Record& written = written_[expected_++];
  if (written != record) {
    return broken(
        "written-as-told",
        "the " +
            (written.index() == record.index() ? std::string(wire::name_of(record)) : "logged") +
            " record " + contrast(sim::to_text(written), sim::to_text(record)) +
            grounds_for(record),
        number_in(record));
  }
  ledger_.take(now_, record);
}

/// The numbers that decide what becomes of a task after a failed attempt. Empty for other records.
std::string Answers::grounds_for(const Record& record) const {
  const bool is_returned = std::holds_alternative<TaskReturned>(record);
  const bool is_dead =
      std::holds_alternative<TaskFailed>(record) || std::holds_alternative<TaskMoved>(record);
  const Ledger::Task* task = ledger_.find(task_in(record).value_or(TaskId{}));
  if (task == nullptr || !(is_returned || is_dead)) return "";
  std::string attempts = ". The task has used " + std::to_string(task->info.attempts) + " of " +
                         counted(task->info.max_attempts, "attempt");
  if (is_returned) return attempts;
  const std::string to = ledger_.settings_of(task->info.queue).dead_letters_to;
  if (to.empty()) return attempts + ", and " + task->info.queue + " has no dead-letter queue";
  const std::string space =
      is_one_queue_too_many(to)
          ? " would exceed max_queues"
          : " holds " + counted(ledger_.length(to), "task") +
                ", with max_length=" + std::to_string(ledger_.settings_of(to).max_length);
  return attempts + " and " + std::to_string(task->hops) + " of " +
         counted(config_.max_hops, "hop") + "; " + to + space;
}

/// An attempt has failed: there is another after a pause, or the task is a dead letter.
void Answers::expect_end_of(TaskId id, ReturnReason reason) {
  const Ledger::Task& task = *ledger_.find(id);
  if (task.info.attempts < task.info.max_attempts) {
    expect(TaskReturned{id, reason, now_.wall, pause_of(id, task.info.attempts)});
  } else if (may_move(task)) {
    expect(TaskMoved{id, ledger_.settings_of(task.info.queue).dead_letters_to, reason});
  } else {
    expect(TaskFailed{id, reason, now_.wall});
  }
}

/// Twice as long after each attempt, up to a limit; and half of it by chance.
std::uint32_t Answers::pause_of(TaskId id, std::uint32_t attempts) {
  std::uint64_t most = config_.backoff_ms;
  for (std::uint32_t done = 1; done < attempts; ++done) {
    most = std::min<std::uint64_t>(2 * most, config_.max_backoff_ms);
  }
  const auto* written =
      expected_ < written_.size() ? std::get_if<TaskReturned>(&written_[expected_]) : nullptr;
  if (written == nullptr) return static_cast<std::uint32_t>(most);
  if (written->delay_ms < most / 2 || written->delay_ms > most) {
    broken("pause-kept",
           name_of(id) + " backs off for " + std::to_string(written->delay_ms) +
               " ms after attempt " + std::to_string(attempts) + "; expected " +
               std::to_string(most / 2) + " to " + std::to_string(most) +
               " ms, with backoff_ms=" + std::to_string(config_.backoff_ms) +
               " and max_backoff_ms=" + std::to_string(config_.max_backoff_ms),
           id.value);
  }
  see_spread(written->delay_ms, most);
  return written->delay_ms;
}

/// Pauses that all end in the first two thirds are as likely as 60 dice without a five or a six.
void Answers::see_spread(std::uint64_t pause, std::uint64_t most) {
  if (most < 100) return;
  ++pauses_;
  if (pause - most / 2 > most / 3) ++long_pauses_;
  if (pauses_ < 60 || long_pauses_ > 0) return;
  broken("pause-kept",
         "the jitter is too narrow: none of 60 backoffs was in the top third of its range");
}

void Answers::owe(Caller caller, Result result) {
  decided_.push_back({last_write_, caller, {caller.session, caller.request, std::move(result)}});
}

// ---- Digest -------------------------------------------------------------------------------------

std::uint64_t Answers::digest() const {
  core::Digest digest;
  digest.add(ledger_.digest()).add(durable_.digest());
  for (const Write& write : undurable_) {
    digest.add(write.at.mono).add(write.at.wall).add(write.write.seq);
    digest.add(wire::encode(write.write.records));
  }
  digest.add(last_write_).add(last_durable_).add(last_step_).add(std::uint64_t{room_});
  digest.add(incarnation_).add(last_lease_).add(pauses_).add(long_pauses_);
  for (const Waiting& wait : waiting_) {
    digest.add(wait.caller.session).add(wait.caller.request).add(wait.until);
    digest.add(wire::encode(wait.command));
  }
  for (const Owed& owed : owed_) {
    digest.add(owed.after).add(owed.reply.session).add(owed.reply.request);
    digest.add(wire::encode(owed.reply.result));
  }
  return digest.value();
}

}  // namespace queue
