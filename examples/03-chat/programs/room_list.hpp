// The names of the rooms that have messages, for GET /rooms. Only the broker knows all rooms, so it
// sends their names to the servers. This happens outside the core, and so works with any core.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "messages.hpp"

namespace chat {

class RoomList {
 public:
  /// Returns true if the input was the broker's list, which the core must not receive.
  bool consume(const Input& input);
  /// After a step: notes the rooms in the writes from `first_write` on. If the input was a server's
  /// Report, it also sends the list to that server, at most once a second.
  void after_step(core::Instant now, const Input& input, Ready& ready, std::size_t first_write);
  /// The first 250, in the order of their bytes.
  std::vector<std::string> names() const;
  /// For --record: a trace can be replayed only if it has exactly the core's inputs and outputs.
  void stop_sharing() { is_shared_ = false; }

 private:
  void note(const std::vector<Record>& records);

  std::set<std::string> names_;
  std::map<core::NodeId, core::Instant> next_send_;
  bool is_shared_ = true;
};

/// This process's list.
RoomList& room_list();

template <class Core>
class WithRoomList : public Core {
 public:
  using Core::Core;

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept {
    if (room_list().consume(input)) return;
    const std::size_t first_write = ready.writes.size();
    Core::step(now, input, ready);
    room_list().after_step(now.mono, input, ready, first_write);
  }
};

}  // namespace chat
