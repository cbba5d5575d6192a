#include "wire/utf8.hpp"

#include <cstddef>
#include <cstdint>

namespace wire {
namespace {

/// How many bytes the well-formed character at the start of `text` takes; 0 when there is none. The
/// bounds of the second byte are what rules out overlong forms, surrogates and what is above
/// U+10FFFF (Unicode, table 3-7).
std::size_t character_bytes(std::string_view text) {
  const auto at = [text](std::size_t i) { return static_cast<std::uint8_t>(text[i]); };
  const std::uint8_t first = at(0);
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const std::size_t length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (text.size() < length) return 0;
  const std::uint8_t low = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
  const std::uint8_t high = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
  if (at(1) < low || at(1) > high) return 0;
  for (std::size_t i = 2; i < length; ++i) {
    if (at(i) < 0x80 || at(i) > 0xbf) return 0;
  }
  return length;
}

constexpr std::size_t run_bytes = 16;

/// Most text is ASCII, and the compiler checks a run of that at once.
bool starts_with_ascii(std::string_view text) {
  if (text.size() < run_bytes) return false;
  unsigned char bits = 0;
  for (std::size_t i = 0; i < run_bytes; ++i) bits |= static_cast<unsigned char>(text[i]);
  return bits < 0x80;
}

}  // namespace

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const std::size_t bytes = starts_with_ascii(text) ? run_bytes : character_bytes(text);
    if (bytes == 0) return false;
    text.remove_prefix(bytes);
  }
  return true;
}

}  // namespace wire
