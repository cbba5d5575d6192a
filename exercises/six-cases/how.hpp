// How a page of the club can ask the store.
#pragma once

#include <cstdint>

namespace club {

enum class Page : std::uint8_t { likes, fees, own_album, saved, gone, last_seat };

enum class How : std::uint8_t {
  one,       // at level one
  own,       // at level one, with at-least: nothing older than what this browser has seen
  quorum,    // at level quorum
  all,       // at level all
  not_here,  // not at all: this store can't do it
};

}  // namespace club
