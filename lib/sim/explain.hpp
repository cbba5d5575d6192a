// `replay --explain`: the first violation of a run, shrunk and described on one screen.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "sim/program.hpp"
#include "sim/shrink.hpp"

namespace sim {

inline constexpr std::size_t max_explanation_lines = 40;

/// Runs `plan` to its first violation, if any, and shrinks it. Runs happen in child processes with
/// `max_seconds` of processor time each, so the core may crash or hang. The error is a sentence
/// about the plan.
std::expected<Failure, std::string> find_and_shrink(const Program& program, const Plan& plan,
                                                    std::uint32_t max_seconds);

/// At most max_explanation_lines of 100 columns. `failure` is a violation shrunk from `original`.
std::string explain(const Program& program, const Plan& original, const Failure& failure,
                    std::uint32_t max_seconds);

}  // namespace sim
