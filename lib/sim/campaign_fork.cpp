// Runs seeds in parallel. Of N worker processes, each takes every Nth seed, so it starts a core's
// interpreters only once. If a worker dies (an assertion, a wild pointer, an endless loop), that is
// the violation of its current seed, and a new worker continues after it.
#include <poll.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <map>

#include "core/require.hpp"
#include "sim/campaign.hpp"
#include "wire/wire.hpp"

namespace sim {
namespace {

struct Worker {
  pid_t pid = 0;
  int results = -1;             // the pipe's end to read from
  std::FILE* errors = nullptr;  // its stderr
  std::uint64_t next = 0;       // the position in the campaign of the seed that it is running
  std::string buffer;
};

void write_all(int out, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(out, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) std::_Exit(1);  // the campaign is gone
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

/// A length of four bytes, then the result in its binary form.
std::string packed(const RunResult& result) {
  const std::string body = wire::encode(result);
  std::string out;
  for (unsigned shift = 0; shift < 32; shift += 8) {
    out.push_back(static_cast<char>(static_cast<unsigned char>(body.size() >> shift)));
  }
  return out + body;
}

/// Takes the first result out of `buffer`, if all of it has come.
std::optional<RunResult> unpack(std::string& buffer) {
  if (buffer.size() < 4) return std::nullopt;
  std::uint64_t length = 0;
  for (unsigned i = 0; i < 4; ++i) {
    length |= std::uint64_t{static_cast<unsigned char>(buffer[i])} << (8 * i);
  }
  if (buffer.size() < 4 + length) return std::nullopt;
  auto result = wire::decode<RunResult>(std::string_view(buffer).substr(4, length));
  core::require(result.has_value(), "a worker sends whole results");
  buffer.erase(0, 4 + length);
  return std::move(*result);
}

/// The end of what a worker wrote to stderr during its last seed.
std::string all_words(std::FILE* errors) {
  constexpr int max_bytes = 16 << 10;
  std::string text(max_bytes, '\0');
  if (std::fseek(errors, -max_bytes, SEEK_END) != 0 && std::fseek(errors, 0, SEEK_SET) != 0) {
    return "its output cannot be read";
  }
  text.resize(std::fread(text.data(), 1, text.size(), errors));
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

/// The first line of a worker's stderr that says something.
std::string last_words(std::FILE* errors) {
  char line[400];
  if (std::fseek(errors, 0, SEEK_SET) != 0) return "its output cannot be read";
  while (std::fgets(line, sizeof line, errors) != nullptr) {
    std::string text(line);
    while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
    if (text.find_first_not_of("= ") != text.npos) return text;
  }
  return "it printed nothing";
}

RunResult obituary(const Worker& worker, int status, std::uint32_t max_seconds) {
  RunResult result;
  result.what = last_words(worker.errors);
  if (WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT) {
    result.checker = "abort";
  } else if (WIFSIGNALED(status) && WTERMSIG(status) == SIGVTALRM) {
    result.checker = "hang";
    result.what = "still running after " + std::to_string(max_seconds) + " s of processor time";
  } else if (WIFEXITED(status) && WEXITSTATUS(status) == core_failed) {
    result.checker = "core";
    result.what = all_words(worker.errors);
  } else {
    result.checker = "crash";
  }
  return result;
}

std::uint64_t processors() {
  return static_cast<std::uint64_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)));
}

class Campaign {
 public:
  Campaign(Seeds seeds, std::uint32_t jobs, Until until, const RunSeed& run,
           const Progress& progress, std::uint32_t max_seconds)
      : first_(seeds.first),
        end_(seeds.count()),
        jobs_(jobs == 0 ? processors() : jobs),
        until_(until),
        run_(run),
        progress_(progress),
        max_seconds_(max_seconds) {}

  std::vector<RunResult> run() {
    for (std::uint64_t position = 0; position < std::min(jobs_, end_); ++position) start(position);
    while (!workers_.empty()) listen();
    std::vector<RunResult> results;
    for (auto& [position, result] : results_) results.push_back(std::move(result));
    return results;
  }

