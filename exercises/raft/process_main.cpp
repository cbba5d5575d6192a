// Runs the scripted tests on a node in any language: process_raft_test COMMAND.
#include <cstdio>

#include "child_raft.hpp"
#include "gtest/gtest.h"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (argc != 2) {
    std::fprintf(stderr, "error: %s takes one argument: the command that runs a core\n", argv[0]);
    return 2;
  }
  core::Any<raft::Protocol>::use(raft::child_maker({{.command = argv[1]}}));
  return RUN_ALL_TESTS();
}
