// Which steps of a run led to its violation. The protocol is unknown, so this is an estimate from
// what each step received, changed and sent. It only chooses what is shown, and blames nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "generic/steps.hpp"

namespace generic {

struct Cause {
  std::size_t step = 0;
  bool is_blamed = false;     // it belongs to a cited operation, or it broke an invariant
  bool is_disturbed = false;  // a fault affected it directly
  /// Steps that received the same message just before and did nothing yet, as in a quorum.
  std::vector<std::size_t> echoes = {};
  bool is_ignored = false;  // its message changed nothing, and its node disagrees with the sender
};

/// At most `limit`, the most important first. Unrelated and routine steps are left out.
std::vector<Cause> causes_of(const Trace& trace, std::size_t limit);

}  // namespace generic
