// Causes that no single step of a run shows, because they consist of repetition or of silence.
#pragma once

#include <string>

#include "generic/names.hpp"
#include "generic/steps.hpp"

namespace generic {

/// Which timer never fired because it was always set again, which timer fired without any effect,
/// or which message used up the budget after the last request. It states only what the run shows,
/// and is empty if none of these happened.
std::string pattern_in(const Trace& trace, const Names& names);

}  // namespace generic
