// NAME_promises: the simulator of the system LAB_SYSTEM for a core in any language. It takes the
// commands of lib/sim/README.md and the flags of child/asked.hpp.
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include "child/asked.hpp"
#include "sim/program.hpp"
#include "sim/shrink.hpp"
#include "system.hpp"
#include "system/cores.hpp"
#include "system/reader_core.hpp"

#ifdef LAB_CORE
#include LAB_CORE_HEADER
#endif

int main(int argc, char** argv) {
  using S = LAB_SYSTEM::Definition;
  child::Asked asked;
  auto error = child::read(argc, argv, S::promises, asked);
#ifdef LAB_CORE
  sys::use_class<S, LAB_SYSTEM::LAB_CORE>();
#else
  if (!error && !asked.core) error = "name the core to check, for example --core 'python3 node.py'";
#endif
  if (error) {
    std::fprintf(stderr, "error: %s\n", error->c_str());
    return sim::exit_usage;
  }
  sim::Program program = S::simulator(asked.promises, asked.flags);
  if (asked.core) {
    ::setenv("PYTHONHASHSEED", "0", 0);  // or the order of a set would differ between runs
    sys::show_prints();
    sim::shrink_with_less_effort();
    program = sys::requiring_determinism(program);
    program.requires_tallies = false;
    sys::use_process<S>({*asked.core, std::chrono::seconds(asked.answer_seconds)},
                        sys::Host::simulator);
  }
  return sim::run_program(program, static_cast<int>(asked.words.size()), asked.words.data());
}
