// A node's latest events, such as votes and elections, for its dashboard.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "core/contract.hpp"

namespace page {

/// What an event's line says, as data. timeline.js lists the kinds. Empty members are left out.
struct EventFacts {
  std::string_view kind = {};
  core::NodeId peer = {};
  std::string detail = {};                 // such as the reason for denying a vote
  std::optional<std::uint64_t> term = {};  // or epoch
};

class RecentEvents {
 public:
  /// Keeps the last 32 events, which are numbered from 1.
  void add(core::UnixTime at, std::string_view line, const EventFacts& facts = {});
  /// An array of {number, at_ms, line} with the facts, oldest first.
  std::string json() const;

 private:
  std::deque<std::string> events_;  // as JSON
  std::uint64_t count_ = 0;
};

}  // namespace page
