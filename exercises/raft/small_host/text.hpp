// Small helpers for parsing and printing.
#pragma once

#include <charconv>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace small_host {

inline void print_line(const std::string& line) {
  std::puts(line.c_str());
  std::fflush(stdout);
}

/// Exits without cleaning up, which is safe because a node must survive a crash anyway.
[[noreturn]] inline void stop(const std::string& reason, int status = 1) {
  std::fprintf(stderr, "%s\n", reason.c_str());
  std::_Exit(status);
}

/// Returns nothing unless all of `text` is a number.
inline std::optional<std::uint64_t> parse_number(std::string_view text, int base = 10) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc{} || end != text.data() + text.size()) return {};
  return number;
}

inline std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts(1);
  for (const char character : text) {
    if (character == separator) {
      parts.emplace_back();
    } else {
      parts.back() += character;
    }
  }
  return parts;
}

}  // namespace small_host
