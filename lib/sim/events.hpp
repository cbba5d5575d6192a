// `replay --events`: a run as JSON lines for programs, such as the book's playground. Values are
// converted from their text form (text.hpp), so events add no template instantiations to a system.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/plan.hpp"

namespace sim {

/// A text form as JSON, or nothing if `text` is not one. A record becomes an object with its name
/// in "type", a duration becomes microseconds, and a number beyond 2^53 becomes a string.
std::optional<std::string> json_of_text(std::string_view text);

/// The first line: the plan, and the promises that are checked.
std::string events_header(const Plan& plan, const std::vector<Promise>& promises);

/// The event for one line of a Transcript.
std::string event_line(core::Instant at, std::string_view who, std::string_view does,
                       std::string_view what);

}  // namespace sim
