#include "leader.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "catalog.hpp"
#include "json_fields.hpp"
#include "process/ports.hpp"

namespace lab {

namespace {

constexpr std::chrono::milliseconds patience{300};

std::optional<NodeView> view_in(std::string_view json) {
  const JsonFields fields(json);
  const auto role = fields.text("role");
  const std::string counts = fields.number("term") ? "term" : "epoch";
  const auto term = fields.number(counts);
  if (!role && !fields.number("id")) return std::nullopt;
  return NodeView{.role = role.value_or("unknown"),
                  .counts = counts,
                  .term = term,
                  .commit_index = fields.number("commit_index"),
                  .knows_leader = role == "leader" || fields.number("leader").has_value()};
}

std::uint16_t port_of(const std::string& address) {
  const std::size_t colon = std::min(address.rfind(':'), address.size());
  std::uint16_t port = 0;
  std::from_chars(address.data() + std::min(colon + 1, address.size()),
                  address.data() + address.size(), port);
  return port;
}

}  // namespace

std::optional<NodeView> ask_node(std::uint16_t port, const std::string& path) {
  return view_in(http_body(port, path, patience));
}

NodeViews ask_nodes(const Paths& paths, const RunRecord& record) {
  const auto catalog = read_catalog(paths, {});
  NodeViews views;
  if (!catalog) return views;
  for (const SystemSpec& system : catalog->systems) {
    if (system.leader.empty()) continue;
    std::uint64_t most = 0;  // committed
    std::vector<std::string> names;
    for (const ProcessRecord& process : record.processes) {
      const std::uint16_t port = port_of(process.address);
      if (process.system != system.name || port == 0) continue;
      if (state_now(process).state != "running") continue;
      const auto view = ask_node(port, system.leader);
      if (!view) continue;
      views[process.name] = *view;
      names.push_back(process.name);
      most = std::max(most, view->commit_index.value_or(0));
    }
    for (const std::string& name : names)
      views[name].lag = most - views[name].commit_index.value_or(most);
  }
  return views;
}

std::optional<std::string> leader_of(const std::string& system, const RunRecord& record,
                                     const NodeViews& views) {
  const ProcessRecord* leader = nullptr;
  for (const ProcessRecord& process : record.processes) {
    const auto view = views.find(process.name);
    if (process.system != system || view == views.end() || view->second.role != "leader") continue;
    if (leader == nullptr || view->second.term > views.at(leader->name).term) leader = &process;
  }
  return leader == nullptr ? std::nullopt : std::optional(leader->name);
}

std::expected<std::string, Problem> process_named(const Paths& paths, const RunRecord& record,
                                                  const std::string& name) {
  const auto is_there = [&](const std::string& system) {
    return std::ranges::find(record.processes, system, &ProcessRecord::system) !=
           record.processes.end();
  };
  if (std::ranges::find(record.processes, name, &ProcessRecord::name) != record.processes.end())
    return name;
  std::string system;
  for (const SystemSpec& one : read_catalog(paths, {}).value_or(Catalog{}).systems) {
    const bool is_meant = name == "leader" || name == one.name + "-leader";
    if (is_meant && !one.leader.empty() && is_there(one.name)) system = one.name;
  }
  if (system.empty() && name != "leader") return name;
  const auto leader = leader_of(system, record, ask_nodes(paths, record));
  if (leader) return *leader;
  return std::unexpected(Problem{"there is no leader right now.",
                                 {"./lab status shows each node's role. Try again in a second."}});
}

}  // namespace lab
