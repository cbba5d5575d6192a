#include "asked.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "process/words.hpp"

namespace lab {

namespace {

using Systems = std::vector<SystemSpec>;

std::expected<void, Problem> check_distinct(const Systems& systems) {
  std::map<std::uint16_t, std::string> taken;
  for (const SystemSpec& system : systems) {
    for (const std::uint16_t port : system.ports) {
      if (const auto [other, fresh] = taken.emplace(port, system.name); !fresh) {
        return std::unexpected(Problem{
            fmt::format("{} and {} cannot both have port {}.", other->second, system.name, port),
            {},
            wrong_usage});
      }
    }
  }
  return {};
}

std::vector<std::string> list_in(const std::string& word) {
  return word.empty() ? std::vector<std::string>{} : unpack(word);
}

}  // namespace

std::expected<Systems, Problem> asked_systems(const Paths& paths, const UpOptions& options) {
  const auto moved = parse_ports(options.ports);
  if (!moved) return std::unexpected(moved.error());
  const auto catalog = read_catalog(paths, *moved, options.variant);
  if (!catalog) return std::unexpected(catalog.error());
  auto systems = choose(*catalog, options.systems);
  if (!systems) return systems;
  for (const auto& [name, port] : *moved) {
    if (std::ranges::find(*systems, name, &SystemSpec::name) != systems->end()) continue;
    return std::unexpected(Problem{
        fmt::format("--port names '{}', which is not being started", name), {}, wrong_usage});
  }
  if (const auto distinct = check_distinct(*systems); !distinct)
    return std::unexpected(distinct.error());
  if (const auto supported = check_variant(*catalog, *systems, options.variant); !supported)
    return std::unexpected(supported.error());
  return systems;
}

std::vector<std::string> pack_options(const UpOptions& options) {
  return {"up",
          pack(options.systems),
          pack(options.ports),
          options.variant.core,
          options.variant.folder.string(),
          options.variant.mine,
          options.variant.engine,
          options.search_path};
}

std::optional<UpOptions> unpack_options(const std::vector<std::string>& words) {
  if (words.size() != 8) return std::nullopt;
  return UpOptions{.systems = list_in(words[1]),
                   .ports = list_in(words[2]),
                   .variant = {words[3], words[4], words[5], words[6]},
                   .search_path = words[7]};
}

}  // namespace lab
