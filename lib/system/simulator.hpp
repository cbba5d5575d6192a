// The common part of every Definition::simulator().
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include "sim/main.hpp"

namespace sys {

/// A simulator that reports on the first `checked` of `promises`. `flags` is what a replay needs
/// on its command line to run the same core.
template <sim::System Simulated>
sim::Program simulator(std::span<const sim::Promise> promises, std::uint32_t checked,
                       std::string flags) {
  core::require(checked <= promises.size(), "only existing promises are checked");
  const auto reported = promises.first(checked);
  sim::Program program = sim::program_of<Simulated>();
  program.promises.assign(reported.begin(), reported.end());
  program.flags = std::move(flags);
  return program;
}

}  // namespace sys
