#include "task_story.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <ranges>
#include <utility>

#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "phrases.hpp"
#include "words.hpp"

namespace queue {

namespace {

/// What takes longer on its way is told of.
constexpr core::Duration slow_way = std::chrono::milliseconds(200);

std::string time_of(core::Instant at) { return seconds(at.time_since_epoch()); }

/// How the task is held, where the command is about a task in hand.
std::optional<Holding> holding_of(const Command& command, TaskId task) {
  for (const Holding& held : holdings_of(command)) {
    if (held.task == task) return held;
  }
  return {};
}

bool names(const Command& command, TaskId task) {
  return task_in(command) == task || holding_of(command, task).has_value();
}

bool tells_of(const std::vector<Record>& records, TaskId task) {
  return std::ranges::any_of(records, [&](const Record& one) { return task_in(one) == task; });
}

std::vector<core::Bytes> payloads_of(const Enqueue& enqueue) {
  std::vector<core::Bytes> payloads;
  for (const NewTask& task : enqueue.tasks) payloads.push_back(task.payload);
  return payloads;
}

}  // namespace

// ---- Clients ------------------------------------------------------------------------------------

void TaskStory::see_connect(sim::ClientId client, core::SessionId session) {
  sessions_[session] = {client, lives_[client]};
}

std::string TaskStory::words_of(const Command& command) {
  if (follows_all_) return phrase_of(command);
  if (const Enqueue* enqueue = std::get_if<Enqueue>(&command)) {
    const bool again =
        !enqueue->tasks.empty() && !sent_.insert(enqueue->tasks.front().payload).second;
    return "enqueues " + queue::name_of(task_) + (again ? " again" : "") + " in the queue \"" +
           enqueue->queue + '"';
  }
  const AckMany* acks = std::get_if<AckMany>(&command);
  const auto held = holding_of(command, task_);
  const std::string words = phrase_of(acks != nullptr && held ? Ack{acks->queue, *held} : command);
  return names_leases_ ? words : words.substr(0, words.find(" with lease"));
}

bool TaskStory::concerns(const Call& call) const {
  return follows_all_ || call.gave_task || std::holds_alternative<Enqueue>(call.command) ||
         names(call.command, task_);
}

/// Which task an enqueue is about comes out when it is answered.
void TaskStory::say_of(const Call& call, core::Instant at, std::string words, Kind kind) {
  const Enqueue* enqueue = std::get_if<Enqueue>(&call.command);
  if (enqueue != nullptr && !follows_all_) {
    lines_.push_back(
        {at, std::move(words), If::same_bytes, payloads_of(*enqueue), kind, call.client});
  } else if (concerns(call)) {
    say(at, std::move(words), kind, call.client);
  }
}

void TaskStory::see_call(core::Instant at, sim::ClientId client,
                         const core::Call<ClientProtocol>& call) {
  pass(at);
  const Call& made = calls_[{client, lives_[client], call.request}] = {client, call.command, at};
  if (concerns(made))
    say_of(made, at, name_of(client) + " " + words_of(call.command), Kind::request);
}

void TaskStory::see_answer(core::Instant at, sim::ClientId client,
                           const core::Answer<ClientProtocol>& answer) {
  pass(at);
  Call& call = calls_.at({client, lives_[client], answer.request});
  call.over = true;
  const std::string name = name_of(client);
  if (!answer.result && answer.result.error() == core::CallError::refused) {
    return say_of(call, at, name + " has no connection, so nothing is sent");
  }
  if (answer.result) {
    if (!call.answered_at || at - *call.answered_at < slow_way) return;
    say_of(call, at, name + " receives the reply that was sent at " + time_of(*call.answered_at));
  } else if (call.gave_task) {
    say(at, name + " never learns that it has " + queue::name_of(task_), Kind::note, client);
  } else if (call.answered_at) {
    say_of(call, at,
           name + " never receives the reply that was sent at " + time_of(*call.answered_at));
  } else {
    say_of(call, at,
           name + " gets no reply to the request that it sent at " + time_of(call.sent_at));
  }
}

void TaskStory::see_outcome(sim::ClientId client, const Outcome& outcome) {
  const Begin* begin = std::get_if<Begin>(&outcome);
  const Finished* finished = std::get_if<Finished>(&outcome);
  if (begin != nullptr && begin->task.task == task_) at_work_.insert(client);
  if (finished != nullptr && finished->task == task_) at_work_.erase(client);
}

/// Where it has to do with the task: it works on it, or waits for an answer about it.
void TaskStory::say_of_client(core::Instant at, sim::ClientId client, const std::string& what) {
  const std::string words = name_of(client) + " " + what;
  if (follows_all_) return say(at, words, Kind::fault, client);
  if (at_work_.contains(client)) {
    return say(at, words + " while holding " + queue::name_of(task_), Kind::fault, client);
  }
  const std::uint32_t life = lives_[client];
  for (const auto& [id, call] : calls_) {
    const bool waits = call.client == client && std::get<1>(id) == life && !call.over;
    if (waits) say_of(call, at, words, Kind::fault);
  }
}

void TaskStory::see_disconnect(core::Instant at, sim::ClientId client) {
  pass(at);
  if (follows_all_ || at_work_.contains(client)) say_of_client(at, client, "loses its connection");
}

void TaskStory::see_client_crash(core::Instant at, sim::ClientId client) {
  pass(at);
  say_of_client(at, client, "dies");
  const std::uint32_t life = lives_[client]++;
  for (auto& [id, call] : calls_) {
    if (call.client == client && std::get<1>(id) == life) call.over = true;
  }
  at_work_.erase(client);
}

// ---- The broker ---------------------------------------------------------------------------------

void TaskStory::see_input(core::Instant at, const core::Input<Protocol>& input) {
  pass(at);
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) see_start(at, *start);
  if (const auto* request = std::get_if<core::Request<Protocol>>(&input)) see_request(at, *request);
  const auto* persisted = std::get_if<core::Persisted>(&input);
  if (persisted != nullptr && persisted->lane == core::Lane::control) persisted_ = persisted->seq;
}

