// The data folder: one file of records. Each record is a frame (wire/frame.hpp).
#pragma once

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <utility>

#include "messages_wire.hpp"
#include "options.hpp"
#include "wire/frame.hpp"

namespace small_host {

/// The random ID of each node's log, in the order of the nodes' IDs. Empty until it is known.
struct LogIds {
  std::vector<std::string> ids;
};

constexpr auto describe(wire::Type<LogIds>) {
  return wire::record<2>("log_ids", wire::field<1>("ids", &LogIds::ids));
}

/// Every error stops the process. The files stay open, and the folder locked, until it exits.
class Log {
 public:
  using Start = core::Start<raft::Protocol>;
  using Write = core::Write<raft::Protocol>;

  /// Opens the node's folder, and returns the core's first input.
  Start open(const Options& options) {
    const std::filesystem::path folder = options.data_dir;
    const std::string& owner = options.owner;
    path_ = folder / "log";
    create_folder(std::filesystem::absolute(folder));
    if (std::filesystem::exists(folder / "identity")) refuse("is in a full server's folder");
    const int lock = ::open((folder / "lock").c_str(), O_RDWR | O_CREAT, 0600);
    check(lock >= 0, "lock");
    if (::flock(lock, LOCK_EX | LOCK_NB) != 0) refuse("is in use by another process");
    file_ = ::open(path_.c_str(), O_RDWR | O_CREAT | O_APPEND, 0600);
    check(file_ >= 0, "open");
    counts_links_ = has_links();
    sync_folder(folder);

    Start start;
    bool is_in_snapshot = false;
    for (const wire::Frame& record : recover()) {
      if (record.kind == start_record) {
        const std::string name(record.payload.view());
        if (name != owner) refuse("belongs to " + name);
        ++start.incarnation;
      } else if (record.kind == ids_record || record.kind == all_ids_record) {
        const auto saved = wire::decode<LogIds>(record.payload);
        if (!saved) refuse("is damaged: " + saved.error().what, if_damaged);
        ids_ = *saved;
        needs_all_ids_ = record.kind == all_ids_record;
      } else {
        const auto write = wire::decode<Write>(record.payload);
        if (!write) refuse("is damaged: " + write.error().what, if_damaged);
        add_write(*write, start.recovered);
        is_in_snapshot = write->lane == core::Lane::bulk && write->kind != core::WriteKind::commit;
      }
    }
    if (is_in_snapshot) refuse("is damaged: it ends inside its snapshot", if_damaged);
    if (intact_bytes_ == 0) check_torn_start(owner);
    drop_torn_record();
    append(start_record, owner);
    ++start.incarnation;
    for (std::uint64_t i = 0; i < start.incarnation; ++i) {
      wire::append_frame(starts_, start_record, owner);
    }
    for (const auto& [node, address] : options.members) nodes_.push_back(node);
    if (ids_.ids.empty()) create_id(options.id);
    if (start.recovered.log.empty() && start.recovered.snapshot.empty()) needs_all_ids_ = true;
    append(ids_kind(), wire::encode(ids_));
    last_write_ = start.recovered.last_control.value;
    return start;
  }

  const LogIds& ids() const { return ids_; }

  /// Empty once this log has every node's ID. Until then, the cluster may exist without this node
  /// knowing.
  std::string waiting_notice() const {
    std::string names;
    for (std::size_t i = 0; needs_all_ids_ && i < nodes_.size(); ++i) {
      if (!ids_.ids[i].empty()) continue;
      names += (names.empty() ? "node " : " and node ") + std::to_string(nodes_[i].value);
    }
    return names.empty() ? "" : "Waiting for " + names + ", " + because_new;
  }

  /// An open file still takes writes after it has been deleted.
  void stop_if_deleted() const {
    if (!counts_links_ || has_links()) return;
    stop(path_ +
         " has been deleted, so new writes would be lost. Stop a node before you delete its data.");
  }

