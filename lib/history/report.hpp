// The result of checking a history, for ./lab linearize, ./lab isolation and the book's page.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "text.hpp"

namespace linearize {

/// The values are the exit codes.
enum class Status : std::uint8_t { holds, violated, undecided, invalid };

struct Report {
  Status status = Status::invalid;
  std::string text;
  std::string json_members = {};  // those after "verdict" and "text", each with a leading comma
  std::string svg = {};           // empty without a counterexample
  bool nothing_checked = false;   // it holds only because no operation reads
};

/// Receives the name of each phase of a check as it begins.
using Progress = std::function<void(std::string_view)>;

/// One object on one line.
inline std::string json_of(const Report& report) {
  constexpr std::array<const char*, 4> verdicts = {"holds", "violated", "undecided", "invalid"};
  const std::string json =
      concat(R"({"verdict":")", verdicts[static_cast<std::size_t>(report.status)], R"(","text":)",
             wire::json_quoted(report.text), report.json_members,
             report.nothing_checked ? R"(,"nothing_checked":true)" : "", "}\n");
  std::string valid;  // EDN may hold any bytes
  for (const std::string_view character : characters(json)) valid += character;
  return valid;
}

}  // namespace linearize
