// How a cluster begins, and which disks belong to it.
//
// A node without a log cannot tell a new cluster from one that has lost its disks. So its vote is
// not enough to be in a majority: as a candidate it needs the votes of all that it was told of, and
// they must have been told of the same nodes. Whoever leads then writes, as the first entry of all,
// who the members are, which disk each of them has, and a number for the cluster. From there on a
// majority is enough, for the disks are known: a node that comes with another one, or out of
// another cluster, is not let in (core/door.hpp). As a new member it may come back: membership.cpp.
#include <algorithm>

#include "core/digest.hpp"
#include "raft.hpp"

namespace raft {

namespace {

/// No disk has been in two foundings that came to anything.
core::ClusterId number_of(const Members& founding, Term term) {
  core::Digest digest;
  digest.add(term);
  for (const core::Peer& voter : founding.voters) {
    digest.add(voter.id).add(voter.disk.value_or(core::DiskId{}));
  }
  return {digest.value()};
}

}  // namespace

/// Clusters that are older than their numbers have none, but a log. A node that does not know its
/// own disk, as in most tests, cannot tell those of others apart either: all of this is left out.
bool Raft::is_founded() const { return members().cluster || log_.last_index() > 0 || !disk_; }

std::optional<Founders> Raft::founders() const {
  if (is_founded()) return {};
  Founders founders;
  for (const core::Peer& voter : members().voters) founders.push_back(voter.id);
  return founders;
}

/// Whoever was told of nobody goes along with anybody.
bool Raft::would_found_with(const std::optional<Founders>& theirs) const {
  const std::optional<Founders> own = founders();
  return !theirs || !own || own->empty() || *theirs == *own;
}

/// The first entry of a term, and perhaps of the cluster.
Payload Raft::opening() const {
  if (is_founded()) return Nothing{};
  return with_disks(members());
}

/// A disk counts as the voter's when it has all that was there when this node came to lead; before
/// the founding there is nothing to have.
Members Raft::with_disks(Members members) const {
  for (core::Peer& voter : members.voters) {
    if (voter.disk) continue;
    const bool is_new = !is_founded();
    const bool has_log = is_new || match_index(voter.id) >= term_start_;
    const auto heard = disks_.find(voter.id);
    if (voter.id == config_.self) {
      voter.disk = disk_;
    } else if (has_log && heard != disks_.end()) {
      voter.disk = heard->second;
    }
  }
  if (!members.cluster) members.cluster = number_of(members, current_term_);
  return members;
}

/// A cluster that is older than the numbers gets its own, and its disks are written down as they
/// are heard.
void Raft::complete_founding(const core::Now& now, Decisions& out) {
  const auto is_named = [](const core::Peer& voter) { return voter.disk.has_value(); };
  if (members().cluster && std::ranges::all_of(members().voters, is_named)) return;
  if (!disk_ || trial_ || transfer_ || !may_change_members()) return;
  Members next = with_disks(members());
  if (next == members()) return;
  append(now, std::move(next), out);
  send_to_all(out);
}

/// Of a node whose disk the members do not name. If that is another than before, so is its log.
void Raft::hear_disk(const core::Now& now, core::NodeId from, core::DiskId disk) {
  const bool is_expected = progress_.contains(from) || is_member(members(), from);
  if (!is_expected) return;
  const auto [known, is_first] = disks_.insert({from, disk});
  if (is_first || known->second == disk) return;
  known->second = disk;
  if (progress_.contains(from)) begin_progress(now, from);
}

/// Whether the members go by another disk of this node: then it has no say.
bool Raft::is_disowned() const {
  const auto is_other = [&](const core::Peer& voter) {
    return voter.id == config_.self && voter.disk && disk_ && *voter.disk != *disk_;
  };
  return std::ranges::any_of(members().voters, is_other);
}

/// For a cluster that has lost the disks of a majority: what this node has goes on as another
/// cluster, with nobody else in it. Entries that were not committed may be so then.
void Raft::go_on_alone(const core::Now& now, Decisions& out) {
  enter_term(Term{current_term_.value + 1}, config_.self, out);
  core::Peer self{config_.self, "", disk_};
  for (const core::Peer& peer : everyone(members())) {
    if (peer.id == config_.self) self.address = peer.address;
  }
  Members alone{{std::move(self)}, {}, {}};
  alone.cluster = number_of(alone, current_term_);
  const Entry entry{current_term_, std::move(alone)};
  store(now, log_.last_index(), {&entry, 1}, out);
}

}  // namespace raft
