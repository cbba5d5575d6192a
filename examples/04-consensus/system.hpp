// Declares Raft to lib/system, which builds its simulator and its node around any core.
#pragma once

#include <cstdint>
#include <string>

#include "messages.hpp"
#include "system/definition.hpp"

namespace raft {

using AnyRaft = core::Any<Protocol>;

struct Definition : sys::Defaults<Protocol> {
  static const std::uint32_t promises;
  /// Checks the first `checked` promises of proof/promises.hpp. Without the last one, no node
  /// crashes. The first seeds are scripted scenarios (proof/scripts.hpp).
  static sim::Program simulator(std::uint32_t checked, std::string flags);

  /// A run has dozens of crashes. Starting an interpreter for each would dominate its time.
  static constexpr bool new_process_after_crash = false;
};

}  // namespace raft
