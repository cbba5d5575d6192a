// A simulator plan is rejected with a reason, or survives being printed and parsed again.
#include "core/require.hpp"
#include "entry.hpp"
#include "sim/plan.hpp"

void check_input(std::string_view input) {
  const auto plan = sim::parse_plan(input);
  if (!plan) {
    core::require(!plan.error().empty(), "a plan is rejected without a reason");
    return;
  }
  const std::string text = sim::print(*plan);
  const auto again = sim::parse_plan(text);
  core::require(again.has_value(), "a printed plan does not parse");
  core::require(sim::print(*again) == text, "a plan changes when it is printed and parsed");
}
