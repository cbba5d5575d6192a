// What must hold in a broker or a server by itself, after every step. What must hold between nodes,
// and towards clients, is in ../proof.
#include <chrono>
#include <string>

#include "rooms.hpp"
#include "sessions.hpp"

namespace chat {

namespace {

using std::to_string;

std::string contents_of(const std::string& room, const History& history) {
  if (history.empty()) return room + " has no messages";
  return room + " keeps " + to_string(history.first()) + " to " + to_string(history.last());
}

core::Violation check_room(const std::string& name, const Rooms::Room& room, const Config& config) {
  const History& history = room.history;
  const auto wrong = [&](const std::string& what) {
    return contents_of(name, history) + ", but " + what;
  };
  if (room.last_given < history.last()) {
    return wrong("its counter is at " + to_string(room.last_given));
  }
  if (history.messages().size() > config.kept_messages) {
    return wrong("kept_messages is " + to_string(config.kept_messages));
  }
  for (const Message& message : history.messages()) {
    const auto known = room.numbers.find(message.id);
    if (known != room.numbers.end() && known->second == message.number) continue;
    return wrong("its deduplication table lacks the ID of message " + to_string(message.number));
  }
  const std::uint64_t ids = history.messages().size() + room.last_given - history.last();
  if (room.numbers.size() == ids) return {};
  return wrong("its deduplication table has " + to_string(room.numbers.size()) +
               " IDs instead of " + to_string(ids));
}

std::string over_limit(std::uint64_t count, const std::string& what, const Config& config) {
  return to_string(count) + " " + what + ", but max_waiting is " + to_string(config.max_waiting);
}

}  // namespace

core::Violation Rooms::check(bool full) const {
  if (const auto wrong = journal_.check()) return wrong;
  if (const auto wrong = log_growth_.check()) return wrong;
  if (journal_.held().size() > config_.max_waiting) {
    return over_limit(journal_.held().size(), "messages are waiting for the disk", config_);
  }
  if (!full) return {};
  std::uint64_t bytes = 0;
  for (const auto& [name, room] : rooms_) {
    if (const auto wrong = check_room(name, room, config_)) return wrong;
    bytes += room.history.bytes();
  }
  if (bytes == kept_bytes_) return {};
  return "the rooms keep " + to_string(bytes) + " bytes, but the byte count is " +
         to_string(kept_bytes_);
}

core::Violation Sessions::check(bool full) const {
  if (questions_.size() > config_.max_waiting) {
    return over_limit(questions_.size(), "requests are waiting for the broker", config_);
  }
  if (!full) return {};
  const auto soon = std::chrono::milliseconds(config_.report_ms) / 10;
  const bool goes_on_soon = report_at_ <= reported_at_ + soon;
  for (const auto& [name, copy] : copies_) {
    for (const auto& [id, reader] : copy.readers) {
      const auto wrong = [&](const std::string& what) {
        return contents_of(name, copy.history) + ", and " + reader.name + " (connection " +
               to_string(id.value) + ") " + what;
      };
      const auto session = sessions_.find(id);
      const bool is_known = session != sessions_.end() && session->second.rooms.contains(name);
      if (!is_known) return wrong("is still a reader after leaving or disconnecting");
      if (reader.joining) {
        if (can_let_in(copy, *reader.joining)) return wrong("could join, but is still waiting");
        continue;
      }
      if (reader.next < copy.history.first() || reader.next > copy.history.last() + 1) {
        return wrong("has its offset outside that range, at message " + to_string(reader.next));
      }
      if (reader.next <= copy.history.last() && !reader.is_slow && !goes_on_soon) {
        return wrong("needs message " + to_string(reader.next) + ", but no delivery is scheduled");
      }
    }
  }
  for (const auto& [id, session] : sessions_) {
    for (const std::string& room : session.rooms) {
      const auto copy = copies_.find(room);
      if (copy != copies_.end() && copy->second.readers.contains(id)) continue;
      return "connection " + to_string(id.value) + " has joined " + room + ", but is not a reader";
    }
  }
  return {};
}

}  // namespace chat
