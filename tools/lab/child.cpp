#include "child.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "process/ports.hpp"

namespace lab {

namespace {

using std::chrono::milliseconds;

constexpr std::uint64_t max_log_bytes = 4 << 20;
constexpr std::size_t longest_line = 4096;  // a longer one is cut into several, between characters
constexpr std::size_t longest_character = 4;
constexpr std::size_t reads_at_once = 16;
// A client that lives this long has read its flags and is at work.
constexpr milliseconds settle{400};
constexpr milliseconds grace{5'000};
constexpr milliseconds probe_patience{300};

std::string address_of(const ProcessSpec& spec) {
  return spec.port == 0 ? "" : fmt::format("http://127.0.0.1:{}", spec.port);
}

}  // namespace

Child::Child(ProcessSpec spec, const Paths& paths, LogFile& all_lines)
    : spec_(std::move(spec)),
      record_{.name = spec_.name,
              .system = spec_.system,
              .identity = {},
              .address = address_of(spec_),
              .detail = "not started yet",
              .node = spec_.node},
      root_(paths.root),
      log_(paths.log / (spec_.name + ".log"), max_log_bytes),
      all_lines_(&all_lines) {}

bool Child::alive() const {
  return record_.state == State::starting || record_.state == State::running;
}

// ---- Starting -----------------------------------------------------------------------------------

std::expected<void, std::string> Child::launch() {
  std::array<int, 2> ends{};
  if (pipe(ends.data()) != 0) return std::unexpected("no pipe for its output");
  for (const int fd : ends) fcntl(fd, F_SETFD, FD_CLOEXEC);
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  output_ = Fd(ends[0]);
  const Fd its_end(ends[1]);
  const auto pid = spawn(
      {.command = spec_.command, .directory = root_, .output = its_end.get(), .own_session = true});
  if (!pid) {
    record_.state = State::died;
    record_.detail = pid.error();
    return std::unexpected(pid.error());
  }
  started_ = Clock::now();
  goal_ = Goal::up;
  blame_.clear();
  record_.identity = identify(*pid);
  record_.state = State::starting;
  record_.detail.clear();
  return {};
}

// A server runs when it answers; a client when it has lived a little.
bool Child::check_start() {
  if (record_.state != State::starting) return false;
  const bool ready = spec_.port == 0 ? Clock::now() - started_ >= settle
                                     : answers_http(spec_.port, spec_.health_path, probe_patience);
  if (ready) record_.state = State::running;
  return ready;
}

// ---- Its output ---------------------------------------------------------------------------------

void Child::read_output() {
  if (output_.get() < 0) return;
  std::array<char, longest_line> bytes{};
  for (std::size_t i = 0; i < reads_at_once; ++i) {
    const ssize_t got = read(output_.get(), bytes.data(), bytes.size());
    if (got > 0) {
      take_text(std::string(bytes.data(), static_cast<std::size_t>(got)));
      continue;
    }
    if (got == 0) {
      output_ = Fd();
      if (!partial_.empty()) note(std::exchange(partial_, {}));
    }
    return;
  }
}

void Child::take_text(const std::string& text) {
  for (const char c : text) {
    const bool begins_character = (static_cast<unsigned char>(c) & 0xc0) != 0x80;
    const std::size_t room = begins_character ? longest_line : longest_line + longest_character;
    if (c == '\n' || partial_.size() >= room) {
      last_line_ = partial_;
      note(std::exchange(partial_, {}));
    }
    if (c != '\n') partial_ += c;
  }
}

void Child::note(const std::string& line) {
  log_.write_line(line);
  all_lines_->write_line(spec_.name + '\t' + line);
}

// ---- Its end ------------------------------------------------------------------------------------

void Child::ask_to_end(Goal goal) {
  if (!alive()) return;
  if (std::exchange(goal_, goal) != Goal::up) return;  // it has been asked
  deadline_ = Clock::now() + grace;
  signal_group(record_.identity, SIGTERM);
  signal_group(record_.identity, SIGCONT);  // a paused process would not see the first
}

void Child::end() { ask_to_end(Goal::down); }

void Child::restart() { ask_to_end(Goal::restart); }

void Child::kill(const std::string& by) {
  blame_ = by;
  signal_group(record_.identity, SIGKILL);
}

bool Child::reap() {
  int wait_status = 0;
  if (waitpid(record_.identity.pid, &wait_status, WNOHANG) != record_.identity.pid) {
    if (goal_ != Goal::up && Clock::now() >= deadline_)
      kill("./lab, because it did not exit when asked");
    return false;
  }
  read_output();
  ::kill(-record_.identity.pid, SIGKILL);  // what it had started itself
  exit_status_ = exit_status_of(wait_status);
  const std::string how = how_it_ended(wait_status);
  record_.state = goal_ == Goal::up ? State::died : State::stopped;
  record_.detail = blame_.empty() ? how : fmt::format("{}, by {}", how, blame_);
  if (goal_ != Goal::restart) return true;
  if (const auto launched = launch(); !launched) note(launched.error());
  return true;
}

bool Child::look() {
  read_output();
  if (!alive()) return false;
  return reap() || check_start();
}

}  // namespace lab
