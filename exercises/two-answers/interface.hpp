// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "calls.hpp"

namespace exercise {

struct Vote {
  std::int32_t node = 0;
  std::string value;
};

struct Decision {
  std::optional<std::string> value;
};

struct Count {
  static constexpr std::string_view name = "count";
  using Result = Decision;

  std::vector<Vote> votes;
  std::int32_t nodes = 0;
};

constexpr auto describe(wire::Type<Vote>) {
  return wire::record<1>("vote", wire::field<1>("node", &Vote::node),
                         wire::field<2>("value", &Vote::value));
}

constexpr auto describe(wire::Type<Decision>) {
  return wire::record<1>("decision", wire::field<1>("value", &Decision::value));
}

constexpr auto describe(wire::Type<Count>) {
  return wire::record<1>("count", wire::field<1>("votes", &Count::votes),
                         wire::field<2>("nodes", &Count::nodes));
}

}  // namespace exercise
