// Runs the scripted tests on a node in C++, which is linked in.
#include "gtest/gtest.h"
#include "raft_support.hpp"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  figure2::AnyNode::use(figure2::node_maker());
  return RUN_ALL_TESTS();
}
