#pragma once

// What the nodes of a cluster say of themselves, for `./lab status` and `./lab kill leader`.

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>

#include "catalog.hpp"
#include "paths.hpp"
#include "problem.hpp"
#include "run_state.hpp"

namespace lab {

struct NodeView {
  std::string role;                   // leader, follower, candidate, unknown
  std::string counts;                 // "term" or "epoch": what this system numbers its leaders by
  std::optional<std::uint64_t> term;  // nothing: a reader's core has shown none
  std::optional<std::uint64_t> commit_index;  // nothing: the node has no log
  std::uint64_t lag = 0;                      // entries behind the node that has committed most
  bool knows_leader = false;                  // it leads, or says who does
};

using NodeViews = std::map<std::string, NodeView>;  // by the process's name

// What the node at this port says; nothing when it does not answer at once.
std::optional<NodeView> ask_node(std::uint16_t port, const std::string& path);

// Asks every node that runs, of each system whose catalog entry says where. Nodes that do not
// answer at once are left out.
NodeViews ask_nodes(const Paths& paths, const RunRecord& record);

// The process that leads this system: of several that say so, the one in the latest term.
std::optional<std::string> leader_of(const std::string& system, const RunRecord& record,
                                     const NodeViews& views);

// The process that is meant: `leader` and SYSTEM-leader are those that lead (README.md tells
// which system's), any other name is itself, whether or not there is such a process.
std::expected<std::string, Problem> process_named(const Paths& paths, const RunRecord& record,
                                                  const std::string& name);

}  // namespace lab
