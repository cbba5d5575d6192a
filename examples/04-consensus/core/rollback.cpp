// A follower whose disk was rolled back, usually by restoring a backup.
//
// Raft assumes that a node never loses an entry it has acknowledged. The leader that received the
// acknowledgment can detect the loss and replicate the entries again. Until they arrive, the
// follower votes as if it still had them. If no such leader is running, the loss goes undetected,
// which is why a single node should be replaced instead of restored.
#include <algorithm>
#include <utility>

#include "raft.hpp"

namespace raft {

void Raft::detect_rollback(const core::Now& now, core::NodeId from, const Mismatch& mismatch,
                           Decisions& out) {
  const Progress& progress = progress_.at(from);
  if (!progress.has_lost_entries(mismatch)) return;
  const Index lost = std::max(progress.match_index(), log_.base_index());
  say_at_once(from, RolledBack{log_.term_at(lost), lost}, out);
  begin_progress(now, from);
  seen_.erase(from);  // its incarnation was rolled back, too
}

void Raft::on_rolled_back(const RolledBack& notice) {
  if (covers_lost_entries(notice.index, notice.term)) rollback_ = notice;
}

/// The election restriction (section 5.4.1), applied to the log from before the rollback.
bool Raft::covers_lost_entries(Index last_index, Term last_term) const {
  return std::pair(last_term, last_index) >= std::pair(rollback_.term, rollback_.index);
}

bool Raft::is_rolled_back() const {
  return !covers_lost_entries(log_.last_index(), log_.last_term());
}

}  // namespace raft