  /// Saves the IDs that a peer knows, which are as many as ours. If one differs from a saved ID,
  /// this says so and returns false: that node has forgotten its votes and entries.
  bool admit(core::NodeId peer, const LogIds& theirs) {
    LogIds merged = ids_;
    for (std::size_t i = 0; i < merged.ids.size(); ++i) {
      if (merged.ids[i].empty()) merged.ids[i] = theirs.ids[i];
      if (theirs.ids[i].empty() || theirs.ids[i] == merged.ids[i]) continue;
      const std::string folder = std::filesystem::absolute(path_).parent_path();
      print_line("Ignoring node " + std::to_string(peer.value) + ": either node " +
                 std::to_string(nodes_[i].value) +
                 " has lost its log, or two clusters are mixed up. This node's data is in " +
                 folder + ".\n" + if_mixed_up);
      return false;
    }
    if (merged.ids == ids_.ids) return true;
    ids_ = merged;
    append(ids_kind(), wire::encode(ids_));
    const std::string notice = waiting_notice();
    if (needs_all_ids_)
      print_line(notice.empty() ? "Every node has started. From now on, a majority is enough."
                                : notice);
    return true;
  }

  /// Returns once the write is durable. A snapshot becomes durable with its last write, the commit,
  /// and then replaces all earlier writes.
  void store(const Write& write) {
    if (write.kind == core::WriteKind::log) return append_write(write);
    wire::append_frame(snapshot_, write_record, wire::encode(write));
    if (write.kind != core::WriteKind::commit) return;
    std::string head = starts_;
    wire::append_frame(head, ids_kind(), wire::encode(ids_));
    replace_file(head + std::exchange(snapshot_, ""));
  }

 private:
  static constexpr std::uint16_t start_record = 1;  // one for each start of the node
  static constexpr std::uint16_t write_record = 2;
  static constexpr std::uint16_t ids_record = 3;  // the last one counts
  /// The same, for a log that needs all IDs. Its writes cannot show that it is new, because a
  /// waiting core writes too.
  static constexpr std::uint16_t all_ids_record = 4;
  static constexpr const char* because_new =
      "because this node's data folder is new, and a new cluster needs every node. If the cluster "
      "already exists, restart this node with its original folder.";
  static constexpr const char* if_gap =
      "That write was not stored. A core must replay its log when it starts, and continue from the "
      "last write's number without a gap.";
  static constexpr const char* if_mixed_up =
      "Start each node in the same directory and with the same --data-dir as before. If a log is "
      "gone, leave that node down. To start over, stop all nodes and delete all data folders.";
  static constexpr const char* if_damaged =
      "Do not delete or shorten the log, because this node would forget what it has acknowledged. "
      "Leave it down, copy your data out of any other nodes, and then start all nodes with new "
      "data folders.";

  void create_id(core::NodeId self) {
    std::random_device random;
    const std::string id = std::to_string(std::uint64_t{random()} << 32 | random());
    for (const core::NodeId node : nodes_) ids_.ids.push_back(node == self ? id : "");
  }

  std::uint16_t ids_kind() const { return needs_all_ids_ ? all_ids_record : ids_record; }

  bool has_links() const {
    struct stat status = {};
    check(::fstat(file_, &status) == 0, "examine");
    return status.st_nlink > 0;
  }

  void append_write(const Write& write) {
    if (write.seq.value != ++last_write_) {
      stop("Stopping, because the core gave a write the number " + std::to_string(write.seq.value) +
           " instead of " + std::to_string(last_write_) + ". " + if_gap);
    }
    append(write_record, wire::encode(write));
  }

  // ANCHOR: append
  void append(std::uint16_t kind, std::string_view payload) {
    std::string record;
    wire::append_frame(record, kind, payload);
    while (!record.empty()) {  // write() may take only a part
      const ssize_t written = ::write(file_, record.data(), record.size());
      check(written > 0, "write and sync");
      record.erase(0, static_cast<std::size_t>(written));
    }
    check(::fsync(file_) == 0, "sync");  // a failure stops the process
    stop_if_deleted();
  }
  // ANCHOR_END: append

