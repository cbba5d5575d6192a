// The Raft cluster under ./lab torture, and etcd under the same clients and checker.
#include <string>
#include <variant>

#include "client_wire.hpp"
#include "etcd_api.hpp"
#include "http_client.hpp"
#include "raft_sim.hpp"
#include "torture/declare.hpp"
#include "torture_checker.hpp"

namespace raft {

namespace {

struct RealNodes : torture::Defaults<System> {
  using Checker = HistoryChecker;
  using Api = ClientApi;

  bool any_core = false;  // then plans use only what Figure 2 of the Raft paper provides

  static Api api(const torture::Surroundings& surroundings) { return Api(surroundings.addresses); }
  static std::uint32_t timeout_ms(const Options& options) { return options.request_timeout_ms; }

  Options draw_options(core::Prng& prng) const {
    Options options;
    options.nodes = 5;
    options.clients = draw(prng, 4, 6);
    options.keys = draw(prng, 6, 12);
    options.read_percent = draw(prng, 20, 50);
    options.stale_percent = draw(prng, 0, 10);
    options.append_percent = draw(prng, 15, 40);
    options.election_timeout_ms = draw(prng, 250, 500);
    options.heartbeat_ms = draw(prng, 30, 80);
    options.pre_vote = draw(prng, 0, 1);
    options.check_quorum = draw(prng, 0, 1);
    options.request_timeout_ms = 1'000;
    options.max_entries = draw(prng, 1, 200);
    options.max_in_flight = draw(prng, 1, 8);
    options.max_waiting = draw(prng, 50, 500);
    options.sessions = draw(prng, 0, 3) == 0 ? 0 : 1;
    options.max_sessions = draw(prng, 20, 100);
    options.snapshot_bytes = draw(prng, 20'000, 200'000);
    options.keep_entries = draw(prng, 0, 500);
    options.max_message_bytes = draw(prng, 500, 5'000);
    options.transfer_percent = draw(prng, 0, 1);
    if (!any_core) return options;
    options.sessions = 0;
    options.transfer_percent = 0;
    // Batches are small because a simple leader resends one to a dead follower for every request.
    options.max_entries = draw(prng, 10, 30);
    return options;
  }

  static std::string unsupported_work(const Ask& ask) {
    const auto* request = std::get_if<ClientRequest>(&ask.command);
    if (request == nullptr) return {};
    const std::size_t bytes = kv::key_of(request->operation).size();
    const bool fits = bytes > 0 && bytes <= kv::Limits().max_key_bytes;
    return fits ? "" : "real nodes have no URL for a key that is empty or too long";
  }

  static torture::Flags flags(const Options& options, const torture::Launch& launch) {
    const Config node = config(options, launch.node);
    torture::Flags flags = cluster_flags(launch, node.members,
                                         {{"--election-timeout-ms", node.election_timeout_ms},
                                          {"--heartbeat-ms", node.heartbeat_ms},
                                          {"--request-timeout-ms", node.request_timeout_ms},
                                          {"--max-waiting", node.max_waiting},
                                          {"--max-entries", node.max_entries},
                                          {"--max-in-flight", node.max_in_flight},
                                          {"--max-message-bytes", node.max_message_bytes},
                                          {"--max-sessions", node.max_sessions},
                                          {"--snapshot-bytes", node.snapshot_bytes},
                                          {"--keep-entries", node.keep_entries}});
    if (!node.pre_vote) flags.emplace_back("--no-pre-vote");
    if (!node.check_quorum) flags.emplace_back("--no-check-quorum");
    if (node.lease_reads) flags.emplace_back("--lease-reads");
    return flags;
  }

  static std::optional<torture::Replicas> replicas(const Options& options) {
    torture::Replicas replicas{
        "/cluster", {"commit_index", "last_applied", "last_log_index"}, {}, "same-state"};
    for (std::uint32_t key = 0; key < options.keys; ++key) {
      replicas.reads.push_back("/kv/" + key_name(key) + "?consistency=stale");
    }
    return replicas;
  }
};

struct Etcd : torture::Defaults<System> {
  using Checker = HistoryChecker;
  using Api = EtcdApi;

  bool serializable = false;

  Api api(const torture::Surroundings&) const { return Api(serializable); }

  static Options draw_options(core::Prng& prng) {
    Options options;
    options.clients = draw(prng, 4, 6);
    options.keys = draw(prng, 3, 6);
    options.read_percent = draw(prng, 40, 60);
    options.stale_percent = 0;
    options.append_percent = 0;
    options.election_timeout_ms = 500;
    options.request_timeout_ms = 1'000;
    options.sessions = 0;
    return options;
  }

  /// Puts in place of appends.
  static std::optional<Ask> fresh_work(const Options& options, sim::ClientId client,
                                       std::uint32_t number) {
    std::optional<Ask> ask = System::fresh_work(options, client, number);
    if (auto* write = ask ? std::get_if<ClientRequest>(&ask->command) : nullptr) {
      const kv::Append append = std::get<kv::Append>(write->operation);
      write->operation = kv::Put{append.key, append.value, {}};
    }
    return ask;
  }

  static std::string unsupported_options(const Options& options) {
    if (options.sessions != 0) return "etcd does not deduplicate retries; use sessions=0";
    return options.first_members == 0 ? "" : "all etcd nodes start as members; use first_members=0";
  }

  static std::string unsupported_work(const Ask& ask) {
    if (std::holds_alternative<ClientQuery>(ask.command)) return {};
    const auto* write = std::get_if<ClientRequest>(&ask.command);
    if (write == nullptr || write->once || std::holds_alternative<kv::Append>(write->operation)) {
      return "the etcd engine supports only get, put and delete, without sessions";
    }
    return RealNodes::unsupported_work(ask);
  }

  static torture::Flags flags(const Options& options, const torture::Launch& launch) {
    const auto name_of = [](core::NodeId node) { return "node-" + std::to_string(node.value); };
    std::string members;
    for (const auto& [node, address] : launch.addresses) {
      members += (members.empty() ? "" : ",") + name_of(node) + "=http://" + address;
    }
    const std::string for_clients = "http://127.0.0.1:" + std::to_string(launch.port);
    const std::string for_peers = "http://" + launch.addresses.at(launch.node);
    return {"--name=" + name_of(launch.node),
            "--data-dir",
            launch.data.string(),
            "--listen-client-urls=" + for_clients,
            "--advertise-client-urls=" + for_clients,
            "--listen-peer-urls=" + for_peers,
            "--initial-advertise-peer-urls=" + for_peers,
            "--initial-cluster=" + members,
            "--heartbeat-interval=" + std::to_string(options.heartbeat_ms),
            "--election-timeout=" + std::to_string(options.election_timeout_ms)};
  }
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): lab_torture() generates its caller
torture::System torture_system(const torture::Variant& variant) {
  const std::string name(System::name);
  if (variant.engine == "etcd") {
    return declare(Etcd{{}, variant.stale_reads},
                   {.name = name, .node = "etcd", .process_faults_only = true});
  }
  return declare(RealNodes{{}, variant.any_core},
                 {.name = name, .node = torture::find_program(TORTURE_NODE), .engines = {"etcd"}});
}

}  // namespace raft
