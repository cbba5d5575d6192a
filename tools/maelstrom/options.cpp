#include "options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <sstream>

#include "flags/flags.hpp"
#include "message.hpp"

namespace maelstrom {
namespace {

constexpr std::uint32_t max_nodes = 100;
constexpr double hour = 3600;
constexpr const char* names_rule = "--nodes needs 1 to 100 different names such as n1,n2,n3.";

/// Flags whose values need further work.
struct Given {
  std::string workload, bin, core, nodes, nemesis, availability, models, budget;
  std::string concurrency = "1n";
  std::uint32_t node_count = 5;
  std::map<std::string, std::uint32_t> sizes;  // by flag
  std::vector<std::string> arguments;          // of the program
};

const std::map<std::string, std::string> size_settings = {
    {"--key-count", "keys"},
    {"--max-txn-length", "max_txn_length"},
    {"--max-writes-per-key", "max_writes_per_key"}};

flags::Rule one_of(const std::vector<std::string>& choices) {
  const std::string all = fmt::format("{}", fmt::join(choices, "|"));
  return {all, [=](const std::string& text) {
            return std::ranges::count(choices, text) > 0
                       ? ""
                       : excerpt(text) + " is not supported; the choices are " + all;
          }};
}

/// The flags of both real and simulated runs.
void declare(flags::Flags& flags, Options& options, Given& given) {
  flags.add("-w,--workload", given.workload, "the problem that the nodes solve",
            one_of({"echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka",
                    "lin-kv", "txn-list-append", "txn-rw-register"}));
  flags.add("--node-count", given.node_count, {1, max_nodes}, "how many nodes");
  flags.add("--nodes", given.nodes, "instead: their names, such as n1,n2,n3");
  flags.add("--concurrency", given.concurrency, "how many clients; 2n means two for each node");
  flags.add("--time-limit", options.time_limit_s, {0.1, hour}, "seconds of requests");
  flags.add("--rate", options.rate, {0, 100'000}, "requests per second, of all clients together");
  flags.add("--latency", options.latency_ms, {0, 60'000}, "mean milliseconds between nodes");
  flags.add("--latency-dist", options.latency_dist, "how latencies vary",
            one_of({"constant", "uniform", "exponential"}));
  flags.add("--topology", options.topology, "the neighbors that broadcast suggests",
            one_of({"grid", "line", "total", "tree", "tree2", "tree3", "tree4"}));
  flags.add("--nemesis-interval", options.nemesis_interval_s, {0.1, hour},
            "mean seconds of a partition, and between two");
  flags.add("--availability", given.availability,
            "total, or the share of requests that must be served, such as 0.99");
  flags.add("--consistency-models", given.models, "the isolation level of transactions");
  for (const auto& [flag, setting] : size_settings) {
    flags.add(flag, given.sizes[flag], {1, 1000}, "the workload's setting " + setting);
    flags.default_is(flag, "");
  }
  flags.add("--budget", given.budget, "judge that challenge's efficiency", one_of({"3d", "3e"}));
  flags.turn("--converge", options.must_converge, true, "replicas of registers must end up equal");
  flags.add("--settle", options.settle_s, {0, hour}, "seconds of quiet before the final requests");
  flags.add("--final-timeout", options.final_timeout_s, {0, hour},
            "seconds for which a final request is repeated");
}

void declare_real(flags::Flags& flags, Options& options, Given& given) {
  flags.add("--bin", given.bin, "a node's program; its arguments follow --");
  flags.add("--mine", options.mine, "instead: my/NAME, a protocol on the course's node API");
  flags.add("--core", given.core, "instead: a shell command that runs such a protocol");
  declare(flags, options, given);
  flags.add("--nemesis", given.nemesis, "the fault to inject", one_of({"partition"}));
  flags.add("--test-count", options.test_count, {1, 1000}, "how many runs, until one fails");
  flags.turn("--log-stderr", options.logs_stderr, true, "also print the nodes' stderr");
  flags.turn("--log-net-send", options.logs_sends, true, "print each message when it is sent");
  flags.turn("--log-net-recv", options.logs_receives, true, "print each message when it arrives");
  flags.add("--seed", options.seed, {}, "fixes requests and faults, but not the nodes' timing");
  flags.default_is("--seed", "random");
  flags.turn("--open", options.opens, true, "then show the run in a browser");
}

void declare_simulated(flags::Flags& flags, Options& options, Given& given) {
  flags.add("--go", options.go, "a Go package to build");
  flags.add("--wasm", options.wasm, "instead: a module that is built for wasip1");
  flags.add("--arg", options.command, "an argument for the program");
  flags.add("--env", options.environment, "an environment variable for the program",
            {"NAME=VALUE", [](const std::string& text) {
               const bool is_valid = text.contains('=') && !text.starts_with('=');
               return is_valid ? "" : excerpt(text) + " is not of the form NAME=VALUE";
             }});
  flags.add("--memory-limit", options.memory_mib, {32, 2048}, "MiB for each node");
  declare(flags, options, given);
  flags.add("--nemesis", given.nemesis, "none, or the faults to inject");
  flags.add("--max-messages", options.max_messages, {1, 100'000'000}, "in one run");
}

/// Negative unless the whole text is a number.
template <class Number>
Number number_of(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? number : -1;
}

/// A file in the current folder comes first, as in Maelstrom, and then the PATH.
std::string program_path(const std::string& name) {
  std::error_code error;
  std::string path = name;
  const char* const search = std::getenv("PATH");
  std::istringstream folders(search == nullptr || name.contains('/') ? "" : search);
  for (std::string folder; !std::filesystem::is_regular_file(path, error);
       path = fmt::format("{}/{}", folder, name)) {
    if (std::getline(folders, folder, ':')) continue;
    throw Failure(fmt::format("--bin {}: {}. Build the program first.", name,
                              std::filesystem::is_directory(name, error)
                                  ? "that is a folder"
                                  : std::filesystem::absolute(name).string() + " does not exist"));
  }
  if (::access(path.c_str(), X_OK) != 0) {
    throw Failure(fmt::format("--bin {0}: it is not executable. Try: chmod +x {0}", path));
  }
  return path;
}

/// The network tells nodes from clients and services by the first letter.
std::vector<std::string> names_of(const std::string& list) {
  std::vector<std::string> names;
  std::istringstream parts(list);
  for (std::string name; std::getline(parts >> std::ws, name, ',');) {
    const bool is_valid = name.starts_with('n') && number_of<int>(name.substr(1)) >= 0;
    if (!is_valid || std::ranges::count(names, name) > 0 || names.size() == max_nodes) {
      throw Failure(names_rule);
    }
    names.push_back(name);
  }
  if (names.empty()) throw Failure(names_rule);
  return names;
}

void choose_program(Options& options, const Given& given) {
  if (std::ranges::count(std::vector{given.bin, given.core, options.mine}, "") != 2) {
    throw Failure("name the nodes' program with exactly one of --bin, --mine and --core.");
  }
  options.uses_runtime = given.bin.empty();
  if (options.uses_runtime && !given.arguments.empty())
    throw Failure("only --bin takes arguments.");
  options.command = given.arguments;
  if (!given.bin.empty()) options.command.insert(options.command.begin(), program_path(given.bin));
  if (!given.core.empty()) options.command = {"/bin/sh", "-c", given.core};
}

void choose_nodes(Options& options, const Given& given, const flags::Flags& flags) {
  for (std::uint32_t i = 0; i < given.node_count; ++i) {
    options.nodes.push_back(fmt::format("n{}", options.uses_runtime ? i + 1 : i));
  }
  if (flags.given("--nodes") && !flags.given("--node-count")) options.nodes = names_of(given.nodes);
  std::string_view count = given.concurrency;
  const bool is_per_node = count.ends_with('n');
  if (is_per_node) count.remove_suffix(1);
  const auto clients =
      std::int64_t{number_of<int>(count)} * (is_per_node ? std::ssize(options.nodes) : 1);
  if (clients < 1 || clients > 1000) {
    throw Failure("--concurrency needs 1 to 1000 clients, written as 10 or as 2n.");
  }
  options.clients = static_cast<std::uint32_t>(clients);
}

/// Each level includes those before it, so the strongest one decides.
std::string level_of(const std::string& models, const workload::Setting& level) {
  auto strongest = level.choices.begin();
  std::istringstream list(models);
  for (std::string model; std::getline(list >> std::ws, model, ',');) {
    const auto found = std::ranges::find(level.choices, model);
    if (found == level.choices.end()) {
      throw Failure(fmt::format("this workload cannot check {}. Use --consistency-models {}.",
                                excerpt(model), fmt::join(level.choices, " or ")));
    }
    strongest = std::max(strongest, found);
  }
  return *strongest;
}

void choose_workload(Options& options, const Given& given, const flags::Flags& flags) {
  if (given.workload.empty()) throw Failure("name a workload with -w, as in -w echo.");
  options.workload = workload::all().at(given.workload)();
  workload::Settings& settings = options.settings = workload::Settings(options.workload.settings);
  const auto only_if = [&](bool applies, const std::string& flag) {
    if (!flags.given(flag) || applies) return;
    throw Failure(fmt::format("{} does not apply to the workload {}.", flag, given.workload));
  };
  settings.set("timeout_ms", "5000");
  // Many programs store a whole log as one value, so logs must stay short at 1000 requests/s.
  const bool is_small = !options.faults.empty() && options.rate * options.time_limit_s <= 2000;
  if (given.workload == "kafka" && !is_small) settings.set("keys", "16");
  for (const auto& [flag, setting] : size_settings) {
    if (!flags.given(flag)) continue;
    only_if(!settings.set(setting, std::to_string(given.sizes.at(flag))), flag);
  }
  const auto& own = options.workload.settings;
  const auto level = std::ranges::find(own, "level", &workload::Setting::name);
  only_if(level != own.end(), "--consistency-models");
  if (!given.models.empty()) {
    settings.set("level", level_of(given.models, *level));
  } else if (level != own.end() && level->value != "strict-serializable") {
    options.notes.push_back("This run checks only " + level->value +
                            ". Maelstrom's default, strict-serializable, needs -w txn-list-append");
  }
  only_if(given.workload == "broadcast", "--topology");
  only_if(given.workload == "broadcast", "--budget");
  only_if(given.workload == "txn-rw-register", "--converge");
  only_if(options.workload.final_requests != nullptr, "--settle");
  only_if(options.workload.final_requests != nullptr, "--final-timeout");
  if (!flags.given("--settle") && settings.number("settle_ms") == 0) options.settle_s = 0;
}

void choose_demands(Options& options, const Given& given) {
  if (options.rate > 0 && options.rate < 0.1) throw Failure("--rate needs 0, or at least 0.1.");
  if (given.workload == "echo") options.availability = 1;  // as in Maelstrom
  if (!given.availability.empty()) {
    options.availability =
        given.availability == "total" ? 1 : number_of<double>(given.availability);
    const bool is_share = options.availability >= 0 && options.availability <= 1;
    if (!is_share) throw Failure("--availability needs total, or a number from 0 to 1.");
  }
  if (options.opens && options.test_count > 1) {
    throw Failure("--open shows one run. After --test-count, use ./lab maelstrom open.");
  }
  if (given.budget.empty()) return;
  if (options.nodes.size() != 25 || options.rate != 100 || options.latency_ms != 100 ||
      options.latency_dist != "constant" || options.partitions) {
    throw Failure("--budget needs --node-count 25 --rate 100 --latency 100, and no --nemesis.");
  }
  options.budget = given.budget == "3d" ? Budget{30, 400, 600} : Budget{20, 1000, 2000};
}

/// What is not given is as in the workload's challenge, but with fewer requests.
void choose_defaults(Options& options, Given& given, const flags::Flags& flags) {
  const workload::Settings own(workload::all().at(given.workload)().settings);
  const bool has_budget = !given.budget.empty();
  if (!flags.given("--node-count")) given.node_count = has_budget ? 25 : own.number("nodes");
  if (!flags.given("--concurrency") && own.number("clients") > 0) given.concurrency = "2n";
  // A client at a deposed leader waits out its timeout, and a few would soon all be waiting.
  if (!flags.given("--concurrency") && given.workload == "lin-kv") given.concurrency = "8n";
  if (!flags.given("--time-limit")) options.time_limit_s = 20;
  if (!flags.given("--rate")) options.rate = has_budget ? 100 : 10;
  if (!flags.given("--latency") && has_budget) options.latency_ms = 100;
  options.has_latency = flags.given("--latency") || has_budget;
  options.has_key_count = flags.given("--key-count");
  if (!flags.given("--nemesis")) {
    given.nemesis = has_budget || given.workload == "kafka" ? "none" : "partition";
  }
  if (!flags.given("--max-messages")) {
    options.max_messages =
        100'000 + static_cast<std::uint64_t>(100 * options.rate * options.time_limit_s);
  }
}

void choose_faults(Options& options, const Given& given) {
  options.faults = given.nemesis;
  if (given.nemesis == "none") return;
  const flags::Rule kinds =
      one_of({"partition", "pause", "loss", "duplicate", "reorder", "clock-jump"});
  std::istringstream list(given.nemesis + ",");
  for (std::string kind; std::getline(list, kind, ',');) {
    if (const std::string wrong = kinds.wrong(kind); !wrong.empty()) {
      throw Failure("--nemesis needs none, or a list with commas. " + wrong + ".");
    }
    options.partitions = options.partitions || kind == "partition";
  }
  if (options.partitions) options.faults += ",bridge";  // Maelstrom's majorities may overlap too
}

void check_simulated(const Options& options) {
  const double requests = options.rate * options.time_limit_s;
  if (options.go.empty() == options.wasm.empty()) {
    throw Failure("name the nodes' program with exactly one of --go and --wasm.");
  }
  if (!options.wasm.empty() && !std::filesystem::is_regular_file(options.wasm)) {
    throw Failure("--wasm " + options.wasm + ": there is no such file.");
  }
  if (requests < 1 || requests > 50'000) {
    throw Failure("--rate and --time-limit must come to between 1 and 50,000 requests.");
  }
  if (options.nodes.size() > 96) throw Failure("the simulator runs at most 96 nodes.");
  if (options.settle_s > 1000) throw Failure("the simulator takes at most --settle 1000.");
  if (options.final_timeout_s < 1) throw Failure("the simulator needs --final-timeout 1 or more.");
  if (options.latency_dist == "exponential") {
    throw Failure("the simulator has no exponential latencies. Try --nemesis reorder.");
  }
}

/// Reads the words and then calls `choose`. Returns an exit code if the program is to end.
std::optional<int> read(flags::Flags& flags, const char* command, std::vector<std::string> words,
                        const std::function<void()>& choose) {
  // The published command of challenge 6c has an en dash there.
  std::ranges::replace(words, std::string("\u2013-nemesis"), std::string("--nemesis"));
  std::vector<const char*> argv = {command};
  for (const std::string& word : words) argv.push_back(word.c_str());
  if (const auto ended = flags.parse(static_cast<int>(argv.size()), argv.data())) {
    return *ended == 0 ? 0 : exit_usage;
  }
  try {
    choose();
  } catch (const Failure& failure) {
    fmt::print(stderr, "lab: {}\n     Nothing was run.\n", failure.what());
    return exit_usage;
  }
  return std::nullopt;
}

}  // namespace

std::expected<Options, int> parse_options(std::vector<std::string> words) {
  Options options;
  Given given;
  options.seed = std::random_device()() % 1'000'000;
  if (const auto dashes = std::ranges::find(words, "--"); dashes != words.end()) {
    given.arguments.assign(dashes + 1, words.end());
    words.erase(dashes, words.end());
  }
  flags::Flags flags("Runs a program's nodes over a simulated network, and checks their replies.");
  declare_real(flags, options, given);
  const auto ended = read(flags, "./lab maelstrom test", std::move(words), [&] {
    options.partitions = !given.nemesis.empty();
    choose_workload(options, given, flags);
    choose_program(options, given);
    choose_nodes(options, given, flags);
    choose_demands(options, given);
  });
  if (ended) return std::unexpected(*ended);
  return options;
}

std::expected<Options, int> parse_simulated_options(const std::string& workload,
                                                    std::vector<std::string> words) {
  Options options;
  Given given;
  words.insert(words.begin(), {"--workload", workload});
  flags::Flags flags("Runs a program's nodes in the deterministic simulator.");
  declare_simulated(flags, options, given);
  const auto ended = read(flags, "./lab sim", std::move(words), [&] {
    choose_defaults(options, given, flags);
    choose_faults(options, given);
    choose_workload(options, given, flags);
    choose_nodes(options, given, flags);
    check_simulated(options);
    choose_demands(options, given);
  });
  if (ended) return std::unexpected(*ended);
  return options;
}

}  // namespace maelstrom
