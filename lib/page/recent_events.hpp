// A node's latest events, such as votes and elections, for its dashboard.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "core/contract.hpp"

namespace page {

class RecentEvents {
 public:
  /// Keeps the last 32 events, which are numbered from 1.
  void add(core::UnixTime at, std::string_view line);
  /// An array of {number, at_ms, line}, oldest first.
  std::string json() const;

 private:
  std::deque<std::string> events_;  // as JSON
  std::uint64_t count_ = 0;
};

}  // namespace page
