// The rules about messages between nodes: votes, epochs and acknowledgements.
#include <algorithm>
#include <variant>

#include "rules.hpp"

namespace store {

void Rules::on_receive(core::NodeId node, core::NodeId from, const Message& message) {
  if (const auto* vote = std::get_if<Promised>(&message)) {
    votes_[{node, vote->epoch}].insert(from);
  } else if (const auto* replicate = std::get_if<Replicate>(&message)) {
    // Only the first copy counts: its acknowledgement may still be waiting for the disk.
    const Epoch fenced_by = replicate->epoch < voted_[node] ? voted_[node] : 0;
    exchanges_.try_emplace({node, from, replicate->number},
                           Exchange{replicate->entry.key, {}, fenced_by});
  } else if (const auto* ask = std::get_if<Ask>(&message)) {
    exchanges_.try_emplace({node, from, ask->number},
                           Exchange{ask->key, disks_.entry(node, ask->key).version, 0});
  } else if (const auto* repair = std::get_if<Repair>(&message)) {
    // Anti-entropy uses the number 0 for every key, and ignores the replies.
    if (repair->number != 0) exchanges_[{node, from, repair->number}] = {repair->entry.key, {}, 0};
  }
}

void Rules::on_send(core::NodeId node, core::NodeId to, const Message& message) {
  if (std::holds_alternative<Stand>(message)) has_elections_ = true;
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) check_recovery(node, *heartbeat);
  if (const auto* vote = std::get_if<Promised>(&message)) check_vote(node, vote->epoch);
  if (const auto* replicate = std::get_if<Replicate>(&message)) check_leader(node, *replicate);
  if (const auto* has = std::get_if<Has>(&message)) check_has(node, to, *has);
}

/// A new cluster may form after the disks with the last votes are lost. Its first epoch must still
/// exceed those of all entries, so a core that records clusters has to recover them too.
void Rules::check_recovery(core::NodeId node, const Heartbeat& heartbeat) {
  if (heartbeat.epoch >= recovered_[node]) return;
  report(Rule::durability, label(node) + " announced " + epoch_label(heartbeat.epoch) +
                               " after a restart, although its disk has an entry or a vote from " +
                               epoch_label(recovered_[node]));
}

void Rules::check_vote(core::NodeId node, Epoch epoch) {
  voted_[node] = std::max(voted_[node], epoch);
  if (disks_.epoch(node) >= epoch) return;
  report(Rule::persist_before_voting, label(node) + " voted in " + epoch_label(epoch) +
                                          " while its disk had " + epoch_label(disks_.epoch(node)));
}

void Rules::check_leader(core::NodeId node, const Replicate& replicate) {
  const Epoch epoch = replicate.epoch;
  const core::NodeId first = leaders_.try_emplace(epoch, node).first->second;
  if (!has_elections_) return;
  const Entry& entry = replicate.entry;
  const auto led = [&] {
    return label(node) + " sent " + label(entry.key, entry.version) + " as the leader of " +
           epoch_label(epoch);
  };
  if (first != node) {
    report(Rule::one_leader_per_epoch, led() + ", which " + label(first) + " had led", entry.key);
  }
  const std::uint64_t votes = votes_[{node, epoch}].size() + 1;
  if (votes <= nodes_ / 2) {
    report(Rule::majority_vote,
           led() + ", but had received the votes of only " + std::to_string(votes) + " of " +
               std::to_string(nodes_) + " nodes; a majority is " + std::to_string(nodes_ / 2 + 1),
           entry.key);
  }
  if (disks_.epoch(node) < epoch) {
    report(Rule::persist_before_voting, led() + " before its own vote was on disk", entry.key);
  }
  const bool is_new = !values_.contains({entry.key, entry.version});
  if (is_new && epoch < voted_[node]) {
    report(Rule::fencing, led() + " after voting in " + epoch_label(voted_[node]), entry.key);
  }
}

void Rules::check_has(core::NodeId node, core::NodeId to, const Has& has) {
  const auto found = exchanges_.find({node, to, has.number});
  if (found == exchanges_.end() || disks_.is_lost(node)) return;
  const Exchange& exchange = found->second;
  const auto told = [&] {
    return label(node) + " told " + label(to) + " that it has " + label(exchange.key, has.version);
  };
  const Version stored = disks_.entry(node, exchange.key).version;
  if (stored < has.version) {
    report(Rule::persist_before_acknowledging,
           told() + " while its disk had " + version_label(stored), exchange.key);
  }
  if (has.version < exchange.on_own_disk) {
    report(Rule::highest_version_wins,
           told() + ", although it had stored " + version_label(exchange.on_own_disk),
           exchange.key);
  }
  if (has.version.epoch < exchange.fenced_by) {
    report(Rule::fencing,
           told() + ", which arrived after its vote in " + epoch_label(exchange.fenced_by),
           exchange.key);
  }
}

}  // namespace store
