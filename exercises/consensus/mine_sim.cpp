// The simulator with a reader's own node: "node.hpp" is that of my/NAME.
#include "node.hpp"

#include "mine_main.hpp"
#include "promises.hpp"
#include "system.hpp"

int main(int argc, char** argv) {
  raft::AnyRaft::use(raft::AnyRaft::maker_of<raft::Node>());
  return run_mine(argc, argv, raft::all_promises.size(), raft::Definition::simulator);
}
