// Connects the host to Raft: the configuration, the HTTP routes, and who leads.
#pragma once

#include <functional>
#include <variant>

#include "http.hpp"
#include "messages.hpp"
#include "options.hpp"

namespace small_host {

/// What a node's messages reveal. The host never reads the fields of your Node.
struct Cluster {
  core::NodeId self;
  raft::Term term = {};
  std::optional<core::NodeId> leader = {};
  bool is_candidate = false;
};

/// A command for the core, and the function that turns the store's answer into a response.
struct Ask {
  raft::Command command;
  std::function<Response(const kv::Answer&)> on_answer;
};

/// A route either responds at once or asks the core.
using Action = std::variant<Response, Ask>;

raft::Config raft_config(const Options& options);
Action route(const Request& request, const Cluster& cluster);
Response respond(const Ask& ask, const raft::Result& result, const Cluster& cluster);
/// Updates `cluster` from a message that this node sends or receives, and prints elections.
void observe(Cluster& cluster, core::NodeId from, core::NodeId to, const raft::Message& message);

}  // namespace small_host
