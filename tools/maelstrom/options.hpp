// The command lines of `./lab maelstrom test`, and of `./lab sim` with --go or --wasm.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "workload/workload.hpp"

namespace maelstrom {

inline constexpr int exit_usage = 2;

/// Upper bounds, none of which may be reached.
struct Budget {
  double messages_per_operation = 0;  // 0: there is no budget
  double median_ms = 0;
  double max_ms = 0;
};

struct Options {
  workload::Workload workload;
  workload::Settings settings{{}};
  std::vector<std::string> command;  // of a node; empty until `mine` is built
  std::string mine;
  bool uses_runtime = false;  // the nodes are written on lib/node
  std::vector<std::string> nodes;
  std::uint32_t clients = 0;
  double time_limit_s = 60;
  double settle_s = 10;
  double final_timeout_s = 20;
  double rate = 5;  // 0: no requests at all
  double latency_ms = 0;
  std::string latency_dist = "constant";
  std::string topology = "grid";
  bool partitions = false;
  double nemesis_interval_s = 10;
  double availability = 0;  // the share of requests that must be served
  Budget budget;
  bool must_converge = false;
  std::uint64_t seed = 0;
  std::uint32_t test_count = 1;
  bool logs_stderr = false;
  bool logs_sends = false;
  bool logs_receives = false;
  bool opens = false;
  std::vector<std::string> notes;  // for the report

  // Only for the simulator, where `command` has just the program's arguments.
  std::string go;
  std::string wasm;
  std::string faults;        // as the workloads' setting of that name
  bool has_latency = false;  // otherwise each seed chooses, here and below
  bool has_key_count = false;
  std::uint64_t max_messages = 0;        // in one run
  std::vector<std::string> environment;  // each is NAME=VALUE
  std::uint32_t memory_mib = 256;        // of one node
};

/// `words` follow `test`. The error is an exit code, and its reason has been printed.
std::expected<Options, int> parse_options(std::vector<std::string> words);

/// The same for the simulator. `words` are those that lib/sim does not read itself.
std::expected<Options, int> parse_simulated_options(const std::string& workload,
                                                    std::vector<std::string> words);

inline core::Duration seconds(double count) {
  return core::Duration(static_cast<std::int64_t>(count * 1e6));
}

}  // namespace maelstrom
