// What nodes tell each other about one key. A read and a write end alike: when enough nodes have
// the newest version on their disks, and this node is one of them.
#include <algorithm>
#include <utility>

#include "store.hpp"

namespace store {

/// A leader of a lower epoch was deposed and does not know it yet. It gets no answer, so its write
/// has no majority.
void Store::on_replicate(core::NodeId from, const Replicate& replicate, Ready& ready) {
  see_epoch(replicate.epoch);
  if (replicate.epoch == epoch_) on_repair(from, {replicate.number, replicate.entry}, ready);
}

/// Who leads has no say in this: the write was made when it was allowed.
void Store::on_repair(core::NodeId from, const Repair& repair, Ready& ready) {
  const Has has{repair.number, repair.entry.version, {}};
  if (!lacks(repair.entry)) return tell(from, has, ready);
  const bool may_save = deletes_a_value(repair.entry) ? !is_disk_behind() : can_save();
  if (may_save) save(repair.entry, Letter{from, {}, has}, ready);
}

void Store::on_ask(core::NodeId from, const Ask& ask, Ready& ready) {
  const Entry own = copy_of(ask.key);
  const bool is_news = own.version > ask.known;
  tell(from, Has{ask.number, own.version, is_news ? own.value : std::nullopt}, ready);
}

void Store::on_has(core::NodeId from, const Has& has, Ready& ready) {
  const auto found = operations_.find(has.number);
  if (found == operations_.end()) return;  // it has ended without this answer
  Operation& operation = found->second;
  operation.seen[from] = has.version;
  if (has.version > operation.newest.version) {
    operation.newest.version = has.version;
    operation.newest.value = has.value;
  }
  if (is_done(operation)) return end(has.number, result_of(operation), ready);
  // ANCHOR: exercise-old-answer-on_has
  if (operation.seen.size() >= operation.nodes_needed)
    repair_those_behind(has.number, operation, ready);
  // ANCHOR_END: exercise-old-answer-on_has
}

// ANCHOR: exercise-old-answer-is_done
bool Store::is_done(const Operation& operation) const {
  const Version newest = operation.newest.version;
  const auto own = operation.seen.find(config_.self);
  if (own == operation.seen.end() || own->second < newest) return false;
  const auto nodes = std::ranges::count_if(operation.seen,
                                           [&](const auto& seen) { return seen.second >= newest; });
  return static_cast<std::uint64_t>(nodes) >= operation.nodes_needed &&
         newest >= operation.at_least;
}
// ANCHOR_END: exercise-old-answer-is_done

Result Store::result_of(const Operation& operation) {
  const Entry& newest = operation.newest;
  if (operation.writes) return Written{newest.version};
  if (newest.value) return Found{*newest.value, newest.version};
  return Missing{newest.version};
}

// ANCHOR: exercise-old-answer-repair_those_behind
/// A value that is on too few replicas could be lost, or missed by the next read. So it is written
/// back to enough of them before the read returns it.
void Store::repair_those_behind(Number number, Operation& operation, Ready& ready) {
  std::vector<core::NodeId> behind;
  for (const auto& [node, version] : operation.seen) {
    if (version < operation.newest.version) behind.push_back(node);
  }
  for (const core::NodeId node : behind) operation.seen.erase(node);  // until it acks
  const Repair repair{number, operation.newest};
  for (const core::NodeId node : behind) tell(node, repair, ready);
}
// ANCHOR_END: exercise-old-answer-repair_those_behind

}  // namespace store
