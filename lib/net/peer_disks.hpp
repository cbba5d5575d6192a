// The disk ID that each peer had at first contact, for cores that do not record these themselves.
// A peer that comes back with another disk has forgotten what it acknowledged, and is refused.
//
// A folder is new until it has the ID of every peer. A new folder cannot tell a new cluster from
// one whose data it has lost, so its node takes no messages. Otherwise two such nodes could form a
// second cluster.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/door.hpp"
#include "core/ids.hpp"
#include "disk/file_system.hpp"
#include "net/options.hpp"
#include "net/peer_hello.hpp"

namespace net {

class PeerDisks {
 public:
  /// Reads the files in options.data_dir, which this process must have locked. Without
  /// options.records_peer_disks or a folder, every disk is accepted. The error says what to do.
  std::expected<void, std::string> open(const NodeOptions& options, bool has_writes);

  void set_peers(const std::vector<core::Peer>& peers);
  /// The peers whose IDs a new folder still lacks. Empty if the folder is not new.
  std::vector<core::NodeId> awaited() const;
  /// For this node's hellos.
  std::optional<std::vector<NodeDisk>> recorded() const;

  std::optional<core::Objection> objection_to(const Hello& hello, core::DiskId own) const;

  /// Returns once the sender's ID is durable. A new folder also takes the IDs that the sender has
  /// recorded. After an error, the sender must not be admitted.
  disk::IoResult<void> record(const Hello& hello);

  /// Fails if a new folder has been deleted. Its node must stop, or other new folders would record
  /// the ID of a disk that never returns.
  disk::IoResult<void> check_folder();

 private:
  /// Not the store's, which belongs to the disk thread. Null if nothing is recorded.
  std::unique_ptr<disk::FileSystem> files_;
  std::map<core::NodeId, core::DiskId> disks_;
  std::set<core::NodeId> peers_;
  bool is_new_ = false;
};

}  // namespace net
