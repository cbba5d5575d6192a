#pragma once

// A process that the supervisor starts, and may start again. What it says goes into its log.

#include <chrono>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <string>

#include "catalog.hpp"
#include "paths.hpp"
#include "process/fd.hpp"
#include "process/log_file.hpp"
#include "run_state.hpp"

namespace lab {

class Child {
 public:
  using Clock = std::chrono::steady_clock;

  // Its lines go to `all_lines`, too, which outlives it.
  Child(ProcessSpec spec, const Paths& paths, LogFile& all_lines);

  const ProcessSpec& spec() const { return spec_; }
  const ProcessRecord& record() const { return record_; }
  const std::string& last_line() const { return last_line_; }
  int exit_status() const { return exit_status_; }  // as a shell has it; of one that has ended
  Clock::time_point started() const { return started_; }
  int output() const { return output_.get(); }  // readable when it has said something

  bool alive() const;

  std::expected<void, std::string> launch();

  // Asks it to end, and kills it when it has not done so in time.
  void end();
  // The same, and then it is launched again.
  void restart();
  // Ends it as a crash would; `by` is named as the reason.
  void kill(const std::string& by);
  // If it was asked to end, its time is over.
  void lose_patience() { deadline_ = {}; }

  // Takes what has happened to it since the last call: lines, its end, its first answer. True when
  // its record has changed.
  bool look();

  // A line in its log that it did not say itself.
  void note(const std::string& line);

 private:
  enum class Goal { up, down, restart };

  void ask_to_end(Goal goal);
  void read_output();
  void take_text(const std::string& text);
  bool reap();
  bool check_start();

  ProcessSpec spec_;
  ProcessRecord record_;
  std::filesystem::path root_;
  LogFile log_;
  LogFile* all_lines_;
  Goal goal_ = Goal::up;
  Clock::time_point started_;
  Clock::time_point deadline_;  // when it was asked to end: killed after this
  Fd output_;                   // the pipe that its output comes through
  int exit_status_ = 0;
  std::string partial_;  // an unfinished line
  std::string last_line_;
  std::string blame_;  // "./lab kill", when that is what ended it
};

}  // namespace lab
