// Where an operation is in its history file, so that a reader of a counterexample can find it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "text.hpp"
#include "wire/json_value.hpp"

namespace linearize {

/// The line on which an event begins, or its position in a JSON array. Both count from 1.
struct Place {
  std::uint64_t number = 0;
  bool is_line = true;
};

class Location {
 public:
  /// Adds the operation's invocation, and then its completion.
  void add(Place place, const wire::JsonObject& event) {
    const auto found = std::ranges::find(event, "index", &wire::JsonMember::name);
    const auto* index =
        found == event.end() ? nullptr : std::get_if<std::int64_t>(&found->value.held);
    last_ = {place, index != nullptr ? std::optional(*index) : std::nullopt};
    if (first_.place.number == 0) first_ = last_;
  }

  /// "line 3", "events 3 and 8", or "lines 3 and 8, index 2 and 7" if the events have an index.
  std::string text() const {
    const auto both = [](auto first, auto last) {
      return first == last ? concat(first) : concat(first, " and ", last);
    };
    return concat(
        first_.place.is_line ? "line" : "event",
        first_.place.number == last_.place.number ? " " : "s ",
        both(first_.place.number, last_.place.number),
        first_.index && last_.index ? ", index " + both(*first_.index, *last_.index) : "");
  }

 private:
  struct Event {
    Place place;
    std::optional<std::int64_t> index;
  };

  Event first_;
  Event last_;
};

}  // namespace linearize
