#include "net/peer_disks.hpp"

#include <algorithm>
#include <cstdint>
#include <sstream>
#include <string_view>
#include <utility>

#include "disk/posix_file_system.hpp"

namespace net {

namespace {

constexpr std::string_view file_name = "peer-disks";  // each line has a peer's ID and its disk's
constexpr std::string_view draft_name = "peer-disks.new";
/// Exists while the folder is new. The log cannot show that, because a waiting core writes too.
constexpr std::string_view marker_name = "awaits-peers";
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

disk::IoResult<void> mark_as_new(disk::FileSystem& files) {
  auto done = files.create(marker_name);
  if (done) done = files.sync_folder();
  return done;
}

}  // namespace

std::expected<void, std::string> PeerDisks::open(const NodeOptions& options, bool has_writes) {
  if (!options.records_peer_disks || options.data_dir.empty()) return {};
  auto files = disk::PosixFileSystem::open(options.data_dir);
  if (!files) return std::unexpected(files.error().what);
  files_ = std::move(*files);
  disk::IoResult<void> done;
  const bool is_marked = files_->size(marker_name).has_value();
  is_new_ = is_marked || !has_writes || options.forgets_peer_disks;
  if (is_new_ && !is_marked) done = mark_as_new(*files_);
  if (done && options.forgets_peer_disks) done = replace_file(*files_, {});
  if (!done) return std::unexpected(done.error().what);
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

void PeerDisks::set_peers(const std::vector<core::Peer>& peers) {
  peers_.clear();
  for (const core::Peer& peer : peers) peers_.insert(peer.id);
}

std::vector<core::NodeId> PeerDisks::awaited() const {
  std::vector<core::NodeId> missing;
  if (!is_new_) return missing;
  for (const core::NodeId peer : peers_) {
    if (!disks_.contains(peer)) missing.push_back(peer);
  }
  return missing;
}

std::optional<std::vector<NodeDisk>> PeerDisks::recorded() const {
  if (disks_.empty()) return {};
  std::vector<NodeDisk> all;
  for (const auto& [peer, disk] : disks_) all.push_back({peer, disk});
  return all;
}

std::optional<core::Objection> PeerDisks::objection_to(const Hello& hello, core::DiskId own) const {
  const auto differs = [&](const NodeDisk& theirs) {
    if (theirs.node == hello.to) return theirs.disk != own;
    const auto known = disks_.find(theirs.node);
    return known != disks_.end() && known->second != theirs.disk;
  };
  if (differs({hello.from, hello.badge.disk})) return core::Objection::other_disk;
  const bool disagrees = is_new_ && hello.disks && std::ranges::any_of(*hello.disks, differs);
  return disagrees ? std::optional(core::Objection::other_cluster) : std::nullopt;
}

disk::IoResult<void> PeerDisks::record(const Hello& hello) {
  if (!files_ || !peers_.contains(hello.from)) return {};
  Disks merged = disks_;
  merged.emplace(hello.from, hello.badge.disk);
  if (is_new_ && hello.disks) {
    for (const NodeDisk& theirs : *hello.disks) {
      if (peers_.contains(theirs.node)) merged.emplace(theirs.node, theirs.disk);
    }
  }
  if (merged != disks_) {
    if (auto saved = replace_file(*files_, merged); !saved) return saved;
    disks_ = std::move(merged);
  }
  if (!is_new_ || !awaited().empty()) return {};
  is_new_ = false;
  return files_->remove(marker_name);  // a crash may undo this, but then no peer is awaited
}

disk::IoResult<void> PeerDisks::check_folder() {
  if (awaited().empty()) return {};
  return files_->sync(marker_name);
}

}  // namespace net
