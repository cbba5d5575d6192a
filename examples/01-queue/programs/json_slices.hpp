// Cuts a JSON text into its parts without changing a byte. A payload is the client's: 1.50 stays
// 1.50, and a number with thirty digits keeps them all, which no parser that builds values
// promises.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace queue {

/// `text` without the spaces around it, if it is one JSON value (RFC 8259) in UTF-8 whose arrays
/// and objects nest at most `max_depth` deep; otherwise what is wrong, and at which byte.
std::expected<std::string_view, std::string> json_value(std::string_view text,
                                                        std::uint32_t max_depth = 32);

/// Reads a text that json_value() has accepted from front to back, without building anything.
class JsonReader {
 public:
  explicit JsonReader(std::string_view value) : rest_(value) {}

  /// Enters the next value if it starts with `bracket`, which is '{' or '['.
  bool enter(char bracket);
  /// Whether the current object or array has another member or element. If not, leaves it.
  bool next();
  /// The next member's name, as in JsonMember. Its value follows.
  std::string_view name();
  /// The next value as JSON text.
  std::string_view value();

 private:
  std::string_view rest_;  // never starts with a space
};

struct JsonMember {
  std::string_view name;   // as it stands between the quotes, escapes and all
  std::string_view value;  // JSON text
};

/// The members of what json_value() has let pass, in order; nothing if it is not an object.
std::optional<std::vector<JsonMember>> json_members(std::string_view value);

/// The elements of what json_value() has let pass; nothing if it is not an array.
std::optional<std::vector<std::string_view>> json_elements(std::string_view value);

}  // namespace queue
