// The main program of a real node around a reader's compiled core.
#pragma once

#include <unistd.h>

#include <cstdio>
#include <string>
#include <vector>

#include "child/asked.hpp"

/// Without arguments this program is the core, and calls `answer_lines`. With a node's flags it
/// becomes the shipped node (NODE), which starts this program again as its core.
inline int run_mine_node(int argc, char** argv, int (*answer_lines)()) {
  if (argc == 1) return answer_lines();
  std::string core = "exec " + child::in_quotes(argv[0]);
  std::string program = NODE;
  std::string flag = "--core";
  std::vector<char*> words = {program.data(), flag.data(), core.data()};
  words.insert(words.end(), argv + 1, argv + argc + 1);  // including the final null
  ::execv(program.c_str(), words.data());
  std::perror(program.c_str());
  return 1;
}
