// A new voter must have the log before it counts: section 4.2.1 of the dissertation.
//
// Otherwise a majority might need it at once, and nothing would be committed until it caught up,
// which is never if nobody is at that address. So a leader that is asked for a new voter sends it
// the log first, as to a learner, and writes nothing down. Only when the newcomer has it, the
// members change. If it does not in time, they do not.
//
// While it catches up the log grows. So that goes in rounds, each up to where the log ended when it
// began; one that is shorter than a time-out is short enough to be the last.
#include <algorithm>
#include <chrono>

#include "raft.hpp"

namespace raft {

std::vector<core::NodeId> Raft::newcomers() const {
  std::vector<core::NodeId> ids;
  if (!trial_) return ids;
  for (const core::Peer& newcomer : trial_->newcomers) ids.push_back(newcomer.id);
  return ids;
}

void Raft::begin_trial(const core::Now& now, const Caller& caller, const ChangeMembers& change,
                       std::vector<core::Peer> newcomers, Decisions& out) {
  const core::Duration patience = std::chrono::milliseconds(config_.request_timeout_ms / 2);
  trial_ =
      Trial{caller, change, std::move(newcomers), now.mono + patience, log_.last_index(), now.mono};
  adopt_members(now, out);
  for (const core::Peer& newcomer : trial_->newcomers) send_entries(newcomer.id, out);
  see_newcomers(now, out);
}

void Raft::see_newcomers(const core::Now& now, Decisions& out) {
  if (!trial_) return;
  const auto has_it = [&](const core::Peer& newcomer) {
    return match_index(newcomer.id) >= trial_->goal;
  };
  if (!std::ranges::all_of(trial_->newcomers, has_it)) return;
  const core::Duration short_enough = std::chrono::milliseconds(config_.election_timeout_ms);
  if (now.mono - trial_->round_began > short_enough) {
    trial_->goal = log_.last_index();
    trial_->round_began = now.mono;
    return;
  }
  if (transfer_) {  // no entry may be appended now
    answer(trial_->caller, Refused{Refusal::no_leader}, out);
    return end_trial(now, out);
  }
  const Trial passed = *std::exchange(trial_, {});
  const auto next = changed(members(), passed.change.changes, config_.max_members);
  propose(now, passed.caller, with_disks(*next), out);
}

void Raft::give_up_trial(const core::Now& now, Decisions& out) {
  if (!trial_ || now.mono < trial_->until) return;
  answer(trial_->caller, Refused{Refusal::not_caught_up}, out);
  end_trial(now, out);
}

/// The members are as they were.
void Raft::end_trial(const core::Now& now, Decisions& out) {
  if (std::exchange(trial_, {})) adopt_members(now, out);
}

}  // namespace raft
