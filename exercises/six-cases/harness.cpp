// Checks the levels that an answer chooses. A seed is one page under one kind of fault.
#include "harness.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "club.hpp"
#include "interface.hpp"

namespace exercise {

namespace {

void judge(Case& one) {
  const auto page = static_cast<club::Page>(one.prng.below(club::promises.size()));
  const auto day = static_cast<club::Day>(one.prng.below(4));
  club::live(one, page, call(club::Choose{page}).how, day);
}

sim::Program program(std::uint32_t judged, std::string flags) {
  return program_of_cases(
      "store", {club::promises.begin(), club::promises.begin() + static_cast<int>(judged)},
      std::move(flags), judge);
}

}  // namespace

Harness harness() {
  return {club::promises.size(), program, call_process, serve_calls<club::Choose>};
}

}  // namespace exercise
