#include "wasm_host.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "child/prints.hpp"
#include "generic/endpoints.hpp"

namespace maelstrom {
namespace {

/// Longer than the limit in wasm/instance.ts, which can tell more about a loop.
constexpr std::chrono::seconds busy_limit{7};
constexpr std::chrono::seconds answer_limit{120};

std::vector<std::string> rows_of(const Json& list) {
  std::vector<std::string> rows;
  for (const Json& row : list.items()) rows.push_back(row.text());
  return rows;
}

/// Go's linker writes example.com/app/store.(*Log).Append as example.com_app_store.__Log_.Append.
/// Returns Log.Append for such a method, and store.Open for a function.
std::string short_name(const std::string& name) {
  const std::size_t type = name.find(".__");
  if (const std::size_t end = name.find("_.", type); end != name.npos) {
    return name.substr(type + 3, end - type - 3) + name.substr(end + 1);
  }
  const std::size_t package_end = name.find('.', name.find('_'));
  const bool is_rust = name.starts_with('_');
  if (package_end == name.npos || name.starts_with("main.") || is_rust) return name;
  return name.substr(name.rfind('_', package_end) + 1);
}

/// The functions in the stack that Node prints when it is interrupted, without Go's runtime.
std::vector<std::string> stack_in(const std::string& printed) {
  constexpr std::array hidden{"runtime.", "internal_", "sync.", "sync_", "wasm_", "_rt0_"};
  std::vector<std::string> rows;
  std::istringstream lines(printed);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t end = line.find(" (wasm://");
    if (end == line.npos) continue;
    const std::size_t start = line.find_last_of(" $", end - 1) + 1;
    const std::string name = line.substr(start, end - start);
    if (std::ranges::none_of(hidden, [&](const char* one) { return name.starts_with(one); })) {
      rows.push_back((rows.empty() ? "  running in " : "  called from ") + short_name(name));
    }
  }
  return rows;
}

[[noreturn]] void stop_for_loop(const std::string& node, const std::vector<std::string>& rows) {
  stop_simulation(fmt::format(
      "{} is in a loop that never waits: it computed for over 5 s without a pause. The simulator "
      "has one thread, which changes goroutines only when one of them blocks or sleeps.\n{}\n"
      "If the loop has a select with an empty default, remove the default, so that the select "
      "waits. Otherwise, sleep in the loop. ./lab maelstrom can test the program unchanged, as "
      "real processes.",
      node, fmt::join(rows, "\n")));
}

}  // namespace

void WasmHost::restart(const std::string& node, std::uint32_t seed) {
  ask(node, fmt::format("start {} {}", node, seed));
}

Json WasmHost::run(const std::string& node, Instant now, Duration wall, const std::string& input) {
  return ask(node, fmt::format("run {} {} {} {}", node, now.time_since_epoch().count(),
                               wall.count(), input));
}

std::vector<std::string> WasmHost::describe_stuck(const std::set<std::string>& silent) {
  return rows_of(ask("a node", fmt::format("goroutines {}", fmt::join(silent, ",")))["rows"]);
}

Json WasmHost::ask(const std::string& node, const std::string& line) {
  if (const pid_t self = ::getpid(); std::exchange(owner_, self) != self) {
    // A forked worker must neither use nor end its parent's process.
    [[maybe_unused]] const child::Process* inherited = process_.release();
    auto started = child::Process::start({command_, answer_limit, busy_limit});
    if (!started) stop_simulation("Node cannot be started: " + started.error());
    process_ = std::move(*started);
  }
  const auto answer = process_->ask(line);
  if (!answer && answer.error().contains("endless loop")) {
    stop_for_loop(node, stack_in(child::take_prints()));
  }
  if (!answer) generic::give_up("the WebAssembly host " + answer.error());
  Json response = Json::parse(*answer).value_or(Json());
  if (!response["problem"].is_null()) stop_simulation(response["problem"].text());
  if (!response["loop"].is_null()) stop_for_loop(node, rows_of(response["loop"]));
  return response;
}

void stop_simulation(const std::string& why) {
  child::take_prints();  // the logs of all nodes would bury the cause
  generic::give_up(why);
}

}  // namespace maelstrom
