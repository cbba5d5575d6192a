#include "log.hpp"

#include <algorithm>

#include "core/require.hpp"

namespace raft {

Term Log::term_at(Index index) const { return index == base_index_ ? base_term_ : at(index).term; }

const Entry& Log::at(Index index) const {
  core::require(index > base_index_ && index <= last_index(), "the log has that entry");
  return entries_[index - base_index_ - 1].entry;
}

bool Log::has(Index index, Term term) const {
  if (index < base_index_) return true;
  return index <= last_index() && term_at(index) == term;
}

bool Log::is_covered_by(Index other_last_index, Term other_last_term) const {
  if (other_last_term != last_term()) return other_last_term > last_term();
  return other_last_index >= last_index();
}

Index Log::last_not_above(Index index, Term term) const {
  index = std::min(index, last_index());
  while (index >= base_index_ && term_at(index) > term) --index;
  return index;
}

std::uint64_t Log::end_offset() const {
  return entries_.empty() ? 0 : entries_.back().offset + size_of(entries_.back().entry);
}

std::uint64_t Log::bytes_after(Index index) const {
  core::require(index >= base_index_ && index <= last_index(), "the log has that entry");
  return index == last_index() ? 0 : end_offset() - entries_[index - base_index_].offset;
}

void Log::append(Entry entry) { entries_.push_back({std::move(entry), end_offset()}); }

void Log::truncate(Index first) {
  core::require(first > base_index_, "compacted entries are never truncated");
  entries_.resize(std::min<std::size_t>(entries_.size(), first - base_index_ - 1));
}

void Log::compact(Index index) {
  if (index <= base_index_) return;
  const Term term = term_at(index);
  const auto kept = entries_.begin() + static_cast<std::ptrdiff_t>(index - base_index_);
  entries_.erase(entries_.begin(), kept);
  base_index_ = index;
  base_term_ = term;
}

void Log::restart_behind(Index index, Term term) {
  entries_.clear();
  base_index_ = index;
  base_term_ = term;
}

}  // namespace raft
