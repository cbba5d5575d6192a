// The club's settings. Each node has a copy, and applies the same entries in the same order.
#pragma once

namespace club {

using Minute = int;  // of the day: 90 is half past one

enum class Wish { photo_mb, close_uploads, open_uploads };

/// What Pat, Ann or Bob asks of the leader.
struct Request {
  Wish wish = Wish::photo_mb;
  int number = 0;  // megabytes; or for how many minutes uploads are closed
};

/// What the leader writes into the log. All nodes get it.
struct Entry {
  Request request;
  // ANCHOR: exercise-two-clocks-Entry
  Minute closed_until = 0;
  // ANCHOR_END: exercise-two-clocks-Entry
};

/// What a node has after the entries so far.
struct Settings {
  int photo_mb = 10;
  Minute closed_until = 0;

  friend bool operator==(const Settings&, const Settings&) = default;
};

/// Called once, on the leader. `now` is what its clock says.
Entry to_entry(const Request& request, Minute now);

/// Called on every node, for every entry. `now` is what that node's clock says.
void apply(const Entry& entry, Minute now, Settings& settings);

}  // namespace club
