// A real node with a reader's own core: "node.hpp" is that of my/NAME.
#include "mine_node.hpp"

#include "node.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  using AnyRaft = core::Any<raft::Protocol>;
  AnyRaft::use(AnyRaft::maker_of<raft::Node>());
  return run_mine_node(argc, argv, sys::answer_lines<raft::Definition>);
}
