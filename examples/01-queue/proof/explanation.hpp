// `replay --explain` for the queue: a timeline, the violated rule and a section of the book.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/main.hpp"
#include "sim/rule_text.hpp"

namespace queue {

/// One for each checker, under the checker's name, and one for each rule of reply_rules.cpp.
std::span<const sim::RuleText> rule_texts();

/// Adds the reading and the rule. For one of `promises`, the explanation quotes that promise
/// instead, unless the finding names a rule.
sim::Account account_of(const sim::Finding& finding, sim::Account account,
                        std::span<const sim::Promise> promises = {});

/// For sim::Program::narrate. It follows the task that the violation names, or else every request.
template <sim::TellingSystem S>
sim::Account narrate(const sim::Plan& plan, const sim::Finding& finding,
                     std::span<const sim::Promise> promises = {}) {
  const auto options = sim::from_text<typename S::Options>(plan.options, sim::Omitted::defaulted);
  core::require(options.has_value(), "a plan that ran once has valid options");
  typename S::Teller teller(*options, finding.about);
  const sim::Finding found = sim::observe_plan<S>(plan, teller).value_or(finding);
  return account_of(found, teller.explanation(found), promises);
}

}  // namespace queue
