#include "port_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "process/ports.hpp"

namespace lab {

namespace {

using PortSet = std::set<std::uint16_t>;

std::string first_conflict(const SystemSpec& system) {
  for (const std::uint16_t port : system.ports) {
    if (const auto holder = holder_of(port)) {
      return fmt::format("port {} is in use by {}.", port, *holder);
    }
  }
  return "";
}

// The nearest first port, in steps of 100, at which all of the system's ports are free. They are
// added to `reserved`. Linux hands out the ports from 32768 upward by itself.
std::optional<std::uint32_t> reserve_other_ports(const SystemSpec& system, PortSet& reserved) {
  constexpr std::uint32_t step = 100;
  constexpr std::uint32_t lowest = 3'000;
  constexpr std::uint32_t limit = 32'000;
  for (std::uint32_t shift = step; shift < limit; shift += step) {
    const std::uint32_t first = (system.port + shift) % limit;
    if (first < lowest) continue;
    PortSet moved;
    for (const std::uint16_t port : system.ports) {
      moved.insert(static_cast<std::uint16_t>(first + port - system.port));
    }
    const auto is_free = [&](std::uint16_t port) {
      return !reserved.contains(port) && !holder_of(port);
    };
    if (!std::ranges::all_of(moved, is_free)) continue;
    reserved.merge(moved);
    return first;
  }
  return std::nullopt;
}

}  // namespace

std::expected<void, Problem> check_ports(const Paths& paths,
                                         const std::vector<SystemSpec>& systems) {
  PortSet reserved;
  const Catalog defaults = read_catalog(paths, {}).value_or(Catalog{});
  for (const auto* list : {&defaults.systems, &systems}) {
    for (const SystemSpec& system : *list) {
      reserved.insert(system.ports.begin(), system.ports.end());
    }
  }
  std::string what;
  std::string flags;
  for (const SystemSpec& system : systems) {
    const std::string conflict = first_conflict(system);
    if (conflict.empty()) continue;
    if (what.empty()) what = conflict;
    if (const auto first = reserve_other_ports(system, reserved)) {
      flags += fmt::format(" --port {}={}", system.name, *first);
    }
  }
  if (what.empty()) return {};
  Problem problem{what, {"Nothing was started. Stop that program if it is yours."}};
  if (!flags.empty()) problem.mend.push_back("Or add this to the end of your command:" + flags);
  return std::unexpected(problem);
}

}  // namespace lab
