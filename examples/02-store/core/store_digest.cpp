// The fingerprint of a node's whole state.
#include "core/digest.hpp"
#include "messages_wire.hpp"
#include "store.hpp"
#include "wire/wire.hpp"

namespace store {

std::uint64_t Store::digest() const {
  core::Digest digest;
  digest.add(fingerprint_).add(stored_bytes_);
  for (const auto& [key, entry] : copies_) digest.add(entry.value.value_or(core::Bytes()));
  digest.add(disk_.value_or(core::DiskId{}));
  if (founding_) digest.add(wire::encode(*founding_));
  digest.add(epoch_).add(std::uint64_t{static_cast<std::uint8_t>(role_)}).add(leader_);
  for (const auto& [node, promised] : promises_) digest.add(node).add(wire::encode(promised));
  digest.add(last_write_number_).add(beat_at_).add(steady_since_);
  for (const auto& [node, neighbour] : neighbours_) {
    digest.add(node).add(wire::encode(neighbour.said)).add(neighbour.heard_at);
    digest.add(neighbour.compared_to).add(neighbour.compare_at).add(neighbour.scanned_copies);
    digest.add(neighbour.changed_at);
  }
  for (const auto& [number, operation] : operations_) {
    digest.add(number).add(std::uint64_t{operation.writes}).add(operation.nodes_needed);
    digest.add(wire::encode(operation.at_least)).add(wire::encode(operation.newest));
    for (const auto& [node, version] : operation.seen) digest.add(node).add(wire::encode(version));
    digest.add(operation.until).add(operation.forwarded_in).add(operation.asked_at);
    digest.add(operation.caller.session).add(operation.caller.request);
    digest.add(operation.caller.forwarder).add(operation.caller.number);
  }
  digest.add(last_number_);
  for (const auto& [node, number] : last_forwarded_) digest.add(node).add(number);
  digest.add(std::uint64_t{room_}).add(journal_.last_write()).add(journal_.last_persisted());
  digest.add(journal_.last_bulk_write());
  for (const auto& [after, saved] : journal_.held()) {
    digest.add(after).add(wire::encode(saved.record));
    if (saved.letter) digest.add(saved.letter->to).add(wire::encode(saved.letter->message));
  }
  digest.add(disk_progress_at_).add(std::uint64_t{is_stalled_});
  log_growth_.add_to(digest);
  if (disk_fault_) digest.add(std::uint64_t{static_cast<std::uint8_t>(*disk_fault_)});
  const auto add_position = [&](const Position& at) {
    digest.add(at.incarnation).add(at.run).add(at.recovered).add(at.acknowledged);
  };
  add_position(position_);
  for (const Position& position : positions_) add_position(position);
  digest.add(std::uint64_t{are_positions_saved_});
  if (scan_)
    digest.add(scan_->node).add(scan_->after).add(scan_->deadline.value_or(core::Instant()));
  if (snapshot_) digest.add(snapshot_->covers).add(snapshot_->saved_to);
  return digest.value();
}

}  // namespace store
