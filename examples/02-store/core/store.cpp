#include "store.hpp"

#include <algorithm>
#include <utility>

#include "core/overloaded.hpp"
#include "core/require.hpp"

namespace store {

// ---- Inputs -------------------------------------------------------------------------------------

void Store::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  now_ = now.mono;
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(now, start, ready); },
                 [&](const core::Receive<Protocol>& received) {
                   on_receive(received.from, received.message, ready);
                 },
                 [&](const core::Request<Protocol>& request) {
                   handle({request.session, request.request}, request.command, ready);
                 },
                 [&](const core::Persisted& persisted) { on_persisted(persisted, ready); },
                 [&](const core::Room& room) { on_room(room, ready); },
                 [&](const core::Timeout&) {
                   if (now_ >= beat_at_) beat(ready);
                 },
                 [](const core::Closed&) {},            // its answers have nowhere to go
                 [](const core::Backlog&) {},           // a client gets no more than it asked for
                 [](const core::Loaded<Protocol>&) {},  // it loads nothing
             },
             input);
}

void Store::on_start(const core::Now& now, const core::Start<Protocol>& start, Ready& ready) {
  core::require(last_number_ == 0, "a core starts once");
  disk_ = start.disk;
  // So that no number is used twice, not even by an emptied disk, which counts its starts anew.
  const std::uint64_t disk = disk_.value_or(core::DiskId{}).value;
  last_number_ = ((disk << 16) + start.incarnation) << 32;
  // A restored disk repeats an incarnation, and a late reply must not match a new request.
  last_number_ += static_cast<std::uint64_t>(now.wall.time_since_epoch().count()) % (1U << 31);
  for (const Record& record : start.recovered.snapshot) take(record);
  for (const core::Write<Protocol>& write : start.recovered.log) {
    for (const Record& record : write.records) {
      take(record);
      log_growth_.add(size_of(record));
    }
  }
  // A node that missed an election holds entries of an epoch that it never promised.
  for (const auto& [key, entry] : copies_) see_epoch(entry.version.epoch);
  if (config_.new_cluster) {
    founding_.reset();
    positions_.clear();
    are_positions_saved_ = false;
  }
  if (founding_) positions_.resize(founding_->disks.size());  // after an interrupted --new-cluster
  position_.incarnation = start.incarnation;
  position_.recovered = position_.acknowledged = start.recovered.last_control.value;
  journal_.start(start.recovered);
  steady_since_ = now_;
  beat_at_ = now_;
  name_members(ready);
}

/// Any message shows that its sender is alive: heartbeats can be queued behind large values.
void Store::on_receive(core::NodeId from, const Message& message, Ready& ready) {
  if (is_rolled_back()) return;
  if (const auto sender = neighbours_.find(from); sender != neighbours_.end()) {
    sender->second.heard_at = now_;
  } else if (std::holds_alternative<Ask>(message)) {
    return;  // its first heartbeat may reveal that this disk was rolled back
  }
  const auto* repair = std::get_if<Repair>(&message);
  if (repair != nullptr && repair->number == 0) extend_scan(from);  // a read's repair has a number
  on_message(from, message, ready);
}

void Store::on_message(core::NodeId from, const Message& message, Ready& ready) {
  std::visit(
      core::Overloaded{
          [&](const Heartbeat& heartbeat) { on_heartbeat(from, heartbeat, ready); },
          [&](const Stand& stand) { on_stand(from, stand, ready); },
          [&](const Promised& promised) { on_promised(from, promised, ready); },
          [&](const Replicate& replicate) { on_replicate(from, replicate, ready); },
          [&](const Repair& repair) { on_write_back(from, repair, ready); },
          [&](const Ask& ask) { on_ask(from, ask, ready); },
          [&](const Has& has) { on_has(from, has, ready); },
          [&](const Forward& forward) { on_forward(from, forward, ready); },
          [&](const Forwarded& forwarded) { end(forwarded.number, forwarded.result, ready); },
          [&](const Compare& compare) { on_compare(from, compare, ready); },
      },
      message);
}

std::optional<core::Instant> Store::next_timeout() const {
  return last_number_ == 0 ? std::nullopt : std::optional(beat_at_);
}

// ---- To the disk, then into the copies ----------------------------------------------------------

/// Writes the record down. When it is on the disk this node has it, and sends the letter.
void Store::save(const Record& record, std::optional<Letter> letter, Ready& ready) {
  log_growth_.add(size_of(record));
  if (unsaved_bytes_ == 0) disk_progress_at_ = now_;
  unsaved_bytes_ += size_of(record);
  journal_.write({record}, ready);
  journal_.hold({record, std::move(letter)});
}

void Store::on_persisted(const core::Persisted& persisted, Ready& ready) {
  if (persisted.lane == core::Lane::bulk) {
    if (snapshot_ && persisted.seq == journal_.last_bulk_write()) go_on_with_snapshot(ready);
    return;
  }
  if (!is_write_overdue()) is_stalled_ = false;
  disk_progress_at_ = now_;
  journal_.persisted(persisted.seq);
  while (const std::optional<Saved> saved = journal_.next()) {
    unsaved_bytes_ -= size_of(saved->record);
    // Other records describe state that is already in memory.
    if (const Entry* entry = std::get_if<Entry>(&saved->record)) take_entry(*entry);
    if (!saved->letter) continue;
    position_.acknowledged = persisted.seq.value;
    tell(saved->letter->to, saved->letter->message, ready);
  }
  continue_scan(ready);
  if (is_snapshot_due()) begin_snapshot(ready);
}

void Store::take(const Record& record) {
  std::visit(core::Overloaded{
                 [&](const Entry& entry) { take_entry(entry); },
                 [&](const Promise& promise) {
                   epoch_ = std::max(epoch_, promise.epoch);
                   if (promise.positions) positions_ = *promise.positions;
                 },
                 [&](const Founding& founding) { take_founding(founding); },
             },
             record);
}

/// The higher version wins, whichever comes first.
void Store::take_entry(const Entry& entry) {
  if (!lacks(entry)) return;
  const auto [own, is_new] = copies_.try_emplace(entry.key);
  if (!is_new) {
    stored_bytes_ -= size_of(own->second);
    fingerprint_ ^= fingerprint_of(own->second);
  }
  own->second = entry;
  stored_bytes_ += size_of(entry);
  fingerprint_ ^= fingerprint_of(entry);
}

Entry Store::copy_of(const std::string& key) const {
  const auto own = copies_.find(key);
  return own == copies_.end() ? Entry{key, {}, {}} : own->second;
}

// ---- To other nodes -----------------------------------------------------------------------------

/// A node is one of those that it asks: it tells itself at once.
void Store::tell(core::NodeId to, Message message, Ready& ready) {
  if (to == config_.self) return on_message(to, message, ready);
  ready.messages.push_back({to, core::Lane::control, std::move(message)});
}

void Store::tell_others(const Message& message, Ready& ready) {
  for (const core::Peer& member : config_.members) {
    if (member.id != config_.self) tell(member.id, message, ready);
  }
}

}  // namespace store
