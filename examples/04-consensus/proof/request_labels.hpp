// Requests and responses in a few words, for explanations.
#pragma once

#include <string>
#include <string_view>

#include "messages.hpp"

namespace raft {

/// In quotes and shortened: `"..4821;..0011;"` ends with two simulated values, each given by its
/// last four digits.
std::string value_label(std::string_view value);

/// `put(key-0, "1")`, followed by its session and sequence number if it has them.
std::string command_label(const Command& command);

/// `"stored as version 3"`, or `"1" (version 3)` for a value.
std::string answer_label(const Answer& answer);

/// An answer, or for example `a rejection (no_leader)`.
std::string result_label(const Result& result);

}  // namespace raft
