// An exercise's unit tests for a core in any language: process_NAME_test COMMAND, and the command
// runs the core (src/reference/any-language.md).
#include <cstdio>

#include "gtest/gtest.h"
#include "system.hpp"
#include "system/cores.hpp"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (argc != 2) {
    std::fprintf(stderr, "error: %s wants one command, which is a core\n", argv[0]);
    return 2;
  }
  sys::use_process<queue::Definition>({.command = argv[1]});
  return RUN_ALL_TESTS();
}
