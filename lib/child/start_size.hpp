// The first line to a core contains its whole disk. This class follows a core's writes, and knows
// how much of that line they would take if the node restarted now.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "core/contract.hpp"
#include "wire/contract.hpp"
#include "wire/to_json.hpp"

namespace child {

template <class P>
class StartSize {
 public:
  void on_start(const core::Recovered<P>& recovered) {
    for (const auto& record : recovered.snapshot) snapshots_.front().bytes += json_size(record);
    for (const auto& write : recovered.log) on_write(write);
  }

  void on_write(const core::Write<P>& write) {
    if (write.kind == core::WriteKind::log) {
      log_.emplace_back(write.seq, log_end_);
      log_end_ += json_size(write);
      return;
    }
    if (write.kind == core::WriteKind::begin) next_snapshot_bytes_ = 0;
    for (const auto& record : write.records) next_snapshot_bytes_ += json_size(record);
    if (write.kind != core::WriteKind::commit) return;
    while (!log_.empty() && log_.front().first <= write.covers) log_.pop_front();
    const std::uint64_t log_begin = log_.empty() ? log_end_ : log_.front().second;
    snapshots_.push_back({write.seq, next_snapshot_bytes_, log_begin});
  }

  void on_persisted(const core::Persisted& persisted) {
    if (persisted.lane != core::Lane::bulk) return;
    while (snapshots_.size() > 1 && snapshots_[1].commit <= persisted.seq) snapshots_.pop_front();
  }

  /// Until a commit is durable, a crash may leave either snapshot, so the larger result counts.
  std::uint64_t bytes() const {
    std::uint64_t most = 0;
    for (const Snapshot& snapshot : snapshots_) {
      most = std::max(most, snapshot.bytes + log_end_ - snapshot.log_begin);
    }
    return most;
  }

 private:
  struct Snapshot {
    core::WriteSeq commit;
    std::uint64_t bytes = 0;
    std::uint64_t log_begin = 0;  // the offset of the first write that it does not cover
  };

  /// With a comma. CoreProcess escapes two separators, which doubles their size.
  template <class T>
  static std::uint64_t json_size(const T& value) {
    const std::string json = wire::to_json(value);
    std::uint64_t size = json.size() + 1;
    for (const std::string_view separator : {"\u2028", "\u2029"}) {
      auto at = json.find(separator);
      for (; at != std::string::npos; at = json.find(separator, at + 1)) size += separator.size();
    }
    return size;
  }

  std::deque<Snapshot> snapshots_ = {Snapshot{}};  // the durable snapshot, then newer commits
  std::uint64_t next_snapshot_bytes_ = 0;
  std::deque<std::pair<core::WriteSeq, std::uint64_t>> log_;  // each write, and its offset
  std::uint64_t log_end_ = 0;
};

}  // namespace child
