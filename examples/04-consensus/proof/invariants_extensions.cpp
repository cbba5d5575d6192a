// Invariants: pre-vote, leadership transfer, and the limits on messages and the log.
#include <algorithm>
#include <utility>

#include "invariants.hpp"
#include "sim/sentences.hpp"

namespace raft {

namespace {

struct Contents {
  std::size_t items = 0;
  std::uint64_t bytes = 0;  // of keys and values
};

Contents contents_of(const Message& message) {
  Contents contents;
  if (const auto* append = std::get_if<AppendEntries>(&message)) {
    contents.items = append->entries.size();
    for (const Entry& entry : append->entries) {
      const auto* change = std::get_if<Change>(&entry.payload);
      if (change != nullptr) contents.bytes += kv::size_of(change->operation);
    }
  } else if (const auto* chunk = std::get_if<InstallSnapshot>(&message)) {
    contents.items = chunk->parts.size();
    for (const SnapshotPart& part : chunk->parts) {
      const auto* stored = std::get_if<MachinePart>(&part);
      if (stored != nullptr) contents.bytes += kv::size_of(stored->piece);
    }
  }
  return contents;
}

}  // namespace

void Invariants::check_pre_votes(const Step& step, Before& before) {
  const Raft& raft = step.raft;
  const auto* reply = step.received<PreVoted>();
  if (reply != nullptr && reply->granted && reply->asked_term.value == before.term.value + 1) {
    before.pre_voters.insert(step.sender());
  }
  if (raft.current_term() == before.term) return;
  std::set<core::NodeId> voters = std::exchange(before.pre_voters, {});
  voters.insert(raft.self());
  const bool is_exempt = !config_.pre_vote || step.received<TimeoutNow>() != nullptr ||
                         std::holds_alternative<core::Start<Protocol>>(step.input);
  if (is_exempt || raft.voted_for() != raft.self() || is_quorum(before.members, voters)) return;
  report(Rule::pre_vote, step,
         "started an election with pre-votes from only " +
             sim::node_list({voters.begin(), voters.end()}));
}

void Invariants::check_message(const Step& step, const Before& before,
                               const core::Send<Protocol>& sent) {
  const Raft& raft = step.raft;
  const Contents contents = contents_of(sent.message);
  const bool has_too_many =
      is_one_of<AppendEntries>(sent.message) && contents.items > config_.max_entries;
  if (has_too_many || (contents.items > 1 && contents.bytes > config_.max_message_bytes)) {
    report(Rule::message_size, step,
           "sent " + std::to_string(contents.items) + " items with " +
               std::to_string(contents.bytes) + " bytes in one message; max_entries is " +
               std::to_string(config_.max_entries) + " and max_message_bytes is " +
               std::to_string(config_.max_message_bytes));
  }
  // A reply that waited for the disk was decided at an earlier time, so it is not checked.
  const auto* reply = std::get_if<PreVoted>(&sent.message);
  if (reply != nullptr && reply->granted && step.received<RequestPreVote>() != nullptr) {
    const bool follows = raft.leader() != core::NodeId{} && step.now < before.lease.votes_from;
    if (follows || raft.role() == Role::leader) {
      report(Rule::pre_vote, step,
             "granted a pre-vote to " + label(sent.to) + " although it knew that " +
                 label(raft.leader()) + " led within the last election timeout");
    }
  }
  // A leader that steps down may prompt any voter.
  const bool transfers = is_one_of<TimeoutNow>(sent.message) && raft.role() == Role::leader;
  if (transfers && raft.members_index() == before.members_index &&
      raft.match_index(sent.to) < before.last_entry.index) {
    report(Rule::leadership_transfer, step,
           "sent TimeoutNow to " + label(sent.to) + " before that node had " +
               index_label(before.last_entry.index));
  }
}

void Invariants::check_transfer(const Step& step, const Before& before) {
  const Raft& raft = step.raft;
  if (const auto* order = step.received<TimeoutNow>()) {
    const bool has_started = raft.current_term() != before.term;
    const auto& voters = raft.members().voters;
    const auto self = std::ranges::find(voters, raft.self(), &core::Peer::id);
    const bool may_lead = before.role == Role::follower && self != voters.end() &&
                          self->disk == raft.disk() && !raft.is_rolled_back();
    if (order->term == before.term ? may_lead && !has_started : has_started) {
      report(Rule::leadership_transfer, step,
             (has_started ? "obeyed a TimeoutNow from " : "ignored a TimeoutNow from ") +
                 label(order->term));
    }
  }
  if (raft.successor() == core::NodeId{} || before.lease.released == raft.current_term()) return;
  if (raft.match_index(raft.successor()) < raft.log().last_index()) return;
  report(Rule::leadership_transfer, step,
         "did not send TimeoutNow when " + label(raft.successor()) + " had its whole log");
}

/// Only a node's own snapshots: one that it receives advances when its leader sends more.
void Invariants::check_compaction(const Step& step, Before& before) {
  const Raft& raft = step.raft;
  const Bulk previous = before.bulk;
  Bulk& bulk = before.bulk;
  for (const auto& write : step.ready.writes) {
    if (write.lane != core::Lane::bulk || write.seq <= bulk.seq) continue;
    bulk.seq = write.seq;
    bulk.is_commit = write.kind == core::WriteKind::commit;
    bulk.is_idle = false;
    for (const Record& record : write.records) {
      constexpr std::uint64_t max_overhead = 128;
      const auto* stored = std::get_if<MachinePart>(&record);
      bulk.bytes += max_overhead + (stored == nullptr ? 0 : kv::size_of(stored->piece));
    }
    if (write.kind != core::WriteKind::begin) continue;
    bulk.bytes = 0;
    bulk.snapshot = step.received<InstallSnapshot>() == nullptr ? raft.last_applied() : 0;
  }
  const auto* room = std::get_if<core::Room>(&step.input);
  const bool is_retry = room != nullptr && room->retry && room->retry->last_write == bulk.seq;
  if (is_retry && room->retry->abandoned && room->retry->urgent && bulk.snapshot > 0) {
    report(Rule::log_compaction, step, "did not retry a snapshot that found no space");
  }
  const auto* persisted = std::get_if<core::Persisted>(&step.input);
  if (persisted == nullptr || persisted->lane != core::Lane::bulk) return;
  if (bulk.is_commit && persisted->seq == bulk.seq) bulk.is_idle = true;
  if (previous.snapshot == 0 || persisted->seq != previous.seq) return;
  const std::string snapshot = "its snapshot up to " + index_label(previous.snapshot);
  if (!previous.is_commit && bulk.seq == previous.seq) {
    report(Rule::log_compaction, step, "stopped writing " + snapshot + " before committing it");
  }
  if (previous.is_commit) before.saved_index = previous.snapshot;
}

/// Only a leader that has sent a snapshot may keep more than keep_entries, and only up to a limit.
void Invariants::check_kept_entries(const Step& step, Before& before) {
  const Raft& raft = step.raft;
  for (const auto& sent : step.ready.messages) {
    const auto* chunk = std::get_if<InstallSnapshot>(&sent.message);
    if (chunk != nullptr) before.sent_snapshot_in = chunk->term;
  }
  const Index first = raft.log().base_index() + 1;
  std::uint64_t extra_bytes = 0;
  for (Index index = first; index + config_.keep_entries <= before.saved_index; ++index) {
    extra_bytes += size_of(raft.log().at(index));
  }
  const bool may_keep =
      raft.role() == Role::leader && before.sent_snapshot_in == raft.current_term();
  if (extra_bytes <= (may_keep ? max_catch_up_bytes(config_) : 0)) return;
  report(Rule::log_compaction, step,
         "saved its snapshot up to " + index_label(before.saved_index) + ", but still keeps " +
             index_label(first) + "; keep_entries is " + std::to_string(config_.keep_entries));
}

void Invariants::check_log_growth(const Step& step, Before& before) {
  const Raft& raft = step.raft;
  Bulk& bulk = before.bulk;
  const Index first = std::max(before.commit_index, raft.log().base_index()) + 1;
  for (Index index = first; index <= raft.commit_index(); ++index) {
    bulk.applied_bytes += size_of(raft.log().at(index));
  }
  if (!bulk.is_idle) bulk.applied_bytes = 0;
  if (bulk.applied_bytes <= config_.snapshot_bytes + bulk.bytes) return;
  report(Rule::log_compaction, step,
         "applied " + std::to_string(bulk.applied_bytes) +
             " bytes of entries without beginning a snapshot; snapshot_bytes is " +
             std::to_string(config_.snapshot_bytes));
}

}  // namespace raft
