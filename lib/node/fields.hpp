// Converts a reader's types to JSON and back: integers, enums, strings, the standard containers,
// and structs that list their fields with LAB_FIELDS.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "node/json.hpp"

/// The last line of a struct that is sent or saved: LAB_FIELDS(Gossip, round, seen)
// NOLINTNEXTLINE(*-macro-usage): only a macro can see the names
#define LAB_FIELDS(Type, ...)                                               \
  static const ::lab::Names& lab_names() {                                  \
    static const ::lab::Names names = ::lab::names_of(#Type, #__VA_ARGS__); \
    return names;                                                           \
  }                                                                         \
  auto lab_fields() { return std::tie(__VA_ARGS__); }                       \
  auto lab_fields() const {                                                 \
    ::lab::check_fields(::lab::omits_member(this, std::tie(__VA_ARGS__)));  \
    return std::tie(__VA_ARGS__);                                           \
  }

namespace lab {

struct Names {
  std::string type;  // "BroadcastOk" becomes "broadcast_ok"
  std::vector<std::string> fields;
};
Names names_of(std::string_view type, std::string_view fields);

/// Initializes any one member of the aggregate T. It does not convert to a base of T, so the
/// members of a base are counted one by one.
template <class T, class Unused = void>
struct AnyMember {
  template <class Member>
    requires(!std::is_base_of_v<Member, T>)
  operator Member() const&& {
    std::unreachable();
  }
};

/// std::true_type if T is an aggregate that accepts one more initializer than it lists fields.
template <class T, class... Fields>
auto omits_member(const T*, const std::tuple<Fields...>&) {
  if constexpr (std::is_aggregate_v<T>) {
    constexpr bool has_more = requires { T{AnyMember<T, Fields>()..., AnyMember<T>()}; };
    return std::bool_constant<has_more>();
  } else {
    return std::false_type();
  }
}

// A deprecated overload is the only portable way to make a warning depend on a type.
inline void check_fields(std::false_type) {}
[[deprecated("a member is missing from LAB_FIELDS, so it is neither sent nor saved")]]
inline void check_fields(std::true_type) {}

template <class T>
concept Struct = requires { T::lab_names(); };
template <class T>
concept Map = requires { typename T::mapped_type; };
template <class T>
concept Sequence = requires(T items) { items.insert(items.end(), *items.begin()); };
template <class T>
concept Tuple = requires { std::tuple_size<T>::value; };
template <class T>
concept Optional = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept Variant = requires { std::variant_size<T>::value; };

template <class T>
Json to_json(const T& value) {
  if constexpr (std::is_enum_v<T>) {
    return std::to_underlying(value);
  } else if constexpr (std::is_convertible_v<T, Json>) {
    return value;
  } else if constexpr (Optional<T>) {
    return value ? to_json(*value) : Json();
  } else if constexpr (Variant<T>) {
    return std::visit([](const auto& held) { return to_json(held); }, value);
  } else if constexpr (Struct<T>) {
    Json json = Json::object({{"type", T::lab_names().type}});
    [[maybe_unused]] auto name = T::lab_names().fields.begin();
    std::apply([&](const auto&... field) { (json.add(*name++, to_json(field)), ...); },
               value.lab_fields());
    return json;
  } else if constexpr (Tuple<T>) {
    return std::apply([](const auto&... part) { return Json::array({to_json(part)...}); }, value);
  } else if constexpr (Map<T>) {
    Json json = Json::object();
    for (const auto& [key, item] : value) {
      const Json name = to_json(key);
      json.add(std::is_same_v<typename T::key_type, std::string> ? name.text() : name.dump(),
               to_json(item));
    }
    return json;
  } else {
    static_assert(Sequence<T>,
                  "this type cannot be sent or saved: a struct needs LAB_FIELDS(Name, fields...), "
                  "and numbers must be integers");
    Json json = Json::array();
    for (const auto& item : value) json.push(to_json(item));
    return json;
  }
}

/// Whether `json` has the shape of a T. If not, `value` is unspecified.
template <class T>
bool read(const Json& json, T& value);

template <class... Alternatives>
bool read_variant(const Json& json, std::variant<Alternatives...>& value) {
  return (read(json, value.template emplace<Alternatives>()) || ...);
}

template <class T>
bool read_container(const Json& json, T& value) {
  value.clear();
  for (std::size_t i = 0; i < json.items().size(); ++i) {
    if constexpr (Map<T>) {
      typename T::key_type key{};
      const std::string& name = json.keys()[i];
      const bool is_text = std::is_same_v<decltype(key), std::string>;
      if (!read(is_text ? name : Json::parse(name).value_or(Json()), key)) return false;
      if (!read(json.at(i), value[key])) return false;
    } else {
      typename T::value_type item{};
      if (!read(json.at(i), item)) return false;
      value.insert(value.end(), std::move(item));
    }
  }
  return true;
}

template <class T>
bool read(const Json& json, T& value) {
  if constexpr (std::is_same_v<T, Json>) {
    value = json;
    return true;
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    value = static_cast<T>(json.integer());
    return json.kind() == to_json(value).kind();
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = json.text();
    return json.kind() == Json::Kind::string;
  } else if constexpr (Optional<T>) {
    value.reset();
    return json.is_null() || read(json, value.emplace());
  } else if constexpr (Variant<T>) {
    return read_variant(json, value);
  } else if constexpr (Struct<T>) {
    [[maybe_unused]] auto name = T::lab_names().fields.begin();
    const auto read_all = [&](auto&... field) { return (read(json[*name++], field) && ...); };
    return json.type() == T::lab_names().type && std::apply(read_all, value.lab_fields());
  } else if constexpr (Tuple<T>) {
    std::size_t index = 0;
    return std::apply([&](auto&... part) { return (read(json.at(index++), part) && ...); }, value);
  } else {
    const auto kind = Map<T> ? Json::Kind::object : Json::Kind::array;
    return json.kind() == kind && read_container(json, value);
  }
}

/// `json` as a T, or nothing if it is something else.
template <class T>
std::optional<T> as(const Json& json) {
  T value{};
  if (!read(json, value)) return std::nullopt;
  return value;
}

}  // namespace lab
