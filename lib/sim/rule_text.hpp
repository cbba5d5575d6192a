// A named rule of a protocol, for explanations.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "sim/program.hpp"

namespace sim {

struct RuleText {
  std::string_view name;
  std::string_view requirement;
  std::string_view page;     // of the book
  std::string_view section;  // a heading on that page
};

/// Its sentence is "NAME: what". The caller fills in its checker.
inline Finding finding_under(const RuleText& rule, const std::string& what, Evidence evidence) {
  evidence.rule = rule.name;
  return {"", std::string(rule.name) + ": " + what, {}, std::move(evidence)};
}

/// Fills in the account's rule and reading, if one of `rules` has that name.
inline void cite_rule(std::span<const RuleText> rules, std::string_view name, Account& account) {
  for (const RuleText& rule : rules) {
    if (rule.name != name) continue;
    account.rule = rule.requirement;
    account.reading = std::string(rule.page) + ", \"" + std::string(rule.section) + "\"";
  }
}

}  // namespace sim
