// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "calls.hpp"

namespace exercise {

enum class Action : std::uint8_t { join, closed };

struct Event {
  Action action = Action::join;
  std::int32_t connection = 0;
  std::string name;
};

struct Presence {
  std::vector<std::int32_t> listeners;
  std::vector<std::string> people;
};

/// Applies the events to a new room.
struct Replay {
  static constexpr std::string_view name = "replay";
  using Result = Presence;

  std::vector<Event> events;
};

constexpr auto describe(wire::Type<Action>) {
  return wire::enumeration(wire::value<1>("join", Action::join),
                           wire::value<2>("closed", Action::closed));
}

constexpr auto describe(wire::Type<Event>) {
  return wire::record<1>("event", wire::field<1>("action", &Event::action),
                         wire::field<2>("connection", &Event::connection),
                         wire::field<3>("name", &Event::name));
}

constexpr auto describe(wire::Type<Presence>) {
  return wire::record<1>("presence", wire::field<1>("listeners", &Presence::listeners),
                         wire::field<2>("people", &Presence::people));
}

constexpr auto describe(wire::Type<Replay>) {
  return wire::record<1>("replay", wire::field<1>("events", &Replay::events));
}

}  // namespace exercise
