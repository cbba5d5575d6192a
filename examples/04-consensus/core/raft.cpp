#include "raft.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/overloaded.hpp"
#include "core/require.hpp"
#include "sound.hpp"

namespace raft {

Raft::Raft(const Config& config, std::uint64_t seed)
    : config_(config),
      prng_(seed),
      machine_(config.machine),
      sessions_(config.max_sessions),
      membership_({config.members, {}, {}}),
      progress_(config),
      waiting_(config) {}

// ---- Inputs -------------------------------------------------------------------------------------

void Raft::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  Decisions out{ready, {}, {}};
  watch_disk(now, input);
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(now, start, out); },
                 [&](const core::Receive<Protocol>& received) {
                   if (!is_sound(received.message)) return;
                   if (received.badge) hear_disk(now, received.from, received.badge->disk);
                   on_receive(now, received.from, received.message, out);
                 },
                 [&](const core::Request<Protocol>& request) { on_request(now, request, out); },
                 [&](const core::Closed& closed) { on_closed(now, closed.session, out); },
                 [&](const core::Persisted& persisted) { on_persisted(now, persisted, out); },
                 [&](const core::Room& room) { on_room(room); },
                 [&](const core::Timeout&) { on_timeout(now, out); },
                 [](const core::Backlog&) {},           // a client gets no more than it asked for
                 [](const core::Loaded<Protocol>&) {},  // it loads nothing
             },
             input);
  settle(now, out);
  drop_saved_entries(now);
  if (snapshot_writer_.is_due(config_, commit_index_, is_left_out())) save_snapshot(out);
}

void Raft::on_start(const core::Now& now, const core::Start<Protocol>& start, Decisions& out) {
  core::require(incarnation_ == 0, "a core starts once");
  disk_ = start.disk;
  // An emptied disk counts from 1 again.
  const std::uint64_t disk = disk_.value_or(core::DiskId{}).value;
  incarnation_ = disk << 32 | start.incarnation;
  // A restored backup repeats an incarnation, and the leader would drop its requests as duplicates.
  const auto last_forward =
      static_cast<std::uint64_t>(std::max<std::int64_t>(now.wall.time_since_epoch().count(), 0));
  waiting_ = WaitingRequests(config_, last_forward);
  recover(start.recovered);
  if (config_.alone && is_founded()) go_on_alone(now, out);
  adopt_members(now, out);
  heard_at_ = now.mono;
  reset_election_timer(now);
}

/// The snapshot, and what the log says behind it.
void Raft::recover(const core::Recovered<Protocol>& recovered) {
  journal_.start(recovered);
  snapshot_writer_ = SnapshotWriter(recovered.last_bulk);
  for (const Record& record : recovered.snapshot) take(record, {});
  commit_index_ = log_.base_index();
  last_applied_ = log_.base_index();
  for (const core::Write<Protocol>& write : recovered.log) {
    for (const Record& record : write.records) take(record, write.seq);
  }
}

void Raft::take(const Record& record, core::WriteSeq written_by) {
  std::visit(core::Overloaded{
                 [&](const TermAndVote& known) {
                   current_term_ = known.current_term;
                   voted_for_ = known.voted_for;
                 },
                 [&](const LogFrom& part) { set_log(part.first, part.entries, written_by); },
                 [&](const SnapshotHead& head) {
                   log_.restart_behind(head.last_included_index, head.last_included_term);
                   membership_.restart_from(head);
                 },
                 [&](const SessionState& state) { sessions_.take(state); },
                 [&](const MachinePart& part) { machine_.take(part.piece); },
             },
             record);
}

