// Writes a JSON object member by member, in the order of the calls:
//
//   ObjectText().text("id", "17").number("attempt", 2).take()   {"id":"17","attempt":2}
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "wire/to_json.hpp"

namespace net {

class ObjectText {
 public:
  ObjectText() { text_.reserve(256); }

  ObjectText& number(std::string_view name, std::uint64_t value) {
    return json(name, std::to_string(value));
  }

  ObjectText& text(std::string_view name, std::string_view value) {
    add_name(name);
    wire::append_json_quoted(text_, value);
    return *this;
  }

  /// `value` is JSON already. It is copied byte for byte.
  ObjectText& json(std::string_view name, std::string_view value) {
    add_name(name);
    text_ += value;
    return *this;
  }

  std::string take() const {
    std::string object;
    object.reserve(text_.size() + 1);
    object += text_;
    object += '}';
    return object;
  }

 private:
  void add_name(std::string_view name) {
    if (text_.size() > 1) text_ += ',';
    wire::append_json_quoted(text_, name);
    text_ += ':';
  }

  std::string text_ = "{";
};

/// An array; `json_of_one` gives the JSON of an item.
template <class Items, class Function>
std::string array_text(const Items& items, const Function& json_of_one) {
  std::string array = "[";
  for (const auto& item : items) {
    if (array.size() > 1) array += ',';
    array += json_of_one(item);
  }
  array += ']';
  return array;
}

}  // namespace net
