// ./lab maelstrom: runs programs that speak Maelstrom's protocol. See README.md.
#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <fstream>

#include "process/process.hpp"
#include "records.hpp"
#include "report.hpp"

namespace maelstrom {
namespace {

namespace fs = std::filesystem;

constexpr int exit_broken = 1;
constexpr int exit_no_verdict = 3;
constexpr const char* usage =
    "Usage: ./lab maelstrom test -w WORKLOAD --bin PROGRAM [FLAGS]   test --help lists the flags\n"
    "       ./lab maelstrom open [FOLDER]                            show the last run, or that "
    "one\n"
    "Exit codes: 0 passed, 1 a promise is broken, 2 wrong usage, 3 no verdict (a node failed).\n"
    "The book's page is src/reference/maelstrom.md.\n";

volatile std::sig_atomic_t stop_signal = 0;

void handle_stop_signals(void (*handler)(int)) {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) std::signal(number, handler);
}

fs::path path_from(const char* variable) {
  const char* value = std::getenv(variable);
  if (value == nullptr) throw Failure("start this program as ./lab maelstrom.");
  return value;
}

fs::path store() { return path_from("LAB_HOME") / "maelstrom"; }

int open_viewer(const fs::path& folder) {
  if (!fs::exists(folder / "viewer.json")) {
    fmt::print(stderr, "lab: there is no run in {}. Run ./lab maelstrom test first.\n",
               folder.string());
    return exit_usage;
  }
  return lab::run_command({path_from("LAB_ROOT") / "web/open", "--run", folder / "viewer.json"},
                          fs::current_path());
}

/// Sets the command, and returns an exit code.
int build_mine(Options& options) {
  const fs::path file = path_from("LAB_HOME") / fmt::format("mine-{}", ::getpid());
  const int status = lab::run_command({path_from("LAB_ROOT") / "tools/exercise/exercise", "own",
                                       "core", options.workload.name, options.mine, file},
                                      fs::current_path());
  options.command = {"/bin/sh", "-c", ""};
  std::getline(std::ifstream(file), options.command.back());
  fs::remove(file);
  return status;
}

int test_once(const Options& options) {
  restart_clock();
  const fs::path folder = new_run_folder(store(), options.seed);
  fmt::print("-w {} --node-count {} --concurrency {} --seed {}\nHistory and logs: {}\n",
             options.workload.name, options.nodes.size(), options.clients, options.seed,
             folder.string());
  std::fflush(stdout);
  Run run;
  run.notes = options.notes;
  std::string failure;
  std::signal(SIGPIPE, SIG_IGN);
  handle_stop_signals([](int number) { stop_signal = number; });
  try {
    run_clients(options, folder, stop_signal, run);
  } catch (const Failure& error) {
    failure = error.what();
  }
  handle_stop_signals(SIG_DFL);
  if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "\033[K");
  run.history.end = now();
  run.history.messages = run.traffic.between_servers;
  save_history(folder, run);
  int status = stop_signal == 0 ? exit_no_verdict : 128 + stop_signal;
  if (failure.empty()) {
    fmt::print(stderr, "checking {} requests\n", run.history.operations.size());
    const Figures figures = figures_of(run.history, options.workload.result_errors);
    judge(options, figures, run);
    fmt::print("\n{}", report_of(options, figures, run));
    if (run.violations.empty()) {
      status = 0;
    } else if (run.violations.front().promise != "undecided") {
      status = exit_broken;
    }
  } else {
    fmt::print("\nERROR: {}\nAll nodes have been stopped, and the history is unchecked.\n",
               failure);
    failure.resize(failure.find_last_not_of(".:?\n", failure.find('\n')) + 1);
    run.violations = {{"the protocol", failure, run.history.end}};
  }
  if (stop_signal != 0) return status;
  std::fflush(stdout);
  save_for_viewer(folder, options, run);
  if (options.opens) {
    open_viewer(folder);
  } else if (status != 0) {
    fmt::print(stderr, "To step through the run: ./lab maelstrom open\n");
  }
  return status;
}

/// Each further run has the next seed.
int test(Options& options) {
  int status = options.mine.empty() ? 0 : build_mine(options);
  for (std::uint32_t number = 1; status == 0 && number <= options.test_count; ++number) {
    if (number > 1) fmt::print("\n");
    if (options.test_count > 1) fmt::print("Run {} of {}\n", number, options.test_count);
    status = test_once(options);
    ++options.seed;
  }
  return status;
}

int dispatch(const std::vector<std::string>& words) {
  const std::string command = words.empty() ? "" : words.front();
  if (command == "test") {
    auto options = parse_options({words.begin() + 1, words.end()});
    return options ? test(*options) : options.error();
  }
  if (!words.empty() && (words.back() == "--help" || words.back() == "-h")) {
    fmt::print("{}", usage);
    return 0;
  }
  if (command == "open" && words.size() <= 2) {
    return open_viewer(words.size() == 2 ? fs::path(words[1]) : store() / "latest");
  }
  if (!command.empty())
    fmt::print(stderr, "lab: maelstrom {} is not supported.\n", excerpt(command));
  fmt::print(stderr, "{}", usage);
  return exit_usage;
}

}  // namespace
}  // namespace maelstrom

int main(int argc, char** argv) {
  try {
    return maelstrom::dispatch({argv + 1, argv + argc});
  } catch (const std::exception& error) {
    std::fprintf(stderr, "lab: %s\n", error.what());
    return maelstrom::exit_no_verdict;
  }
}
