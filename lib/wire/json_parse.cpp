// A newer Boost embeds a gdb script, which gdb refuses with a long security warning.
#define BOOST_ALL_NO_EMBEDDED_GDB_SCRIPTS

#include <algorithm>
#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/src.hpp>  // compiles Boost.JSON here, so that only its headers are needed
#include <charconv>
#include <cstddef>
#include <limits>
#include <optional>
#include <span>
#include <utility>

#include "core/require.hpp"
#include "wire/json_tokens.hpp"
#include "wire/json_value.hpp"

#ifdef BOOST_NO_EXCEPTIONS  // WebAssembly. Invalid input is reported through error codes.
void boost::throw_exception(const std::exception& error) { ::core::fail(error.what()); }
void boost::throw_exception(const std::exception& error, const boost::source_location&) {
  ::core::fail(error.what());
}
#endif

namespace wire {
namespace {

using boost::system::error_code;

/// 5 of "5.0"; nothing if the fraction is another, or there is an exponent.
std::optional<std::int64_t> without_zero_fraction(std::string_view text) {
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos) return std::nullopt;
  if (text.find_first_not_of('0', point + 1) != std::string_view::npos) return std::nullopt;
  std::int64_t value = 0;
  const char* const end = text.data() + point;
  const auto [stopped, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc() || stopped != end) return std::nullopt;
  return value;
}

/// Called back by Boost's parser piece by piece. Its own tree would keep the last of two members of
/// the same name and say nothing.
class Tokenizer {
 public:
  using Kind = JsonToken::Kind;

  Tokenizer(const JsonTokenSink& sink, bool zero_fractions)
      : sink_(sink), zero_fractions_(zero_fractions) {
    names_.reserve(16);
  }

  static constexpr std::size_t max_object_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_array_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_key_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_string_size = std::numeric_limits<std::size_t>::max();

  bool on_document_begin(error_code&) { return true; }
  bool on_document_end(error_code&) { return true; }

  bool on_object_begin(error_code&) { return emit({Kind::object}); }
  bool on_object_end(std::size_t members, error_code& error) {
    repeated_ = repeated_name(std::span(names_).last(members));
    names_.resize(names_.size() - members);
    if (repeated_) error = boost::json::error::syntax;
    return !repeated_ && emit({Kind::end});
  }

  bool on_array_begin(error_code&) { return emit({Kind::array}); }
  bool on_array_end(std::size_t, error_code&) { return emit({Kind::end}); }

  bool on_key_part(std::string_view part, std::size_t, error_code&) { return collect(part); }
  bool on_key(std::string_view part, std::size_t, error_code&) {
    return emit({Kind::key, names_.emplace_back(ending_with(part))});
  }

  bool on_string_part(std::string_view part, std::size_t, error_code&) { return collect(part); }
  bool on_string(std::string_view part, std::size_t, error_code&) {
    return emit({Kind::string, ending_with(part)});
  }

  bool on_number_part(std::string_view part, error_code&) { return collect(part); }
  bool on_int64(std::int64_t value, std::string_view, error_code&) {
    return emit({Kind::integer, {}, value});
  }
  bool on_uint64(std::uint64_t value, std::string_view, error_code&) {
    return emit({Kind::other_number, std::to_string(value)});
  }
  bool on_double(double, std::string_view part, error_code&) {
    const std::string_view text = ending_with(part);
    const auto whole = without_zero_fraction(text);
    if (whole && zero_fractions_) return emit({Kind::integer, {}, *whole});
    return emit({Kind::other_number, text});
  }
  bool on_bool(bool value, error_code&) { return emit({Kind::boolean, {}, value ? 1 : 0}); }
  bool on_null(error_code&) { return emit({Kind::null}); }
  bool on_comment_part(std::string_view, error_code&) { return true; }
  bool on_comment(std::string_view, error_code&) { return true; }

  const std::optional<std::string>& repeated() const { return repeated_; }

