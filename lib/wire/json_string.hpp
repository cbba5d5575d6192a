#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace wire {

/// How many leading bytes of `text` a JSON string can hold without an escape.
inline std::size_t unescaped_prefix(std::string_view text) {
  static constexpr auto needs_escape = [] {
    std::array<bool, 256> table{};
    for (std::size_t c = 0; c < table.size(); ++c) table[c] = c < 0x20 || c == '"' || c == '\\';
    return table;
  }();
  std::size_t size = 0;
  while (size < text.size() && !needs_escape[static_cast<unsigned char>(text[size])]) ++size;
  return size;
}

}  // namespace wire
