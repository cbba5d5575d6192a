// Anti-entropy: how nodes find out what they lack. Heartbeats carry a fingerprint of all keys and
// versions. If it differs, a node scans the other one: it lists its versions of a chunk of keys,
// receives the entries that are newer there, and immediately requests the next chunk.
#include <algorithm>
#include <chrono>
#include <utility>

#include "store.hpp"

namespace store {

bool Store::has_same_copies(core::NodeId node) const {
  const auto found = neighbours_.find(node);
  return node == config_.self ||
         (found != neighbours_.end() && found->second.said.copies == fingerprint_);
}

/// A node that keeps changing while a majority agrees is probably catching up. The majority has
/// every write that a quorum acknowledged, so a scan can wait, and would only crowd a slow link.
bool Store::is_catching_up(const Neighbour& neighbour) const {
  const auto equal = std::ranges::count_if(config_.members, [&](const core::Peer& member) {
    return hears(member.id) && has_same_copies(member.id);
  });
  return static_cast<std::uint64_t>(equal) >= majority() &&
         now_ < neighbour.changed_at + std::chrono::milliseconds(config_.silence_ms);
}

/// One scan runs at a time, so that an empty disk receives each entry once. While clients write,
/// fingerprints nearly always differ, so every chunk postpones the next scan by a heartbeat. A
/// difference from an idle node is real, and is examined without that delay.
void Store::start_scan(core::NodeId node, bool is_idle, Ready& ready) {
  if (scan_ && scan_->deadline && now_ >= *scan_->deadline) {
    neighbours_[scan_->node].compare_at = now_;  // an interrupted scan resumes soon
    end_scan();
    // The peer that has been due the longest is next, or two that never reply could take turns.
    core::Instant earliest = now_;
    for (const auto& [peer, state] : neighbours_) {
      if (!hears(peer) || has_same_copies(peer) || state.compare_at >= earliest) continue;
      earliest = state.compare_at;
      node = peer;
    }
  }
  Neighbour& neighbour = neighbours_[node];
  if (has_same_copies(node)) return neighbour.compared_to.clear();
  const bool has_news = is_idle && neighbour.said.copies != neighbour.scanned_copies;
  if (scan_ || !hears(node) || (now_ < neighbour.compare_at && !has_news)) return;
  if (is_catching_up(neighbour)) return;
  neighbour.scanned_copies = neighbour.said.copies;
  neighbour.compare_at = now_;
  scan_ = Scan{node, {}, {}};
  continue_scan(ready);
}

/// Requests the next chunk once the previous one has arrived and the disk has kept up.
void Store::continue_scan(Ready& ready) {
  if (!scan_ || scan_->deadline || unsaved_bytes_ >= config_.max_piece_bytes) return;
  if (!room_ || has_same_copies(scan_->node)) return end_scan();
  Neighbour& neighbour = neighbours_[scan_->node];
  Compare list{neighbour.compared_to, {}, {}, CompareStep::request};
  auto own = copies_.upper_bound(list.after);
  for (; own != copies_.end() && list.versions.size() < config_.max_piece_keys; ++own) {
    list.versions.push_back({own->first, own->second.version});
  }
  if (own != copies_.end()) list.until = list.versions.back().key;
  neighbour.compared_to = list.until.value_or("");  // where to resume if no reply comes
  neighbour.compare_at += std::chrono::milliseconds(config_.heartbeat_ms);
  scan_->after = list.after;
  scan_->deadline = now_ + std::chrono::milliseconds(config_.silence_ms);
  tell(scan_->node, std::move(list), ready);
}

/// On a slow link, a chunk takes longer than its timeout. While its entries still arrive, a second
/// request would only queue copies behind them.
void Store::extend_scan(core::NodeId from) {
  if (!scan_ || scan_->node != from || !scan_->deadline) return;
  scan_->deadline = now_ + std::chrono::milliseconds(config_.silence_ms);
}

/// Leaves a gap in which another node gets its turn.
void Store::end_scan() {
  core::Instant& next = neighbours_[scan_->node].compare_at;
  next = std::max(next, now_ + std::chrono::milliseconds(config_.heartbeat_ms));
  scan_.reset();
}

void Store::on_compare(core::NodeId from, const Compare& compare, Ready& ready) {
  if (compare.step == CompareStep::done) return on_chunk_done(from, compare, ready);
  Compare done{compare.after, compare.until, {}, CompareStep::done};
  std::uint64_t keys = 0;
  std::uint64_t bytes = 0;
  auto theirs = compare.versions.begin();
  for (auto own = copies_.upper_bound(compare.after); own != copies_.end(); ++own) {
    const auto& [key, entry] = *own;
    if (done.until && key > *done.until) break;
    while (theirs != compare.versions.end() && theirs->key < key) ++theirs;
    const bool is_listed = theirs != compare.versions.end() && theirs->key == key;
    if (is_listed && theirs->version >= entry.version) continue;
    tell(from, Repair{0, entry}, ready);  // nobody waits for the answer
    bytes += size_of(entry);
    if (++keys >= config_.max_piece_keys || bytes >= config_.max_piece_bytes) done.until = key;
  }
  if (compare.step) tell(from, std::move(done), ready);
}

void Store::on_chunk_done(core::NodeId from, const Compare& done, Ready& ready) {
  if (!scan_ || scan_->node != from || scan_->after != done.after) return;  // late, or a duplicate
  neighbours_[from].compared_to = done.until.value_or("");
  if (!done.until) return end_scan();
  scan_->deadline.reset();
  continue_scan(ready);
}

}  // namespace store
