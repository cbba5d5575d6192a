// How a server notices that the broker is not responding, and ends the requests that wait for it.
#include <algorithm>
#include <chrono>

#include "commands.hpp"
#include "sessions.hpp"

namespace chat {

bool Sessions::has_broker() const {
  return broker_seen_at_ && now_ < *broker_seen_at_ + std::chrono::milliseconds(config_.silence_ms);
}

/// An idle broker sends nothing, so an empty read serves as a heartbeat.
void Sessions::probe_broker(Ready& ready) const {
  const auto interval = std::chrono::milliseconds(config_.silence_ms) / 4;
  if (broker_seen_at_ && now_ < *broker_seen_at_ + interval) return;
  tell_broker(Forward{0, {}, Read{}}, ready);
}

core::Instant Sessions::new_deadline() const {
  return now_ +
         std::chrono::milliseconds(config_.broker_timeout_ms.value_or(default_broker_timeout_ms));
}

/// A Say cannot be rejected here, because the broker may have stored it. Closing the connection
/// makes the client retry with the same ID, perhaps at a server that can reach the broker.
void Sessions::expire_requests(Ready& ready) {
  std::set<core::SessionId> closing;
  while (!questions_.empty() && now_ >= questions_.begin()->second.deadline) {
    const Question& oldest = questions_.begin()->second;
    const Command& command = oldest.forward.command;
    if (std::holds_alternative<Say>(command)) closing.insert(oldest.caller.session);
    if (std::holds_alternative<Read>(command)) {
      answer(oldest.caller, refuse(command, Refusal::no_broker), ready);
    }
    questions_.erase(questions_.begin());
  }
  for (const auto& [room, copy] : copies_) {
    for (const auto& [session, reader] : copy.readers) {
      if (!reader.joining || now_ < std::max(reader.joining->deadline, joins_wait_until_)) continue;
      answer({session, reader.joining->request}, Refused{room, {}, Refusal::no_broker}, ready);
      closing.insert(session);
    }
  }
  for (const core::SessionId session : closing) {
    ready.closes.push_back(session);
    on_closed(session);
  }
}

}  // namespace chat
