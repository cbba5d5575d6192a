// The property that every fuzz target of a JSON message checks.
#pragma once

#include <string>
#include <string_view>

#include "core/require.hpp"
#include "wire/json.hpp"
#include "wire/wire.hpp"

namespace wire {

/// JSON has several ways to write a value (spaces, order): after one round the text must stay.
template <class T>
void check_json_round_trip(std::string_view input) {
  const auto value = from_json<T>(input);
  if (!value) return;
  const std::string text = to_json(*value);
  const auto again = from_json<T>(text);
  core::require(again.has_value(), "what was written as JSON cannot be read");
  core::require(to_json(*again) == text, "JSON changes when it is read and written");
  core::require(encode(*again) == encode(*value), "JSON changes the value");
}

}  // namespace wire
