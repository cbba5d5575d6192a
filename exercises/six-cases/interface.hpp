// How the tests and the checker call an answer, in any language.
#pragma once

#include <string_view>

#include "calls.hpp"
#include "how.hpp"

namespace club {

struct Choice {
  How how = How::one;
};

struct Choose {
  static constexpr std::string_view name = "choose";
  using Result = Choice;

  Page page = Page::likes;
};

constexpr auto describe(wire::Type<How>) {
  return wire::enumeration(wire::value<1>("one", How::one), wire::value<2>("own", How::own),
                           wire::value<3>("quorum", How::quorum), wire::value<4>("all", How::all),
                           wire::value<5>("not_here", How::not_here));
}

constexpr auto describe(wire::Type<Page>) {
  return wire::enumeration(wire::value<1>("likes", Page::likes), wire::value<2>("fees", Page::fees),
                           wire::value<3>("own_album", Page::own_album),
                           wire::value<4>("saved", Page::saved), wire::value<5>("gone", Page::gone),
                           wire::value<6>("last_seat", Page::last_seat));
}

constexpr auto describe(wire::Type<Choice>) {
  return wire::record<1>("choice", wire::field<1>("how", &Choice::how));
}

constexpr auto describe(wire::Type<Choose>) {
  return wire::record<1>("choose", wire::field<1>("page", &Choose::page));
}

}  // namespace club
