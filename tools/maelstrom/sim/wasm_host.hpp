// The process that runs the WebAssembly instances of all nodes: see wasm/host.ts.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "child/process.hpp"
#include "message.hpp"

namespace maelstrom {

class WasmHost {
 public:
  /// `command` is for the shell.
  explicit WasmHost(std::string command) : command_(std::move(command)) {}

  /// Replaces the node's instance with one that has not run yet.
  void restart(const std::string& node, std::uint32_t seed);
  /// Runs the node until it waits. `input` is one line or empty. The result has the lines `out`,
  /// the `log`, and either why it has `ended` or when to `wake` it, if ever.
  Json run(const std::string& node, Instant now, Duration wall, const std::string& input);
  /// Ends all instances, and returns a table of where their goroutines were. It covers the `silent`
  /// nodes, and those that have crashed or look blocked. It is empty for other languages than Go.
  std::vector<std::string> describe_stuck(const std::set<std::string>& silent);

 private:
  Json ask(const std::string& node, const std::string& line);

  std::string command_;
  std::unique_ptr<child::Process> process_;
  pid_t owner_ = 0;
};

/// Ends the whole simulation, for a problem that would make every other seed slow or useless too.
[[noreturn]] void stop_simulation(const std::string& why);

}  // namespace maelstrom
