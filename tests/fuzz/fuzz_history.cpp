// A history file gets a report, with a picture exactly if it has a counterexample.
#include <array>

#include "core/require.hpp"
#include "entry.hpp"
#include "history/verdict.hpp"

void check_input(std::string_view input) {
  constexpr std::array<const char*, 4> models = {"register", "cas", "kv", "lock"};
  const auto report = linearize::check_file(input, {models[input.size() % models.size()], {}, 1});
  core::require(!report.text.empty(), "a verdict has no words");
  core::require(report.svg.empty() == (report.status != linearize::Status::violated),
                "a picture does not match the verdict");
  core::require(wire::is_utf8(report.svg + json_of(report)), "a report is not UTF-8");
}
