#include "net/peer_disks.hpp"

#include <cstdint>
#include <sstream>
#include <string_view>
#include <utility>

#include "disk/posix_file_system.hpp"

namespace net {

namespace {

constexpr std::string_view file_name = "peer-disks";  // each line has a peer's ID and its disk's
constexpr std::string_view draft_name = "peer-disks.new";
constexpr std::uint64_t max_file_bytes = 1 << 20;

using Disks = std::map<core::NodeId, core::DiskId>;

std::string lines_of(const Disks& disks) {
  std::string text;
  for (const auto& [peer, disk] : disks) {
    text += std::to_string(peer.value) + " " + std::to_string(disk.value) + "\n";
  }
  return text;
}

/// A crash leaves the old file or the complete new file.
disk::IoResult<void> replace_file(disk::FileSystem& files, const Disks& disks) {
  auto done = files.create(draft_name);
  if (done) done = files.write(draft_name, 0, lines_of(disks));
  if (done) done = files.sync(draft_name);
  if (done) done = files.rename(draft_name, file_name);
  if (done) done = files.sync_folder();
  return done;
}

}  // namespace

std::expected<void, std::string> PeerDisks::open(const NodeOptions& options) {
  if (!options.records_peer_disks || options.data_dir.empty()) return {};
  auto files = disk::PosixFileSystem::open(options.data_dir);
  if (!files) return std::unexpected(files.error().what);
  files_ = std::move(*files);
  if (options.forgets_peer_disks) {
    const auto emptied = replace_file(*files_, {});
    if (!emptied) return std::unexpected(emptied.error().what);
  }
  const auto text = files_->read(file_name, 0, max_file_bytes);
  if (!text && text.error().kind == disk::IoErrorKind::not_found) return {};
  if (!text) return std::unexpected(text.error().what);
  std::istringstream lines(*text);
  core::NodeId peer;
  for (core::DiskId disk; lines >> peer.value >> disk.value;) disks_[peer] = disk;
  if (lines_of(disks_) == *text) return {};
  return std::unexpected(options.data_dir + "/" + std::string(file_name) +
                         " is damaged. No data was changed. Make sure that every other node has "
                         "its original data folder, then delete that file");
}

bool PeerDisks::differs(core::NodeId peer, core::DiskId disk) const {
  const auto known = disks_.find(peer);
  return known != disks_.end() && known->second != disk;
}

disk::IoResult<void> PeerDisks::record(core::NodeId peer, core::DiskId disk) {
  if (!files_ || !disks_.emplace(peer, disk).second) return {};
  auto saved = replace_file(*files_, disks_);
  if (!saved) disks_.erase(peer);
  return saved;
}

}  // namespace net
