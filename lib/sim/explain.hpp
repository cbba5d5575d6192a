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
inline constexpr std::size_t max_explanation_prints = 40;

/// Runs `plan` in this process up to its first violation, and no further than `until`.
RunResult first_violation(const Program& program, const Plan& plan,
                          core::Instant until = core::Instant::max(),
                          Transcript* transcript = nullptr);

/// Runs `plan` to its first violation, if any, and shrinks it unless it breaks a budget. Runs
/// happen on `jobs` Workers with `max_seconds` of processor time each, so the core may crash or
/// hang. `effort` multiplies the limits on shrinking. The error is a sentence about the plan.
std::expected<Failure, std::string> find_and_shrink(const Program& program, const Plan& plan,
                                                    std::uint32_t max_seconds,
                                                    std::uint32_t jobs = 0,
                                                    std::uint32_t effort = 1);

/// At most max_explanation_lines of 100 columns, and between the events the last
/// max_explanation_prints lines that the core printed. `failure` is shrunk from `original`.
std::string explain(const Program& program, const Plan& original, const Failure& failure,
                    std::uint32_t max_seconds);

/// One line of JSON with that text as "explanation", its "heading" and "prints" on their own, and
/// the account's "report" if it has one.
std::string explain_as_json(const Program& program, const Plan& original, const Failure& failure,
                            std::uint32_t max_seconds);

}  // namespace sim
