#include "sim/text.hpp"

#include <charconv>

#include "wire/utf8.hpp"

namespace sim {
namespace {

constexpr std::string_view hex_digits = "0123456789abcdef";

bool is_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-';
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool needs_escape(char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; }

/// The start of `text` that needs no escapes. Payloads are long, and the compiler checks a block of
/// a fixed size at once.
std::string_view plain_prefix(std::string_view text) {
  constexpr std::size_t block = 16;
  std::size_t end = 0;
  for (; text.size() - end >= block; end += block) {
    unsigned char escapes = 0;
    for (std::size_t i = 0; i < block; ++i)
      escapes |= static_cast<unsigned char>(needs_escape(text[end + i]));
    if (escapes != 0) break;
  }
  while (end < text.size() && !needs_escape(text[end])) ++end;
  return text.substr(0, end);
}

struct Unit {
  std::string_view name;
  std::int64_t microseconds;
};
constexpr Unit units[] = {{"s", 1'000'000}, {"ms", 1'000}, {"us", 1}};

}  // namespace

void TextWriter::duration(core::Duration value) {
  for (const Unit& unit : units) {
    if (value.count() % unit.microseconds == 0) {
      number(std::int64_t{value.count() / unit.microseconds});
      raw(unit.name);
      return;
    }
  }
}

void TextWriter::quoted(std::string_view value) {
  out_ += '"';
  for (std::string_view rest = value.substr(0, max_string_); !rest.empty();) {
    const std::string_view plain = plain_prefix(rest);
    const char c = rest.front();
    rest.remove_prefix(plain.empty() ? 1 : plain.size());
    if (!plain.empty()) {
      out_ += plain;
    } else if (c == '"' || c == '\\') {
      out_ += '\\';
      out_ += c;
    } else {
      const auto byte = static_cast<unsigned char>(c);
      out_ += "\\x";
      out_ += hex_digits[byte >> 4];
      out_ += hex_digits[byte & 15];
    }
  }
  out_ += '"';
  if (value.size() > max_string_) out_ += "...(" + std::to_string(value.size()) + " bytes)";
}

bool TextReader::fail(const std::string& what) {
  if (!error_.empty()) return false;
  error_ = what + " (column " + std::to_string(at_ + 1) + ")";
  if (example_ != nullptr) error_ += ". Example: " + example_();
  return false;
}

bool TextReader::unknown_word(std::string_view found,
                              std::initializer_list<std::string_view> expected) {
  std::string what = "unknown word " + std::string(found) + ", expected";
  if (expected.size() > 1) what += " one of";
  for (const std::string_view name : expected) what.append(" ").append(name);
  return fail(what);
}

void TextReader::skip_spaces() {
  while (at_ < text_.size() && (text_[at_] == ' ' || text_[at_] == '\t')) ++at_;
}

bool TextReader::take(char wanted) {
  skip_spaces();
  if (at_ >= text_.size() || text_[at_] != wanted) return false;
  ++at_;
  return true;
}

bool TextReader::expect(char wanted) {
  return take(wanted) || fail(std::string("expected '") + wanted + "'");
}

bool TextReader::take_word(std::string_view wanted) {
  if (rest().substr(0, rest().find_first_of(" \t")) != wanted || rest() == wanted) return false;
  at_ += wanted.size();
  skip_spaces();
  return true;
}

bool TextReader::at_end() {
  skip_spaces();
  return at_ == text_.size() || fail("unexpected trailing text");
}

bool TextReader::enter() {
  ++depth_;
  return depth_ <= max_depth || fail("nested too deep");
}

bool TextReader::word(std::string_view& value) {
  const std::size_t start = at_;
  while (at_ < text_.size() && is_word(text_[at_])) ++at_;
  value = text_.substr(start, at_ - start);
  return !value.empty() || fail("expected a word");
}

bool TextReader::field_name(FieldNames& seen, std::string_view& name) {
  skip_spaces();
  if (at_ == text_.size() || !is_word(text_[at_])) return fail("expected a field or '}'");
  if (!word(name) || !expect('=')) return false;
  if (!seen.insert(name).second) return fail("repeated field " + std::string(name));
  skip_spaces();
  return true;
}

bool TextReader::number(std::int64_t low, std::int64_t high, std::int64_t& value) {
  skip_spaces();
  const char* begin = text_.data() + at_;
  const auto [end, error] = std::from_chars(begin, text_.data() + text_.size(), value);
  if (error != std::errc() || value < low || value > high) {
    return fail("expected a number from " + std::to_string(low) + " to " + std::to_string(high));
  }
  at_ += static_cast<std::size_t>(end - begin);
  return true;
}

bool TextReader::number(std::uint64_t high, std::uint64_t& value) {
  skip_spaces();
  const char* begin = text_.data() + at_;
  const auto [end, error] = std::from_chars(begin, text_.data() + text_.size(), value);
  if (error != std::errc() || value > high) {
    return fail("expected a number from 0 to " + std::to_string(high));
  }
  at_ += static_cast<std::size_t>(end - begin);
  return true;
}

/// A whole number or a decimal fraction, and its unit: no more digits than the unit has
/// microseconds.
bool TextReader::duration(core::Duration& value) {
  constexpr std::int64_t max_seconds = 9'000'000'000'000;
  std::int64_t whole = 0;
  if (!number(-max_seconds * 1'000'000, max_seconds * 1'000'000, whole)) return false;
  std::string_view fraction;
  if (at_ < text_.size() && text_[at_] == '.') {
    const std::size_t start = ++at_;
    while (at_ < text_.size() && is_digit(text_[at_])) ++at_;
    fraction = text_.substr(start, at_ - start);
  }
  std::string_view name;
  if (!word(name)) return false;
  for (const Unit& unit : units) {
    if (unit.name != name) continue;
    std::int64_t scale = unit.microseconds;
    if (whole > max_seconds * 1'000'000 / scale || whole < -max_seconds * 1'000'000 / scale) {
      return fail("a time beyond nine million million seconds");
    }
    std::int64_t total = whole * scale;
    for (const char digit : fraction) {
      if (scale == 1) return fail("a time finer than a microsecond");
      scale /= 10;
      total += (digit - '0') * scale;
    }
    if (!fraction.empty() && whole < 0) return fail("a negative time with a fraction");
    value = core::Duration(total);
    return true;
  }
  return fail("expected a unit: s, ms or us");
}

bool TextReader::text(std::string& value) {
  return quoted(value) && (wire::is_utf8(value) || fail("a string that is not UTF-8"));
}

bool TextReader::quoted(std::string& value) {
  value.clear();
  if (!expect('"')) return false;
  while (at_ < text_.size() && text_[at_] != '"') {
    if (const std::string_view plain = plain_prefix(text_.substr(at_)); !plain.empty()) {
      value += plain;
      at_ += plain.size();
      continue;
    }
    char c = text_[at_++];
    if (c == '\\' && at_ < text_.size()) {
      c = text_[at_++];
      if (c == 'x') {
        const std::size_t high = at_ < text_.size() ? hex_digits.find(text_[at_]) : hex_digits.npos;
        const std::size_t low =
            at_ + 1 < text_.size() ? hex_digits.find(text_[at_ + 1]) : hex_digits.npos;
        if (high == hex_digits.npos || low == hex_digits.npos) return fail("a bad \\x escape");
        c = static_cast<char>(static_cast<unsigned char>(high << 4 | low));
        at_ += 2;
      } else if (c != '"' && c != '\\') {
        return fail("an unknown escape");
      }
    }
    value += c;
  }
  if (at_ == text_.size()) return fail("a string without its closing quote");
  ++at_;
  return true;
}

}  // namespace sim
