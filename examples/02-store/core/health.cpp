// How a node detects that it cannot rely on its disk. It reports the fault in its heartbeats, and a
// healthy node takes over as leader (election.cpp).
#include <algorithm>
#include <chrono>
#include <limits>

#include "store.hpp"

namespace store {

namespace {

/// Marks a rolled-back disk: no real position can follow this one.
constexpr Position banned{.incarnation = std::numeric_limits<std::uint64_t>::max()};

/// Whether a disk can get from `earlier` to `later` without losing anything.
bool can_follow(const Position& later, const Position& earlier) {
  if (later.incarnation > earlier.incarnation) return later.recovered >= earlier.acknowledged;
  return later.incarnation == earlier.incarnation && later.run == earlier.run &&
         later.acknowledged >= earlier.acknowledged;
}

}  // namespace

// ---- Full or stalled ----------------------------------------------------------------------------

/// A disk counts as stalled until it completes a write in time, so an idle one is given a write.
void Store::check_disk(Ready& ready) {
  if (is_write_overdue()) is_stalled_ = true;
  std::optional<DiskFault> fault;
  if (is_stalled_) fault = DiskFault::stalled;
  if (!room_) fault = DiskFault::full;
  if (is_rolled_back()) fault = DiskFault::rolled_back;
  if (fault != disk_fault_) steady_since_ = now_;
  disk_fault_ = fault;

  const bool should_write = is_stalled_ ? unsaved_bytes_ == 0 : !are_positions_saved_;
  if (!should_write || !room_) return;
  save(Promise{epoch_, positions_}, {}, ready);
  are_positions_saved_ = true;
}

/// A large backlog gets extra time, at 10 MB/s: a busy disk is not a stalled one.
bool Store::is_write_overdue() const {
  const std::chrono::microseconds extra(static_cast<std::int64_t>(unsaved_bytes_ / 10));
  return unsaved_bytes_ > 0 &&
         now_ - disk_progress_at_ >= std::chrono::milliseconds(config_.silence_ms) + extra;
}

std::optional<DiskFault> Store::disk_fault(core::NodeId node) const {
  if (node == config_.self) return disk_fault_;
  const auto found = neighbours_.find(node);
  return found == neighbours_.end() ? std::nullopt : found->second.said.disk_fault;
}

/// Once any disk is full, an unreachable node does not count: a write that relied on that node
/// would reach too few replicas, and make its key unreadable.
std::uint64_t Store::disks_with_room() const {
  const auto is_full = [&](const core::Peer& node) {
    return node.id == config_.self ? !room_ : disk_fault(node.id) == DiskFault::full;
  };
  if (std::ranges::none_of(config_.members, is_full)) return config_.members.size();
  return static_cast<std::uint64_t>(std::ranges::count_if(
      config_.members, [&](const core::Peer& node) { return hears(node.id) && !is_full(node); }));
}

// ---- Rolled back --------------------------------------------------------------------------------

/// A disk restored from a backup has lost writes and promises that others rely on. Nodes remember
/// each other's positions and echo them. A node that is behind its own echo takes no further part
/// until a new cluster is founded. Peers cannot decide that: a delayed heartbeat looks the same.
void Store::check_positions(core::NodeId from, const Heartbeat& heartbeat, Ready& ready) {
  if (!heartbeat.positions || heartbeat.positions->size() != positions_.size()) return;
  const std::size_t self = config_.self.value - 1;
  const std::size_t sender = from.value - 1;
  if (sender >= positions_.size()) return;
  if (!can_follow(position_, (*heartbeat.positions)[self])) {
    positions_[self] = banned;
    save(Promise{epoch_, positions_}, {}, ready);
    neighbours_.clear();
    scan_.reset();
    return step_down();
  }
  Position latest = positions_[sender];
  if (can_follow((*heartbeat.positions)[sender], latest)) latest = (*heartbeat.positions)[sender];
  if (heartbeat.disk_fault == DiskFault::rolled_back) latest = banned;
  if (latest != positions_[sender]) are_positions_saved_ = false;
  positions_[sender] = latest;
}

bool Store::is_rolled_back() const {
  return !positions_.empty() && positions_[config_.self.value - 1] == banned;
}

}  // namespace store
