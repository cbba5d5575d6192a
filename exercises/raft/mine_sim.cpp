// The simulator with the node of my/raft.
#include "mine_main.hpp"
#include "promises.hpp"
#include "raft_support.hpp"
#include "system.hpp"

int main(int argc, char** argv) {
  figure2::AnyNode::use(figure2::node_maker());
  return run_mine(argc, argv, raft::all_promises.size(), raft::Definition::simulator);
}
