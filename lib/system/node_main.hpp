// The common part of every server's main().
#pragma once

#include <functional>
#include <string>

#include "flags/flags.hpp"
#include "net/program.hpp"
#include "system/cores.hpp"
#include "system/start_limit.hpp"

namespace sys {

/// Adds --core to `flags`, parses the command line and starts the log. Then it calls `run_any` with
/// that command selected as the core of S::Any, or `run_shipped` if --core is absent or empty.
/// Returns the exit code.
template <class S>
int node_main(flags::Flags& flags, int argc, char** argv, const std::function<int()>& run_shipped,
              const std::function<int()>& run_any) {
  std::string core;
  flags.add("--core", core, "Run this command as the core, exchanging lines of JSON with it");
  flags.add("--max-start-bytes", max_start_bytes, {1 << 16, std::uint64_t{1} << 40},
            "With --core: reject new data once a restart would send the core this much JSON");
  if (const auto ended = flags.parse(argc, argv)) return *ended;

  net::start_log();
  if (core.empty()) return run_shipped();
  net::log_info("the core is another process: " + core);
  use_process<S>({.command = core}, Host::node);
  return run_any();
}

}  // namespace sys
