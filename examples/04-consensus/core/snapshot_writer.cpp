#include "snapshot_writer.hpp"

#include <utility>

#include "core/overloaded.hpp"

namespace raft {

namespace {

void add_part(SnapshotWriter::Received& state, const SnapshotPart& part) {
  std::visit(core::Overloaded{
                 [&](const SnapshotHead& head) { state.head = head; },
                 [&](const SessionState& session) { state.sessions.take(session); },
                 [&](const MachinePart& of_machine) { state.machine.take(of_machine.piece); },
             },
             part);
}

}  // namespace

/// A snapshot is due when the log has grown by more than the last snapshot's size, which bounds
/// both the rewritten bytes and the disk. The leader stops sending a snapshot that the log has
/// overtaken, or whose receiver has left the cluster, so such a snapshot is not in progress.
bool SnapshotWriter::is_due(const Config& config, Index commit_index, bool is_left_out) const {
  const auto* receiving = std::get_if<Receiving>(&state_);
  const bool is_abandoned =
      receiving != nullptr &&
      (is_left_out || receiving->state.head.last_included_index <= commit_index);
  if (!std::holds_alternative<Idle>(state_) && !is_abandoned) return false;
  return log_growth_.is_snapshot_due(config.snapshot_bytes + saved_bytes_);
}

void SnapshotWriter::before_apply(const Machine& machine, const Operation& operation) {
  auto* saving = std::get_if<Saving>(&state_);
  if (saving != nullptr) saving->snapshot.scan.before_apply(machine, operation);
}

/// If a received snapshot was abandoned, the leader's next chunk or probe restarts the transfer.
void SnapshotWriter::on_room(const core::Room& room) {
  if (log_growth_.on_room(room, last_write_)) state_ = Idle{};
}

void SnapshotWriter::begin_saving(Snapshot snapshot, core::WriteSeq covers, Ready& ready) {
  begin(Saving{std::move(snapshot), covers}, ready);
  log_growth_.begin_snapshot();
}

std::optional<std::uint64_t> SnapshotWriter::receive(const Config& config,
                                                     const InstallSnapshot& chunk,
                                                     core::WriteSeq covers, const TermAndVote& vote,
                                                     Ready& ready) {
  if (std::holds_alternative<CommittingReceived>(state_)) return {};
  const auto* current = std::get_if<Receiving>(&state_);
  const bool is_known = current != nullptr && current->term == chunk.term &&
                        current->state.head.last_included_index == chunk.last_included_index;
  if (!is_known) {
    if (chunk.offset > 0) return 0;
    const SnapshotHead head{chunk.last_included_index, chunk.last_included_term, {}, 0};
    begin(Receiving{chunk.term, {head, Machine(config.machine), Sessions(config.max_sessions)}},
          ready);
  }
  auto& receiving = std::get<Receiving>(state_);
  if (receiving.next_offset != chunk.offset) return receiving.next_offset;
  for (const SnapshotPart& part : chunk.parts) add_part(receiving.state, part);
  receiving.next_offset += chunk.parts.size();
  receiving.bytes += write_chunk(chunk.parts, ready);
  if (!chunk.done) return receiving.next_offset;
  write_commit(covers, vote, ready);
  state_ = CommittingReceived{std::move(receiving)};
  return {};
}

SnapshotWriter::Finished SnapshotWriter::on_persisted(const Config& config, core::WriteSeq seq,
                                                      const Machine& machine,
                                                      const TermAndVote& vote, Ready& ready) {
  if (seq != last_write_) return {};
  Finished finished;
  if (auto* saving = std::get_if<Saving>(&state_)) {
    const auto parts = next_chunk(saving->snapshot, machine, config.max_message_bytes);
    if (parts.empty()) {
      write_commit(saving->covers, vote, ready);
      state_ = CommittingOwn{std::move(*saving)};
    } else {
      saving->bytes += write_chunk(parts, ready);
    }
  } else if (const auto* own = std::get_if<CommittingOwn>(&state_)) {
    finished = Saved{own->chunks.snapshot.last_included_index};
    saved_bytes_ = own->chunks.bytes;
    log_growth_.finish_snapshot();
    state_ = Idle{};
  } else if (auto* received = std::get_if<CommittingReceived>(&state_)) {
    finished = std::move(received->chunks.state);
    saved_bytes_ = received->chunks.bytes;
    log_growth_ = {};
    state_ = Idle{};
  }
  return finished;
}

/// Every snapshot begins here, and displaces any unfinished snapshot.
void SnapshotWriter::begin(State state, Ready& ready) {
  log_growth_.abandon_snapshot();
  state_ = std::move(state);
  write(core::WriteKind::begin, {}, ready);
}

/// Returns the approximate size of the chunk.
std::uint64_t SnapshotWriter::write_chunk(const std::vector<SnapshotPart>& parts, Ready& ready) {
  std::vector<Record> records;
  std::uint64_t bytes = 0;
  for (const SnapshotPart& part : parts) {
    records.push_back(std::visit([](const auto& piece) { return Record(piece); }, part));
    bytes += size_of(part);
  }
  write(core::WriteKind::chunk, std::move(records), ready);
  return bytes;
}

/// The term and the vote may be in the part of the log that the snapshot replaces.
void SnapshotWriter::write_commit(core::WriteSeq covers, const TermAndVote& vote, Ready& ready) {
  write(core::WriteKind::chunk, {vote}, ready);
  write(core::WriteKind::commit, {}, ready, covers);
}

void SnapshotWriter::write(core::WriteKind kind, std::vector<Record> records, Ready& ready,
                           core::WriteSeq covers) {
  ++last_write_.value;
  ready.writes.push_back({core::Lane::bulk, last_write_, kind, covers, std::move(records)});
}

}  // namespace raft