  // ANCHOR: recover
  std::vector<wire::Frame> recover() {
    wire::FrameReader reader(wire::default_max_bytes);
    reader.feed(read_file());
    std::vector<wire::Frame> records;
    while (true) {
      const auto next = reader.next();
      intact_bytes_ = reader.consumed();
      if (!next) refuse_damage();
      const std::optional<wire::Frame>& record = next.value();
      if (!record) return records;  // the file ends here, or inside this record
      records.push_back(*record);
    }
  }

  void drop_torn_record() {
    if (std::filesystem::file_size(path_) == intact_bytes_) return;
    std::filesystem::resize_file(path_, intact_bytes_);
    print_line("Dropped a torn record at the end of " + path_);
  }
  // ANCHOR_END: recover

  /// A crash leaves the old file or the complete new file, because a rename is atomic.
  void replace_file(const std::string& bytes) {
    const std::string draft = path_ + ".new";
    ::close(file_);
    file_ = ::open(draft.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_APPEND, 0600);
    check(file_ >= 0 && (std::ofstream(draft) << bytes << std::flush).good(),
          "write a replacement of");
    check(::fsync(file_) == 0, "sync the replacement of");
    check(::rename(draft.c_str(), path_.c_str()) == 0, "replace");
    sync_folder(std::filesystem::path(path_).parent_path());
  }

  static void add_write(const Write& write, core::Recovered<raft::Protocol>& recovered) {
    if (write.kind == core::WriteKind::log) {
      recovered.log.push_back(write);
      recovered.last_control = write.seq;
      return;
    }
    recovered.snapshot.insert(recovered.snapshot.end(), write.records.begin(), write.records.end());
    if (write.kind != core::WriteKind::commit) return;
    recovered.last_control = recovered.covered = write.covers;
    recovered.last_bulk = write.seq;
  }

  /// A file without a complete record is ours only if it begins like this node's first record.
  void check_torn_start(const std::string& owner) const {
    std::string first;
    wire::append_frame(first, start_record, owner);
    const std::string bytes = read_file();
    if (!first.starts_with(bytes.substr(0, bytes.find_last_not_of('\0') + 1))) refuse_damage();
  }

  std::string read_file() const {
    std::string bytes(std::filesystem::file_size(path_), '\0');
    std::ifstream file(path_, std::ios::binary);
    check(file.read(bytes.data(), std::ssize(bytes)).good(), "read");
    return bytes;
  }

  void create_folder(const std::filesystem::path& folder) const {
    if (std::filesystem::exists(folder)) return;
    create_folder(folder.parent_path());
    std::filesystem::create_directory(folder);
    sync_folder(folder.parent_path());
  }

  /// A new file's name is stored in its folder, and syncing the file does not sync the name.
  void sync_folder(const std::filesystem::path& folder) const {
    const int handle = ::open(folder.c_str(), O_RDONLY);
    check(handle >= 0 && ::fsync(handle) == 0, "sync the folder of");
    ::close(handle);
  }

  void check(bool succeeded, const char* action) const {
    if (succeeded) return;
    const std::string cause = std::strerror(errno);
    stop("Cannot " + std::string(action) + " " + path_ + ": " + cause + ". The node has stopped.");
  }

  [[noreturn]] void refuse_damage() const {
    if (intact_bytes_ > 0) {
      refuse("is damaged after byte " + std::to_string(intact_bytes_), if_damaged);
    }
    refuse("is damaged at its start, or another program wrote it, such as the Python host",
           std::string("Check --data-dir. If it is right: ") + if_damaged);
  }

  [[noreturn]] void refuse(const std::string& cause,
                           const std::string& advice = "Choose another --data-dir.") const {
    stop(path_ + " " + cause + ". Nothing was changed.\n" + advice);
  }

  std::string path_;
  std::vector<core::NodeId> nodes_;
  LogIds ids_;
  bool needs_all_ids_ = false;
  std::uint64_t last_write_ = 0;
  std::string starts_;    // all start records
  std::string snapshot_;  // its writes so far
  int file_ = -1;
  bool counts_links_ = false;       // some file systems always report 0
  std::uint64_t intact_bytes_ = 0;  // the length of the complete records that recover() found
};

}  // namespace small_host
