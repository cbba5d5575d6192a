// How a cluster begins, and which disks belong to it: the rules of lib/core/README.md.
//
// An emptied disk has forgotten what its node has stored and promised. So a node that knows of no
// cluster needs the promises of all nodes, and all must have the same copies: then nothing that
// anybody was told can be missing anywhere. Whoever has them writes down which disk each node has,
// and tells the others. From there on a majority is enough, and hosts let no other disk in. A node
// that is told of no disk, as in most tests, leaves all of this out.
#include "store.hpp"

namespace store {

std::optional<std::uint64_t> Store::founders() const {
  return is_founded() ? std::nullopt : std::optional(config_.members.size());
}

/// With the promises of all. Whoever had other copies is asked again.
bool Store::found(Ready& ready) {
  Founding founding;
  for (const auto& [node, promised] : promises_) {
    if (node != config_.self && promised.copies != fingerprint_) return false;
    founding.disks.push_back(promised.disk.value_or(core::DiskId{}));
  }
  return join(founding, ready);
}

/// Not if this node's disk is another than the one that they know. Whatever it wanted before, it
/// wanted without them.
bool Store::join(const Founding& founding, Ready& ready) {
  const std::size_t self = config_.self.value;
  if (founding.disks.size() < self || founding.disks[self - 1] != disk_) return false;
  if (config_.new_cluster && founding.disks.size() != config_.members.size()) return false;
  step_down();
  take(founding);
  save(founding, {}, ready);
  name_members(ready);
  return true;
}

void Store::take_founding(const Founding& founding) {
  founding_ = founding;
  positions_.assign(founding.disks.size(), {});
}

/// The latest founding determines the number of nodes; the configuration gives their addresses.
void Store::name_members(Ready& ready) {
  if (founding_) {
    ready.cluster = number_of(*founding_);
    config_.members.resize(founding_->disks.size());
    for (std::uint32_t i = 0; i < founding_->disks.size(); ++i) {
      config_.members[i].id = core::NodeId{i + 1};
      config_.members[i].disk = founding_->disks[i];
    }
  }
  ready.peers = config_.members;
  std::erase_if(*ready.peers, [&](const core::Peer& peer) { return peer.id == config_.self; });
}

}  // namespace store
