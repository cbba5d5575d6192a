// What must hold in a broker or a server by itself, after every step. What must hold between nodes,
// and towards clients, is in ../proof.
#include <chrono>

#include "rooms.hpp"
#include "sessions.hpp"

namespace chat {

core::Violation Rooms::check(bool full) const {
  if (const auto wrong = journal_.check()) return wrong;
  if (journal_.held().size() > config_.max_waiting)
    return "more than max_waiting messages are waiting for the disk";
  if (!full) return {};
  std::uint64_t bytes = 0;
  for (const auto& [name, room] : rooms_) {
    const History& history = room.history;
    if (room.last_given < history.last()) return "a stored message is ahead of the room's counter";
    if (history.messages().size() > config_.kept_messages)
      return "a room has more than kept_messages";
    if (room.numbers.size() != history.messages().size() + room.last_given - history.last()) {
      return "the deduplication table does not match the messages";
    }
    for (const Message& message : history.messages()) {
      const auto known = room.numbers.find(message.id);
      const bool is_right = known != room.numbers.end() && known->second == message.number;
      if (!is_right) return "a message is missing from the deduplication table";
    }
    bytes += history.bytes();
  }
  if (bytes != kept_bytes_) return "the byte count does not match the rooms";
  return {};
}

core::Violation Sessions::check(bool full) const {
  if (questions_.size() > config_.max_waiting)
    return "more than max_waiting requests are waiting for the broker";
  if (!full) return {};
  const auto soon = std::chrono::milliseconds(config_.report_ms) / 10;
  const bool goes_on_soon = report_at_ <= reported_at_ + soon;
  std::uint64_t readers = 0;
  for (const auto& [name, copy] : copies_) {
    for (const auto& [id, reader] : copy.readers) {
      const auto session = sessions_.find(id);
      const bool is_known = session != sessions_.end() && session->second.rooms.contains(name);
      if (!is_known) return "a room has a reader whose connection is closed or has left";
      if (reader.joining) {
        if (can_let_in(copy, *reader.joining)) return "a join that could complete is still pending";
        continue;
      }
      const bool is_ahead = reader.next > copy.history.last() + 1;
      if (reader.next < copy.history.first() || is_ahead)
        return "a reader's offset is outside the history";
      const bool lacks_something = reader.next <= copy.history.last();
      if (lacks_something && !reader.is_slow && !goes_on_soon) {
        return "a reader is behind, and no delivery is scheduled";
      }
    }
    readers += copy.readers.size();
  }
  for (const auto& [id, session] : sessions_) readers -= session.rooms.size();
  if (readers != 0) return "a connection is missing from a room that it has joined";
  return {};
}

}  // namespace chat
