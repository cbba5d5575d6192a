#include "calls.hpp"

#include <unistd.h>

#include <map>
#include <memory>

#include "child/core_process.hpp"

namespace exercise {

namespace {

std::shared_ptr<child::CoreProcesses>& processes() {
  static std::shared_ptr<child::CoreProcesses> selected;
  return selected;
}

/// The simulator forks, and two of its processes must not share a pipe.
child::CoreProcess& own_process() {
#ifdef __wasi__
  const pid_t self = 0;
#else
  const pid_t self = ::getpid();
#endif
  static std::map<pid_t, child::CoreProcess> started;
  const auto [entry, is_new] = started.try_emplace(self, processes());
  if (is_new) entry->second.start(true);
  return entry->second;
}

}  // namespace

void call_process(const child::Options& process, sys::Host) {
  processes() = std::make_shared<child::CoreProcesses>(process, false);
}

void restart_process() {
  if (processes()) own_process().start(true);
}

std::string exchange(const std::string& line) { return own_process().ask(line); }

void reject_reply(const std::string& error, const std::string& line, const std::string& reply) {
  own_process().give_up("returned an invalid result: " + error, line, reply);
}

}  // namespace exercise
