// What a design costs in one fixed run without faults. The figures are shown, and never judged.
#pragma once

#include <expected>
#include <string>

#include "generic/simulation.hpp"

namespace generic {

/// A heading, and then an indented line for each figure, which ends in its value. The error is a
/// sentence.
std::expected<std::string, std::string> cost_of(const Subject& subject, const sim::Settings& given);

}  // namespace generic
