// What each node has on disk, as seen from outside: its writes, and which of them are durable.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/contract.hpp"
#include "core/digest.hpp"
#include "messages.hpp"

namespace store {

/// The snapshot's records, then the log's.
std::vector<Record> records_in(const core::Recovered<Protocol>& recovered);

class Disks {
 public:
  /// Says what the node had persisted and has not recovered, unless its disk was replaced.
  std::optional<std::string> start(core::NodeId node, const core::Recovered<Protocol>& recovered);
  void write(core::NodeId node, const core::Write<Protocol>& write);
  /// Returns the records that have become durable.
  std::vector<Record> persisted(core::NodeId node, const core::Persisted& persisted);

  /// The node's highest version of the key; 0.0 if it has none.
  Entry entry(core::NodeId node, const std::string& key) const;
  /// The highest in any of the node's records.
  Epoch epoch(core::NodeId node) const { return disks_.at(node).epoch; }
  /// Whether the node's disk was emptied after the cluster formed, which ends its membership.
  bool is_lost(core::NodeId node) const { return disks_.at(node).is_lost; }

  /// On how many disks the key has this version, or a newer one.
  std::uint64_t count(const std::string& key, const Version& version) const;

  /// How many of them know that there is a cluster.
  std::uint64_t founded() const;

  /// A key of which these nodes have different versions, in a sentence.
  std::optional<std::string> difference(std::span<const core::NodeId> nodes) const;

  void add_to(core::Digest& digest) const;

 private:
  struct Disk {
    std::map<std::string, Entry> entries;
    Epoch epoch = 0;
    bool is_founded = false;
    bool is_lost = false;  // then what it is given does not count
    std::deque<core::Write<Protocol>> writing;
  };

  static void take(Disk& disk, const Record& record);
  /// An entry of `disk` that is newer than the node's. May be null.
  const Entry* newer_in(const Disk& disk, core::NodeId node) const;

  std::map<core::NodeId, Disk> disks_;
};

}  // namespace store
