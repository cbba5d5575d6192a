#pragma once

// What is shown while somebody waits.

#include <chrono>
#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "paths.hpp"
#include "problem.hpp"

namespace lab {

// How far a build is, from its last line: "[3/40] Building ..." of Ninja is "3 of 40", any other
// line itself.
std::string steps_in(const std::string& line);

// What is going on now: at a terminal one line that is written anew each second, elsewhere a line
// now and then. It goes to standard error.
class Progress {
 public:
  // To be called often, with what is going on now.
  void tell(const std::string& what);

  // Takes the line back; to be called before anything else is shown.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  Clock::time_point begun_ = Clock::now();
  Clock::time_point told_ = begun_;
  bool shown_ = false;
};

// Runs a command to its end with its output in `log`, and shows meanwhile `what` it does and how
// far it is. Gives its exit status.
int run_shown(const std::string& what, const std::vector<std::string>& command,
              const std::filesystem::path& directory, const std::filesystem::path& log);

// The same for what makes something in build/release: no other ./lab does so meanwhile.
int run_alone(const Paths& paths, const std::string& what, std::vector<std::string> command,
              const std::filesystem::path& log);

// Every build asks this first. True in a source checkout. A packaged release (which has the file
// build/release/PREBUILT) builds nothing: false if it has all `programs`, otherwise a problem.
std::expected<bool, Problem> needs_build(const Paths& paths,
                                         const std::vector<std::string>& programs);

// For `what` a packaged release cannot do.
Problem needs_source_checkout(const std::string& what);

// Builds a target there, unless it is up to date; `name` is what it is to a reader. The problem has
// the end of what the compiler said.
std::expected<void, Problem> build(const Paths& paths, const std::string& target,
                                   const std::string& name);

}  // namespace lab
