#include "front_end.hpp"

#include <algorithm>
#include <chrono>
#include <span>

#include "core/overloaded.hpp"

namespace raft {

void FrontEnd::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  now_ = now;
  const Term term = observer_.term();
  observer_.on_input(now, input);
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) {
                   incarnation_ = start.incarnation;
                   step_core(input, ready);
                 },
                 [&](const core::Request<Protocol>& request) {
                   submit(LocalClient{request.session, request.request}, request.command, ready);
                 },
                 [&](const core::Receive<Protocol>& received) { on_receive(received, ready); },
                 [&](const core::Timeout&) { on_timeout(ready); },
                 [&](const core::Room& room) { disk_has_space_ = room.available; },
                 [](const core::Closed&) {},  // the core sees one session, which stays open
                 [](const core::Backlog&) {},
                 [&](const auto&) { step_core(input, ready); },
             },
             input);
  if (observer_.term() == term) return;
  // The old leader may be dead, so don't keep clients waiting for it.
  std::erase_if(pending_, [&](const auto& request) {
    if (request.second.forwarded) reply(request.second, Unknown{}, ready);
    return request.second.forwarded;
  });
}

std::optional<core::Instant> FrontEnd::next_timeout() const {
  if (pending_.empty()) return core_.next_timeout();
  const core::Instant deadline = pending_.begin()->second.deadline;
  return std::min(deadline, core_.next_timeout().value_or(deadline));
}

void FrontEnd::on_timeout(Ready& ready) {
  while (!pending_.empty() && pending_.begin()->second.deadline <= now_.mono) {
    on_result(pending_.begin()->first, Unknown{}, ready);
  }
  const auto due = core_.next_timeout();
  if (due && *due <= now_.mono) step_core(core::Timeout{}, ready);
}

void FrontEnd::on_receive(const core::Receive<Protocol>& received, Ready& ready) {
  if (const auto* done = std::get_if<Forwarded>(&received.message)) {
    if (done->id.incarnation == incarnation_) on_result(done->id.number, done->result, ready);
    return;
  }
  const auto* forward = std::get_if<Forward>(&received.message);
  if (forward == nullptr) return step_core(received, ready);
  const Follower caller{received.from, forward->id};
  const std::pair stamp{forward->term, forward->id};
  const bool leads = observer_.leader() == config_.self && observer_.term() == forward->term;
  // This may be a duplicate of a request that was executed, so it can't be rejected as "not done".
  if (!leads || stamp <= last_forward_[received.from]) {
    return reply({caller, forward->command, {}}, Unknown{}, ready);
  }
  last_forward_[received.from] = stamp;
  submit(caller, forward->command, ready);
}

void FrontEnd::submit(const Caller& caller, const Command& command, Ready& ready) {
  Pending request{caller, command,
                  now_.mono + std::chrono::milliseconds(config_.request_timeout_ms)};
  const auto reject = [&](Refusal reason) { reply(request, Refused{reason}, ready); };
  const auto* change = std::get_if<ClientRequest>(&command);
  const bool needs_sessions =
      change != nullptr ? change->once.has_value() : std::holds_alternative<OpenSession>(command);
  if (needs_sessions && !probe_sessions(ready)) return reject(Refusal::session_expired);
  if (pending_.size() >= config_.max_waiting) return reject(Refusal::too_busy);
  if (change != nullptr) {
    if (!kv::is_valid(change->operation, config_.machine)) return reject(Refusal::invalid);
    if (!disk_has_space_ && observer_.leader() == config_.self) return reject(Refusal::no_room);
  }
  pending_.emplace(++last_number_, std::move(request));
  step_core(core::Request<Protocol>{{1}, {last_number_}, command}, ready);
}

/// A core has sessions if it opens a session at once. Any other core might ignore a write's
/// sequence number, and apply its retry again.
bool FrontEnd::probe_sessions(Ready& ready) {
  if (!has_sessions_) step_core(core::Request<Protocol>{{1}, {probe_number}, OpenSession{}}, ready);
  return has_sessions_;
}

void FrontEnd::step_core(const Input& input, Ready& ready) {
  const std::size_t writes = ready.writes.size();
  const std::size_t messages = ready.messages.size();
  auto earlier_replies = std::exchange(ready.replies, {});
  const auto timeout = core_.next_timeout();
  core_.step(now_, input, ready);
  const auto is_followers_reply = [](const core::Send<Protocol>& sent) {
    return std::holds_alternative<Appended>(sent.message) ||
           std::holds_alternative<Mismatch>(sent.message);
  };
  if (core_.next_timeout() != timeout ||
      std::ranges::any_of(std::span(ready.messages).subspan(messages), is_followers_reply)) {
    observer_.on_accepted(input);
  }
  for (std::size_t i = writes; i < ready.writes.size(); ++i) {
    observer_.on_write(ready.writes[i].records);
  }
  for (std::size_t i = messages; i < ready.messages.size(); ++i) {
    observer_.on_send(ready.messages[i]);
  }
  for (const auto& answer : std::exchange(ready.replies, std::move(earlier_replies))) {
    on_result(answer.request.value, answer.result, ready);
  }
}

void FrontEnd::on_result(std::uint64_t number, const Result& result, Ready& ready) {
  if (number == probe_number) has_sessions_ = std::holds_alternative<SessionOpened>(result);
  const auto found = pending_.find(number);
  if (found == pending_.end()) return;
  Pending& request = found->second;
  const core::NodeId leader = observer_.leader();
  const bool can_forward = std::holds_alternative<LocalClient>(request.caller) &&
                           !request.forwarded && leader != core::NodeId{} && leader != config_.self;
  if (can_forward && result == Result(Refused{Refusal::no_leader})) {
    request.forwarded = true;
    ready.messages.push_back({leader, core::Lane::control,
                              Forward{observer_.term(), {incarnation_, number}, request.command}});
    return;
  }
  reply(request, result, ready);
  pending_.erase(found);
}

void FrontEnd::reply(const Pending& request, Result result, Ready& ready) {
  // A read changes nothing, so its outcome is never in doubt.
  const bool is_read = std::holds_alternative<ClientQuery>(request.command);
  if (is_read && std::holds_alternative<Unknown>(result)) result = Refused{Refusal::no_leader};
  if (const auto* client = std::get_if<LocalClient>(&request.caller)) {
    ready.replies.push_back({client->first, client->second, result});
  } else if (const auto* follower = std::get_if<Follower>(&request.caller)) {
    ready.messages.push_back(
        {follower->first, core::Lane::control, Forwarded{follower->second, result}});
  }
}

}  // namespace raft
