// The fingerprint of a node's whole state.
#include "core/digest.hpp"
#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "raft.hpp"
#include "wire/wire.hpp"

namespace raft {

namespace {

void add(core::Digest& digest, const ForwardId& id) { digest.add(id.incarnation).add(id.number); }

void add(core::Digest& digest, const Log& log) {
  digest.add(log.base_index()).add(log.term_at(log.base_index()));
  for (Index index = log.base_index() + 1; index <= log.last_index(); ++index) {
    digest.add(wire::encode(log.at(index)));
  }
}

void add(core::Digest& digest, const Sessions& sessions) {
  for (const auto& [session, state] : sessions.all()) digest.add(wire::encode(state));
}

void add(core::Digest& digest, const WaitingRequests::Caller& caller) {
  digest.add(std::uint64_t{caller.index()});
  if (const auto* client = std::get_if<WaitingRequests::Client>(&caller)) {
    digest.add(client->session).add(client->request);
  } else {
    const auto& forwarder = std::get<WaitingRequests::Forwarder>(caller);
    digest.add(forwarder.node);
    add(digest, forwarder.id);
  }
}

}  // namespace

void SnapshotSender::add_to(core::Digest& digest) const {
  digest.add(last_included_index()).add(offset_);
  digest.add(std::uint64_t{heartbeats_}).add(std::uint64_t{state_ == State::probe_sent});
}

void Progress::add_to(core::Digest& digest) const {
  digest.add(next_index_).add(match_index_).add(round_);
  digest.add(std::uint64_t{flow_ == Flow::probing}).add(heard_at_);
  digest.add(match_round_).add(full_until_round_).add(std::uint64_t{is_paused()});
  for (const Index last : in_flight_) digest.add(last);
  if (sender_) sender_->add_to(digest);
  if (snapshot_index_) digest.add(*snapshot_index_);
}

void SnapshotWriter::add_totals_to(core::Digest& digest) const {
  log_growth_.add_to(digest.add(last_write_).add(saved_bytes_));
}

void SnapshotWriter::add_state_to(core::Digest& digest) const {
  const auto add_saving = [&](const Saving& saving, core::WriteSeq commit) {
    digest.add(saving.snapshot.last_included_index).add(saving.covers);
    digest.add(saving.bytes).add(commit);
  };
  const auto add_receiving = [&](const Receiving& receiving, core::WriteSeq commit) {
    digest.add(receiving.term).add(wire::encode(receiving.state.head)).add(receiving.next_offset);
    digest.add(receiving.bytes).add(commit);
    receiving.state.machine.add_to(digest);
    add(digest, receiving.state.sessions);
  };
  std::visit(core::Overloaded{
                 [](const Idle&) {},
                 [&](const Saving& saving) { add_saving(saving, {}); },
                 [&](const CommittingOwn& own) { add_saving(own.chunks, last_write_); },
                 [&](const Receiving& receiving) { add_receiving(receiving, {}); },
                 [&](const CommittingReceived& sent) { add_receiving(sent.chunks, last_write_); },
             },
             state_);
}

void WaitingRequests::add_to(core::Digest& digest) const {
  for (const Read& read : reads_) {
    add(digest, read.caller);
    digest.add(wire::encode(read.query)).add(read.read_index);
    digest.add(read.round.value_or(0)).add(read.deadline);
  }
  for (const auto& [place, proposal] : proposals_) {
    digest.add(place.first).add(place.second).add(proposal.deadline);
    add(digest, proposal.caller);
  }
  for (const auto& [number, forward] : forwards_) {
    digest.add(number).add(forward.deadline);
    digest.add(std::uint64_t{forward.kind != Forwarding::Kind::read});
    digest.add(std::uint64_t{forward.kind == Forwarding::Kind::leadership_transfer});
    add(digest, Caller(forward.client));
  }
  digest.add(last_forward_).add(next_timeout_.value_or(core::Instant()));
}

std::uint64_t Raft::digest() const {
  core::Digest digest;
  digest.add(prng_.state()).add(incarnation_).add(current_term_).add(voted_for_);
  add(digest, log_);
  digest.add(commit_index_).add(last_applied_);
  machine_.add_to(digest);
  add(digest, sessions_);
  digest.add(membership_.index()).add(wire::encode(membership_.now()));
  digest.add(std::uint64_t{static_cast<std::uint8_t>(role_)}).add(leader_);
  digest.add(role_ == Role::leader ? heartbeat_deadline_ : election_deadline_);
  for (const core::NodeId vote : votes_) digest.add(vote);
  digest.add(heard_at_).add(std::uint64_t{pre_votes_.size()});
  for (const core::NodeId vote : pre_votes_) digest.add(vote);
  digest.add(disk_.value_or(core::DiskId{}));
  for (const auto& [node, disk] : disks_) digest.add(node).add(disk);
  for (const auto& [node, progress] : progress_) progress.add_to(digest.add(node));
  for (const auto& [node, seen] : seen_) {
    digest.add(node);
    for (const ForwardId& id : seen) add(digest, id);
  }
  for (const auto& [node, since] : removed_at_) digest.add(node).add(since);
  if (removal_) digest.add(removal_->term).add(removal_->index);
  digest.add(rollback_.term).add(rollback_.index);
  if (journal_.last_persisted() < journal_.last_write()) digest.add(synced_at_);
  digest.add(term_start_).add(round_);
  digest.add(lease_round_).add(lease_asked_at_).add(lease_until_).add(std::uint64_t{lease_lost_});
  if (transfer_) {
    digest.add(transfer_->to).add(transfer_->until).add(std::uint64_t{transfer_->told});
    if (transfer_->caller) add(digest, *transfer_->caller);
  }
  if (trial_) {
    add(digest, trial_->caller);
    digest.add(wire::encode(trial_->change)).add(trial_->until).add(trial_->goal);
    digest.add(trial_->round_began);
  }
  waiting_.add_to(digest);
  digest.add(std::uint64_t{room_}).add(journal_.last_write()).add(journal_.last_persisted());
  for (const auto& [after, letter] : journal_.held()) {
    digest.add(after).add(letter.to).add(wire::encode(letter.message));
  }
  for (const auto& [index, write] : written_at_) digest.add(index).add(write);
  snapshot_writer_.add_totals_to(digest);
  if (droppable_ > log_.base_index()) digest.add(droppable_).add(next_drop_);
  snapshot_writer_.add_state_to(digest);
  return digest.value();
}

}  // namespace raft