 private:
  static std::optional<std::string> repeated_name(std::span<const std::string> names) {
    constexpr std::size_t few = 12;  // comparing all pairs is then faster than sorting
    if (names.size() <= few) {
      for (auto name = names.begin(); name != names.end(); ++name) {
        if (std::find(names.begin(), name, *name) != name) return *name;
      }
      return std::nullopt;
    }
    std::vector<std::string_view> sorted(names.begin(), names.end());
    std::ranges::sort(sorted);
    const auto twice = std::ranges::adjacent_find(sorted);
    if (twice == sorted.end()) return std::nullopt;
    return std::string(*twice);
  }

  bool collect(std::string_view part) {
    text_ += part;
    return true;
  }

  std::string_view ending_with(std::string_view part) {
    return text_.empty() ? part : std::string_view(text_ += part);
  }

  bool emit(const JsonToken& token) {
    sink_(token);
    text_.clear();
    return true;
  }

  const JsonTokenSink& sink_;
  bool zero_fractions_;
  std::string text_;                // of a key, a string or a number, so far
  std::vector<std::string> names_;  // of the members of all open objects
  std::optional<std::string> repeated_;
};

class TreeBuilder {
 public:
  void operator()(const JsonToken& token) {
    switch (token.kind) {
      case JsonToken::Kind::null:
        return add(JsonNull{});
      case JsonToken::Kind::boolean:
        return add(token.integer != 0);
      case JsonToken::Kind::integer:
        return add(token.integer);
      case JsonToken::Kind::other_number:
        return add(JsonOtherNumber{std::string(token.text)});
      case JsonToken::Kind::string:
        return add(std::string(token.text));
      case JsonToken::Kind::key:
        return std::get<JsonObject>(open_.back()->held).push_back({std::string(token.text), {}});
      case JsonToken::Kind::array:
        open_.emplace_back(&next())->held.emplace<JsonArray>();
        return;
      case JsonToken::Kind::object:
        return open_.emplace_back(&next())->held.emplace<JsonObject>().reserve(4);
      case JsonToken::Kind::end:
        return open_.pop_back();
    }
  }

  JsonValue take_root() { return std::move(root_); }

 private:
  JsonValue& next() {
    if (open_.empty()) return root_;
    if (auto* array = std::get_if<JsonArray>(&open_.back()->held)) return array->emplace_back();
    return std::get<JsonObject>(open_.back()->held).back().value;
  }

  template <class T>
  void add(T held) {
    next().held.emplace<T>(std::move(held));
  }

  JsonValue root_;
  std::vector<JsonValue*> open_;  // the containers being filled
};

Error syntax_error(const error_code& error, const Tokenizer& tokenizer, std::uint64_t at) {
  if (tokenizer.repeated()) {
    return {
        ErrorCode::repeated_field, at,
        "the member \"" + *tokenizer.repeated() + "\" appears twice at byte " + std::to_string(at)};
  }
  const ErrorCode code =
      error == boost::json::error::too_deep ? ErrorCode::too_deep : ErrorCode::syntax;
  return {code, at, "JSON: " + error.message() + " at byte " + std::to_string(at)};
}

}  // namespace

std::expected<void, Error> parse_json_tokens(std::string_view text, JsonLimits limits,
                                             const JsonTokenSink& sink) {
  if (text.size() > limits.max_bytes) {
    return std::unexpected(Error{ErrorCode::too_large, 0,
                                 std::to_string(text.size()) + " bytes where at most " +
                                     std::to_string(limits.max_bytes) + " are accepted"});
  }
  boost::json::parse_options options;
  options.max_depth = limits.max_depth;
  boost::json::basic_parser<Tokenizer> parser(options, sink, limits.zero_fractions);
  error_code error;
  const std::size_t used = parser.write_some(false, text.data(), text.size(), error);
  if (!error && used < text.size()) error = boost::json::error::extra_data;
  if (error) return std::unexpected(syntax_error(error, parser.handler(), used));
  return {};
}

std::expected<JsonValue, Error> parse_json(std::string_view text, JsonLimits limits) {
  TreeBuilder builder;
  auto parsed = parse_json_tokens(text, limits, std::ref(builder));
  if (!parsed) return std::unexpected(std::move(parsed).error());
  return builder.take_root();
}

}  // namespace wire
