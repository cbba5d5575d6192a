// Six pages of the club, and how each asks the store:
//
//   one       one node is enough
//   own       one node is enough, but nothing older than what this browser has seen (at-least)
//   quorum    a majority
//   all       every node
//   not_here  not at all: this store can't do it
#pragma once

#include "how.hpp"

namespace club {

// ANCHOR: exercise-six-cases-likes
constexpr How likes = How::one;           // 1. reads how many people like a photo
constexpr How fees = How::quorum;         // 2. reads who has paid the fee
constexpr How own_album = How::own;       // 3. reads the album that Ann has just renamed
constexpr How saved = How::quorum;        // 4. writes a photo, and says "saved"
constexpr How gone = How::all;            // 5. deletes a photo, and says "nobody sees it any more"
constexpr How last_seat = How::not_here;  // 6. reads "1 left", and writes "0 left"
// ANCHOR_END: exercise-six-cases-likes

}  // namespace club
