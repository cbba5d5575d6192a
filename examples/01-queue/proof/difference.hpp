// Finds the field in which two values differ, so that a violation need not print both in full.
#pragma once

#include <string>
#include <string_view>

namespace queue {

struct Difference {
  std::string actual;    // "has attempts=2", or "is done" if the types differ
  std::string owner;     // " for task 7", if the field is in a record about a task or a queue
  std::string expected;  // "attempts=3", or "refused{reason=stale_lease}"
};

/// Takes the text forms (sim/text.hpp) of two unequal values.
Difference first_difference(std::string_view actual, std::string_view expected);

/// "has attempts=2 for task 7; expected attempts=3".
std::string contrast(std::string_view actual, std::string_view expected);

}  // namespace queue