void TaskStory::see_node_down(core::Instant at) {
  pass(at);
  for (Line& line : lines_) {
    if (line.when == If::armed) line.when = If::detail;
    if (line.awaits <= persisted_) line.awaits.reset();
    if (line.awaits && line.awaits != unwritten) line.awaits = unsynced;
  }
  lines_.push_back({at, "the broker crashes", If::to_the_end, {}, Kind::crash});
}

void TaskStory::see_start(core::Instant at, const core::Start<Protocol>& start) {
  if (!std::exchange(has_started_, true)) return;
  persisted_ = {};
  bool is_there = tells_of(start.recovered.snapshot, task_);
  std::uint64_t logged = 0;
  for (const auto& write : start.recovered.log) {
    is_there = is_there || tells_of(write.records, task_);
    logged += write.records.size();
  }
  std::string words = "the broker restarts";
  if (!follows_all_) {
    words += is_there ? "; its disk has a record of " : "; its disk has no record of ";
    words += queue::name_of(task_);
  }
  lines_.push_back({at, std::move(words), If::to_the_end, {}, Kind::start});
  const std::uint64_t saved = start.recovered.snapshot.size();
  detail(at, "the broker replays " +
                 (saved == 0 ? "" : "a snapshot of " + counted(saved, "record") + ", then ") +
                 counted(logged, "log record"));
  for (Line& line : lines_) {
    if (line.when == If::snapshot) line.when = If::detail;
  }
}

void TaskStory::see_write(core::Instant at, const core::Write<Protocol>& write,
                          const sim::Origin& origin) {
  if (write.lane == core::Lane::control) {
    for (const Record& record : write.records) {
      if (!follows_all_ && task_in(record) != task_) continue;
      if (const auto* task = std::get_if<TaskEnqueued>(&record)) logged_.insert(task->payload);
      lines_.push_back({at, "the broker logs " + phrase_of(record), If::logged});
      lines_.back().origin = origin;
      ++records_;
      last_write_ = write.seq;
    }
  } else if (write.kind == core::WriteKind::begin) {
    std::erase_if(lines_, [](const Line& line) { return line.when == If::snapshot; });
    lines_.push_back({at, "the broker begins a snapshot", If::snapshot});
  } else if (write.kind == core::WriteKind::commit) {
    lines_.push_back({at, "the broker commits the snapshot", If::snapshot});
  }
}

