// What every program has in common: its flags, its log, its exit codes.
//
//   int main(int argc, char** argv) {
//     flags::Flags flags("The queue's broker");
//     net::NodeOptions options{.system = "queue", .http = {"127.0.0.1", 4100}};
//     net::add_node_flags(flags, options);
//     if (const auto ended = flags.parse(argc, argv)) return *ended;
//     net::start_log();
//     return net::run_node<queue::Queue>(config, options, queue::Api());
//   }
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include "flags/flags.hpp"
#include "net/client.hpp"
#include "net/node.hpp"
#include "net/options.hpp"

namespace net {

/// Adds every server's flags, and with options.peers those of a cluster. What `options` holds is
/// the default. Unless --in-memory is given, parsing replaces an empty options.data_dir with
/// data/SYSTEM-ID-PORT, after the program's own checks, which may still choose the port.
void add_node_flags(flags::Flags& flags, NodeOptions& options);

/// --server (any number of times), --record, --seed.
void add_client_flags(flags::Flags& flags, ClientHostOptions& options);

/// Plain single lines on stderr, each with the time, and with the level unless it is information.
void start_log();

/// One line of the log.
void log_info(std::string_view line);
void log_warning(std::string_view line);
void log_error(std::string_view line);

/// Logs the error, if there is one. 0, or 1 after an error.
int exit_code(const std::expected<void, std::string>& ended);

/// Says where a node listens, and whether it keeps anything.
void log_start(const NodeOptions& options, std::uint16_t http_port, std::uint16_t peer_port);

/// Opens a node, says where it listens, and runs it.
template <class Core, class Api>
int run_node(const typename Core::Protocol::Config& config, const NodeOptions& options, Api api) {
  auto node = Node<Core, Api>::open(config, options, std::move(api));
  if (!node) return exit_code(std::unexpected(std::move(node).error()));
  log_start(options, (*node)->http_port(), (*node)->peer_port());
  return exit_code((*node)->run());
}

}  // namespace net
