// A counterexample as text, as JSON and as a timeline.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "problem.hpp"
#include "report.hpp"

namespace linearize {

/// `possible` is what the unexplained read could have found, if that is known. `source` names
/// the file and the flags.
Report tell(const Counterexample& found, const std::vector<Value>& possible,
            std::uint64_t operations_of_key, ModelName model, std::string_view source);

/// As JSON, without the beginning of a long value.
std::string shown(const Value& value, ModelName model);

/// `key "x"`, or `the register` or `the lock` where there are no keys.
std::string name_of_object(const std::string& key, ModelName model);

}  // namespace linearize