TaskStory::Call* TaskStory::find(core::SessionId session, core::RequestId request) {
  const auto caller = sessions_.find(session);
  if (caller == sessions_.end()) return nullptr;
  const auto& [client, life] = caller->second;
  const auto found = calls_.find({client, life, request});
  return found == calls_.end() ? nullptr : &found->second;
}

/// Whether it is about the lease under which the task is held.
bool TaskStory::is_of_holder(const Command& command) const {
  const auto held = holding_of(command, task_);
  return held && holder_ && held->lease == holder_->lease;
}

void TaskStory::see_request(core::Instant at, const core::Request<Protocol>& request) {
  Call* call = find(request.session, request.request);
  if (call == nullptr) return;
  call->reached_at = at;
  call->records_before = records_;
  if (is_of_holder(call->command)) ++holder_->asked_of_it;
  if (at - call->sent_at < slow_way) return;
  say_of(*call, at,
         "the broker receives the request that " + name_of(call->client) + " sent at " +
             time_of(call->sent_at));
}

void TaskStory::see_reply(core::Instant at, const core::Now& now,
                          const core::Reply<Protocol>& reply, const sim::Origin& origin) {
  pass(at);
  Call* call = find(reply.session, reply.request);
  if (call == nullptr) return;
  call->answered_at = at;
  if (call->reached_at && is_of_holder(call->command) && holder_->asked_of_it > 0) {
    --holder_->asked_of_it;
  }
  const std::size_t first = lines_.size();
  tell_reply(at, now, *call, reply.result);
  if (!last_turn_.empty() && last_turn_.back().at != at) last_turn_.clear();
  last_turn_.push_back(moment_of(
      {.at = at,
       .words = "the broker replies to " + name_of(call->client) + ": " + phrase_of(reply.result),
       .kind = Kind::reply,
       .client = call->client,
       .origin = origin}));
  const bool is_change = !follows_all_ && !std::holds_alternative<Refused>(reply.result) &&
                         !std::holds_alternative<TaskInfo>(reply.result) &&
                         !std::holds_alternative<DeadLetters>(reply.result);
  const core::WriteSeq awaited = records_ == call->records_before ? unwritten : last_write_;
  for (Line& line : lines_ | std::views::drop(first)) {
    if (line.kind != Kind::reply) continue;
    line.origin = origin;
    if (is_change && awaited > persisted_) line.awaits = awaited;
  }
  if (call->over) {
    say_of(*call, at, name_of(call->client) + " does not receive it: that connection is closed");
  }
}

void TaskStory::tell_reply(core::Instant at, const core::Now& now, Call& call,
                           const Result& result) {
  if (follows_all_) {
    say(at, "the broker replies to " + name_of(call.client) + ": " + phrase_of(result), Kind::reply,
        call.client);
  } else if (const Enqueued* enqueued = std::get_if<Enqueued>(&result)) {
    see_enqueued(at, call, *enqueued);
  } else if (const Leased* leased = std::get_if<Leased>(&result)) {
    for (const LeasedTask& task : leased->tasks) see_leased(at, now, call, task);
  } else if (const DeadLetters* letters = std::get_if<DeadLetters>(&result)) {
    see_letters(at, call, *letters);
  } else if (concerns(call)) {
    say_of(call, at,
           "the broker replies to " + name_of(call.client) + ": " + see_result(call, result),
           Kind::reply);
  }
}

