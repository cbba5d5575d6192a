// The simulator for a Raft core in any language: raft_promises sim|replay|hashes --core COMMAND.
// See lib/sim/README.md, and child/asked.hpp for the extra flags.
#include <chrono>
#include <cstdio>

#include "any_program.hpp"
#include "any_raft.hpp"
#include "child/asked.hpp"
#include "child_raft.hpp"
#include "promises.hpp"

int main(int argc, char** argv) {
  child::Asked asked;
  auto error = child::read(argc, argv, raft::all_promises.size(), asked);
  if (!error && !asked.core) {
    error = "name the core to check, for example --core 'python3 examples/04-consensus/node.py'";
  }
  if (error) {
    std::fprintf(stderr, "error: %s\n", error->c_str());
    return sim::exit_usage;
  }
  // A run has dozens of crashes. Starting an interpreter for each would dominate its time.
  raft::AnyRaft::use(raft::child_maker(
      {.process = {asked.core.value_or(""), std::chrono::seconds(asked.answer_seconds)},
       .new_process_after_crash = false}));
  const sim::Program program = raft::any_program(asked.promises, asked.flags);
  return sim::run_program(program, static_cast<int>(asked.words.size()), asked.words.data());
}
