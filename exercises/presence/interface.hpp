// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "calls.hpp"

namespace exercise {

using Names = std::vector<std::string>;

/// A heartbeat or, without a server, a request for the list.
struct Event {
  std::int32_t now_ms = 0;
  std::optional<std::string> server = {};
  Names people = {};
};

struct Shown {
  Names people;
};

/// Applies the events to a new user list, and returns the response to the last request.
struct Replay {
  static constexpr std::string_view name = "replay";
  using Result = Shown;

  std::vector<Event> events;
};

constexpr auto describe(wire::Type<Event>) {
  return wire::record<1>("event", wire::field<1>("now_ms", &Event::now_ms),
                         wire::field<2>("server", &Event::server),
                         wire::field<3>("people", &Event::people));
}

constexpr auto describe(wire::Type<Shown>) {
  return wire::record<1>("shown", wire::field<1>("people", &Shown::people));
}

constexpr auto describe(wire::Type<Replay>) {
  return wire::record<1>("replay", wire::field<1>("events", &Replay::events));
}

}  // namespace exercise