/// A broker that forgets may give an id again: then two tasks have had it.
void TaskStory::see_enqueued(core::Instant at, const Call& call, const Enqueued& enqueued) {
  const Enqueue* command = std::get_if<Enqueue>(&call.command);
  if (command == nullptr) return;
  known_.insert(enqueued.tasks.begin(), enqueued.tasks.end());
  const std::size_t count = std::min(command->tasks.size(), enqueued.tasks.size());
  for (std::size_t i = 0; i < count; ++i) {
    const core::Bytes& payload = command->tasks[i].payload;
    std::string words = "the broker replies to " + name_of(call.client) + ": stored as " +
                        queue::name_of(enqueued.tasks[i]);
    if (enqueued.tasks[i] == task_) {
      const bool is_new = payloads_.insert(payload).second;
      if (is_new && payloads_.size() > 1) words += ", reusing an ID";
    }
    lines_.push_back({at, std::move(words), If::same_bytes, {payload}, Kind::reply, call.client});
  }
}

void TaskStory::see_leased(core::Instant at, const core::Now& now, Call& call,
                           const LeasedTask& leased) {
  known_.insert(leased.task);
  const Lease* command = std::get_if<Lease>(&call.command);
  if (leased.task != task_ || command == nullptr) return;
  call.gave_task = true;
  told_dead_ = false;
  // The broker decided some time between the question and the answer. A wall clock that was set
  // meanwhile does not tell when.
  const core::Duration visibility = std::chrono::milliseconds(command->visibility_ms);
  const core::Instant soonest = call.reached_at.value_or(at) + visibility;
  const core::Instant until =
      std::clamp(at + (leased.expires_at - now.wall), soonest, at + visibility);
  holder_ = {call.client, leased.lease, until, 0};
  std::string words =
      name_of(call.client) + " gets " + queue::name_of(task_) + " until " + time_of(until);
  if (leased.attempt != 1 || leased.max_attempts != 1) {
    words += ", attempt " + std::to_string(leased.attempt) + " of " +
             std::to_string(leased.max_attempts);
  }
  say(at, words + (names_leases_ ? ", " + queue::name_of(leased.lease) : ""), Kind::reply,
      call.client);
  states_[sim::id_of(call.client)] = "got it at " + time_of(at) + ", until " + time_of(until);
  if (payloads_.empty()) payloads_.insert(leased.payload);
  if (payloads_.contains(leased.payload)) return;
  say(at, "that is not the payload that " + queue::name_of(task_) + " was enqueued with");
}

/// Dead letters are asked for again and again.
void TaskStory::see_letters(core::Instant at, const Call& call, const DeadLetters& letters) {
  for (const TaskInfo& letter : letters.tasks) {
    known_.insert(letter.task);
    if (letter.task != task_ || std::exchange(told_dead_, true)) continue;
    say(at,
        "the broker tells " + name_of(call.client) + " that " + queue::name_of(task_) +
            " is a dead letter, after " + std::to_string(letter.attempts) + " of " +
            std::to_string(letter.max_attempts) + " attempts",
        Kind::reply, call.client);
  }
}

std::string TaskStory::see_done(const Call& call) {
  told_dead_ = false;  // after a retry or a drop, being listed is news again
  const Extend* extend = std::get_if<Extend>(&call.command);
  if (extend == nullptr) {
    holder_.reset();  // whichever lease was named: nobody has the task now
    return "done";
  }
  const core::Instant until =
      call.reached_at.value_or(call.sent_at) + std::chrono::milliseconds(extend->visibility_ms);
  if (is_of_holder(call.command)) holder_->until = until;
  return "done, until " + time_of(until);
}

/// The answer, in words.
std::string TaskStory::see_result(const Call& call, const Result& result) {
  return std::visit(
      core::Overloaded{
          [&](const Done&) { return see_done(call); },
          [&](const Acked& acked) -> std::string {
            if (std::ranges::count(acked.done, task_) > 0) return see_done(call);
            const auto other = std::ranges::find(acked.refused, task_, &RefusedAck::task);
            return other == acked.refused.end() ? "no result for this task"
                                                : phrase_of(Result(Refused{other->reason}));
          },
          [&](const TaskInfo&) { return phrase_of(result); },
          [&](const Refused&) { return phrase_of(result); },
          [](const auto&) { return std::string("a result of the wrong type"); },
      },
      result);
}

