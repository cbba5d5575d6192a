// The simulator of every workload. The protocol is linked in, or runs as --core COMMAND.
//
//   PROGRAM --workload NAME sim|replay ...   with the flags of child/asked.hpp
//   PROGRAM --workload NAME faults           the declared faults and their sweep, as JSON
//   PROGRAM --workload NAME cost             what the protocol costs in one run without faults
//   PROGRAM --workload NAME core             the linked protocol as a process (lib/node/README.md)
//
// `--mine NAME`, `--stage NAME`, `--suspect LINE` and `--set NAME=VALUE` may precede the command.
// So may `--problem COMMAND`, a process that has the Problem instead of --core, or
// `--given COMMAND`, which also runs the nodes that it has a class for.
// ../answer_options.hpp has two more flags.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answer_options.hpp"
#include "child/answer_lines.hpp"
#include "child/asked.hpp"
#include "generic/cost.hpp"
#include "generic/custom.hpp"
#include "generic/endpoints.hpp"
#include "generic/program.hpp"
#include "generic/statement.hpp"
#include "linked.hpp"
#include "sim/shrink.hpp"
#include "system/reader_core.hpp"

lab::Protocol& exercise::linked_protocol() {
  static lab::Protocol protocol;
  return protocol;
}

namespace {

constexpr sys::Wording node_wording{
    "your code",
    "Take random numbers and the time only from the node's random, now and wall_clock,\n"
    "  do not depend on an object's address, and keep all state in the node's fields."};

/// What precedes the command.
struct Prefix {
  std::string workload;
  std::string flags;  // that select the same protocol in a replay
  std::string label;
  std::vector<std::string> suspects;
  sim::Settings presets;
  std::string problem;  // a command
  bool has_given_nodes = false;
};

sim::Setting setting_of(std::string_view text) {
  const std::size_t equals = std::min(text.find('='), text.size());
  return {std::string(text.substr(0, equals)),
          std::string(text.substr(std::min(equals + 1, text.size())))};
}

Prefix take_prefix(std::vector<char*>& words) {
  Prefix prefix;
  for (; words.size() > 2; words.erase(words.begin() + 1, words.begin() + 3)) {
    const std::string flag = words[1];
    const std::string value = words[2];
    if (flag == "--workload") {
      prefix.workload = value;
    } else if (flag == "--mine" || flag == "--stage") {
      prefix.flags = std::string(flag).append(" ").append(value);
      prefix.label = flag == "--mine" ? "my/" + value : value;
    } else if (flag == "--suspect") {
      prefix.suspects.push_back(value);
    } else if (flag == "--problem" || flag == "--given") {
      prefix.problem = value;
      prefix.has_given_nodes = flag == "--given";
    } else if (flag == "--set") {
      prefix.presets.push_back(setting_of(value));
    } else {
      break;
    }
  }
  return prefix;
}

int reject(const std::string& why) {
  std::fprintf(stderr, "error: %s\n", why.c_str());
  return sim::exit_usage;
}

/// If the next line is empty, starts this program again, which erases the answer's statics: see
/// child::Process::reload(). That would lose any buffered input, so this reads only one byte.
void restart_on_request([[maybe_unused]] char** argv, [[maybe_unused]] std::FILE* responses) {
#ifndef __wasi__
  std::fflush(stdin);  // returns the buffered lines to a file; a host has not sent any yet
  unsigned char first = 0;
  if (::read(STDIN_FILENO, &first, 1) != 1) return;
  if (first != '\n') {
    std::ungetc(first, stdin);
    return;
  }
  ::dup2(::fileno(responses), STDOUT_FILENO);
  std::fclose(responses);
  ::execv(argv[0], argv);
  generic::give_up(std::string("the answer cannot be started again: ") + std::strerror(errno));
#endif
}

int serve_lines(const generic::Endpoint& endpoint, bool can_restart, char** argv) {
  std::FILE* const responses = child::reserve_stdout();
  for (std::string line; std::getline(std::cin, line);) {
    std::fprintf(responses, "%s\n", endpoint(line).c_str());
    std::fflush(nullptr);
    if (can_restart) restart_on_request(argv, responses);
  }
  return 0;
}

using Endpoints = std::function<generic::Endpoint()>;

/// A node runs in a `given` process, unless that process fails to start a node of its role.
Endpoints preferring(const Endpoints& given, const Endpoints& answer) {
  const auto roles_of_answer = std::make_shared<std::set<std::string>>();
  return [=]() -> generic::Endpoint {
    const auto chosen = std::make_shared<generic::Endpoint>();
    return [=](const std::string& line) {
      if (*chosen) return (*chosen)(line);
      const std::string role = lab::Json::parse(line).value_or(lab::Json())["role"].text();
      if (!roles_of_answer->contains(role)) {
        *chosen = given();
        std::string response = (*chosen)(line);
        if (!response.starts_with(R"({"error")")) return response;
        roles_of_answer->insert(role);
      }
      *chosen = answer();
      return (*chosen)(line);
    };
  };
}

/// The first seeds and every replay can also catch a dangling reference into the harness's memory.
void bypass_sanitizer_in_later_seeds(sim::Program& program) {
  constexpr std::uint64_t checked_seeds = 10;
  program.run = [run = program.run](const sim::Plan& plan, sim::Transcript* transcript,
                                    sim::Hashing hashing) {
    exercise::bypasses_sanitizer = plan.seed >= checked_seeds && transcript == nullptr;
    return run(plan, transcript, hashing);
  };
}

int simulate(generic::Subject subject, const Prefix& prefix, child::Asked& asked,
             bool is_in_check) {
  sim::Settings given = prefix.presets;  // they decide which budgets are promised
  for (std::size_t i = 1; i < asked.words.size(); ++i) {
    if (asked.words[i - 1] == std::string_view("--set"))
      given.push_back(setting_of(asked.words[i]));
  }
  const auto settings = generic::settings_of(subject.workload, given);
  if (!settings) return reject(settings.error());
  if (asked.words.size() > 1 && asked.words[1] == std::string_view("faults")) {
    const auto statement = generic::statement_of(subject.workload, *settings);
    if (!statement) return reject(statement.error());
    std::printf("%s\n", statement->dump().c_str());
    return sim::exit_good;
  }
  if (asked.words.size() > 1 && asked.words[1] == std::string_view("cost")) {
    const auto cost = generic::cost_of(subject, given);
    if (!cost) return reject(cost.error());
    std::fputs(cost->c_str(), stdout);
    return sim::exit_good;
  }
  sim::Program program = generic::program_of(subject, prefix.presets);
  for (const auto& [name, sentence, limits_total] :
       workload::promises_of(subject.workload, *settings)) {
    if (program.promises.size() < asked.promises) {
      program.promises.push_back({name, sentence});
    } else {
      subject.unjudged.emplace_back(name);
    }
  }
  bypass_sanitizer_in_later_seeds(program);
  program.stops_at_time_limit = is_in_check;
  program.flags = prefix.flags.empty() ? asked.flags : prefix.flags;
  if (!prefix.flags.empty() && !subject.unjudged.empty()) {
    program.flags += " --promises " + std::to_string(asked.promises);
  }
  return sim::run_program(sys::requiring_determinism(program, prefix.suspects, node_wording),
                          static_cast<int>(asked.words.size()), asked.words.data());
}

}  // namespace

