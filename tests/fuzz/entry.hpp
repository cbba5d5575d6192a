// libFuzzer's entry point. The one source file that includes this defines check_input().
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

void check_input(std::string_view input);

// NOLINTNEXTLINE(readability-identifier-naming,misc-definitions-in-headers): libFuzzer calls it
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_input({reinterpret_cast<const char*>(data), size});
  return 0;
}