/// A lease ends without a word.
void TaskStory::pass(core::Instant now) {
  now_ = now;
  if (!holder_ || holder_->asked_of_it > 0 || now < holder_->until) return;
  say(holder_->until,
      name_of(holder_->client) + "'s lease on " + queue::name_of(task_) + " expires", Kind::timer,
      holder_->client);
  holder_.reset();
}

// ---- What befalls them --------------------------------------------------------------------------

void TaskStory::see_fault(core::Instant at, const sim::Line& line) {
  pass(at);
  std::visit(core::Overloaded{
                 [&](const sim::ClientPause& pause) {
                   say_of_client(at, pause.client, "is paused for " + seconds(pause.lasts));
                 },
                 [&](const sim::ClientPartition& wall) {
                   say_of_client(at, wall.client,
                                 "is partitioned from the broker for " + seconds(wall.lasts));
                 },
                 [&](const sim::Pause& pause) {
                   aside(at, "the broker is paused for " + seconds(pause.lasts));
                 },
                 [&](const sim::ClockJump& jump) {
                   const bool is_back = jump.by < core::Duration(0);
                   lines_.push_back({at,
                                     "the broker's wall clock is set " +
                                         seconds(is_back ? -jump.by : jump.by) +
                                         (is_back ? " back" : " ahead"),
                                     holder_ ? If::amid : If::detail});  // it matters to a lease
                 },
                 [&](const auto&) { see_disk_fault(at, line.action); },
             },
             line.action);
}

/// Other faults show in their effects, such as a crash or a lost connection.
void TaskStory::see_disk_fault(core::Instant at, const sim::Action& action) {
  const auto* crash = std::get_if<sim::Crash>(&action);
  const auto arm = [&](const std::string& words) {
    const auto is_same = [&](const Line& line) {
      return line.when == If::armed && line.words == words;
    };
    if (std::ranges::none_of(lines_, is_same)) lines_.push_back({at, words, If::armed});
  };
  if (crash != nullptr && crash->power && crash->at_sync) {
    arm("the power will fail during the broker's next fsync");
  } else if (crash != nullptr && crash->power) {
    detail(at, "the power fails");
  } else if (std::holds_alternative<sim::HalfDone>(action)) {
    arm("the power will fail just after the broker next renames or removes a file");
  } else if (std::holds_alternative<sim::BitFlip>(action)) {
    detail(at, "the power fails, and a bit flips on the broker's disk");
  } else if (std::holds_alternative<sim::SyncError>(action)) {
    arm("the broker's next fsync will return an error");
  } else if (const auto* full = std::get_if<sim::DiskFull>(&action)) {
    detail(at, "the broker's disk is full for " + seconds(full->lasts));
  } else if (const auto* slow = std::get_if<sim::SlowDisk>(&action)) {
    detail(at, "the broker's disk is " + std::to_string(slow->factor) + " times slower for " +
                   seconds(slow->lasts));
  }
}

void TaskStory::see_finding(core::Instant at, const sim::Finding& finding) {
  pass(at);
  if (finding.about == task_.value && !broken_at_) broken_at_ = at;
}

// ---- Its end ------------------------------------------------------------------------------------

bool TaskStory::is_own(const Line& line) {
  return line.when == If::always || line.when == If::same_bytes || line.when == If::logged;
}

/// By time, from the first line about the task.
std::vector<TaskStory::Line> TaskStory::selected(bool with_details) const {
  const auto is_its_payload = [&](const core::Bytes& payload) {
    return payloads_.contains(payload) || (with_details && logged_.contains(payload));
  };
  std::vector<Line> told;
  std::ranges::copy_if(lines_, std::back_inserter(told), [&](const Line& line) {
    if (line.when == If::same_bytes) return std::ranges::any_of(line.payloads, is_its_payload);
    if (line.when == If::armed) return false;
    return with_details ||
           (line.when != If::logged && line.when != If::detail && line.when != If::snapshot);
  });
  std::ranges::stable_sort(told, {}, &Line::at);
  if (!follows_all_) told.erase(told.begin(), std::ranges::find_if(told, is_own));
  // One event can concern several calls, but each reply counts.
  const auto repeats = std::ranges::unique(told, [](const Line& a, const Line& b) {
    return time_of(a.at) == time_of(b.at) && a.words == b.words && a.kind != Kind::reply;
  });
  told.erase(repeats.begin(), repeats.end());
  return told;
}

