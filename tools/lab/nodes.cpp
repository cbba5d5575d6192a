#include "nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "catalog.hpp"
#include "process/control.hpp"
#include "terminal.hpp"

namespace lab {

namespace {

constexpr std::chrono::milliseconds patience_of_status{1'000};

// 0 for what is no number of a node.
std::uint32_t number_in(std::string_view text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? number : 0;
}

}  // namespace

std::optional<std::string> RunningNode::ask(const std::string& order,
                                            std::chrono::milliseconds patience) const {
  return ask_in(folder, order, patience);
}

std::optional<RunningNode> as_node(const Paths& paths, const RunRecord& record,
                                   const ProcessRecord& process) {
  if (process.node == 0) return std::nullopt;
  const auto system = std::ranges::find(record.systems, process.system, &SystemRecord::name);
  const std::string suffix = system == record.systems.end() ? "" : data_suffix(system->variant);
  return RunningNode{.number = process.node,
                     .name = process.name,
                     .system = process.system,
                     .state = state_now(process).state,
                     .folder = paths.data / process.system / (process.name + suffix)};
}

std::vector<RunningNode> nodes_of(const Paths& paths, const RunRecord& record) {
  std::vector<RunningNode> nodes;
  for (const ProcessRecord& process : record.processes) {
    if (auto node = as_node(paths, record, process)) nodes.push_back(std::move(*node));
  }
  return nodes;
}

std::vector<RunningNode> nodes_meant(const std::vector<RunningNode>& nodes,
                                     const std::vector<std::string>& names) {
  std::string system = nodes.empty() ? "" : nodes.back().system;
  for (const RunningNode& node : nodes) {
    const auto speaks_of_it = [&](const std::string& name) {
      return name == node.name || name == node.system + "-leader";
    };
    if (std::ranges::any_of(names, speaks_of_it)) system = node.system;
  }
  std::vector<RunningNode> meant = nodes;
  std::erase_if(meant, [&](const RunningNode& node) { return node.system != system; });
  return meant;
}

std::expected<RunningNode, Problem> node_named(std::string_view name,
                                               const std::vector<RunningNode>& nodes) {
  std::string all;
  bool is_leader = name == "leader";
  for (const RunningNode& node : nodes) {
    is_leader = is_leader || name == node.system + "-leader";
    const bool is_it = is_leader ? node.leads : name == node.name;
    if (is_it || number_in(name) == node.number) return node;
    all += (all.empty() ? "" : ", ") + node.name;
  }
  if (is_leader) {
    return std::unexpected(
        Problem{"there is no leader right now.", {"Try again in a second, or name one of " + all}});
  }
  return std::unexpected(Problem{fmt::format("there is no node '{}'.", printable(name)),
                                 {"By name or by number, there are: " + all}});
}

std::string faults_of(const Paths& paths, const RunRecord& record, const ProcessRecord& process) {
  const auto node = as_node(paths, record, process);
  if (!node || node->state != "running") return "";
  const std::string answer = node->ask("faults", patience_of_status).value_or("");
  return answer.starts_with("ok ") ? printable(answer.substr(3)) : "";
}

}  // namespace lab
