// When each reason for a rejection is true. A request must succeed if none is, and otherwise the
// broker may give any that is.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "logged_state.hpp"

namespace queue {

struct Situation {
  const Config& config;
  const LoggedState& log;
  core::Now now;
  bool has_room = false;    // on the disk
  std::uint64_t polls = 0;  // that wait
};

std::set<Refusal> grounds_for(const Command& command, const Situation& situation);

/// For an enqueue with too many keys: when enough of the old ones will have expired.
std::uint32_t key_wait_ms(const Enqueue& command, const Situation& situation);

/// The rejection for the first task whose key already has another payload.
std::optional<Refused> reused_key(const Enqueue& command, const LoggedState& log);

/// Why the lease cannot be used now.
std::optional<Refusal> problem_with(const LoggedState& log, core::Instant now,
                                    const std::string& queue, const Holding& held);

}  // namespace queue
