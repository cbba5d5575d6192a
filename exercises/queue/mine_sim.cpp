// The simulator with a reader's own core: "queue.hpp" is that of my/NAME.
#include "queue.hpp"

#include "mine_main.hpp"
#include "promises.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  sys::use_class<queue::Definition, queue::Queue>();
  return run_mine(argc, argv, queue::all_promises.size(), queue::Definition::simulator);
}
