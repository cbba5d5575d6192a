// Keeps the story of a test short when its example is large.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "story.hpp"

namespace exercise {

/// The size of a large example: more than any limit that an answer is likely to contain.
inline constexpr unsigned many = 1'100;

/// A reader sees only the first failure of a test, so a fixture does nothing after it.
inline bool has_failed() { return testing::Test::HasFailure(); }

/// Like listed(), but a series becomes "1 to 1100", and a long list is cut off.
template <class Number>
std::string abridged(const std::vector<Number>& numbers) {
  constexpr std::size_t most_parts = 6;
  std::vector<std::string> parts;
  for (std::size_t first = 0, end = 0; first < numbers.size(); first = end) {
    if (parts.size() == most_parts) {
      parts.push_back("and " + std::to_string(numbers.size() - first) + " more");
      break;
    }
    end = first + 1;
    while (end < numbers.size() && numbers[end] == numbers[end - 1] + 1) ++end;
    if (end - first < 5) end = first + 1;
    parts.push_back(std::to_string(numbers[first]));
    if (end > first + 1) parts.back() += " to " + std::to_string(numbers[end - 1]);
  }
  return listed(parts);
}

/// For long lists of names: shows their lengths, and the first place where they differ.
inline void expect_names(const std::vector<std::string>& got,
                         const std::vector<std::string>& expected, std::string_view advice) {
  const std::size_t at =
      static_cast<std::size_t>(std::ranges::mismatch(got, expected).in1 - got.begin());
  const auto text_of = [&](const std::vector<std::string>& names) {
    const std::string place = ", of which number " + std::to_string(at + 1) + " is ";
    return std::to_string(names.size()) + " names" + (at < names.size() ? place + names[at] : "");
  };
  expect(got == expected, text_of(expected), text_of(got), advice);
}

/// The base of a fixture whose tests have large examples.
class Narrator : public Fixture {
 public:
  void tell(std::string_view event) const { exercise::tell(event); }

  bool expect(bool holds, std::string_view expected, std::string_view got,
              std::string_view advice = "", sim::OutputId rejected = {}) const {
    return has_failed() ? holds : exercise::expect(holds, expected, got, advice, rejected);
  }
};

}  // namespace exercise
