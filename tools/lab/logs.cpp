// ./lab logs.

#include "logs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <thread>

#include "catalog.hpp"
#include "commands.hpp"
#include "process/log_file.hpp"
#include "run_state.hpp"
#include "terminal.hpp"

namespace lab {

namespace {

constexpr std::chrono::milliseconds follow_interval{200};

// Enough for a whole report, because Node.js and the sanitizers print the cause before the stack.
constexpr std::size_t lines_of_a_failure = 60;

using Shown = std::function<std::string(const std::string&)>;
using Filter = std::function<bool(const std::string&)>;

// The last lines of the file and then what comes, each as `shown` gives it. With a filter, only the
// lines that it accepts count.
void show_lines(const std::filesystem::path& file, std::size_t lines, const Shown& shown,
                const std::function<bool()>& goes_on, const Filter& accepts = {}) {
  LogFollower follower(file);
  const auto show_last = [&](std::vector<std::string> all, std::size_t count) {
    if (accepts) std::erase_if(all, std::not_fn(accepts));
    for (std::size_t i = all.size() - std::min(count, all.size()); i < all.size(); ++i)
      show(shown(all[i]) + "\n");
  };
  show_last(last_lines(file, accepts ? SIZE_MAX : lines), lines);
  for (bool more = goes_on(); more;) {
    std::this_thread::sleep_for(follow_interval);
    more = goes_on();
    show_last(follower.new_lines(), SIZE_MAX);
  }
}

// A line of all.lines with its process in front, each in a colour of its own.
class Named {
 public:
  explicit Named(const Paths& paths) {
    const auto record = read_record(paths.run);
    if (!record) return;
    for (const ProcessRecord& process : record->processes) learn(process.name);
  }

  std::string operator()(const std::string& line) {
    const std::size_t tab = std::min(line.find('\t'), line.size());
    const std::string name = line.substr(0, tab);
    learn(name);
    const auto index = static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin());
    return coloured(fmt::format("{:<{}} |", name, width_), index) + " " +
           printable(line.substr(std::min(tab + 1, line.size())));
  }

 private:
  void learn(const std::string& name) {
    width_ = std::max(width_, name.size());
    if (std::ranges::find(names_, name) == names_.end()) names_.push_back(name);
  }

  std::vector<std::string> names_;
  std::size_t width_ = 0;
};

// Those of its engine too, if one is running. Empty if there is no such system.
std::set<std::string> processes_of(const Paths& paths, const std::string& name) {
  std::set<std::string> names;
  for (const SystemSpec& system : read_catalog(paths, {}).value_or(Catalog{}).systems) {
    if (system.name != name) continue;
    for (const ProcessSpec& process : system.processes) names.insert(process.name);
  }
  for (const ProcessRecord& process : read_record(paths.run).value_or(RunRecord{}).processes) {
    if (process.system == name) names.insert(process.name);
  }
  return names;
}

}  // namespace

std::string end_of_log(const Paths& paths, const std::string& name) {
  const std::filesystem::path file = paths.log / (name + ".log");
  std::string text = "The end of its log (" + file.string() + "):";
  for (const std::string& line : last_lines(file, lines_of_a_failure)) {
    const bool is_frame_of_node = line.contains("    at ") && line.contains("node:");
    if (!is_frame_of_node) text += "\n  | " + printable(line);
  }
  return text;
}

void follow_all_logs(const Paths& paths, std::size_t lines, const std::function<bool()>& goes_on) {
  show_lines(paths.log / all_lines_name, lines, Named(paths), goes_on);
}

int logs(const Paths& paths, const std::string& name, const LogOptions& options) {
  const auto goes_on = [&] { return options.follow; };
  if (name.empty()) {
    follow_all_logs(paths, options.lines, goes_on);
    return 0;
  }
  const std::filesystem::path file = paths.log / (name + ".log");
  if (const auto names = processes_of(paths, name); !names.empty() && !names.contains(name)) {
    show_lines(
        paths.log / all_lines_name, options.lines, Named(paths), goes_on,
        [&](const std::string& line) { return names.contains(line.substr(0, line.find('\t'))); });
    return 0;
  }
  const bool plain = !name.contains('/');
  if (!plain || !std::filesystem::exists(file)) {
    return report({fmt::format("there is no log of '{}'.", printable(name)),
                   {"./lab status lists the processes."}});
  }
  show_lines(file, options.lines, printable, goes_on);
  return 0;
}

}  // namespace lab
