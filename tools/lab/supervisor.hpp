#pragma once

// Builds and starts systems, one after the other as their programs become ready, keeps their
// processes, and carries out what the commands ask. One thread, one loop around poll().

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "catalog.hpp"
#include "child.hpp"
#include "paths.hpp"
#include "process/control.hpp"
#include "process/fd.hpp"
#include "process/log_file.hpp"
#include "requests.hpp"
#include "run_state.hpp"

namespace lab {

class Supervisor {
 public:
  // Ends together with `owner`, a pipe, when that is closed at its other end; none: it goes on.
  Supervisor(Paths paths, ControlServer control, Fd owner);

  // Runs until it is asked to end by a signal or `./lab down`, and all is stopped.
  void run();

 private:
  using Clock = Child::Clock;

  // In this order. A system without programs to build, without servers, or without a leader goes
  // through those at once.
  enum class Stage { build, servers, clients, leader, up, end_clients, end_servers };

  struct System {
    SystemSpec spec;
    std::vector<Child> children;
    Stage stage = Stage::build;
    Clock::time_point begun{};  // this stage
    Clock::time_point asked{};  // to start
    std::string failure = {};   // why it is not up: lines
  };

  // One round: waits for something to happen, and deals with it.
  void turn();
  void wait();
  void look_at(System& system);

  // Going up.
  void advance(System& system);
  void enter(System& system, Stage stage);
  void launch(System& system, Role role);
  bool knows_leader(const System& system) const;
  void fail(System& system, const std::string& what, const std::string& log);

  // Building: one thing at a time, in a process that gives way to any other build.
  void look_at_builder();
  void build_next();
  std::vector<std::string> most_urgent() const;
  std::vector<std::string> next_ahead() const;
  void build(const std::vector<std::string>& targets);
  bool builds(const System& system) const;
  const System* system_named(std::string_view name) const;

  // Going down.
  void end(System& system);
  void end_all();

  // What other commands ask.
  std::string answer(const std::string& line);
  std::string start(const std::vector<std::string>& words);
  std::string stop(const std::string& name);
  std::string act(Child& child, const std::string& what);

  Phase phase_of(const System& system) const;
  void save() const;

  Paths paths_;
  LogFile all_lines_;
  ControlServer control_;
  Fd owner_;
  std::vector<System> systems_;  // in the order of the catalog
  std::optional<Child> builder_;
  std::vector<std::string> targets_;  // what it builds
  BuildRequests requests_;
  std::set<std::string> attempted_;  // targets and parts of the site that need no further build
  std::vector<std::string> failed_;  // those of them that did not build
  Clock::time_point used_;           // when there last was a system
  bool stopping_ = false;
  int ends_seen_ = 0;
};

}  // namespace lab
