// Snapshots: section 7 of the paper. They keep the log short, on disk and in memory, and bring a
// follower up to date that needs what is no longer in the log.
//
// A snapshot is the state at one index, but copying a large state in one step would stop the
// heartbeats. So only the membership and the sessions are copied. The state machine is scanned one
// chunk at a time, and before an entry changes a value, every open scan saves the original. Each
// chunk waits until the previous chunk is written or acknowledged. A snapshot takes effect when its
// last chunk is durable, and only then are its entries dropped.
#include "snapshot.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "raft.hpp"

namespace raft {

std::uint64_t size_of(const SnapshotPart& part) {
  constexpr std::uint64_t about = 64;  // what surrounds it
  const MachinePart* of_machine = std::get_if<MachinePart>(&part);
  return about + (of_machine == nullptr ? 0 : size_of(of_machine->piece));
}

/// The state behind what has been applied.
Snapshot Raft::cut_snapshot() const {
  std::deque<SnapshotPart> parts;
  const Term term = log_.term_at(last_applied_);
  parts.push_back(membership_.at(last_applied_, term));
  for (const auto& [session, state] : sessions_.all()) parts.push_back(state);
  return {last_applied_, term, std::move(parts), ScanOf<Machine>(machine_)};
}

void Raft::preserve_snapshots(const Operation& operation) {
  snapshot_writer_.before_apply(machine_, operation);
  for (auto& [node, progress] : progress_) {
    if (SnapshotSender* sender = progress.sender()) sender->before_apply(machine_, operation);
  }
}

/// As many parts as fit into a message: at least one, unless all were read.
std::vector<SnapshotPart> next_chunk(Snapshot& snapshot, const Machine& machine,
                                     std::uint64_t max_bytes) {
  std::deque<SnapshotPart>& parts = snapshot.parts;
  std::vector<SnapshotPart> chunk;
  std::uint64_t bytes = 0;
  while (!parts.empty()) {
    bytes += size_of(parts.front());
    if (!chunk.empty() && bytes > max_bytes) break;
    chunk.push_back(std::move(parts.front()));
    parts.pop_front();
    if (!parts.empty()) continue;
    if (auto piece = snapshot.scan.next(machine)) parts.push_back(MachinePart{std::move(*piece)});
  }
  return chunk;
}

// ---- To the own disk ----------------------------------------------------------------------------

void Raft::on_room(const core::Room& room) {
  room_ = room.available;
  snapshot_writer_.on_room(room);
}

void Raft::save_snapshot(Decisions& out) {
  const bool has_more = last_applied_ < log_.last_index();
  // What a crash leaves of the log must begin with the first entry behind the snapshot.
  const core::WriteSeq covers =
      has_more ? core::WriteSeq{write_of(last_applied_ + 1).value - 1} : write_of(last_applied_);
  snapshot_writer_.begin_saving(cut_snapshot(), covers, out.ready);
}

/// A few entries stay for followers that are a little behind. Their size is limited as well as
/// their number, because they stay in memory.
void Raft::finish_saving(Index saved) {
  constexpr std::uint64_t max_kept_bytes = 64 << 20;
  Index base = saved;
  std::uint64_t bytes = 0;
  while (base > log_.base_index() && saved - base < config_.keep_entries &&
         bytes < max_kept_bytes) {
    bytes += size_of(log_.at(base--));
  }
  droppable_ = base;
}

/// Keeps what a follower needs after its snapshot, or that follower would need another snapshot.
/// Freeing a long log takes time too, so it is done in batches.
void Raft::drop_saved_entries(const core::Now& now) {
  constexpr Index batch = 10'000;
  constexpr std::chrono::milliseconds between_batches(20);
  const Index base = log_.base_index();
  if (droppable_ <= base || now.mono < next_drop_) return;
  Index last = std::min(droppable_, base + batch);
  for (const auto& [node, progress] : progress_) {
    const std::optional<Index> covered = progress.catches_up_from();
    if (!covered || *covered < base || *covered >= last) continue;
    const std::uint64_t extra_bytes = log_.bytes_after(*covered) - log_.bytes_after(droppable_);
    if (extra_bytes <= max_catch_up_bytes(config_)) last = *covered;
  }
  if (last == base + batch) next_drop_ = now.mono + between_batches;
  compact_log(last);
}

void Raft::on_bulk_persisted(const core::Now& now, core::WriteSeq seq, Decisions& out) {
  SnapshotWriter::Finished finished =
      snapshot_writer_.on_persisted(config_, seq, machine_, {current_term_, voted_for_}, out.ready);
  if (const auto* saved = std::get_if<SnapshotWriter::Saved>(&finished)) {
    finish_saving(saved->last_included_index);
  } else if (auto* received = std::get_if<SnapshotWriter::Received>(&finished)) {
    install(now, std::move(*received), out);
  }
}

/// The write that holds the entry at `index`.
core::WriteSeq Raft::write_of(Index index) const {
  return std::prev(written_at_.upper_bound(index))->second;
}

void Raft::compact_log(Index index) {
  log_.compact(index);
  membership_.compact(index);
  const auto first_left = written_at_.upper_bound(index + 1);
  if (first_left != written_at_.begin()) {
    written_at_.erase(written_at_.begin(), std::prev(first_left));
  }
}

// ---- The leader, to a follower ------------------------------------------------------------------

/// Each follower gets a snapshot of its own, with one chunk in flight.
void Raft::send_snapshot(core::NodeId to, Decisions& out) {
  Progress& progress = progress_.at(to);
  if (progress.sender() != nullptr || progress.is_paused()) return;
  progress.start_snapshot(SnapshotSender(config_, cut_snapshot(), machine_));
  send_piece(to, out);
}

void Raft::send_piece(core::NodeId to, Decisions& out) {
  SnapshotSender& sender = *progress_.at(to).sender();
  out.ready.messages.push_back({to, core::Lane::bulk, sender.send_chunk(current_term_)});
}

/// A transfer to a silent follower is abandoned, because its scan would save more and more values.
void Raft::probe_transfers(const core::Now& now, Decisions& out) {
  for (auto& [node, progress] : progress_) {
    if (now.mono >= progress.heard_at() + 10 * election_timeout()) progress.stop_snapshot();
    if (progress.sender() == nullptr) continue;
    if (auto probe = progress.sender()->on_heartbeat(config_, current_term_)) {
      out.ready.messages.push_back({node, core::Lane::bulk, std::move(*probe)});
    }
  }
}

void Raft::on_snapshot_received(const core::Now& now, core::NodeId from,
                                const SnapshotReceived& received, Decisions& out) {
  see_term(now, received.term, out);
  Progress* progress = progress_of(now, from, received.term);
  if (progress == nullptr || progress->sender() == nullptr) return;
  const SnapshotSender::Next next = progress->sender()->on_received(config_, received, machine_);
  if (next == SnapshotSender::Next::send_chunk) send_piece(from, out);
  if (next != SnapshotSender::Next::start_over) return;
  progress->stop_snapshot();
  send_snapshot(from, out);
}

// ---- The follower -------------------------------------------------------------------------------

void Raft::on_install_snapshot(const core::Now& now, core::NodeId from,
                               const InstallSnapshot& piece, Decisions& out) {
  see_term(now, piece.term, out);
  if (piece.term < current_term_) return say(from, Stale{current_term_}, out);
  if (role_ == Role::leader) return;
  follow(now, from, out);
  const Index index = piece.last_included_index;
  if (index <= commit_index_) return say(from, Appended{current_term_, index, 0}, out);
  const bool goes_on = index < log_.last_index() && log_.has(index, piece.last_included_term);
  const core::WriteSeq covers =
      goes_on ? core::WriteSeq{write_of(index + 1).value - 1} : journal_.last_write();
  const std::optional<std::uint64_t> next_offset =
      snapshot_writer_.receive(config_, piece, covers, {current_term_, voted_for_}, out.ready);
  if (!next_offset) return;  // Appended says so, when it is on disk
  say(from, SnapshotReceived{current_term_, index, *next_offset}, out);
}

/// It is on disk, and takes the place of the state and of the log (Figure 13, steps 6 to 8), unless
/// the log has brought as much in the meantime.
void Raft::install(const core::Now& now, SnapshotWriter::Received received, Decisions& out) {
  const SnapshotHead& head = received.head;
  const Index last = head.last_included_index;
  if (last > commit_index_) {
    if (log_.has(last, head.last_included_term)) {
      compact_log(last);
    } else {
      log_.restart_behind(last, head.last_included_term);
      written_at_.clear();
      membership_.restart_from(head);
      adopt_members(now, out);
    }
    // This node may have been elected meanwhile, and its scans cannot outlive their state machine.
    for (auto& [node, progress] : progress_) progress.stop_snapshot();
    machine_ = std::move(received.machine);
    sessions_ = std::move(received.sessions);
    commit_index_ = last;
    last_applied_ = last;
    waiting_.abandon_proposals(last, out.ready);
  }
  if (leader_ != core::NodeId{}) say(leader_, Appended{current_term_, last, 0}, out);
}

}  // namespace raft
