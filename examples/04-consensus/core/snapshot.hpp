// What a node knows of snapshots: section 7 of the paper. The functions are in snapshot.cpp.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "machine.hpp"
#include "messages.hpp"

namespace raft {

/// The extra log that a leader keeps for a follower after a snapshot: 64 MiB by default.
inline std::uint64_t max_catch_up_bytes(const Config& config) {
  return std::uint64_t{16} * config.snapshot_bytes;
}

/// A state machine without a Scan of its own (see kv.hpp) is copied in one step.
template <class M>
class ScanOf {
 public:
  explicit ScanOf(const M& machine) : pieces_(machine.pieces()) {}

  void before_apply(const M&, const Operation&) {}
  std::optional<Piece> next(const M&) {
    if (returned_ == pieces_.size()) return {};
    return std::move(pieces_[returned_++]);
  }

 private:
  std::vector<Piece> pieces_;
  std::uint32_t returned_ = 0;
};

template <class M>
  requires requires { typename M::Scan; }
class ScanOf<M> : public M::Scan {
 public:
  explicit ScanOf(const M& machine) : M::Scan(machine) {}
};

/// The state after one entry. It can be read once, in chunks, while later entries are applied.
struct Snapshot {
  Index last_included_index = 0;
  Term last_included_term;
  std::deque<SnapshotPart> parts;  // that come before the rest of the scan; empty: all were read
  ScanOf<Machine> scan;
};

/// Approximately, in bytes.
std::uint64_t size_of(const SnapshotPart& part);

std::vector<SnapshotPart> next_chunk(Snapshot& snapshot, const Machine& machine,
                                     std::uint64_t max_bytes);

}  // namespace raft
