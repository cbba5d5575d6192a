// The queue's JSON splitter: every part of a valid value is a valid value, byte for byte.
#include "core/require.hpp"
#include "entry.hpp"
#include "json_slices.hpp"

namespace {

void check_value(std::string_view value) {
  core::require(queue::json_value(value) == value, "a part of valid JSON is not valid");
  if (const auto members = queue::json_members(value)) {
    for (const queue::JsonMember& member : *members) check_value(member.value);
  }
  if (const auto elements = queue::json_elements(value)) {
    for (const std::string_view element : *elements) check_value(element);
  }
}

}  // namespace

void check_input(std::string_view input) {
  if (const auto value = queue::json_value(input)) check_value(*value);
}
