// What a round shall do: a plan of the simulator (lib/sim/plan.hpp), as far as real machines can
// carry it out.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "sim/plan.hpp"
#include "system.hpp"

namespace torture {

/// The plan of a seed: a steady stream of requests, and faults that the system's nodes support.
sim::Plan draw_plan(const System& system, std::uint64_t seed);

/// Whether the crashes in that plan are power failures.
bool has_power_failures(const System& system, std::uint64_t seed);

/// What one client does, and what is done to it.
struct Script {
  using Fault = std::variant<sim::Cut, sim::ClientCrash, sim::ClientPause>;

  sim::ClientId client;
  std::vector<std::pair<core::Duration, std::string>> asks;  // by time, in the plan's words
  std::vector<std::pair<core::Duration, Fault>> faults;
};

/// A plan, understood.
struct Scenario {
  sim::Plan plan;
  std::shared_ptr<const Trial> trial;
  std::vector<Script> scripts;  // client n's is [n - 1]
  core::Duration heal{};
  bool has_links = false;  // the nodes have peers, and accept commands to block and delay them
};

/// The error says what real machines cannot do, or the simulator would not take: it names the line.
std::expected<Scenario, std::string> understand(const System& system, sim::Plan plan);

/// The same for what a file holds.
std::expected<Scenario, std::string> read_scenario(const System& system, std::string_view text);

}  // namespace torture
