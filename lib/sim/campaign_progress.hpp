// What a campaign and the shrinker print on standard error while they run.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

/// The only place of the simulator that reads a real clock. No run depends on it.
std::uint64_t real_milliseconds();

/// Reports how far the shrinking of a failure has got. The limits on work in shrink.cpp normally
/// end it. The time limit is only for a core or a machine that is many times slower than usual.
class ShrinkProgress {
 public:
  static constexpr std::uint64_t interval_ms = 2'000;

  explicit ShrinkProgress(std::uint32_t effort) : limit_ms_(std::uint64_t{300'000} * effort) {}

  /// The text to print after so many trials, which may be empty.
  std::string update(std::uint64_t trials, std::uint64_t elapsed_ms);
  bool is_over() const { return is_over_; }

 private:
  std::uint64_t limit_ms_;
  std::uint64_t logged_at_ms_ = 0;
  bool is_over_ = false;
};

class ProgressText {
 public:
  enum class Style : std::uint8_t {
    none,
    terminal,  // one line, rewritten after every seed
    log,       // a new line now and then, so a short campaign prints none
  };

  static constexpr std::uint64_t log_interval_ms = 15'000;

  ProgressText(Style style, std::uint64_t seeds) : style_(style), seeds_(seeds) {}

  /// The text to print after a seed, which may be empty.
  std::string update(std::uint64_t done, std::uint64_t violations, std::uint64_t elapsed_ms);

  /// The text to print before the results.
  std::string finish() const;

 private:
  Style style_;
  std::uint64_t seeds_;
  std::uint64_t logged_at_ms_ = 0;
};

}  // namespace sim
