// Replaces answer.cpp in the programs that check a process.
#include <cstdio>
#include <cstdlib>

#include "answer.hpp"
#include "sim/program.hpp"

void exercise::use_answer() {
  std::fputs("error: name the answer to check with --core COMMAND\n", stderr);
  std::_Exit(sim::exit_usage);
}
