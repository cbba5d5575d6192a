#include "edn.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <utility>

namespace linearize {

namespace {

using wire::JsonValue;

constexpr std::string_view edn_spaces = " \t\r\n,";
constexpr std::string_view edn_delimiters = " \t\r\n,()[]{}\";";
constexpr int max_edn_depth = 64;

JsonValue atom_of(std::string_view token) {
  if (token == "nil") return {};
  if (token == "true" || token == "false") return {token == "true"};
  const std::size_t digit = token.starts_with('-') || token.starts_with('+') ? 1 : 0;
  if (digit == token.size() || token[digit] < '0' || token[digit] > '9') {
    return {std::string(token.substr(token.starts_with(':') ? 1 : 0))};
  }
  if (token.starts_with('+')) token.remove_prefix(1);
  if (token.ends_with('N')) token.remove_suffix(1);
  std::int64_t number = 0;
  const char* last = token.data() + token.size();
  const auto [end, error] = std::from_chars(token.data(), last, number);
  if (error == std::errc() && end == last) return {number};
  return {wire::JsonOtherNumber{std::string(token)}};
}

/// Each function returns false after an error.
class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {}

  std::expected<void, std::string> read_all(const TakeValue& take) {
    const char closing = !skip(0) ? '\0' : eat('[') ? ']' : eat('(') ? ')' : '\0';
    bool is_open = closing != '\0';
    Place place{1};
    std::size_t begin = 0;
    while (error_.empty() && skip(0) && (is_open || at_ < text_.size())) {
      if (is_open && eat(closing)) {
        is_open = false;
        continue;
      }
      const std::string_view passed = text_.substr(begin, at_ - begin);
      place.number += static_cast<std::uint64_t>(std::ranges::count(passed, '\n'));
      begin = at_;
      JsonValue value;
      if (!read(value, 0)) break;
      if (const auto taken = take(std::move(value), place); !taken) fail(taken.error(), begin);
    }
    if (!error_.empty()) return std::unexpected(error_);
    return {};
  }

 private:
  bool fail(const std::string& what, std::size_t where) {
    const auto line = 1 + std::ranges::count(text_.substr(0, where), '\n');
    error_ = "line " + std::to_string(line) + ": " + what;
    return false;
  }

  bool eat(char wanted) {
    const bool is_there = at_ < text_.size() && text_[at_] == wanted;
    at_ += is_there ? 1 : 0;
    return is_there;
  }

  /// Spaces, comments and values discarded with #_.
  bool skip(int depth) {
    while (true) {
      at_ = std::min(text_.find_first_not_of(edn_spaces, at_), text_.size());
      if (eat(';')) {
        at_ = std::min(text_.find_first_of("\r\n", at_), text_.size());
      } else if (text_.substr(at_).starts_with("#_")) {
        at_ += 2;
        if (JsonValue discarded; !read(discarded, depth + 1)) return false;
      } else {
        return true;
      }
    }
  }

  std::string_view token() {
    const std::size_t begin = at_;
    if (eat('\\') && at_ < text_.size()) ++at_;  // a character, which may be a delimiter
    at_ = std::min(text_.find_first_of(edn_delimiters, at_), text_.size());
    return text_.substr(begin, at_ - begin);
  }

  bool read(JsonValue& value, int depth) {
    if (depth > max_edn_depth) return fail("this EDN is nested more than 64 deep", at_);
    if (!skip(depth)) return false;
    if (at_ == text_.size()) return fail("the EDN ends before its last bracket is closed", at_);
    if (eat('[')) return read_array(']', value, depth);
    if (eat('(')) return read_array(')', value, depth);
    if (eat('{')) return read_map(value, depth);
    if (eat('"')) return read_string(value);
    const std::string_view word = token();
    if (word.empty()) return fail(std::string("unexpected '") + text_[at_] + "' in EDN", at_);
    if (word == "#" && eat('{')) return read_set(value, depth);
    if (word.starts_with('#') && !word.starts_with("##")) return read(value, depth + 1);
    value = atom_of(word);
    return true;
  }

  /// Calls `add` with each element and its text.
  template <class Add>
  bool read_elements(char closing, int depth, Add add) {
    while (skip(depth)) {
      if (eat(closing)) return true;
      const std::size_t begin = at_;
      JsonValue element;
      if (!read(element, depth + 1)) return false;
      add(std::move(element), text_.substr(begin, at_ - begin));
    }
    return false;
  }

  bool read_array(char closing, JsonValue& value, int depth) {
    auto& array = value.held.emplace<wire::JsonArray>();
    return read_elements(closing, depth, [&](JsonValue element, std::string_view) {
      array.push_back(std::move(element));
    });
  }

  bool read_set(JsonValue& value, int depth) {
    std::map<std::string_view, JsonValue> by_text;
    const bool is_read = read_elements('}', depth, [&](JsonValue element, std::string_view text) {
      by_text[text] = std::move(element);
    });
    auto& array = value.held.emplace<wire::JsonArray>();
    for (auto& [text, element] : by_text) array.push_back(std::move(element));
    return is_read;
  }

  bool read_map(JsonValue& value, int depth) {
    auto& object = value.held.emplace<wire::JsonObject>();
    bool has_key = false;
    const bool is_read = read_elements('}', depth, [&](JsonValue element, std::string_view text) {
      if (has_key) {
        object.back().value = std::move(element);
      } else {
        const auto* name = std::get_if<std::string>(&element.held);
        object.push_back({name != nullptr ? *name : std::string(text), {}});
      }
      has_key = !has_key;
    });
    return is_read && (!has_key || fail("an EDN map has a key without a value", at_));
  }

  /// A \uXXXX escape stays as it is written, which is enough to compare strings.
  bool read_string(JsonValue& value) {
    constexpr std::string_view escapes = "ntr\"\\";
    constexpr std::string_view meanings = "\n\t\r\"\\";
    const std::size_t begin = at_;
    auto& text = value.held.emplace<std::string>();
    while (at_ < text_.size()) {
      if (eat('"')) return true;
      const char letter = text_[at_++];
      const std::size_t escape =
          letter == '\\' && at_ < text_.size() ? escapes.find(text_[at_]) : std::string_view::npos;
      text += escape == std::string_view::npos ? letter : meanings[escape];
      at_ += escape == std::string_view::npos ? 0 : 1;
    }
    return fail("an EDN string is never closed", begin);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::string error_;
};

}  // namespace

bool is_edn(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n[{");
  return first != std::string_view::npos && std::string_view(":;#(").contains(text[first]);
}

std::expected<void, std::string> read_edn(std::string_view text, const TakeValue& take) {
  return EdnReader(text).read_all(take);
}

}  // namespace linearize
