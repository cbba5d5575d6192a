// Log replication: sections 5.3 and 5.4.2 of the paper.
#include <algorithm>
#include <chrono>

#include "core/overloaded.hpp"
#include "core/require.hpp"
#include "raft.hpp"

namespace raft {

std::uint64_t size_of(const Entry& entry) {
  constexpr std::uint64_t about = 32;  // what surrounds it
  const Change* change = std::get_if<Change>(&entry.payload);
  return about + (change == nullptr ? 0 : size_of(change->operation));
}

namespace {

bool is_about_members(const Entry& entry) { return std::holds_alternative<Members>(entry.payload); }

}  // namespace

// ---- Followers ----------------------------------------------------------------------------------

void Raft::on_append_entries(const core::Now& now, core::NodeId from, const AppendEntries& request,
                             Decisions& out) {
  see_term(now, request.term, out);
  if (request.term < current_term_) return say(from, Stale{current_term_}, out);
  if (role_ == Role::leader || contradicts_committed(request)) return;
  follow(now, from, out);
  report_disk(now, request, out);
  if (!log_.has(request.prev_log_index, request.prev_log_term)) {
    const Index hint = log_.last_not_above(request.prev_log_index, request.prev_log_term);
    const Term hint_term = log_.term_at(hint);
    return say(
        from, Mismatch{current_term_, request.prev_log_index, hint, hint_term, request.round}, out);
  }
  store(now, request.prev_log_index, request.entries, out);
  // What lies behind the entries of this message may be another leader's.
  const Index match_index = request.prev_log_index + request.entries.size();
  commit(std::min(request.leader_commit, match_index), out);
  say(from, Appended{current_term_, match_index, request.round}, out);
}

/// A term has one leader, and every leader has what was committed. So does not speak who says
/// otherwise: nothing of it is taken.
bool Raft::contradicts_committed(const AppendEntries& request) const {
  Index index = request.prev_log_index;
  const bool fits = index <= commit_index_ ? log_.has(index, request.prev_log_term)
                                           : request.prev_log_term >= log_.term_at(commit_index_);
  if (!fits) return true;
  return std::ranges::any_of(request.entries, [&](const Entry& entry) {
    ++index;
    return index <= commit_index_ && !log_.has(index, entry.term);
  });
}

/// Whoever sends entries in this term is its leader.
void Raft::follow(const core::Now& now, core::NodeId leader, Decisions& out) {
  become_follower(now, out);
  leader_ = leader;
  heard_at_ = now.mono;
  reset_election_timer(now);
}

/// The entries are often there already, from a message that came twice: then nothing may be cut off
/// behind them. An entry of another term is not the leader's, and neither is what follows it.
void Raft::store(const core::Now& now, Index prev_log_index, std::span<const Entry> entries,
                 Decisions& out) {
  Index index = prev_log_index + 1;
  while (!entries.empty() && log_.has(index, entries.front().term)) {
    entries = entries.subspan(1);
    ++index;
  }
  if (entries.empty()) return;
  core::require(index > commit_index_, "committed entries are never overwritten");
  const bool changes_members =
      membership_.index() >= index || std::ranges::any_of(entries, is_about_members);
  set_log(index, entries, {journal_.last_write().value + 1});
  if (changes_members) adopt_members(now, out);
  out.records.push_back(LogFrom{index, {entries.begin(), entries.end()}});
}

/// From `first` on the log is this, and that write holds it. What a snapshot stands for is left
/// out.
void Raft::set_log(Index first, std::span<const Entry> entries, core::WriteSeq written_by) {
  const Index base = log_.base_index();
  if (first <= base) {
    entries = entries.subspan(std::min<std::size_t>(entries.size(), base + 1 - first));
    if (entries.empty()) return;
    first = base + 1;
  }
  log_.truncate(first);
  membership_.truncate(first);
  written_at_.erase(written_at_.lower_bound(first), written_at_.end());
  written_at_[first] = written_by;
  for (const Entry& entry : entries) {
    log_.append(entry);
    const Members* members = std::get_if<Members>(&entry.payload);
    if (members != nullptr) membership_.add(log_.last_index(), *members);
  }
}

// ---- The leader ---------------------------------------------------------------------------------

void Raft::append(const core::Now& now, Payload payload, Decisions& out) {
  const Entry entry{current_term_, std::move(payload)};
  store(now, log_.last_index(), {&entry, 1}, out);
  say(config_.self, Appended{current_term_, log_.last_index(), round_}, out);
}

void Raft::send_heartbeats(const core::Now& now, Decisions& out) {
  heartbeat_deadline_ = now.mono + std::chrono::milliseconds(config_.heartbeat_ms);
  probe_transfers(now, out);
  notify_removed(now, out);
  complete_founding(now, out);
  begin_round(now, out);
}

/// A node that needs a snapshot gets it when it next replies. If it is down, a snapshot taken now
/// would be stale by the time it returns.
void Raft::send_to_all(Decisions& out) {
  for (const auto& [node, progress] : progress_) {
    if (node != config_.self && progress.next_index() > log_.base_index()) send_entries(node, out);
  }
}

void Raft::begin_progress(const core::Now& now, core::NodeId node) {
  progress_.restart(node, log_.last_index() + 1, now.mono);
}

/// As many messages as may be on their way, without waiting for the answers. While they are,
/// entries gather for the next.
void Raft::send_entries(core::NodeId to, Decisions& out) {
  Progress& progress = progress_.at(to);
  if (progress.next_index() <= log_.base_index()) return send_snapshot(to, out);
  while (progress.may_send(config_.max_in_flight)) {
    std::vector<Entry> entries = next_batch(progress.next_index());
    if (entries.empty()) return;
    const Index prev_log_index = progress.next_index() - 1;
    progress.record_sent(entries.size());
    send(to, prev_log_index, std::move(entries), out);
  }
}

void Raft::send(core::NodeId to, Index prev_log_index, std::vector<Entry> entries, Decisions& out) {
  // To one that waits for a snapshot: behind nothing, which every log has.
  if (prev_log_index < log_.base_index()) prev_log_index = 0;
  say_at_once(to,
              AppendEntries{current_term_, prev_log_index,
                            prev_log_index == 0 ? Term{} : log_.term_at(prev_log_index),
                            std::move(entries), commit_index_, round_},
              out);
}

std::vector<Entry> Raft::next_batch(Index first) const {
  const Index end = std::min(log_.last_index() + 1, first + config_.max_entries);
  std::vector<Entry> entries;
  entries.reserve(static_cast<std::size_t>(end - first));
  std::uint64_t bytes = 0;
  for (Index index = first; index < end; ++index) {
    bytes += size_of(log_.at(index));
    if (index > first && bytes > config_.max_message_bytes) break;
    entries.push_back(log_.at(index));
  }
  return entries;
}

/// What is known of a node, when this one leads in `term`.
Progress* Raft::progress_of(const core::Now& now, core::NodeId node, Term term) {
  if (role_ != Role::leader || term != current_term_) return nullptr;
  if (!progress_.contains(node)) return nullptr;
  Progress& progress = progress_.at(node);
  progress.hear(now.mono);
  return &progress;
}

void Raft::on_appended(const core::Now& now, core::NodeId from, const Appended& appended,
                       Decisions& out) {
  see_term(now, appended.term, out);
  Progress* progress = progress_of(now, from, appended.term);
  if (progress == nullptr) return;
  if (appended.match_index > log_.last_index() || appended.round > round_) return;
  progress->acknowledge(appended, round_, commit_index_);
  progress->set_paused(should_pause(now, *progress));
  advance_commit(now, out);
  if (role_ != Role::leader) return;  // its last deed was to commit that it is no member
  serve_reads(now, out);
  hand_over(out);
  see_newcomers(now, out);
  const bool is_member = progress_.contains(from);  // still
  if (is_member && from != config_.self) send_entries(from, out);
}

/// The log is not the leader's at that place, or a message before it was lost. One message without
/// entries finds out whether it is at the place of the hint; more are sent when that is known.
void Raft::on_mismatch(const core::Now& now, core::NodeId from, const Mismatch& mismatch,
                       Decisions& out) {
  see_term(now, mismatch.term, out);
  Progress* progress = progress_of(now, from, mismatch.term);
  if (progress == nullptr || mismatch.round > round_) return;
  detect_rollback(now, from, mismatch, out);
  progress->confirm_round(mismatch.round);
  serve_reads(now, out);
  // An answer to a message of long ago tells nothing new.
  if (!progress->back_up(mismatch, log_)) return;
  if (progress->next_index() <= log_.base_index()) return send_snapshot(from, out);
  send(from, progress->next_index() - 1, {}, out);
}

// ---- What is committed --------------------------------------------------------------------------

/// An entry of an older term may be overwritten although most nodes have it (Figure 8). One of this
/// term, on most disks, can not; and all that stands before it is committed with it.
void Raft::advance_commit(const core::Now& now, Decisions& out) {
  const Index reached = progress_.reached_by_quorum(members(), &Progress::match_index);
  if (reached <= commit_index_ || log_.term_at(reached) != current_term_) return;
  commit(reached, out);
  complete_change(now, out);
}

void Raft::commit(Index index, Decisions& out) {
  commit_index_ = std::max(commit_index_, index);
  apply_committed(out);
}

void Raft::apply_committed(Decisions& out) {
  while (last_applied_ < commit_index_) {
    const Entry& entry = log_.at(++last_applied_);
    snapshot_writer_.count_applied(size_of(entry));
    const Result result = apply(last_applied_, entry.payload);
    waiting_.answer_proposals(last_applied_, entry.term, result, out.ready);
  }
}

Result Raft::apply(Index index, const Payload& payload) {
  return std::visit(
      core::Overloaded{
          [](const Nothing&) { return Result(Done{}); },
          [](const Members&) { return Result(Done{}); },
          [&](const Change& change) {
            preserve_snapshots(change.operation);
            if (change.once) {
              return apply_once(index, change.operation, *change.once);
            }
            return Result(Executed{machine_.apply(change.operation)});
          },
          [&](const OpenSession&) { return Result(SessionOpened{sessions_.open(index)}); },
      },
      payload);
}

}  // namespace raft
