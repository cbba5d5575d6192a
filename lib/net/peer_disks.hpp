// The disk ID that each peer had at first contact, for cores that do not record these themselves.
// A peer that comes back with another disk has forgotten what it acknowledged, and is refused.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <string>

#include "core/ids.hpp"
#include "disk/file_system.hpp"
#include "net/options.hpp"

namespace net {

class PeerDisks {
 public:
  /// Reads the file in options.data_dir, which this process must have locked. Without
  /// options.records_peer_disks or a folder, every disk is accepted. The error says what to do.
  std::expected<void, std::string> open(const NodeOptions& options);

  bool differs(core::NodeId peer, core::DiskId disk) const;

  /// Returns once the peer's ID is durable. After an error, the peer must not be admitted.
  disk::IoResult<void> record(core::NodeId peer, core::DiskId disk);

 private:
  /// Not the store's, which belongs to the disk thread. Null if nothing is recorded.
  std::unique_ptr<disk::FileSystem> files_;
  std::map<core::NodeId, core::DiskId> disks_;
};

}  // namespace net
