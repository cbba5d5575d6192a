// ./lab sim and ./lab replay with --go or --wasm. See README.md.
//
//   maelstrom_simulator sim|replay|plan|hashes WORKLOAD FLAGS...
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "child/asked.hpp"
#include "core/digest.hpp"
#include "generic/program.hpp"
#include "node/fields.hpp"
#include "nodes.hpp"
#include "plans.hpp"
#include "process/process.hpp"
#include "report.hpp"
#include "sim/shrink.hpp"
#include "system/reader_core.hpp"

namespace maelstrom {
namespace {

namespace fs = std::filesystem;

struct Words {
  std::vector<std::string> simulator;  // with the program's name and the command
  std::vector<std::string> ours;
};

Words split(const std::vector<std::string>& all) {
  constexpr std::array switches{"--first", "--json", "--events", "--explain", "--shrink"};
  constexpr std::array with_value{"--seeds", "--seed",         "--plan",  "--jobs",
                                  "--until", "--seed-seconds", "--effort"};
  Words words{{all[0], all[1]}, {}};
  for (std::size_t i = 3; i < all.size(); ++i) {
    const bool has_value = std::ranges::count(with_value, all[i]) > 0;
    const bool is_ours = !has_value && std::ranges::count(switches, all[i]) == 0;
    (is_ours ? words.ours : words.simulator).push_back(all[i]);
    if (has_value && i + 1 < all.size()) words.simulator.push_back(all[++i]);
  }
  return words;
}

/// As they are typed in a shell.
std::string command_of(const std::vector<std::string>& words) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("-_./,=").contains(static_cast<char>(c));
  };
  std::string text;
  for (const std::string& word : words) {
    if (!text.empty()) text += ' ';
    text += !word.empty() && std::ranges::all_of(word, is_plain) ? word : child::in_quotes(word);
  }
  return text;
}

fs::path folder_from(const char* variable) {
  const char* value = std::getenv(variable);
  if (value == nullptr) throw Failure("start this program as ./lab sim or ./lab replay.");
  return value;
}

/// Adds the table of goroutines to a run's first finding, and to its explanation.
void show_stuck_nodes(sim::Program& program, SimulatedNodes& nodes) {
  program.run = [&nodes, run = program.run](const sim::Plan& plan, sim::Transcript* transcript,
                                            sim::Hashing hashing) {
    auto result = run(plan, transcript, hashing);
    if (!result || !result->violated()) return result;
    for (const std::string& row : nodes.describe_stuck()) result->what += "\n" + row;
    result->noted.front().what = result->what;
    return result;
  };
  program.narrate = [&nodes, narrate = program.narrate](const sim::Plan& plan,
                                                        const sim::Finding& finding) {
    sim::Account account = narrate(plan, finding);
    account.state = nodes.describe_stuck();
    return account;
  };
}

/// A seed can take seconds, so a failure is worth knowing before the campaign ends.
void announce_failures(sim::Program& program) {
  const int errors = ::dup(STDERR_FILENO);  // the stderr of a worker goes to a file
  program.run = [errors, run = program.run](const sim::Plan& plan, sim::Transcript* transcript,
                                            sim::Hashing hashing) {
    auto result = run(plan, transcript, hashing);
    if (!result || !result->violated()) return result;
    const char* erase_progress = ::isatty(errors) == 1 ? "\r\033[K" : "";
    const std::string what = result->what.substr(0, result->what.find('\n'));
    const std::string line =
        fmt::format("seed {} failed: {}: {}", plan.seed, result->checker, what);
    ::dprintf(errors, "%s%s\n", erase_progress, excerpt(line, 96).c_str());
    return result;
  };
}

int simulate(const std::vector<std::string>& arguments) {
  if (arguments.size() < 3) throw Failure("name a command and a workload.");
  Words words = split(arguments);
  auto options = parse_simulated_options(arguments[2], words.ours);
  if (!options) return options.error() == 0 ? 0 : sim::exit_usage;
  store_in_workload(*options);

  const fs::path scripts = folder_from("LAB_ROOT") / "tools/maelstrom/wasm";
  if (!options->go.empty()) {
    const std::uint64_t id = core::Digest().add(fs::absolute(options->go).string()).value();
    options->wasm = folder_from("LAB_HOME") / "wasm" / fmt::format("{:016x}.wasm", id);
    const std::vector<std::string> build{scripts / "build", options->go, options->wasm};
    if (const int status = lab::run_command(build, fs::current_path()); status != 0) return status;
  }
  std::vector<std::string> command{"exec",
                                   "env",
                                   fmt::format("LAB_MEMORY_MIB={}", options->memory_mib),
                                   "LAB_ENVIRONMENT=" + lab::to_json(options->environment).dump(),
                                   scripts / "run",
                                   options->wasm};
  command.insert(command.end(), options->command.begin(), options->command.end());
  SimulatedNodes nodes(*options, WasmHost(command_of(command)));

  const generic::Subject subject{.workload = options->workload, .endpoint = {}, .programs = &nodes};
  sim::Program program = generic::program_of(subject, {});
  program.draw_plan = [&](std::uint64_t seed, const sim::Settings&) {
    return draw_plan(*options, seed);
  };
  for (const auto& [name, sentence, limits_total] : promises_for(*options)) {
    program.promises.push_back({name, sentence});
  }
  program.flags = command_of(words.ours);
  show_stuck_nodes(program, nodes);
  const auto has = [&](const char* flag) { return std::ranges::count(words.simulator, flag) > 0; };
  if (arguments[1] == "sim" && !has("--first") && !has("--json") && !has("--plan")) {
    announce_failures(program);
  }
  sys::show_prints();
  // A budget is per request, so a run with fewer of them would break it all the more.
  const std::uint64_t events = options->budget.max_ms > 0 ? 0 : 150'000;
  constexpr std::uint64_t events_per_node = 120;  // take as long as starting Go's runtime
  sim::shrink_with_less_effort(events, events_per_node * options->nodes.size());
  if (has("--explain") && ::isatty(STDERR_FILENO) == 1) {
    fmt::print(stderr, "Shrinking the run, which can take a minute.\n");
  }
  std::vector<char*> argv = lab::exec_words(words.simulator);
  return sim::run_program(program, static_cast<int>(words.simulator.size()), argv.data());
}

}  // namespace
}  // namespace maelstrom

int main(int argc, char** argv) {
  try {
    return maelstrom::simulate({argv, argv + argc});
  } catch (const std::exception& error) {
    std::fprintf(stderr, "lab: %s\n", error.what());
    return sim::exit_usage;
  }
}
