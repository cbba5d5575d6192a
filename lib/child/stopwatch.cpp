#include "child/stopwatch.hpp"

#include <dirent.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace child {
namespace {

/// The processes or threads that a directory of /proc lists.
std::vector<pid_t> ids_in(const std::string& path) {
  std::vector<pid_t> ids;
  DIR* const directory = ::opendir(path.c_str());
  if (directory == nullptr) return ids;
  while (const dirent* entry = ::readdir(directory)) {
    const std::string_view name = entry->d_name;
    pid_t id = 0;
    if (std::from_chars(name.begin(), name.end(), id).ec == std::errc()) ids.push_back(id);
  }
  ::closedir(directory);
  return ids;
}

struct Status {
  char state = 'X';                      // exited
  Stopwatch::Duration processor_time{};  // includes the children that it has waited for
  Stopwatch::Duration own_processor_time{};
};

/// See proc_pid_stat(5). The name in parentheses may contain any character.
Status status_of(const std::string& path) {
  std::string text;
  std::getline(std::ifstream(path + "/stat"), text, '\0');
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  Status status;
  fields >> status.state;
  std::string skipped;
  for (int field = 4; field < 14; ++field) fields >> skipped;
  const auto next_time = [&] {
    std::int64_t user = 0;
    std::int64_t system = 0;
    fields >> user >> system;
    return Stopwatch::Duration((user + system) * 1'000 / ::sysconf(_SC_CLK_TCK));
  };
  status.own_processor_time = next_time();
  status.processor_time = status.own_processor_time + next_time();
  return status;
}

}  // namespace

Stopwatch::Sample Stopwatch::take_sample() const {
  constexpr std::string_view awake_states = "RDTt";  // runnable, waiting for the disk, or stopped
  Sample sample;
  for (const pid_t process : ids_in("/proc")) {
    if (::getpgid(process) != group_) continue;
    const std::string path = "/proc/" + std::to_string(process);
    const Status status = status_of(path);
    sample.group_time += status.processor_time;
    if (process == command_) sample.command_time = status.own_processor_time;
    for (const pid_t thread : ids_in(path + "/task")) {
      const char state = status_of(path + "/task/" + std::to_string(thread)).state;
      if (awake_states.contains(state)) sample.is_asleep = false;
    }
  }
  return sample;
}

void Stopwatch::update() {
  const auto now = std::chrono::steady_clock::now();
  if (now - sampled_at_ < interval) return;
  sampled_at_ = now;
  const Sample sample = take_sample();
  const Sample previous = previous_.value_or(sample);
  const auto counted = [](Duration time) { return std::clamp(time, Duration(0), interval); };
  const Duration used =
      sample.is_asleep ? interval : counted(sample.group_time - previous.group_time);
  elapsed_ += used;
  stalled_ += interval - used;
  busy_ += counted(sample.command_time - previous.command_time);
  previous_ = sample;
}

}  // namespace child
