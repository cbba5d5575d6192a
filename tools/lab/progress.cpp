#include "progress.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <thread>

#include "process/fd.hpp"
#include "process/log_file.hpp"
#include "process/process.hpp"
#include "terminal.hpp"

namespace lab {

namespace {

constexpr std::chrono::seconds between_rewrites{1};
constexpr std::chrono::seconds between_lines{10};

bool is_rewritten() { return isatty(STDERR_FILENO) == 1; }

void say(const std::string& text) {
  std::fputs(text.c_str(), stderr);
  std::fflush(stderr);
}

}  // namespace

std::string steps_in(const std::string& line) {
  const std::size_t slash = line.find('/');
  const std::size_t end = line.find(']');
  if (!line.starts_with('[') || slash >= end || end == std::string::npos) return line;
  return line.substr(1, slash - 1) + " of " + line.substr(slash + 1, end - slash - 1);
}

void Progress::tell(const std::string& what) {
  const auto now = Clock::now();
  if (now - told_ < (is_rewritten() ? between_rewrites : between_lines)) return;
  told_ = now;
  shown_ = true;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now - begun_).count();
  const std::string line = fmt::format("  {} ... {} s", printable(what), seconds);
  say(is_rewritten() ? "\r\033[K" + line : line + "\n");
}

void Progress::clear() {
  if (is_rewritten() && shown_) say("\r\033[K");
  shown_ = false;
}

namespace {

int run_until_end(const std::string& what, const SpawnOptions& options,
                  const std::filesystem::path& log) {
  constexpr std::chrono::milliseconds interval{50};
  const auto pid = spawn(options);
  if (!pid) {
    say(pid.error() + "\n");
    return 127;
  }
  Progress progress;
  int wait_status = 0;
  while (waitpid(*pid, &wait_status, WNOHANG) == 0) {
    const auto last = last_lines(log, 1);
    progress.tell(last.empty() ? what : what + ": " + steps_in(last.front()));
    std::this_thread::sleep_for(interval);
  }
  progress.clear();
  return exit_status_of(wait_status);
}

Fd open_new(const std::filesystem::path& log) {
  return Fd(open(log.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
}

}  // namespace

int run_shown(const std::string& what, const std::vector<std::string>& command,
              const std::filesystem::path& directory, const std::filesystem::path& log) {
  const Fd out = open_new(log);
  return run_until_end(
      what, {.command = command, .directory = directory, .output = out.get(), .own_session = false},
      log);
}

int run_alone(const Paths& paths, const std::string& what, std::vector<std::string> command,
              const std::filesystem::path& log) {
  open_new(log);
  command.insert(command.begin(), {paths.alone, "--log", log});
  return run_until_end(what, {.command = command, .directory = paths.root, .own_session = false},
                       log);
}

Problem needs_source_checkout(const std::string& what) {
  return {what + " needs a source checkout with a compiler; this is a prebuilt release.",
          {"Clone the repository and run the same command there."}};
}

std::expected<bool, Problem> needs_build(const Paths& paths,
                                         const std::vector<std::string>& programs) {
  if (!std::filesystem::exists(paths.build / "PREBUILT")) return true;
  for (const std::string& program : programs) {
    if (!std::filesystem::exists(paths.build / program)) {
      return std::unexpected(needs_source_checkout("building " + program));
    }
  }
  return false;
}

std::expected<void, Problem> build(const Paths& paths, const std::string& target,
                                   const std::string& name) {
  const auto needed = needs_build(paths, {target});
  if (!needed) return std::unexpected(needed.error());
  if (!*needed) return {};
  const std::string program = std::filesystem::path(target).filename();
  const std::filesystem::path log = paths.log / (program + "-build.log");
  if (run_alone(paths, "building " + program, {"--build", target}, log) == 0) return {};
  Problem problem{name + " does not build.", {}};
  for (const std::string& line : last_lines(log, 20))
    problem.mend.push_back("  | " + printable(line));
  return std::unexpected(problem);
}

}  // namespace lab
