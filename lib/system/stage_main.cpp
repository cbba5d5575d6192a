// NAME_STAGE_sim: checks the class LAB_CORE of one stage against the promises of LAB_SYSTEM.
#include <cstdio>

#include LAB_CORE_HEADER
#include "child/asked.hpp"
#include "sim/program.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  using S = LAB_SYSTEM::Definition;
  child::Asked asked;
  auto error = child::read(argc, argv, S::promises, asked);
  if (asked.core) error = "this program checks one stage; use ./lab sim SYSTEM --core instead";
  if (error) {
    std::fprintf(stderr, "error: %s\n", error->c_str());
    return sim::exit_usage;
  }
  sys::use_class<S, LAB_SYSTEM::LAB_CORE>();
  sim::Program program = S::simulator(asked.promises, asked.flags);
  program.path = argv[0];
  program.requires_tallies = false;
  return sim::run_program(program, static_cast<int>(asked.words.size()), asked.words.data());
}
