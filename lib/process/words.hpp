#pragma once

// Several texts in one line: what the record of a run and the supervisor's socket are made of.

#include <string>
#include <string_view>
#include <vector>

namespace lab {

// The texts with a tab between them. A tab, line end or backslash in one of them is escaped.
std::string pack(const std::vector<std::string>& texts);

// The texts that pack() was given.
std::vector<std::string> unpack(std::string_view line);

}  // namespace lab
