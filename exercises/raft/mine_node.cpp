// A real node with the core of my/raft.
#include "mine_node.hpp"

#include "raft_support.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  figure2::AnyNode::use(figure2::node_maker());
  return run_mine_node(argc, argv, sys::answer_lines<raft::Definition>);
}
