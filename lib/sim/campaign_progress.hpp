// What a campaign prints on standard error while it runs.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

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
