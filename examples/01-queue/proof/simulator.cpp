// The simulator for any core, compiled once.
#include <algorithm>

#include "any_system.hpp"
#include "client_wire.hpp"
#include "explanation.hpp"
#include "system.hpp"
#include "system/simulator.hpp"

namespace queue {

namespace {

/// Of promises that no run judges a campaign would say that they were kept.
std::expected<sim::Plan, std::string> draw_plan(std::uint64_t seed, const sim::Settings& settings) {
  if (std::ranges::count(settings, "promises", &sim::Setting::name) > 0) {
    return std::unexpected("use --promises N to choose how many promises are checked");
  }
  return sim::draw_plan<AnySystem>(seed, settings);
}

}  // namespace

const std::uint32_t Definition::promises = all_promises.size();

sim::Program Definition::simulator(std::uint32_t checked, std::string flags) {
  AnySystem::judge(checked);
  sim::Program program = sys::simulator<AnySystem>(all_promises, checked, std::move(flags));
  program.draw_plan = draw_plan;
  program.narrate = [](const sim::Plan& plan, const sim::Finding& finding) {
    return narrate<AnySystem>(plan, finding, all_promises);
  };
  return program;
}

}  // namespace queue
