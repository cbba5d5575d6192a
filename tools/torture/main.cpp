// ./lab torture SYSTEM: runs rounds of real nodes, clients and faults, and checks what the clients
// observe. add_flags() lists the exit codes; 130 means Ctrl-C.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <random>

#include "child/asked.hpp"
#include "round.hpp"
#include "signals.hpp"
#include "torture/history.hpp"
#include "torture/plan.hpp"

namespace {

namespace fs = std::filesystem;
using namespace torture;
using Clock = std::chrono::steady_clock;

enum Exit : std::uint8_t { good = 0, violated = 1, wrong_usage = 2, not_run = 3, ended = 130 };

struct Asked {
  std::string system;
  std::uint32_t seconds = 60;
  std::optional<std::uint32_t> rounds;
  std::optional<std::uint64_t> seed;
  std::string plan;
  std::string folder;
  std::string node;
  std::string core;
  std::string mine;  // the exercise from which ./lab built `core`
  std::string engine;
  bool stale_reads = false;
  std::uint32_t hangs_after_s = 120;
  bool keep = false;
};

std::map<std::string, Declaration> systems_by_name() {
  std::map<std::string, Declaration> systems;
  for (const Declaration declaration : declarations()) systems[declaration({}).name] = declaration;
  return systems;
}

void add_flags(CLI::App& app, Asked& asked) {
  app.add_option("system", asked.system, "the system to test")
      ->required()
      ->check(CLI::IsMember(systems_by_name()));
  CLI::Option* seconds =
      app.add_option("--seconds", asked.seconds, "start new rounds for this long")
          ->check(CLI::Range(1, 1'000'000))
          ->capture_default_str();
  app.add_option("--rounds", asked.rounds, "run this many rounds instead")
      ->check(CLI::Range(1, 1'000'000))
      ->excludes(seconds);
  CLI::Option* seed =
      app.add_option("--seed", asked.seed, "the first round's seed (default: random)");
  app.add_option("--plan", asked.plan, "run this plan in every round")
      ->check(CLI::ExistingFile)
      ->excludes(seed);
  app.add_option("--folder", asked.folder, "where to keep the nodes' data (default: in .lab)")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);  // ./lab names one first
  app.add_flag("--keep", asked.keep, "also keep the folders of rounds that passed");
  app.add_option("--node", asked.node, "run this program as the node, for example one with a bug");
  CLI::Option* core =
      app.add_option("--core", asked.core, "run this command as the core of every node");
  app.add_option("--mine", asked.mine)->needs(core)->group("");
  CLI::Option* engine =
      app.add_option("--engine", asked.engine, "test this production engine instead of our nodes")
          ->excludes(core);
  app.add_flag("--stale-reads", asked.stale_reads,
               "use the engine's local reads, which may be stale")
      ->needs(engine);
  app.add_option("--hangs-after", asked.hangs_after_s,
                 "seconds that pending work may take after the last fault")
      ->check(CLI::Range(1, 86'400))
      ->capture_default_str();
  app.footer(
      "Each round starts new nodes and generates a plan from its seed: client requests, crashes,\n"
      "pauses and partitions. With an even seed, crashes also lose unsynced data.\n\n"
      "Exit codes: 0 every round passed; 1 a check failed; 2 invalid command line or plan;\n"
      "3 a round could not be run or checked.");
}

/// What runs goes on, and where a person watches is shown in one line.
class Screen {
 public:
  void show(const std::string& text) {
    if (!is_watched_) return;
    fmt::print("\r\033[K{}", text.substr(0, 150));
    std::fflush(stdout);
  }
  void line(const std::string& text) {
    if (is_watched_) fmt::print("\r\033[K");
    fmt::print("{}\n", text);
    std::fflush(stdout);
  }

 private:
  bool is_watched_ = isatty(STDOUT_FILENO) == 1;
};

fs::path make_folder(const Asked& asked) {
  const fs::path parent = asked.folder.empty() ? fs::temp_directory_path() : fs::path(asked.folder);
  fs::create_directories(parent);
  std::string name = (fs::absolute(parent) / "torture-XXXXXX").string();
  if (mkdtemp(name.data()) == nullptr) throw std::runtime_error("cannot create the folder " + name);
  return name;
}

/// Nodes run in the round's folder, but a core's command is relative to the current one.
std::vector<std::string> node_command(const Asked& asked, const System& system) {
  const std::string node = asked.node.empty() ? system.node : fs::absolute(asked.node);
  if (asked.core.empty()) return {node};
  return {node, "--core",
          "cd " + child::in_quotes(fs::current_path().string()) + " && " + asked.core};
}

/// The flags that select the same core or engine in another command.
std::string variant_flags(const Asked& asked) {
  if (!asked.engine.empty()) {
    return " --engine " + asked.engine + (asked.stale_reads ? " --stale-reads" : "");
  }
  if (!asked.mine.empty()) return " --mine " + asked.mine;
  return asked.core.empty() ? "" : " --core " + child::in_quotes(asked.core);
}

class Torture {
 public:
  Torture(const Asked& asked, const System& system, std::optional<Scenario> given)
      : asked_(asked),
        system_(system),
        given_(std::move(given)),
        seed_(asked.seed.value_or(std::random_device()() % 1'000'000)),
        folder_(make_folder(asked)) {}

  int run() {
    const auto end = Clock::now() + std::chrono::seconds(asked_.seconds);
    int status = good;
    do {
      ++round_;
      status = run_one();
    } while (status == good && (asked_.rounds ? round_ < *asked_.rounds : Clock::now() < end));
    std::error_code error;
    fs::remove(folder_, error);  // unless something is kept in it
    if (status == ended) return status;
    screen_.line(fmt::format("{} {}: {}", round_, round_ == 1 ? "round" : "rounds", all_.words()));
    return status;
  }

 private:
  int run_one() {
    const std::uint64_t seed = seed_ + round_ - 1;
    const auto scenario = given_ ? *given_ : understand(system_, draw_plan(system_, seed)).value();
    std::string name = fmt::format("round {}", round_);
    if (!given_) {
      const bool power = has_power_failures(system_, seed);
      name += fmt::format(", seed {}, {}", seed, power ? "power failures" : "process crashes");
    }
    RoundOptions options{
        .node = node_command(asked_, system_),
        .folder = folder_ / fmt::format("round-{}", round_),
        .hangs_after = std::chrono::seconds(asked_.hangs_after_s),
        .show = [&](const std::string& what) { screen_.show(name + ": " + what); }};
    const Verdict verdict = run_round(scenario, options);
    all_.add(verdict.tally);
    if (verdict.is_good()) {
      screen_.line(fmt::format("{}: passed: {}", name, verdict.tally.words()));
      if (!asked_.keep) fs::remove_all(options.folder);
      return good;
    }
    return tell(name, verdict, options.folder);
  }

  int tell(const std::string& name, const Verdict& verdict, const fs::path& folder) {
    if (verdict.law == interrupted) {
      screen_.line(name + ": interrupted");
      fs::remove_all(folder);
      return ended;
    }
    screen_.line(fmt::format("{}: {}", name, verdict.tally.words()));
    screen_.line(fmt::format("{}: {}", verdict.law, verdict.what));
    const std::string plan = (folder / "plan.txt").string() + variant_flags(asked_);
    screen_.line(fmt::format("the plan, logs and data are in {}", folder.string()));
    screen_.line(fmt::format("again: ./lab torture {} --plan {}", system_.name, plan));
    if (asked_.engine.empty()) {
      screen_.line(fmt::format("simulated: ./lab sim {} --plan {}{}", system_.name, plan,
                               system_.simulator_flags));
    }
    return verdict.law == no_start || verdict.law == undecided ? not_run : violated;
  }

  const Asked& asked_;
  const System& system_;
  std::optional<Scenario> given_;
  std::uint64_t seed_;
  fs::path folder_;
  std::uint32_t round_ = 0;
  Tally all_;
  Screen screen_;
};

int run(const Asked& asked) {
  const Declaration declaration = systems_by_name().at(asked.system);
  const std::vector<std::string> engines = declaration({}).engines;
  if (!asked.engine.empty() && std::ranges::count(engines, asked.engine) == 0) {
    fmt::print(stderr, "torture: {} cannot be tested on the engine '{}'. {}\n", asked.system,
               asked.engine,
               engines.empty() ? "Leave out --engine."
                               : fmt::format("Choose one of: {}", fmt::join(engines, ", ")));
    return wrong_usage;
  }
  const System system = declaration({!asked.core.empty(), asked.engine, asked.stale_reads});
  std::optional<Scenario> given;
  if (!asked.plan.empty()) {
    std::ifstream in(asked.plan);
    auto scenario = read_scenario(system, std::string{std::istreambuf_iterator<char>(in), {}});
    if (!scenario) {
      fmt::print(stderr, "torture: {}: {}\n", asked.plan, scenario.error());
      return wrong_usage;
    }
    given = std::move(*scenario);
  }
  return Torture(asked, system, std::move(given)).run();
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("Injects faults into real nodes and checks what their clients observe");
  app.name("./lab torture");
  Asked asked;
  add_flags(app, asked);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? good : wrong_usage;
  }
  spdlog::set_level(spdlog::level::off);  // what each client's connection goes through
  hold_signals_back();
  try {
    return run(asked);
  } catch (const std::exception& error) {
    fmt::print(stderr, "torture: {}\n", error.what());  // a full disk, a folder that is not ours
    return not_run;
  }
}
