#include "calls.hpp"

#include <unistd.h>

#include <cstdio>
#include <iostream>
#include <map>
#include <memory>

#include "child/answer_lines.hpp"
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

int serve_functions(const Functions& functions) {
  std::FILE* const results = child::reserve_stdout();
  for (std::string line; std::getline(std::cin, line);) {  // ["NAME",ARGUMENTS]
    const std::size_t comma = line.find(',');
    const auto& function = functions.at(line.substr(2, comma - 3));
    std::fprintf(results, "%s\n",
                 function(line.substr(comma + 1, line.size() - comma - 2)).c_str());
    std::fflush(nullptr);
  }
  return 0;
}

}  // namespace exercise
