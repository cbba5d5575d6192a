// What the pages of the exercises specify beyond safety: which requests are served, and by whom.
#pragma once

#include <string_view>
#include <vector>

#include "scenario.hpp"

namespace store {

/// An unmet expectation breaks `promise`. Each topic's settings also admit the later stages that
/// must still pass it.
std::vector<Topic> exercise_topics(std::string_view promise);

}  // namespace store
