#include "wire/utf8.hpp"

#include <cstddef>
#include <cstdint>

namespace wire {
namespace {

/// How many bytes the well-formed multibyte character at the start of `text` takes; 0 when there is
/// none. The bounds of the second byte are what rules out overlong forms, surrogates and what is
/// above U+10FFFF (Unicode, table 3-7).
std::size_t character_bytes(std::string_view text) {
  const auto at = [text](std::size_t i) { return static_cast<std::uint8_t>(text[i]); };
  const std::uint8_t first = at(0);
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

/// Most text is ASCII, and the compiler checks a block of a fixed size at once.
std::size_t ascii_prefix_bytes(std::string_view text) {
  constexpr std::size_t block = 16;
  std::size_t end = 0;
  for (; text.size() - end >= block; end += block) {
    unsigned char bits = 0;
    for (std::size_t i = 0; i < block; ++i) bits |= static_cast<unsigned char>(text[end + i]);
    if (bits >= 0x80) break;
  }
  while (end < text.size() && static_cast<unsigned char>(text[end]) < 0x80) ++end;
  return end;
}

}  // namespace

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const bool is_ascii = static_cast<unsigned char>(text.front()) < 0x80;
    const std::size_t bytes = is_ascii ? ascii_prefix_bytes(text) : character_bytes(text);
    if (bytes == 0) return false;
    text.remove_prefix(bytes);
  }
  return true;
}

}  // namespace wire
