#include "sessions.hpp"

#include <chrono>
#include <utility>

#include "commands.hpp"
#include "core/overloaded.hpp"

namespace chat {

void Sessions::step(const core::Now& now, const Input& input, Ready& ready) {
  now_ = now.mono;
  std::visit(
      core::Overloaded{
          [&](const core::Start<Protocol>& start) { on_start(now, start, ready); },
          [&](const core::Receive<Protocol>& received) { on_letter(received.message, ready); },
          [&](const core::Request<Protocol>& request) {
            on_command({request.session, request.request}, request.command, ready);
          },
          [&](const core::Closed& closed) { on_closed(closed.session); },
          [&](const core::Backlog& backlog) { on_backlog(backlog, ready); },
          [&](const core::Timeout&) { on_timeout(ready); },
          [](const auto&) {},  // it writes nothing to its disk
      },
      input);
}

void Sessions::on_start(const core::Now& now, const core::Start<Protocol>& start, Ready& ready) {
  incarnation_ = start.incarnation;
  // A new or restored disk repeats an incarnation, so the clock picks where in its range to begin.
  // Otherwise a late answer to the earlier run could match a new question.
  const auto wall_us = static_cast<std::uint64_t>(now.wall.time_since_epoch().count());
  last_question_ = (incarnation_ << 32) + wall_us % (1U << 31);
  reported_at_ = now_;
  report_at_ = now_;
  ready.peers = {config_.members.front()};
}

std::optional<core::Instant> Sessions::next_timeout() const {
  return incarnation_ == 0 ? std::nullopt : std::optional(report_at_);
}

void Sessions::on_timeout(Ready& ready) {
  if (now_ < report_at_) return;
  expire_requests(ready);
  report(ready);
  probe_broker(ready);
  for (auto& [room, copy] : copies_) {
    serve(copy, ready);
    check_those_ahead(copy, ready);
  }
  const auto patience = std::chrono::milliseconds(config_.ask_again_ms);
  for (auto& [number, question] : questions_) {
    if (now_ < question.asked_at + patience) continue;
    question.asked_at = now_;
    tell_broker(question.forward, ready);
  }
}

// ---- What clients ask ---------------------------------------------------------------------------

void Sessions::on_command(const Caller& caller, const Command& command, Ready& ready) {
  if (const auto reason = refusal_of(caller.session, command)) {
    return answer(caller, refuse(command, *reason), ready);
  }
  std::visit(core::Overloaded{
                 [&](const Join& wanted) { join(caller, wanted, ready); },
                 [&](const Leave& wanted) {
                   leave(caller.session, wanted.room, ready);
                   answer(caller, Left{wanted.room}, ready);
                 },
                 [&](const Say& say) {
                   const Copy& copy = copies_.at(say.room);
                   const Reader& reader = copy.readers.at(caller.session);
                   const std::optional<Log> log = reader.joining ? reader.joining->log : copy.log;
                   ask(caller, reader.name, say, ready, log);
                 },
                 [&](const Read& read) { ask(caller, {}, read, ready); },
             },
             command);
}

std::optional<Refusal> Sessions::refusal_of(core::SessionId session, const Command& command) {
  if (!is_name(room_of(command))) return Refusal::invalid;
  return std::visit(core::Overloaded{
                        [&](const Join& join) { return refusal_to_join(session, join); },
                        [&](const Say& say) { return refusal_to_say(session, say); },
                        [](const Leave&) { return std::optional<Refusal>(); },
                        [&](const Read&) {
                          const bool is_busy = questions_.size() >= config_.max_waiting;
                          return is_busy ? std::optional(Refusal::too_busy) : std::nullopt;
                        },
                    },
                    command);
}

std::optional<Refusal> Sessions::refusal_to_join(core::SessionId session, const Join& join) const {
  if (!is_name(join.name)) return Refusal::invalid;
  const auto known = sessions_.find(session);
  const bool is_everywhere = known != sessions_.end() &&
                             known->second.rooms.size() >= config_.max_joined &&
                             !known->second.rooms.contains(join.room);
  return is_everywhere ? std::optional(Refusal::too_many_rooms) : std::nullopt;
}

std::optional<Refusal> Sessions::refusal_to_say(core::SessionId caller, const Say& say) {
  const auto found = sessions_.find(caller);
  const bool is_here = found != sessions_.end() && found->second.rooms.contains(say.room);
  if (!is_here) return Refusal::not_in_room;
  if (!is_name(say.id) || say.text.empty()) return Refusal::invalid;
  if (say.text.size() > config_.max_text_bytes) return Refusal::too_long;
  if (questions_.size() >= config_.max_waiting) return Refusal::too_busy;
  Session& session = found->second;
  if (now_ >= session.second + std::chrono::seconds(1)) {
    session.second = now_;
    session.says = 0;
  }
  const bool is_too_fast = ++session.says > config_.max_says_a_second;
  return is_too_fast ? std::optional(Refusal::too_fast) : std::nullopt;
}

bool Sessions::is_name(const std::string& name) const {
  return !name.empty() && name.size() <= config_.max_name_bytes;
}

/// Who joins a room a second time begins there anew.
void Sessions::join(const Caller& caller, const Join& join, Ready& ready) {
  leave(caller.session, join.room, ready);
  Session& session = sessions_[caller.session];
  session.rooms.insert(join.room);
  Copy& copy = copies_[join.room];
  copy.room = join.room;
  Reader& reader = copy.readers[caller.session];
  reader.name = join.name;
  reader.joining = Joining{caller.request, join.log, join.after, new_deadline()};
  reader.is_slow = session.is_slow;
  if (copy.log == 0) report_soon();
  serve(copy, ready, caller.session);
}

void Sessions::leave(core::SessionId session, const std::string& room, Ready& ready) {
  const auto found = sessions_.find(session);
  if (found == sessions_.end() || found->second.rooms.erase(room) == 0) return;
  auto& readers = copies_.at(room).readers;
  const auto& joining = readers.at(session).joining;
  if (joining) answer({session, joining->request}, Refused{room, {}, Refusal::left}, ready);
  readers.erase(session);
}

/// A connection that has ended takes nothing away from another of the same person.
void Sessions::on_closed(core::SessionId session) {
  std::erase_if(questions_, [&](const auto& one) { return one.second.caller.session == session; });
  const auto found = sessions_.find(session);
  if (found == sessions_.end()) return;
  for (const std::string& room : found->second.rooms) copies_.at(room).readers.erase(session);
  sessions_.erase(found);
}

/// It gets nothing more until it has taken what is on its way. So it costs no memory, and nobody
/// waits for it.
void Sessions::on_backlog(const core::Backlog& backlog, Ready& ready) {
  Session& session = sessions_[backlog.session];  // pages can fill it before its first join
  session.is_slow = backlog.full;
  for (const std::string& room : session.rooms) {
    Copy& copy = copies_.at(room);
    copy.readers.at(backlog.session).is_slow = backlog.full;
    serve(copy, ready, backlog.session);
  }
}

// ---- Questions to the broker --------------------------------------------------------------------

void Sessions::ask(const Caller& caller, const std::string& name, const Command& command,
                   Ready& ready, std::optional<Log> log) {
  const Forward forward{++last_question_, name, command, log};
  questions_.emplace(forward.question, Question{caller, forward, now_, new_deadline()});
  tell_broker(forward, ready);
}

void Sessions::on_answer(const Answer& answered, Ready& ready) {
  const auto question = questions_.find(answered.question);
  if (question == questions_.end()) return;  // it was asked twice, or its client is gone
  const Caller caller = question->second.caller;
  questions_.erase(question);
  const Joined* at_broker = std::get_if<Joined>(&answered.result);
  if (at_broker != nullptr) return on_checked(caller, *at_broker, ready);
  answer(caller, answered.result, ready);
}

void Sessions::tell_broker(Letter letter, Ready& ready) const {
  ready.messages.push_back({config_.members.front().id, core::Lane::control, std::move(letter)});
}

void Sessions::answer(const Caller& caller, Result result, Ready& ready) {
  ready.replies.push_back({caller.session, caller.request, std::move(result)});
}

}  // namespace chat
