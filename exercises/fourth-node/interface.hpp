// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "calls.hpp"

namespace exercise {

struct Placement {
  std::vector<std::uint32_t> indexes;  // for each key, into the nodes
};

struct Place {
  static constexpr std::string_view name = "place";
  using Result = Placement;

  std::vector<std::string> keys;
  std::vector<std::string> nodes;
};

constexpr auto describe(wire::Type<Placement>) {
  return wire::record<1>("placement", wire::field<1>("indexes", &Placement::indexes));
}

constexpr auto describe(wire::Type<Place>) {
  return wire::record<1>("place", wire::field<1>("keys", &Place::keys),
                         wire::field<2>("nodes", &Place::nodes));
}

}  // namespace exercise
