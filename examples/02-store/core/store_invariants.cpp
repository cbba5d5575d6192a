// What must hold in a node by itself, after every step. What must hold between nodes, and towards
// clients, is in ../proof.
#include "store.hpp"

namespace store {

core::Violation Store::check_invariants(bool full) const {
  if (last_number_ == 0) return {};
  if (role_ != Role::candidate && !promises_.empty()) {
    return "it is not a candidate in epoch " + std::to_string(epoch_) +
           ", but still holds votes for epoch " + std::to_string(promises_.begin()->second.epoch);
  }
  if (role_ == Role::leader && leader_ != config_.self) return "it leads but follows another node";
  const bool is_own_epoch =
      epoch_ % config_.members.size() == config_.self.value % config_.members.size();
  if (role_ != Role::follower && !is_own_epoch) return "its epoch belongs to another node";
  if (operations_.size() > config_.max_waiting) return "too many requests are pending";
  if (journal_.held().empty() && unsaved_bytes_ > 0) {
    return "unsaved_bytes_ is positive but no write is pending";
  }
  if (const core::Violation violation = journal_.check()) return violation;
  if (const core::Violation violation = log_growth_.check()) return violation;
  if (!full) return {};
  std::uint64_t bytes = 0;
  std::uint64_t fingerprint = 0;
  for (const auto& [key, entry] : copies_) {
    bytes += size_of(entry);
    fingerprint ^= fingerprint_of(entry);
  }
  if (bytes != stored_bytes_) return "stored_bytes_ does not match the entries";
  if (fingerprint != fingerprint_) return "fingerprint_ does not match the entries";
  return {};
}

/// The next version that this node assigns must be newer than every entry that it has stored or is
/// writing. Otherwise the node would acknowledge that write, but keep the existing entry.
core::Violation Store::check_versions() const {
  for (const auto& [key, entry] : copies_) {
    if (const core::Violation violation = check_version(entry.version)) return violation;
  }
  for (const auto& held : journal_.held()) {
    const Entry* entry = std::get_if<Entry>(&held.word.record);
    if (entry == nullptr) continue;
    if (const core::Violation violation = check_version(entry->version)) return violation;
  }
  return {};
}

core::Violation Store::check_version(const Version& version) const {
  if (version == Version{}) return "an entry has no version";
  if (version.epoch > epoch_) return "an entry is from a later epoch than the node's";
  if (role_ == Role::leader && version > Version{epoch_, last_write_number_}) {
    return "an entry has a version that the leader has not assigned yet";
  }
  return {};
}

}  // namespace store
