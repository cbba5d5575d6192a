#include "sim/campaign_progress.hpp"

namespace sim {

std::string ProgressText::update(std::uint64_t done, std::uint64_t violations,
                                 std::uint64_t elapsed_ms) {
  const std::string counts = std::to_string(done) + " of " + std::to_string(seeds_) + " seeds, " +
                             std::to_string(violations) + " failed";
  if (style_ == Style::terminal) return "\r" + counts;
  if (style_ == Style::none || elapsed_ms < logged_at_ms_ + log_interval_ms) return "";
  logged_at_ms_ = elapsed_ms;
  return "progress: " + counts + "\n";
}

std::string ProgressText::finish() const { return style_ == Style::terminal ? "\r\033[K" : ""; }

}  // namespace sim
