// The list travels as a Presence of the room "", which no client can join. A server without this
// code ignores that message, whereas it could not decode a new type of message.
#include "room_list.hpp"

#include <chrono>
#include <iterator>
#include <variant>

namespace chat {

RoomList& room_list() {
  static RoomList list;
  return list;
}

bool RoomList::consume(const Input& input) {
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  const auto* list = received == nullptr ? nullptr : std::get_if<Presence>(&received->message);
  if (!is_shared_ || list == nullptr || !list->room.empty()) return false;
  names_ = {list->people.begin(), list->people.end()};
  return true;
}

void RoomList::after_step(core::Instant now, const Input& input, Ready& ready,
                          std::size_t first_write) {
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) {
    note(start->recovered.snapshot);
    for (const core::Write<Protocol>& write : start->recovered.log) note(write.records);
  }
  for (std::size_t i = first_write; i < ready.writes.size(); ++i) {
    if (ready.writes[i].kind == core::WriteKind::log) note(ready.writes[i].records);
  }
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  if (received == nullptr || !std::holds_alternative<Report>(received->message)) return;
  if (!is_shared_ || now < next_send_[received->from]) return;
  next_send_[received->from] = now + std::chrono::seconds(1);
  ready.messages.push_back({received->from, core::Lane::control, Presence{"", names(), 0}});
}

std::vector<std::string> RoomList::names() const {
  constexpr int max_names = 250;
  return {names_.begin(), std::ranges::next(names_.begin(), max_names, names_.end())};
}

void RoomList::note(const std::vector<Record>& records) {
  for (const Record& record : records) {
    if (const auto* message = std::get_if<Message>(&record)) names_.insert(message->room);
    const auto* opened = std::get_if<Opened>(&record);
    if (opened != nullptr && opened->room) names_.erase(*opened->room);
  }
}

}  // namespace chat
