// The log on disk grows with each write, what a node has does not. When the log is the longer one,
// all copies are written down once, in pieces between all other work, and the log before is freed.
//
// A copy may change while this goes on, and stand there in its newer version or not: then the log
// that is left has it, and the higher version wins.
#include <utility>

#include "store.hpp"

namespace store {

bool Store::is_snapshot_due() const {
  return !snapshot_ && log_growth_.is_snapshot_due(config_.snapshot_bytes + stored_bytes_);
}

void Store::on_room(const core::Room& room, Ready& ready) {
  room_ = room.available;
  if (log_growth_.on_room(room, journal_.last_bulk_write())) snapshot_.reset();
  if (is_snapshot_due()) begin_snapshot(ready);
}

void Store::begin_snapshot(Ready& ready) {
  snapshot_ = Snapshot{journal_.last_persisted(), {}};
  log_growth_.begin_snapshot();
  journal_.write_bulk(core::WriteKind::begin, {}, ready);
  if (founding_) journal_.write_bulk(core::WriteKind::chunk, {*founding_}, ready);
  journal_.write_bulk(core::WriteKind::chunk, {Promise{epoch_, positions_}}, ready);
}

/// All that was written of it is on disk.
void Store::go_on_with_snapshot(Ready& ready) {
  std::vector<Record> piece;
  std::uint64_t bytes = 0;
  auto own = copies_.upper_bound(snapshot_->saved_to);
  for (; own != copies_.end() && bytes < config_.max_piece_bytes; ++own) {
    piece.emplace_back(own->second);
    bytes += size_of(own->second);
    snapshot_->saved_to = own->first;
  }
  journal_.write_bulk(core::WriteKind::chunk, std::move(piece), ready);
  if (own != copies_.end()) return;
  journal_.write_bulk(core::WriteKind::commit, {}, ready, snapshot_->covers);
  snapshot_.reset();
}

}  // namespace store
