#include "processes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <sstream>

#include "process/process.hpp"

namespace maelstrom {
namespace {

constexpr std::size_t max_line_bytes = 4 << 20;
constexpr std::size_t max_unwritten_bytes = 128 << 20;  // of all nodes together
constexpr std::size_t max_log_bytes = 32 << 20;
constexpr std::size_t last_errors_bytes = 32 << 10;
constexpr std::chrono::seconds max_stall{4};  // less than a client's timeout

template <class Result>
Result checked(Result result, const char* call) {
  if (result >= 0) return result;
  throw Failure(fmt::format("cannot start the nodes: {}: {}.", call, std::strerror(errno)));
}

/// The ends to read and to write.
std::pair<lab::Fd, lab::Fd> open_pipe() {
  std::array<int, 2> ends{};
  checked(::pipe2(ends.data(), O_CLOEXEC), "pipe");
  return {lab::Fd(ends[0]), lab::Fd(ends[1])};
}

/// Valid until the next call. At the end of the file, it closes `fd`.
std::string_view read_chunk(lab::Fd& fd) {
  static std::array<char, 64 << 10> buffer;
  const ssize_t count = ::read(fd.get(), buffer.data(), buffer.size());
  if (count == 0) fd = lab::Fd();
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0))};
}

}  // namespace

Processes::Group::Group() {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // so that the destructor can wait for grandchildren
  auto [watched, held] = open_pipe();
  // NOLINTNEXTLINE(cppcoreguidelines-prefer-member-initializer): the pipe must exist first
  leader = checked(::fork(), "fork");
  ::setpgid(leader, leader);  // in both processes, because either may run first
  if (leader == 0) {
    held = lab::Fd();
    while (watched.get() >= 0) read_chunk(watched);
    ::kill(0, SIGKILL);
  }
  lifeline = std::move(held);
}

Processes::Group::~Group() {
  ::kill(-leader, SIGKILL);
  while (::waitpid(-leader, nullptr, 0) > 0 || errno == EINTR) {
  }
}

Processes::Processes(const Options& options, const std::filesystem::path& folder)
    : logs_stderr_(options.logs_stderr) {
  for (const std::string& name : options.nodes) {
    Node& node = nodes_.emplace_back();
    node.name = name;
    node.log.open(folder / (name + ".log"));
    start(node, options.command);
  }
}

void Processes::start(Node& node, const std::vector<std::string>& command) const {
  auto [its_input, input] = open_pipe();
  auto [output, its_output] = open_pipe();
  auto [errors, its_errors] = open_pipe();
  node.pid = checked(::fork(), "fork");
  ::setpgid(node.pid, group_.leader);
  if (node.pid == 0) {
    std::signal(SIGPIPE, SIG_DFL);
    ::dup2(its_input.get(), STDIN_FILENO);
    ::dup2(its_output.get(), STDOUT_FILENO);
    ::dup2(its_errors.get(), STDERR_FILENO);
    ::execv(command[0].c_str(), lab::exec_words(command).data());
    fmt::print(stderr,
               "cannot run {}: {}\nA binary must be built for this Linux. A script must begin with "
               "#! and an installed interpreter, and have Unix line ends.\n",
               command[0], std::strerror(errno));
    ::_exit(127);
  }
  node.input = std::move(input);
  node.output = std::move(output);
  node.errors = std::move(errors);
  for (const lab::Fd* fd : {&node.input, &node.output, &node.errors}) {
    ::fcntl(fd->get(), F_SETFL, O_NONBLOCK);
  }
}

void Processes::write(std::size_t node, std::string_view line) {
  nodes_[node].unwritten.append(line).push_back('\n');
  unwritten_bytes_ += line.size() + 1;
  if (unwritten_bytes_ <= max_unwritten_bytes) return;
  const auto slowest =
      std::ranges::max_element(nodes_, {}, [](const Node& one) { return one.unwritten.size(); });
  throw Failure(
      fmt::format("{} reads its messages more slowly than they arrive: {} MiB are waiting.",
                  slowest->name, slowest->unwritten.size() >> 20));
}

/// If the node has closed its stdin, this fails silently, and watch() reports it.
void Processes::flush(Node& node) {
  const ssize_t count = ::write(node.input.get(), node.unwritten.data(), node.unwritten.size());
  if (count < 0 && errno == EPIPE) node.input = lab::Fd();
  if (count <= 0) return;
  const auto bytes = static_cast<std::size_t>(count);
  node.unwritten.erase(0, bytes);
  if (node.unwritten.empty()) node.unwritten.shrink_to_fit();
  node.written += bytes;
  unwritten_bytes_ -= bytes;
}

