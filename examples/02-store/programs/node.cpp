// A node of the store: the core on real sockets and a real disk.
#include "any_node.hpp"
#include "http.hpp"
#include "members.hpp"
#include "messages_wire.hpp"
#include "net/program.hpp"
#include "page/ports.hpp"
#include "story.hpp"
#include "system.hpp"
#include "system/node_main.hpp"

namespace {

constexpr const char* how_to_take_in =
    ". An emptied disk cannot rejoin by itself. To add a disk or a node, stop all nodes and start "
    "them with --new-cluster";

void add_store_flags(flags::Flags& flags, store::Config& config) {
  flags.add("--heartbeat-ms", config.heartbeat_ms, {1, 30'000}, "Interval between heartbeats");
  flags.add("--silence-ms", config.silence_ms, {10, 60'000},
            "Timeout after which a silent node counts as down, or a disk as stalled");
  flags.add("--steady-ms", config.steady_ms, {0, 600'000},
            "How long a returning node waits before it replaces a working leader");
  flags.add("--request-timeout-ms", config.request_timeout_ms, {10, 600'000},
            "Deadline for each request; after that it gets 504");
  flags.add("--max-waiting", config.max_waiting, {1, 1'000'000},
            "Maximum number of pending requests; further ones get 429");
  flags.add("--snapshot-bytes", config.snapshot_bytes, {1 << 10, 1 << 30},
            "Take a snapshot when the log exceeds the stored data by this many bytes");
  flags.turn("--new-cluster", config.new_cluster, true,
             "Form a new cluster from the existing data, to replace a disk, restore a backup or "
             "change the number of nodes. Pass it to all nodes, for one start only");
}

}  // namespace

int main(int argc, char** argv) {
  flags::Flags flags("A node of the replicated key-value store");
  net::NodeOptions options;
  options.system = "store";
  options.http.port = 4201;
  options.node = core::NodeId{1};
  options.peers.emplace();
  options.peers->port = 4211;
  store::Config config;
  std::string peers;
  net::add_node_flags(flags, options);
  flags.default_is("--port", "4200 + id");
  flags.default_is("--peer-port", "as in --peers");
  flags.add("--peers", peers,
            "All nodes as a comma-separated list of ID=HOST:PORT, identical on every node: "
            "1=127.0.0.1:4211,2=127.0.0.1:4212,... The cluster forms once all of them are running. "
            "Omit it to run a single node");
  add_store_flags(flags, config);
  std::string dashboard_ports;
  flags.add("--dashboard-ports", dashboard_ports, page::ports_help);
  flags.check([&] {
    if (auto wrong = page::share_between(dashboard_ports, options.allowed_origins);
        !wrong.empty()) {
      return wrong;
    }
    if (!flags.given("--port")) {
      options.http.port = static_cast<std::uint16_t>(4200 + options.node.value);
    }
    if (config.heartbeat_ms >= config.silence_ms) {
      return std::string(
          "--heartbeat-ms must be less than --silence-ms, or healthy nodes would time out");
    }
    const std::uint16_t peer_port = options.peers->port;
    const auto joined = store::join(peers, options, config);
    if (flags.given("--peer-port")) options.peers->port = peer_port;
    return joined ? std::string() : joined.error();
  });
  options.how_to_take_in = how_to_take_in;

  const auto run_shipped = [&] {
    store::ToldStore::tell([](const std::string& line) { net::log_info(line); });
    return net::run_node<store::ToldStore>(config, options, store::Api());
  };
  const auto run_any = [&] { return store::run_any_node(config, options); };
  return sys::node_main<store::Definition>(flags, argc, argv, run_shipped, run_any);
}
