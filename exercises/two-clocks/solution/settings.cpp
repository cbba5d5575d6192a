#include "settings.hpp"

namespace club {

// ANCHOR: exercise-two-clocks-to_entry
Entry to_entry(const Request& request, Minute now) { return {request, now + request.number}; }

void apply(const Entry& entry, Minute, Settings& settings) {
  switch (entry.request.wish) {
    case Wish::photo_mb:
      settings.photo_mb = entry.request.number;
      break;
    case Wish::close_uploads:
      settings.closed_until = entry.closed_until;
      break;
    case Wish::open_uploads:
      settings.closed_until = 0;
      break;
  }
}
// ANCHOR_END: exercise-two-clocks-to_entry

}  // namespace club
