// Runs the scripted tests on a node in any language: process_raft_test COMMAND.
#include <cstdio>

#include "gtest/gtest.h"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (argc != 2) {
    std::fprintf(stderr, "error: %s takes one argument: the command that runs a core\n", argv[0]);
    return 2;
  }
  sys::use_process<raft::Definition>({.command = argv[1]});
  return RUN_ALL_TESTS();
}
