// The log on disk grows with each message, and rooms keep only so many. When the log is much the
// longer, all that the rooms keep is written down once, in pieces between all other work, and the
// log before is freed.
//
// New messages come while this goes on. They are in the log that is left; if they are in the
// snapshot, too, that does no harm.
#include <algorithm>

#include "rooms.hpp"

namespace chat {

bool Rooms::is_snapshot_due() const {
  return !snapshot_ && log_growth_.is_snapshot_due(config_.snapshot_bytes + kept_bytes_);
}

void Rooms::on_space(const core::Room& space, Ready& ready) {
  has_space_ = space.available;
  if (log_growth_.on_room(space, journal_.last_bulk_write())) snapshot_.reset();
  if (is_snapshot_due()) begin_snapshot(ready);
}

void Rooms::begin_snapshot(Ready& ready) {
  snapshot_ = Snapshot{journal_.last_persisted(), {}, 0, false};
  log_growth_.begin_snapshot();
  journal_.write_bulk(core::WriteKind::begin, {}, ready);
  std::vector<Record> logs{Opened{log_}};
  for (const auto& [room, log] : room_logs_) logs.emplace_back(Opened{log, room});
  journal_.write_bulk(core::WriteKind::chunk, std::move(logs), ready);
}

/// All that was written of it is on disk.
void Rooms::go_on_with_snapshot(Ready& ready) {
  if (snapshot_->is_complete) return snapshot_.reset();
  std::vector<Record> piece;
  std::uint64_t bytes = 0;
  const Message* next = next_to_save();
  for (; next != nullptr && bytes < config_.piece_bytes; next = next_to_save()) {
    snapshot_->room = next->room;
    snapshot_->number = next->number;
    bytes += size_of(*next);
    piece.push_back(*next);
  }
  snapshot_->is_complete = piece.empty();
  if (piece.empty()) {
    journal_.write_bulk(core::WriteKind::commit, {}, ready, snapshot_->covers);
  } else {
    journal_.write_bulk(core::WriteKind::chunk, std::move(piece), ready);
  }
}

/// Room by room; none: that was the last message.
const Message* Rooms::next_to_save() const {
  for (auto room = rooms_.lower_bound(snapshot_->room); room != rooms_.end(); ++room) {
    const History& history = room->second.history;
    const Number after = room->first == snapshot_->room ? snapshot_->number : 0;
    const Number next = std::max(history.first(), after + 1);
    if (next <= history.last()) return &history.at(next);
  }
  return nullptr;
}

}  // namespace chat
