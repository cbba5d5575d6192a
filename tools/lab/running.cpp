// The commands that look at what runs or change it: status, down, kill, pause, resume, restart.

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <chrono>

#include "commands.hpp"
#include "leader.hpp"
#include "logs.hpp"
#include "mine.hpp"
#include "nodes.hpp"
#include "process/control.hpp"
#include "run_state.hpp"
#include "terminal.hpp"
#include "wait.hpp"

namespace lab {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds down_limit{20'000};
constexpr milliseconds restart_limit{30'000};

std::string json_text(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (byte < 0x20) {
      out += fmt::format("\\u{:04x}", byte);
    } else {
      out += c;
    }
  }
  return out + "\"";
}

// A process as status shows it.
struct Row {
  ProcessRecord process;
  StateNow now;
  std::string faults;            // of a node's links
  std::optional<NodeView> view;  // of its cluster

  std::string words() const {
    if (!view) return now.words();
    if (!view->term) return fmt::format("{}  {}", now.words(), printable(view->role));
    const std::string log = view->commit_index
                                ? fmt::format("  commit {}  lag {}", *view->commit_index, view->lag)
                                : "";
    return fmt::format("{}  {:<9}  {} {}{}", now.words(), printable(view->role), view->counts,
                       *view->term, log);
  }
};

std::vector<Row> rows_of(const Paths& paths, const RunRecord& record) {
  const NodeViews views = ask_nodes(paths, record);
  std::vector<Row> rows;
  for (const ProcessRecord& process : record.processes) {
    const auto view = views.find(process.name);
    rows.push_back({process, state_now(process), faults_of(paths, record, process),
                    view == views.end() ? std::nullopt : std::optional(view->second)});
  }
  return rows;
}

std::string as_json(const NodeView& view) {
  const std::string log = view.commit_index ? fmt::format(R"(,"commit_index":{},"lag":{})",
                                                          *view.commit_index, view.lag)
                                            : "";
  const std::string term =
      view.term ? fmt::format(",{}:{}", json_text(view.counts), *view.term) : "";
  return fmt::format(R"(,"node":{{"role":{}{}{}}})", json_text(view.role), term, log);
}

std::string as_json(const std::vector<SystemRecord>& systems) {
  std::string list;
  for (const SystemRecord& system : systems) {
    list += fmt::format(R"({}{{"name":{},"state":{},"detail":{}}})", list.empty() ? "" : ",",
                        json_text(system.name), json_text(name_of(system.phase)),
                        json_text(system.detail));
  }
  return list;
}

std::string as_json(bool up, const RunRecord& record, const std::vector<Row>& rows) {
  std::string list;
  for (const Row& row : rows) {
    const ProcessRecord& process = row.process;
    list += fmt::format(
        R"({}{{"name":{},"system":{},"pid":{},"state":{},"detail":{},"address":{},"faults":{}{}}})",
        list.empty() ? "" : ",", json_text(process.name), json_text(process.system),
        process.identity.pid, json_text(row.now.state), json_text(row.now.detail),
        json_text(process.address), json_text(row.faults), row.view ? as_json(*row.view) : "");
  }
  std::string failed;
  for (const std::string& name : record.failed_builds)
    failed += (failed.empty() ? "" : ",") + json_text(name);
  return fmt::format(R"({{"up":{},"processes":[{}],"systems":[{}],)"
                     R"("builds_ahead":{},"failed_builds":[{}]}})",
                     up, list, as_json(record.systems), json_text(record.ahead), failed) +
         "\n";
}

// The column of faults is there while there are some.
std::string as_table(const std::vector<Row>& rows) {
  std::size_t width = 0;
  std::size_t name_width = 10;
  for (const Row& row : rows) {
    name_width = std::max(name_width, row.process.name.size());
    if (!row.faults.empty()) width = std::max(width, row.words().size() + 2);
  }
  const std::string faults_head = width > 0 ? fmt::format("{:<{}}FAULTS", "STATE", width) : "STATE";
  std::string text = bold(fmt::format("{:<{}} {:>8}  {:<24} {}", "NAME", name_width, "PID",
                                      "ADDRESS", faults_head)) +
                     "\n";
  for (const Row& row : rows) {
    const std::string words =
        row.faults.empty() ? row.words() : fmt::format("{:<{}}", row.words(), width);
    text += fmt::format(
        "{:<{}} {:>8}  {:<24} {}{}\n", row.process.name, name_width, row.process.identity.pid,
        row.process.address.empty() ? "-" : row.process.address,
        row.now.state == "running" ? words : red(words), row.faults.empty() ? "" : red(row.faults));
  }
  return text;
}

// What a table of processes does not show: systems on their way, and builds.
std::string on_their_way(const RunRecord& record) {
  std::string text;
  for (const SystemRecord& system : record.systems) {
    if (system.phase == Phase::ready) continue;
    const std::string first = system.detail.substr(0, system.detail.find('\n'));
    text += fmt::format("{} is {}{}\n", system.name, name_of(system.phase),
                        first.empty() ? "." : ": " + printable(first));
  }
  if (!record.ahead.empty())
    text += fmt::format("Building for later, in the background: {}\n", printable(record.ahead));
  return text;
}

// The logs of the nodes that a reader's core may have brought down.
std::string logs_to_read(const RunRecord& record) {
  std::string text;
  for (const ProcessRecord& process : record.processes) {
    const auto system = std::ranges::find(record.systems, process.system, &SystemRecord::name);
    if (system == record.systems.end() || system->mine().empty()) continue;
    if (process.state != State::died || process.detail.contains("by ./lab")) continue;
    text += fmt::format("{0} has exited. Read the end of its log: ./lab logs {0}\n", process.name);
  }
  return text;
}

// Processes of a supervisor that was killed. Linux ends them with it; elsewhere they may go on.
std::vector<ProcessRecord> left_over(const RunRecord& record) {
  std::vector<ProcessRecord> alive;
  for (const ProcessRecord& process : record.processes) {
    if (life_of(process.identity) != Life::gone) alive.push_back(process);
  }
  return alive;
}

}  // namespace

Problem nothing_runs() { return {"nothing is running.", {"./lab up starts the course."}}; }

int status(const Paths& paths, bool json) {
  const bool up = is_up(paths.run);
  const RunRecord record = read_record(paths.run).value_or(RunRecord{});
  if (json) {
    show(as_json(up, record, rows_of(paths, record)));
    return 0;
  }
  if (record.processes.empty()) {
    show(up ? "./lab up is starting.\n" : "Nothing is running. ./lab up starts the course.\n");
    return 0;
  }
  show(as_table(rows_of(paths, record)));
  if (up) {
    show(logs_to_read(record) + on_their_way(record));
    return 0;
  }
  show("The ./lab up that started these was killed. ");
  show(left_over(record).empty() ? "None of them is running.\n"
                                 : "./lab down stops what is left of them.\n");
  return 0;
}

namespace {

// Ends these systems; the others go on.
int stop_systems(const Paths& paths, const std::vector<std::string>& names) {
  const auto catalog = read_catalog(paths, {});
  if (!catalog) return report(catalog.error());
  const auto chosen = choose(*catalog, names);
  if (!chosen) return report(chosen.error());
  for (const SystemSpec& system : *chosen) {
    const auto runs = [&] {
      const RunRecord record = read_record(paths.run).value_or(RunRecord{});
      return is_up(paths.run) && std::ranges::find(record.systems, system.name,
                                                   &SystemRecord::name) != record.systems.end();
    };
    if (!runs()) {
      show(fmt::format("{} is not running.\n", system.name));
      continue;
    }
    const auto told = ask_supervisor(paths.run, {"down", system.name});
    if (!told || !wait_until(down_limit, [&] { return !runs(); })) {
      return report(
          {fmt::format("{} cannot be stopped.", system.name), {"./lab down stops everything."}});
    }
    show(fmt::format("{} is stopped.\n", system.name));
  }
  return 0;
}

}  // namespace

int down(const Paths& paths, const std::vector<std::string>& systems) {
  if (!systems.empty()) return stop_systems(paths, systems);
  const auto record = read_record(paths.run);
  const bool was_up = is_up(paths.run);
  if (was_up) {
    const auto told = ask_supervisor(paths.run, {"down"});
    const auto ended = [&] { return !is_up(paths.run); };
    if (!told || !wait_until(down_limit, ended)) {
      if (record) signal_group(record->supervisor, SIGKILL);
      if (!wait_until(milliseconds(2000), ended)) {
        return report({"the background process of ./lab up cannot be stopped.",
                       {"Its process id is in .lab/run/state."}});
      }
    }
  }
  bool any = was_up;
  for (const ProcessRecord& process : record ? left_over(*record) : std::vector<ProcessRecord>{}) {
    signal_group(process.identity, SIGKILL);
    any = true;
    if (!wait_until(down_limit, [&] { return life_of(process.identity) == Life::gone; })) {
      return report(
          {fmt::format("{} (pid {}) is still running.", process.name, process.identity.pid),
           {"If another user started it, that user or root has to stop it."}});
    }
  }
  remove_record(paths.run);
  show(any ? "Everything is stopped.\n" : "Nothing is running.\n");
  return 0;
}

namespace {

int change_one(const Paths& paths, const std::string& what, const std::string& name) {
  const auto state_of = [&]() -> std::optional<ProcessRecord> {
    const auto latest = read_record(paths.run);
    if (!latest) return std::nullopt;
    const auto found = std::ranges::find(latest->processes, name, &ProcessRecord::name);
    return found == latest->processes.end() ? std::nullopt : std::optional(*found);
  };
  const auto before = state_of();
  const auto told = ask_supervisor(paths.run, {what, name});
  if (!told) return report({told.error(), {"./lab status lists the processes."}});
  if (what != "restart" || !before) {
    show(*told + "\n");
    return 0;
  }
  std::optional<ProcessRecord> after;
  wait_until(restart_limit, [&] {
    after = state_of();
    return after && after->identity.pid != before->identity.pid && after->state != State::starting;
  });
  if (after && after->identity.pid != before->identity.pid && after->state == State::running) {
    show(fmt::format("{} runs again (pid {})\n", name, after->identity.pid));
    return 0;
  }
  return report(as_problem(fmt::format("{} did not start: {}.\n{}\n./lab logs {} shows more.", name,
                                       after ? state_now(*after).words() : "gone",
                                       end_of_log(paths, name), name)));
}

// The processes that the names stand for, each once.
std::expected<std::vector<ProcessRecord>, Problem> processes_named(
    const Paths& paths, const RunRecord& record, const std::vector<std::string>& names,
    bool accepts_systems) {
  std::vector<ProcessRecord> found;
  for (const std::string& asked : names) {
    const auto name = process_named(paths, record, asked);
    if (!name) return std::unexpected(name.error());
    bool is_known = false;
    for (const ProcessRecord& process : record.processes) {
      if (process.name != *name && !(accepts_systems && process.system == *name)) continue;
      is_known = true;
      if (std::ranges::count(found, process.name, &ProcessRecord::name) == 0)
        found.push_back(process);
    }
    if (is_known) continue;
    return std::unexpected(
        Problem{fmt::format("there is no process '{}', so nothing was changed.", printable(asked)),
                {"./lab status lists the processes."}});
  }
  return found;
}

}  // namespace

int change(const Paths& paths, const std::string& what, const std::vector<std::string>& asked) {
  if (!is_up(paths.run)) return report(nothing_runs());
  const RunRecord record = read_record(paths.run).value_or(RunRecord{});
  const auto processes = processes_named(paths, record, asked, what == "restart");
  if (!processes) return report(processes.error());
  for (const SystemRecord& system : record.systems) {
    const auto runs_its_core = [&](const ProcessRecord& process) {
      return process.system == system.name && !process.address.empty();
    };
    if (what != "restart" || system.mine().empty()) continue;
    if (std::ranges::none_of(*processes, runs_its_core)) continue;
    if (const int status = rebuild_mine(paths, system); status != 0) return status;
  }
  int status = 0;
  for (const ProcessRecord& process : *processes) {
    status = std::max(status, change_one(paths, what, process.name));
    if (status != 0 && what == "restart") break;  // the remaining nodes keep running
  }
  return status;
}

}  // namespace lab
