#include "sim/campaign_progress.hpp"

#include <algorithm>
#include <chrono>

namespace sim {

std::uint64_t real_milliseconds() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

std::string ShrinkProgress::update(std::uint64_t trials, std::uint64_t elapsed_ms) {
  if (is_over_ || elapsed_ms < std::min(logged_at_ms_ + interval_ms, limit_ms_)) return "";
  logged_at_ms_ = elapsed_ms;
  is_over_ = elapsed_ms >= limit_ms_;
  if (!is_over_) return "shrinking: " + std::to_string(trials) + " smaller runs tried\n";
  return "shrinking: stopped after " + std::to_string(limit_ms_ / 1'000) +
         " s, so another attempt may give a different explanation. --effort N allows N times as "
         "long.\n";
}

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
