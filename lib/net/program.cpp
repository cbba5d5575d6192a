#include "net/program.hpp"

#include <spdlog/fmt/fmt.h>
#include <spdlog/formatter.h>
#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <iostream>
#include <memory>
#include <sstream>
#include <utility>

#include "net/address.hpp"

namespace net {

namespace {

/// "12:00:00.000  warning: text". Most lines are information, and a word on each of them would hide
/// the others. Unlike a pattern of spdlog, this formats the clock only once a second.
class LineFormatter final : public spdlog::formatter {
 public:
  void format(const spdlog::details::log_msg& line, spdlog::memory_buf_t& out) override {
    const std::int64_t ms = line.time.time_since_epoch() / std::chrono::milliseconds(1);
    if (std::exchange(second_, ms / 1'000) != ms / 1'000) {
      std::tm local{};
      ::localtime_r(&second_, &local);
      clock_ = fmt::format("{:02}:{:02}:{:02}.", local.tm_hour, local.tm_min, local.tm_sec);
    }
    out.append(clock_);
    for (const int unit : {100, 10, 1}) out.push_back(static_cast<char>('0' + ms / unit % 10));
    out.append(std::string_view("  "));
    line.color_range_start = out.size();
    if (line.level != spdlog::level::info) {
      out.append(spdlog::level::to_string_view(line.level));
      out.append(std::string_view(": "));
    }
    line.color_range_end = out.size();
    out.append(line.payload);
    out.push_back('\n');
  }

  std::unique_ptr<spdlog::formatter> clone() const override {
    return std::make_unique<LineFormatter>();
  }

 private:
  std::time_t second_ = -1;
  std::string clock_;  // of that second
};

/// A person gets each line at once. Into a file or a pipe the lines of a turn go together: the loop
/// flushes them before it says what the turn has decided.
spdlog::sink_ptr log_sink() {
  if (::isatty(STDERR_FILENO) == 1) return std::make_shared<spdlog::sinks::stderr_color_sink_mt>();
  std::ios::sync_with_stdio(false);
  return std::make_shared<spdlog::sinks::ostream_sink_mt>(std::clog);
}

const flags::Rule server_rule{
    "HOST:PORT", [](const std::string& server) {
      return parse_address(server) ? "" : "expected host:port, such as 127.0.0.1:4100";
    }};

const flags::Rule origin_rule{
    "ORIGIN", [](const std::string& origin) {
      return parse_origin(origin)
                 ? ""
                 : "expected an origin without a path, such as http://127.0.0.1:3000";
    }};

std::vector<std::string> hosts_in_environment() {
  const char* value = std::getenv("LAB_ALLOW_HOSTS");
  std::istringstream list(value == nullptr ? "" : value);
  std::vector<std::string> names;
  for (std::string name; std::getline(list >> std::ws, name, ',');) names.push_back(name);
  return names;
}

/// Absolute, so that the log shows when a server was started from another directory.
std::string default_data_dir(const NodeOptions& options) {
  std::error_code unknown;  // then the path stays relative, and opening it reports the cause
  return std::filesystem::current_path(unknown) / "data" /
         fmt::format("{}-{}-{}", options.system, options.node.value, options.http.port);
}

void add_storage_flags(flags::Flags& flags, NodeOptions& options) {
  const flags::Rule folder_rule{
      "FOLDER", [](const std::string& folder) { return folder.empty() ? "cannot be empty" : ""; }};
  flags.add("--data-dir", options.data_dir, "Folder for durable data", folder_rule);
  if (options.data_dir.empty()) flags.default_is("--data-dir", "data/SYSTEM-ID-PORT");
  const auto in_memory = std::make_shared<bool>();
  flags.turn("--in-memory", *in_memory, true, "Store nothing on disk, and lose all data on exit");
  flags.check([&flags, &options, in_memory]() -> std::string {
    if (*in_memory && flags.given("--data-dir")) return "--in-memory excludes --data-dir";
    if (*in_memory) {
      options.data_dir.clear();
    } else if (options.data_dir.empty()) {
      options.data_dir = default_data_dir(options);
    }
    return {};
  });
}

}  // namespace

void add_node_flags(flags::Flags& flags, NodeOptions& options) {
  flags.add("--listen", options.http.address,
            "Address to listen on for clients (loopback by default)");
  flags.add("--port", options.http.port, {}, "Port for clients; 0 picks a free port");
  if (options.allowed_hosts.empty()) options.allowed_hosts = hosts_in_environment();
  flags.add("--allow-host", options.allowed_hosts,
            "Also accept this name in the Host header; default: the names in LAB_ALLOW_HOSTS");
  flags.add("--allow-origin", options.allowed_origins,
            "Allow cross-origin requests (CORS) from this origin", origin_rule);
  flags.add("--max-connections", options.http_limits.max_connections, {1, 100'000},
            "Maximum number of client connections; further ones get 503");
  add_storage_flags(flags, options);
  flags.turn("--lose-unsynced", options.lose_unsynced, true,
             "Buffer writes until fsync, so that killing the process simulates a power failure");
  flags.add("--sync-us", options.sync_us, {0, 10'000'000},
            "Add this many microseconds to each fsync, to simulate a slow disk");
  flags.add("--record", options.record, "Record the core's inputs and outputs in this file");
  flags.add("--seed", options.seed, {}, "Random seed; 0 picks one");
  flags.add(
      "--drain-ms", options.drain_ms, {},
      "After SIGTERM or Ctrl-C, the limit for finishing requests and handing over leadership");
  if (!options.peers) return;
  flags.add("--id", options.node.value, {}, "This node's ID: 1, 2, 3, ...");
  flags.add("--cluster", options.cluster, "Cluster name; peers with a different name are rejected");
  flags.add("--peer-port", options.peers->port, {}, "The port for other nodes");
  flags.add("--peer-listen", options.peers->address,
            "Address to listen on for peers (loopback by default)");
  flags.turn("--lab", options.lab, true,
             "Let ./lab inject partitions and delays, through a socket in the data folder");
}

void add_client_flags(flags::Flags& flags, ClientHostOptions& options) {
  flags.add("--server", options.client.servers, "host:port; more than one may be given",
            server_rule);
  flags.add("--record", options.record, "Record the client's inputs and outputs in this file");
  flags.add("--seed", options.seed, {}, "Random seed; 0 picks one");
}

void start_log() {
  auto logger = std::make_shared<spdlog::logger>("program", log_sink());
  logger->set_formatter(std::make_unique<LineFormatter>());
  logger->flush_on(spdlog::level::warn);
  spdlog::set_default_logger(std::move(logger));
}

void log_info(std::string_view line) {
  spdlog::default_logger_raw()->log(spdlog::level::info, line);
}
void log_warning(std::string_view line) { spdlog::warn("{}", line); }
void log_error(std::string_view line) { spdlog::error("{}", line); }

int exit_code(const std::expected<void, std::string>& ended) {
  if (ended) return 0;
  log_error(ended.error());
  return 1;
}

void log_start(const NodeOptions& options, std::uint16_t http_port, std::uint16_t peer_port) {
  log_info("listening on http://" + to_text({options.http.address, http_port}));
  if (peer_port != 0) log_info("other nodes reach this one on port " + std::to_string(peer_port));
  if (options.lab) log_warning("./lab may cut and delay the links of this node");
  if (options.data_dir.empty()) {
    log_warning("in memory: nothing survives a restart");
  } else {
    log_info("the data folder is " + options.data_dir);
  }
}

}  // namespace net
