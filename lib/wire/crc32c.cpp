#include "wire/crc32c.hpp"

#include <array>
#include <cstddef>

namespace wire {
namespace {

// Slicing by 8 (Kounavis and Berry, "A systematic approach to building high performance
// software-based CRC generators", 2005): table[k][b] is what byte b does to the checksum when k
// more bytes follow it, so that eight bytes take eight look-ups that do not wait for each other.
using Tables = std::array<std::array<std::uint32_t, 256>, 8>;

consteval Tables make_tables() {
  constexpr std::uint32_t polynomial = 0x82f63b78;  // Castagnoli's, bits reversed
  Tables tables{};
  for (std::uint32_t byte = 0; byte < 256; ++byte) {
    std::uint32_t crc = byte;
    for (int bit = 0; bit < 8; ++bit) crc = (crc & 1) != 0 ? crc >> 1 ^ polynomial : crc >> 1;
    tables[0][byte] = crc;
  }
  for (std::size_t k = 1; k < tables.size(); ++k) {
    for (std::size_t byte = 0; byte < 256; ++byte) {
      const std::uint32_t before = tables[k - 1][byte];
      tables[k][byte] = before >> 8 ^ tables[0][before & 0xff];
    }
  }
  return tables;
}

constexpr Tables tables = make_tables();

/// Four bytes as a little-endian number.
std::uint32_t word_at(std::string_view data, std::size_t at) {
  const auto byte = [&](std::size_t i) {
    return static_cast<std::uint32_t>(static_cast<std::uint8_t>(data[at + i]));
  };
  return byte(0) | byte(1) << 8 | byte(2) << 16 | byte(3) << 24;
}

#ifdef __x86_64__
/// Processes whole words with the instruction from SSE 4.2, and removes them from `data`.
[[gnu::target("sse4.2")]] std::uint32_t add_words(std::uint64_t crc, std::string_view& data) {
  std::string_view rest = data;
  for (; rest.size() >= 8; rest.remove_prefix(8)) {
    crc = __builtin_ia32_crc32di(crc, word_at(rest, 0) | std::uint64_t{word_at(rest, 4)} << 32);
  }
  data = rest;
  return static_cast<std::uint32_t>(crc);
}
#endif

}  // namespace

std::uint32_t crc32c(std::string_view data, std::uint32_t before) {
  std::uint32_t crc = ~before;
#ifdef __x86_64__
  if (__builtin_cpu_supports("sse4.2")) crc = add_words(crc, data);
#endif
  for (; data.size() >= 8; data.remove_prefix(8)) {
    const std::uint32_t low = word_at(data, 0) ^ crc;
    const std::uint32_t high = word_at(data, 4);
    crc = tables[7][low & 0xff] ^ tables[6][low >> 8 & 0xff] ^ tables[5][low >> 16 & 0xff] ^
          tables[4][low >> 24] ^ tables[3][high & 0xff] ^ tables[2][high >> 8 & 0xff] ^
          tables[1][high >> 16 & 0xff] ^ tables[0][high >> 24];
  }
  for (const char c : data) crc = crc >> 8 ^ tables[0][(crc ^ static_cast<std::uint8_t>(c)) & 0xff];
  return ~crc;
}

}  // namespace wire
