// The broker with a reader's own core: "queue.hpp" is that of my/NAME. Its flags are the broker's.
#include "any_broker.hpp"
#include "queue.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  sys::use_class<queue::Definition, queue::Queue>();
  return queue::run_any_broker("The queue's broker with the core of my/" MINE, argc, argv);
}
