// Reads the events of a history from EDN, a JSON array, or one JSON value per line.
#pragma once

#include <algorithm>
#include <cstdint>

#include "edn.hpp"

namespace linearize {

/// Passes each value to `take`, and skips blank lines. Errors are as those of read_edn().
inline std::expected<void, std::string> read_json_lines(std::string_view text,
                                                        const TakeValue& take) {
  constexpr std::uint64_t longest_line = 16 << 20;
  const char line_end = text.contains('\n') ? '\n' : '\r';
  for (std::uint64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find(line_end));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    auto value = wire::parse_json(line, {.max_bytes = longest_line, .zero_fractions = true});
    const auto taken = value
                           ? take(std::move(*value), {number})
                           : std::unexpected(value.error().what + "; a line holds one JSON object");
    if (!taken) return std::unexpected("line " + std::to_string(number) + ": " + taken.error());
  }
  return {};
}

inline std::expected<void, std::string> read_json_array(std::string_view text,
                                                        const TakeValue& take) {
  auto tree = wire::parse_json(text, {.max_bytes = text.size(), .zero_fractions = true});
  if (!tree) return std::unexpected(tree.error().what);
  std::uint64_t number = 0;
  for (wire::JsonValue& event : std::get<wire::JsonArray>(tree->held)) {
    ++number;
    if (const auto taken = take(std::move(event), {number, false}); !taken)
      return std::unexpected("event " + std::to_string(number) + ": " + taken.error());
  }
  return {};
}

/// Recognizes the format by the text's beginning.
inline std::expected<void, std::string> read_events(std::string_view text, const TakeValue& take) {
  if (is_edn(text)) return read_edn(text, take);
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  const bool is_array = first != std::string_view::npos && text[first] == '[';
  return is_array ? read_json_array(text, take) : read_json_lines(text, take);
}

}  // namespace linearize
