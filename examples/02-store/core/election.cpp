// Who leads: the highest id of those that hear each other, as the bully algorithm has it
// (Garcia-Molina, "Elections in a distributed computing system", 1982). That alone loses writes:
// the highest comes back with old data, or two lead on two sides of a cut. So a leader needs an
// epoch of its own, and a majority that takes no writes of lower ones any more.
#include <algorithm>
#include <chrono>
#include <utility>

#include "store.hpp"

namespace store {

// ---- Who hears whom -----------------------------------------------------------------------------

void Store::beat(Ready& ready) {
  beat_at_ = now_ + std::chrono::milliseconds(config_.heartbeat_ms);
  check_disk(ready);
  give_up_waiting(ready);
  if (!hears_majority()) steady_since_ = now_;
  if (should_stand()) stand(ready);
  tell_others(heartbeat(), ready);
  retry_reads(ready);
  for (auto& [node, neighbour] : neighbours_) {
    if (!hears(node)) neighbour.compare_at = now_;  // catch up as soon as it is back
  }
}

Heartbeat Store::heartbeat() const {
  Heartbeat own{epoch_, leader(), hears_majority(), fingerprint_, founding_, disk_fault_};
  if (!positions_.empty()) own.positions.emplace(positions_)[config_.self.value - 1] = position_;
  return own;
}

/// A cluster that does not know this node's disk has nothing to say to it.
void Store::on_heartbeat(core::NodeId from, const Heartbeat& heartbeat, Ready& ready) {
  if (!is_founded() && heartbeat.founding && !join(*heartbeat.founding, ready)) return;
  check_positions(from, heartbeat, ready);
  if (is_rolled_back()) return;
  Neighbour& neighbour = neighbours_[from];
  const bool is_idle = neighbour.said.copies == heartbeat.copies;
  if (!is_idle) neighbour.changed_at = now_;
  neighbour.said = heartbeat;
  neighbour.heard_at = now_;
  see_epoch(heartbeat.epoch);
  const bool leads = heartbeat.leader == from && heartbeat.hears_majority;
  if (leads && heartbeat.epoch == epoch_) leader_ = from;
  if (!leads && heartbeat.epoch == epoch_ && leader_ == from) leader_ = {};
  start_scan(from, is_idle, ready);
}

bool Store::hears(core::NodeId node) const {
  if (node == config_.self) return true;
  const auto found = neighbours_.find(node);
  return found != neighbours_.end() && found->second.said.disk_fault != DiskFault::rolled_back &&
         now_ - found->second.heard_at < std::chrono::milliseconds(config_.silence_ms);
}

/// How many nodes it hears, itself counted.
std::uint64_t Store::heard() const {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      config_.members, [&](const core::Peer& member) { return hears(member.id); }));
}

/// Until there is a cluster, a majority is everybody.
std::uint64_t Store::majority() const {
  const std::uint64_t nodes = config_.members.size();
  return is_founded() ? nodes / 2 + 1 : nodes;
}

core::NodeId Store::leader() const { return hears(leader_) ? leader_ : core::NodeId{}; }

// ---- Standing for election ----------------------------------------------------------------------

/// A healthy disk counts first, then the id. If every disk is slow, there is still a leader.
bool Store::is_outranked_by(core::NodeId node) const {
  const bool is_healthy = !hears(node) || !disk_fault(node);  // as far as this node can tell
  return std::pair(is_healthy, node) > std::pair(!disk_fault_, config_.self);
}

/// If it hears a majority, and knows of nobody above it who does: by their word, or because others
/// follow them. It lets a lower one lead until it has been steady for a while itself, or one that
/// comes and goes would depose it each time.
bool Store::should_stand() const {
  if (role_ == Role::leader) return false;
  bool does_one_lead = false;
  for (const auto& [node, neighbour] : neighbours_) {
    if (!hears(node)) continue;
    const Heartbeat& said = neighbour.said;
    if (said.hears_majority && is_outranked_by(node)) return false;
    const bool follows_unreachable = said.leader != core::NodeId{} && !hears(said.leader);
    if (follows_unreachable && is_outranked_by(said.leader)) return false;
    const bool serves = said.leader == node && said.hears_majority && !said.disk_fault;
    does_one_lead = does_one_lead || follows_unreachable || serves;
  }
  const std::uint32_t wait_ms = does_one_lead ? config_.steady_ms : config_.silence_ms;
  return now_ - steady_since_ >= std::chrono::milliseconds(wait_ms);
}

/// Opens an epoch, and asks for promises until it has a majority's. Its own comes first, so that no
/// crash makes it open the same epoch twice.
void Store::stand(Ready& ready) {
  if (promises_.contains(config_.self)) return tell_others(Stand{epoch_, founders()}, ready);
  if (role_ == Role::candidate) return;  // its own is on the way to the disk
  see_epoch(next_own_epoch());
  role_ = Role::candidate;
  tell(config_.self, Stand{epoch_, founders()}, ready);
}

/// The first above all that it has heard of: of three nodes, the second has 2, 5, 8 and so on.
Epoch Store::next_own_epoch() const {
  const std::uint64_t nodes = config_.members.size();
  const Epoch own = epoch_ - epoch_ % nodes + config_.self.value;
  return own > epoch_ ? own : own + nodes;
}

void Store::on_stand(core::NodeId from, const Stand& stand, Ready& ready) {
  if (stand.founders && stand.founders != founders()) return;
  see_epoch(stand.epoch);
  if (stand.epoch < epoch_) return;  // it learns of the higher one from heartbeats
  save(Promise{epoch_}, Letter{from, {}, Promised{epoch_, disk_, fingerprint_}}, ready);
}

void Store::on_promised(core::NodeId from, const Promised& promised, Ready& ready) {
  if (role_ != Role::candidate || promised.epoch != epoch_) return;
  promises_[from] = promised;
  if (from == config_.self) tell_others(Stand{epoch_, founders()}, ready);
  if (promises_.size() < majority()) return;
  if (!is_founded() && !found(ready)) return;
  role_ = Role::leader;
  leader_ = config_.self;
  promises_.clear();
  last_write_number_ = 0;
  last_forwarded_.clear();
  beat(ready);
}

/// A higher epoch ends the reign of whoever led before.
void Store::see_epoch(Epoch epoch) {
  if (epoch <= epoch_) return;
  epoch_ = epoch;
  step_down();
}

void Store::step_down() {
  role_ = Role::follower;
  promises_.clear();
  leader_ = {};
}

}  // namespace store
