// A named rule of a protocol, for explanations. A finding about it begins with "NAME: ".
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/program.hpp"

namespace sim {

struct RuleText {
  std::string_view name;
  std::string_view requirement;
  std::string_view page;     // of the book
  std::string_view section;  // a heading on that page
};

/// Fills in the account's rule and reading, if `finding` names one of `rules`.
inline void cite_rule(std::span<const RuleText> rules, const Finding& finding, Account& account) {
  for (const RuleText& rule : rules) {
    if (!finding.what.starts_with(std::string(rule.name) + ": ")) continue;
    account.rule = rule.requirement;
    account.reading = std::string(rule.page) + ", \"" + std::string(rule.section) + "\"";
  }
}

}  // namespace sim