 private:
  void start(std::uint64_t position) {
    Worker worker;
    worker.next = position;
    int ends[2];
    worker.errors = std::tmpfile();
    core::require(worker.errors != nullptr, "cannot make a temporary file");
    core::require(::pipe(ends) == 0, "cannot make a pipe");
    std::fflush(nullptr);  // or the child would print what is buffered once more
    worker.pid = ::fork();
    core::require(worker.pid >= 0, "cannot start a process");
    if (worker.pid == 0) {
      ::close(ends[0]);
      work(worker, ends[1]);
    }
    ::close(ends[1]);
    worker.results = ends[0];
    workers_.push_back(std::move(worker));
  }

  [[noreturn]] void work(const Worker& worker, int out) const {
    ::dup2(::fileno(worker.errors), STDERR_FILENO);
    for (std::uint64_t position = worker.next; position < end_; position += jobs_) {
      // A failure is reported with the output of its own seed only.
      core::require(::ftruncate(STDERR_FILENO, 0) == 0, "cannot empty a temporary file");
      ::lseek(STDERR_FILENO, 0, SEEK_SET);
      const itimerval limit{{0, 0}, {max_seconds_, 0}};
      ::setitimer(ITIMER_VIRTUAL, &limit, nullptr);
      write_all(out, packed(run_(first_ + position)));
    }
    std::_Exit(0);
  }

  void listen() {
    std::vector<pollfd> ready;
    for (const Worker& worker : workers_) ready.push_back({worker.results, POLLIN, 0});
    if (::poll(ready.data(), ready.size(), -1) < 0) {
      core::require(errno == EINTR, "cannot wait for the workers");
      return;
    }
    for (std::size_t i = ready.size(); i-- > 0;) {
      if (ready[i].revents == 0 || read_from(workers_[i])) continue;
      Worker ended = std::move(workers_[i]);
      workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(i));
      bury(ended);
    }
  }

  /// Whether the worker may say more.
  bool read_from(Worker& worker) {
    char bytes[64 << 10];
    const ssize_t count = ::read(worker.results, bytes, sizeof bytes);
    if (count < 0) return errno == EINTR;
    if (count == 0) return false;
    worker.buffer.append(bytes, static_cast<std::size_t>(count));
    while (auto result = unpack(worker.buffer)) {
      if (worker.next >= end_) break;
      keep(worker, std::move(*result));
    }
    return true;
  }

  void keep(Worker& worker, RunResult result) {
    const std::uint64_t position = worker.next;
    const bool violated = result.violated();
    const bool is_last = until_ == Until::first_violation || result.checker == "core";
    worker.next += jobs_;
    violations_ += violated ? 1 : 0;
    results_.emplace(position, std::move(result));
    progress_(results_.size(), violations_);
    // Lower seeds go on, so the lowest violation does not depend on the number of workers.
    if (violated && is_last) end_ = position + 1;
    results_.erase(results_.lower_bound(end_), results_.end());
    for (const Worker& other : workers_) {
      if (other.next >= end_) ::kill(other.pid, SIGKILL);
    }
  }

  void bury(Worker& worker) {
    int status = 0;
    while (::waitpid(worker.pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (worker.next < end_) {
      RunResult result = obituary(worker, status, max_seconds_);
      result.seed = first_ + worker.next;
      keep(worker, std::move(result));
    }
    ::close(worker.results);
    std::fclose(worker.errors);
    if (worker.next < end_) start(worker.next);
  }

  std::uint64_t first_;  // the seed at position 0
  std::uint64_t end_;    // results from this position on are not needed
  std::uint64_t jobs_;
  Until until_;
  const RunSeed& run_;
  const Progress& progress_;
  std::uint32_t max_seconds_;
  std::vector<Worker> workers_;
  std::map<std::uint64_t, RunResult> results_;
  std::uint64_t violations_ = 0;
};

}  // namespace

std::vector<RunResult> run_seeds(Seeds seeds, std::uint32_t jobs, Until until, const RunSeed& run,
                                 const Progress& progress, std::uint32_t max_seconds) {
  return Campaign(seeds, jobs, until, run, progress, max_seconds).run();
}

}  // namespace sim
