// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "calls.hpp"

namespace exercise {

using Minute = std::int32_t;  // of the day

enum class Kind : std::uint8_t { photo_mb, close_uploads, open_uploads };

/// A request, with the leader's clock when it is logged and a node's clock when it is applied.
struct Request {
  Kind kind = Kind::photo_mb;
  std::int32_t number = 0;
  Minute logged_at = 0;
  Minute applied_at = 0;
};

struct Settings {
  std::int32_t photo_mb = 0;
  Minute closed_until = 0;

  friend bool operator==(const Settings&, const Settings&) = default;
};

/// Turns all the requests into entries, then applies the first `count` to a new node.
struct Replay {
  static constexpr std::string_view name = "replay";
  using Result = Settings;

  std::vector<Request> log;
  std::uint32_t count = 0;
};

constexpr auto describe(wire::Type<Kind>) {
  return wire::enumeration(wire::value<1>("photo_mb", Kind::photo_mb),
                           wire::value<2>("close_uploads", Kind::close_uploads),
                           wire::value<3>("open_uploads", Kind::open_uploads));
}

constexpr auto describe(wire::Type<Request>) {
  return wire::record<1>("request", wire::field<1>("kind", &Request::kind),
                         wire::field<2>("number", &Request::number),
                         wire::field<3>("logged_at", &Request::logged_at),
                         wire::field<4>("applied_at", &Request::applied_at));
}

constexpr auto describe(wire::Type<Settings>) {
  return wire::record<1>("settings", wire::field<1>("photo_mb", &Settings::photo_mb),
                         wire::field<2>("closed_until", &Settings::closed_until));
}

constexpr auto describe(wire::Type<Replay>) {
  return wire::record<1>("replay", wire::field<1>("log", &Replay::log),
                         wire::field<2>("count", &Replay::count));
}

}  // namespace exercise
