// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "calls.hpp"

namespace exercise {

/// An event for the client (open, joined, message, post, said, close), or a call that it makes to
/// its socket (join, say, reconnect).
struct Step {
  std::string name;
  std::int32_t number = 0;
  std::string id = {};
  std::string text = {};
};

struct Calls {
  std::vector<Step> calls;
};

/// Passes the events to a new client, and returns what it did on the last one.
struct Replay {
  static constexpr std::string_view name = "replay";
  using Result = Calls;

  std::vector<Step> events;
  std::int32_t permille = 500;  // where in its range a random number falls
};

constexpr auto describe(wire::Type<Step>) {
  return wire::record<1>("step", wire::field<1>("name", &Step::name),
                         wire::field<2>("number", &Step::number), wire::field<3>("id", &Step::id),
                         wire::field<4>("text", &Step::text));
}

constexpr auto describe(wire::Type<Calls>) {
  return wire::record<1>("calls", wire::field<1>("calls", &Calls::calls));
}

constexpr auto describe(wire::Type<Replay>) {
  return wire::record<1>("replay", wire::field<1>("events", &Replay::events),
                         wire::field<2>("permille", &Replay::permille));
}

}  // namespace exercise
