// Logs the progress of anti-entropy. It only watches inputs, so it works for any core.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "messages.hpp"

namespace store {

class CatchUpProgress {
 public:
  /// Call before each step. Returns at most one line per second.
  std::optional<std::string> see(core::Instant now, const core::Input<Protocol>& input) {
    const auto* received = std::get_if<core::Receive<Protocol>>(&input);
    const Repair* repair = received != nullptr ? std::get_if<Repair>(&received->message) : nullptr;
    if (repair != nullptr && repair->number == 0) {
      ++keys_;
      recent_bytes_ += size_of(repair->entry);
    }
    if (now < report_at_) return {};
    report_at_ = now + std::chrono::seconds(1);
    const std::string count = "received " + std::to_string(keys_) + " keys";
    const bool was_active = is_active_;
    is_active_ = std::exchange(recent_bytes_, 0) >= least_bytes;
    if (is_active_) return "anti-entropy: " + count + " so far";
    keys_ = 0;
    if (was_active) return "anti-entropy: " + count + " in total";
    return {};
  }

 private:
  /// A busy cluster always repairs a few writes that are still in flight. Those are not reported.
  static constexpr std::uint64_t least_bytes = 128 << 10;

  std::uint64_t keys_ = 0;
  std::uint64_t recent_bytes_ = 0;
  bool is_active_ = false;
  core::Instant report_at_;
};

}  // namespace store