sim::Moment TaskStory::moment_of(const Line& line) {
  sim::Moment moment{line.at, line.words, line.kind};
  if (line.kind != Kind::request && line.kind != Kind::reply) {
    if (line.origin) moment.arrows = {{"n1", "n1", line.words, line.at, line.at, {*line.origin}}};
    if (line.kind != Kind::heal)
      moment.node = line.client == sim::ClientId{} ? "n1" : sim::id_of(line.client);
    return moment;
  }
  // The lanes show who speaks, so the label begins after "the broker replies to Ann: " or "Ann ".
  const std::string name = name_of(line.client);
  const std::size_t start = line.words.find(' ', line.words.find(name) + name.size()) + 1;
  moment.arrows = {{sim::id_of(line.client), "n1", line.words.substr(start), line.at}};
  if (line.kind == Kind::reply) std::swap(moment.arrows[0].from, moment.arrows[0].to);
  if (line.origin) moment.arrows[0].origins = {*line.origin};
  return moment;
}

sim::Account TaskStory::explanation(const sim::Finding& finding) const {
  std::vector<Line> told = selected(true);
  const auto crash = std::ranges::find(told.rbegin(), told.rend(), Kind::crash, &Line::kind);
  const auto undone =
      std::find_if(crash, told.rend(), [](const Line& line) { return line.awaits.has_value(); });
  const bool shows_undone = finding.checker == "survives-restart" && undone != told.rend();
  if (shows_undone) {
    undone->words += undone->awaits == unwritten ? " (nothing was logged for this request)"
                                                 : " (its write was not durable yet)";
  }
  sim::Report report;
  report.names["n1"] = "Broker";
  std::ranges::transform(told, std::back_inserter(report.events), moment_of);
  report.subject = "Each worker's latest lease on " + queue::name_of(task_);
  for (const auto& [actor, state] : states_) report.state.push_back({actor, {state}});
  report.mark(finding.evidence, now_, last_turn_);
  // The page draws a photo wherever it is named.
  const std::string task = queue::name_of(task_);
  const std::string photo(payloads_.size() == 1 ? payloads_.begin()->view() : "");
  for (sim::Moment& event : report.events) {
    if (event.arrows.empty() || !photo.ends_with(".jpg")) continue;
    std::string& label = event.arrows[0].label;
    const std::size_t at = label.find(task);
    if (at != std::string::npos) label.insert(at + task.size(), " (" + photo + ")");
  }
  return report.account(finding, now_);
}

std::expected<std::vector<std::string>, std::string> TaskStory::lines() const {
  if (!known_.contains(task_)) {
    const std::string range = known_.empty() ? ""
                                             : ", " + std::to_string(known_.begin()->value) +
                                                   " to " + std::to_string(known_.rbegin()->value);
    return std::unexpected("there is no " + queue::name_of(task_) +
                           " in this run: the broker reported " + std::to_string(known_.size()) +
                           " tasks" + range);
  }
  std::vector<Line> told = selected(false);
  const auto ends_it = [&](const Line& line) {
    return is_own(line) || (broken_at_ && line.when == If::to_the_end);
  };
  if (broken_at_) std::erase_if(told, [&](const Line& line) { return line.at > *broken_at_; });
  while (!told.empty() && !ends_it(told.back())) told.pop_back();
  std::vector<std::string> lines;
  for (const Line& line : told) {
    const std::string time = time_of(line.at);
    lines.push_back(std::string(time_of(told.back().at).size() - time.size(), ' ') + time + "  " +
                    line.words);
  }
  return lines;
}

}  // namespace queue
