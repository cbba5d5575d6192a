#include "difference.hpp"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

namespace queue {

namespace {

using Tokens = std::span<const std::string_view>;

bool opens(std::string_view token) { return token.ends_with('{') || token.ends_with('['); }
bool closes(std::string_view token) { return token == "}" || token == "]"; }

/// `a{b="c d" e=[1]}` has the tokens `a{`, `b="c d"`, `e=[`, `1`, `]` and `}`.
std::vector<std::string_view> tokens_of(std::string_view text) {
  std::vector<std::string_view> tokens;
  std::size_t begin = 0;
  const auto end_token = [&](std::size_t end) {
    if (end > begin) tokens.push_back(text.substr(begin, end - begin));
    begin = end;
  };
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::string_view character = text.substr(i, 1);
    if (character == "\\") ++i;
    if (character == "\"") quoted = !quoted;
    if (quoted) continue;
    if (character == " " || closes(character)) end_token(i);
    if (character == " ") ++begin;
    if (opens(character) || closes(character)) end_token(i + 1);
  }
  end_token(text.size());
  return tokens;
}

/// The task or queue whose record is still open after `tokens`: " for task 7".
std::string owner_after(Tokens tokens) {
  std::vector<std::string> owners{""};
  for (const std::string_view token : tokens) {
    if (opens(token)) owners.push_back(owners.back());
    if (closes(token) && owners.size() > 1) owners.pop_back();
    const bool is_owner = token.starts_with("task=") || token.starts_with("queue=");
    if (!is_owner || !owners.back().empty()) continue;
    owners.back() = " for " + std::string(token);
    std::ranges::replace(owners.back(), '=', ' ');
  }
  return owners.back();
}

std::string shortened(std::string_view text, std::size_t most) {
  return std::string(text.substr(0, most)) + (text.size() > most ? "..." : "");
}

/// The first of `tokens`. Of a long one, the part where it differs from the first of `others`.
std::string excerpt(Tokens tokens, Tokens others) {
  constexpr std::size_t most = 40;
  if (tokens.empty() || closes(tokens[0])) return "nothing more";
  const std::string_view token = tokens[0];
  if (opens(token) && tokens.size() > 1) {
    return std::string(token) + shortened(tokens[1], most) + " ...";
  }
  const std::string_view other = others.empty() ? "" : others[0];
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(token, other).in1 - token.begin());
  if (same < most) return shortened(token, most);
  return std::string(token.substr(0, token.find('='))) + "=..." +
         shortened(token.substr(same - most / 4), most / 2);
}

}  // namespace

Difference first_difference(std::string_view actual, std::string_view expected) {
  constexpr std::size_t most = 100;
  const std::vector<std::string_view> left = tokens_of(actual);
  const std::vector<std::string_view> right = tokens_of(expected);
  const auto [from_left, from_right] = std::ranges::mismatch(left, right);
  if (from_left == left.begin()) {
    return {"is " + shortened(actual, most), "", shortened(expected, most)};
  }
  const Tokens left_rest(from_left, left.end());
  const Tokens right_rest(from_right, right.end());
  return {"has " + excerpt(left_rest, right_rest), owner_after({left.begin(), from_left}),
          excerpt(right_rest, left_rest)};
}

std::string contrast(std::string_view actual, std::string_view expected) {
  const Difference difference = first_difference(actual, expected);
  return difference.actual + difference.owner + "; expected " + difference.expected;
}

}  // namespace queue
