// The top-level fields of a JSON object that a node returned.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "wire/json_value.hpp"

namespace lab {

class JsonFields {
 public:
  /// Anything but a valid JSON object has no fields.
  explicit JsonFields(std::string_view json) {
    auto parsed = wire::parse_json(json, {});
    auto* object = parsed ? std::get_if<wire::JsonObject>(&parsed->held) : nullptr;
    if (object != nullptr) fields_ = std::move(*object);
  }

  std::optional<std::string> text(const std::string& name) const { return find<std::string>(name); }

  std::optional<std::uint64_t> number(const std::string& name) const {
    const auto number = find<std::int64_t>(name);
    if (!number || *number < 0) return std::nullopt;
    return static_cast<std::uint64_t>(*number);
  }

 private:
  template <class T>
  std::optional<T> find(const std::string& name) const {
    const auto field = std::ranges::find(fields_, name, &wire::JsonMember::name);
    const T* value = field == fields_.end() ? nullptr : std::get_if<T>(&field->value.held);
    return value == nullptr ? std::nullopt : std::optional(*value);
  }

  wire::JsonObject fields_;
};

}  // namespace lab
