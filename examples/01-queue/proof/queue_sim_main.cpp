// The simulator of the queue: queue_sim sim|replay|hashes. See lib/sim/README.md.
#include "client_wire.hpp"
#include "explanation.hpp"
#include "queue_sim.hpp"
#include "sim/main.hpp"

int main(int argc, char** argv) {
  sim::Program program = sim::program_of<queue::System>();
  program.narrate = [](const sim::Plan& plan, const sim::Finding& finding) {
    return queue::narrate<queue::System>(plan, finding);
  };
  return sim::run_program(program, argc, argv);
}
