// Six pages of the club, lived through for a day each: what does a visitor see, and is it what the
// page has promised? The answers come from three nodes of the shipped store, one of which may be in
// trouble.
#pragma once

#include <array>
#include <cstdint>

#include "cases.hpp"
#include "how.hpp"

namespace club {

inline constexpr std::array<sim::Promise, 6> promises = {{
    {"likes", "Every visitor sees a number of likes at once. It may be stale."},
    {"fees", "The treasurer gets a list, within a minute, with everybody who has paid."},
    {"own-album", "Ann renames her album, and sees the new name."},
    {"saved", "A photo can be saved, and after \"saved\" it survives the loss of any one machine."},
    {"gone", "After \"nobody sees it any more\", nobody sees the photo any more."},
    {"last-seat", "The last seat is given to one person."},
}};

enum class Day : std::uint8_t { quiet, slow, cut_off, switched_off };

/// The page asks the store like this, on such a day.
void live(Case& one, Page page, How how, Day day);

}  // namespace club
