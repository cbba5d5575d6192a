// A process that answers line by line: the host of a core in another language.
//
//   this program  --- one line --->  /bin/sh -c COMMAND
//                 <-- one line ----
//
// It writes its own errors where this program writes its own, unless they are collected
// (prints.hpp). It never outlives this program, however that ends.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <expected>
#include <memory>
#include <string>
#include <string_view>

namespace child {

struct Options {
  std::string command;                    // for /bin/sh -c
  std::chrono::seconds answer_limit{30};  // for one line, not counting stalls (stopwatch.hpp)
  std::chrono::seconds busy_limit{0};     // of processor time for one line; 0: no limit
  std::string label = {};                 // stands for the command in messages
  bool can_reload = false;                // see Process::reload()
  bool is_charged = false;  // its processor time counts toward this program's ITIMER_VIRTUAL
};

/// Of an answer. A line to the process may be longer, and gets an extra second for each MiB.
inline constexpr std::size_t max_line_bytes = std::size_t{64} << 20;

class Process {
 public:
  /// The error is a sentence: what the system did not grant.
  static std::expected<std::unique_ptr<Process>, std::string> start(const Options& options);

  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  /// Ends it, and all that it has started, at once.
  ~Process();

  /// Sends `line`, which holds no line break, and waits for the line that answers it. The error is
  /// a sentence: it has ended, is silent, or answers too much. Then it is of no more use. A
  /// silent one is sent SIGINT, at which Python and `node --trace-sigint` print their stack.
  std::expected<std::string, std::string> ask(std::string_view line);

  /// Makes it load its program again, with fresh globals. The request is an empty line, which gets
  /// no response. Only the answers that tools/exercise runs with --fresh-globals understand it.
  void reload();

 private:
  using Clock = std::chrono::steady_clock;

  explicit Process(const Options& options) : options_(options) {}

  std::expected<void, std::string> fork_guard();
  std::expected<void, std::string> fork_command();
  struct Waiting;
  std::expected<void, std::string> wait(Waiting& waiting, bool has_more);
  std::string overdue(Waiting& waiting) const;
  void charge_time();
  void interrupt();
  void read_prints();
  std::expected<void, std::string> write_some(std::string_view& rest);
  std::expected<void, std::string> read_some();
  std::string ended();

  Options options_;
  pid_t guard_ = -1;  // leads the group of all that runs here
  int guarded_ = -1;  // once this end of its pipe is closed, the guard ends the group
  pid_t command_ = -1;
  int input_ = -1;  // of the command
  int output_ = -1;
  int errors_ = -1;  // only while prints are collected
  std::string received_;
  bool must_reload_ = false;
  Clock::time_point charged_at_;
  std::chrono::microseconds charged_{0};
};

}  // namespace child