void Processes::exchange(Instant deadline, const OnLine& on_line) {
  std::vector<pollfd> fds;
  for (Node& node : nodes_) {
    if (!node.unwritten.empty()) flush(node);
    fds.push_back({node.output.get(), POLLIN, 0});
    fds.push_back({node.errors.get(), POLLIN, 0});
    fds.push_back({node.unwritten.empty() ? -1 : node.input.get(), POLLOUT, 0});
  }
  const auto wait = std::chrono::ceil<std::chrono::milliseconds>(deadline - now()).count();
  if (::poll(fds.data(), fds.size(), std::max(0, static_cast<int>(wait))) <= 0) return;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (fds[3 * i + 1].revents != 0) read_errors(nodes_[i]);
    if (fds[3 * i].revents != 0) read_output(i, on_line);
  }
}

void Processes::read_output(std::size_t index, const OnLine& on_line) {
  Node& node = nodes_[index];
  std::size_t end = node.unfinished.size();
  node.unfinished += read_chunk(node.output);
  if (node.unfinished.size() > max_line_bytes) {
    throw Failure(fmt::format("{} printed a line of over {} MiB:\n  {}", node.name,
                              max_line_bytes >> 20, excerpt(node.unfinished)));
  }
  std::size_t begin = 0;
  for (; (end = node.unfinished.find('\n', end)) != std::string::npos; begin = ++end) {
    const std::string_view line = std::string_view(node.unfinished).substr(begin, end - begin);
    if (line.find_first_not_of(" \t\r") != line.npos) on_line(index, line);
  }
  node.unfinished.erase(0, begin);
}

/// Whether there was anything to read.
bool Processes::read_errors(Node& node) const {
  const std::string_view chunk = read_chunk(node.errors);
  if (node.logged < max_log_bytes) {
    node.log << chunk;
    node.logged += chunk.size();
    if (node.logged >= max_log_bytes)
      node.log << "\n[The rest is left out: the limit is 32 MiB.]\n";
  }
  for (std::size_t at = 0; logs_stderr_ && at < chunk.size();) {
    const std::size_t end = std::min(chunk.find('\n', at), chunk.size());
    fmt::print(stderr, "{}: {}\n", node.name, chunk.substr(at, end - at));
    at = end + 1;
  }
  node.last_errors += chunk;
  if (node.last_errors.size() > 2 * last_errors_bytes) {
    node.last_errors.erase(0, node.last_errors.size() - last_errors_bytes);
  }
  return !chunk.empty();
}

void Processes::watch(bool must_read) {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    Node& node = nodes_[i];
    if (int status = 0; ::waitpid(node.pid, &status, WNOHANG) > 0) {
      throw Failure(fmt::format("{} ended with {}, but a node must run until it is stopped.{}",
                                node.name, lab::how_it_ended(status), evidence(i)));
    }
    int in_pipe = 0;
    ::ioctl(node.input.get(), FIONREAD, &in_pipe);
    const std::size_t consumed = node.written - static_cast<std::size_t>(in_pipe);
    const bool has_read = std::exchange(node.consumed, consumed) != consumed;
    const bool is_idle = in_pipe == 0 && node.unwritten.empty();
    const bool is_mute = node.output.get() < 0;
    if (!must_read || (!is_mute && (has_read || is_idle))) node.last_read = now();
    const Duration stall = now() - node.last_read;
    if (stall < max_stall || stall < max_stall + starved(i)) continue;
    throw Failure(node.name +
                  (is_mute ? " has closed its stdout."
                           : fmt::format(" has not read its stdin for {} s. Is it deadlocked, or "
                                         "waiting for a reply on the thread that reads?",
                                         max_stall.count())) +
                  evidence(i));
  }
}

Duration Processes::starved(std::size_t node) const {
  std::int64_t running_ns = 0;
  std::int64_t waiting_ns = 0;
  std::ifstream(fmt::format("/proc/{}/schedstat", nodes_[node].pid)) >> running_ns >> waiting_ns;
  return Duration(waiting_ns / 1000);
}

std::string Processes::evidence(std::size_t index) {
  constexpr std::size_t max_lines = 10;
  Node& node = nodes_[index];
  for (int chunks = 0; chunks < 16 && read_errors(node);) ++chunks;
  std::vector<std::string> lines;
  std::istringstream text(node.last_errors);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  // Go and Rust print the reason first, and then a long stack.
  const auto panic = std::ranges::find_if(lines, [](const std::string& line) {
    return line.starts_with("panic:") || line.starts_with("fatal error:") ||
           line.contains("panicked at");
  });
  std::size_t first = lines.size() - std::min(lines.size(), max_lines);
  if (panic != lines.end()) first = static_cast<std::size_t>(panic - lines.begin());
  std::string shown = lines.empty() ? "" : "\nFrom its stderr:";
  for (std::size_t i = first; i < std::min(lines.size(), first + max_lines); ++i) {
    shown += "\n  " + excerpt(lines[i]);
  }
  if (node.unfinished.empty()) return shown;
  return "\nIts output lacks a line break after: " + excerpt(node.unfinished) + shown;
}

}  // namespace maelstrom
