// Programs and services as nodes of lib/generic. This translates between Maelstrom's messages and
// the lines of lib/node.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "generic/programs.hpp"
#include "options.hpp"
#include "services.hpp"
#include "wasm_host.hpp"

namespace maelstrom {

class SimulatedNodes final : public generic::Programs {
 public:
  /// Also gives the simulator the names of the nodes and services.
  SimulatedNodes(const Options& options, WasmHost host);

  std::uint32_t services() const override { return service_names.size(); }
  Duration final_timeout() const override { return seconds(options_.final_timeout_s); }
  void begin(std::uint64_t seed, std::function<Instant()> now) override;
  std::string step(core::NodeId id, const std::string& line) override;
  bool are_ready() const override { return run_->ready == options_.nodes.size(); }
  bool are_behind(const workload::History& history) const override;
  workload::Violations judge(const workload::History& history) const override;

  /// After a run: a table of where its nodes were stuck, or no rows if none seems to be.
  std::vector<std::string> describe_stuck() { return host_.describe_stuck(silent_); }

 private:
  struct Node {
    std::string name;
    bool has_run = false;
    std::int64_t awaited_setup = 0;  // the msg_id of the setup request that it has not answered
    std::optional<Instant> timer = {};
    std::int64_t clock_gap_ms = 0;  // between the simulator's two clocks, which shows their jumps
    Duration jumped{};
  };
  struct RunState {
    std::function<Instant()> now;
    Services services;
    std::vector<Node> nodes = {};
    std::size_t ready = 0;
    std::map<std::string, std::string> contacts = {};  // the node that each client last called
    std::map<std::string, std::uint64_t> sent = {};    // between servers, by type
    std::uint64_t total_sent = 0;
  };
  /// What one step has done so far.
  struct Response {
    Json actions = Json::array();
    std::string log;
    std::string remark;
    std::optional<Instant> wake;
  };

  void start(Node& node, const Json& event, Response& response);
  void handle(Node& node, const Json& event, Response& response);
  void serve(const Node& service, const Message& request, Response& response);
  void run_program(Node& node, const std::optional<Message>& input, Response& response);
  void set_up(Node& node, std::int64_t msg_id, Response& response);
  void set_timer(Node& node, Response& response) const;
  void route(const Node& node, Message message, Response& response);
  void count(const Message& message);

  const Options& options_;
  WasmHost host_;
  std::optional<RunState> run_;
  mutable std::set<std::string> silent_;  // the nodes that have failed this run by not replying
};

}  // namespace maelstrom