void Raft::on_receive(const core::Now& now, core::NodeId from, const Message& message,
                      Decisions& out) {
  std::visit(
      core::Overloaded{
          [&](const RequestVote& request) { on_request_vote(now, from, request, out); },
          [&](const Voted& voted) { on_voted(now, from, voted, out); },
          [&](const AppendEntries& request) { on_append_entries(now, from, request, out); },
          [&](const Appended& appended) { on_appended(now, from, appended, out); },
          [&](const Mismatch& mismatch) { on_mismatch(now, from, mismatch, out); },
          [&](const Stale& stale) { see_term(now, stale.term, out); },
          [&](const RequestPreVote& request) { on_request_pre_vote(now, from, request, out); },
          [&](const PreVoted& voted) { on_pre_voted(now, from, voted, out); },
          [&](const Forward& forward) { on_forward(now, from, forward, out); },
          [&](const Forwarded& forwarded) { on_forwarded(forwarded, out); },
          [&](const InstallSnapshot& piece) { on_install_snapshot(now, from, piece, out); },
          [&](const SnapshotReceived& got) { on_snapshot_received(now, from, got, out); },
          [&](const TimeoutNow& order) { on_timeout_now(now, order, out); },
          [&](const Ping& ping) { on_ping(now, from, ping, out); },
          [&](const NotMember& notice) { on_not_member(notice); },
          [&](const RolledBack& notice) { on_rolled_back(notice); },
      },
      message);
}

void Raft::on_request(const core::Now& now, const core::Request<Protocol>& request,
                      Decisions& out) {
  handle(now, Client{request.session, request.request}, request.command, out);
}

/// What the client asked for is done all the same; only its answers have nowhere to go.
void Raft::on_closed(const core::Now& now, core::SessionId session, Decisions& out) {
  const auto is_its = [&](const Caller& caller) {
    return WaitingRequests::belongs_to(caller, session);
  };
  waiting_.forget_client(session);
  if (transfer_ && transfer_->caller && is_its(*transfer_->caller)) transfer_->caller.reset();
  if (trial_ && is_its(trial_->caller)) end_trial(now, out);
}

void Raft::on_persisted(const core::Now& now, const core::Persisted& persisted, Decisions& out) {
  if (persisted.lane == core::Lane::bulk) return on_bulk_persisted(now, persisted.seq, out);
  journal_.persisted(persisted.seq);
}

void Raft::on_timeout(const core::Now& now, Decisions& out) {
  waiting_.expire(now.mono, out.ready);
  if (role_ == Role::leader) {
    give_up_trial(now, out);
    if (now.mono >= heartbeat_deadline_) send_heartbeats(now, out);
    check_disk(now, out);
    give_up_transfer(now, out);
    check_quorum(now, out);
  } else if (now.mono >= election_deadline_) {
    stand_for_election(now, out);
  }
}

std::optional<core::Instant> Raft::next_timeout() const {
  if (incarnation_ == 0) return {};
  const core::Instant next = role_ == Role::leader ? heartbeat_deadline_ : election_deadline_;
  return std::min(next, waiting_.next_timeout().value_or(next));
}

// ---- The disk before the word -------------------------------------------------------------------

void Raft::say(core::NodeId to, Message message, Decisions& out) {
  out.letters.push_back({to, std::move(message)});
}

void Raft::say_at_once(core::NodeId to, Message message, Decisions& out) {
  out.ready.messages.push_back({to, core::Lane::control, std::move(message)});
}

/// Writes down what the step has decided, and lets go what was waiting and need not wait any
/// longer.
void Raft::settle(const core::Now& now, Decisions& out) {
  write_down(out);
  while (auto letter = journal_.next()) {
    if (letter->to != config_.self) {
      say_at_once(letter->to, std::move(letter->message), out);
      continue;
    }
    on_receive(now, config_.self, letter->message, out);
    write_down(out);
  }
}

void Raft::write_down(Decisions& out) {
  journal_.write(std::exchange(out.records, {}), out.ready);
  for (Letter& letter : std::exchange(out.letters, {})) journal_.hold(std::move(letter));
}

// ---- Quorums ------------------------------------------------------------------------------------

/// A majority; but all of them while there is no cluster yet.
bool Raft::is_quorum(const std::set<core::NodeId>& nodes) const {
  if (is_founded()) return raft::is_quorum(members(), nodes);
  return std::ranges::all_of(members().voters,
                             [&](const core::Peer& voter) { return nodes.contains(voter.id); });
}

Index Raft::match_index(core::NodeId node) const {
  return progress_.contains(node) ? progress_.at(node).match_index() : 0;
}

}  // namespace raft