int main(int argc, char** argv) {
  constexpr std::uint32_t max_promises = 100;
  child::Asked asked;
  if (const auto error = child::read(argc, argv, max_promises, asked)) return reject(*error);
  child::Options process = exercise::take_answer_options(asked);
  const Prefix prefix = take_prefix(asked.words);
  process.label = prefix.label;
  const auto found = workload::all().find(prefix.workload);
  if (found == workload::all().end() && prefix.workload != "custom") {
    std::string names;
    for (const auto& [name, define] : workload::all()) names += name + ", ";
    return reject("--workload needs one of " + names + "custom");
  }

  Endpoints endpoint = [] { return generic::in_process(exercise::linked_protocol()); };
  auto problem_endpoint = endpoint;
  if (asked.core) {
    sim::shrink_with_less_effort();
    endpoint = generic::in_child_processes(process);
    if (!prefix.problem.empty()) {
      process.command = prefix.problem;
      process.label = "of the problem";
    }
    if (prefix.has_given_nodes)
      endpoint = preferring(generic::in_child_processes(process), endpoint);
    process.can_reload = false;  // a Problem takes an endpoint for each call, hundreds in a run
    problem_endpoint = generic::in_child_processes(process);
  } else {
    exercise::use_answer();
  }
  if (asked.words.size() == 2 && asked.words[1] == std::string_view("core")) {
    return serve_lines(endpoint(), process.can_reload, argv);
  }
  // A crash would lose collected prints, so the run that traces it lets them through.
  if (std::getenv("LAB_CRASH_TRACE") == nullptr) sys::show_prints();
  const bool is_custom = found == workload::all().end();
  return simulate(
      {is_custom ? generic::custom_workload(problem_endpoint) : found->second(), endpoint}, prefix,
      asked, process.is_charged);
}
