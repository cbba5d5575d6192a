// Builds text without fmt, which the WebAssembly build lacks, from values that may hold any bytes.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "wire/to_json.hpp"
#include "wire/utf8.hpp"

namespace linearize {

/// Joins strings and integers.
template <class... Parts>
std::string concat(const Parts&... parts) {
  std::string out;
  const auto add = [&]<class Part>(const Part& part) {
    if constexpr (std::is_integral_v<Part>) {
      out += std::to_string(part);
    } else {
      out += part;
    }
  };
  (add(parts), ...);
  return out;
}

/// The UTF-8 characters of `text`. A byte that is not part of one becomes U+FFFD.
inline std::vector<std::string_view> characters(std::string_view text) {
  std::vector<std::string_view> all;
  while (!text.empty()) {
    std::size_t size = 1;
    while (size <= 4 && !wire::is_utf8(text.substr(0, size))) ++size;
    all.push_back(size <= 4 ? text.substr(0, size) : "\uFFFD");
    text.remove_prefix(size <= 4 ? size : 1);
  }
  return all;
}

/// A JSON array of what `json_of` returns for each item.
template <class Items, class JsonOf>
std::string json_array(const Items& items, JsonOf json_of) {
  std::string out;
  for (const auto& item : items) out += (out.empty() ? "" : ",") + json_of(item);
  return "[" + out + "]";
}

}  // namespace linearize
