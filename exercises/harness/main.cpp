// The main program of every check. The answer is linked in, or runs as --core COMMAND.
//
//   PROGRAM test [GoogleTest's flags]   the scripted tests
//   PROGRAM sim|replay ...              the simulator, with the flags of child/asked.hpp
//   PROGRAM core                        the answer as a process, for a real node's --core
//
// `--mine NAME` and then `--set NAME=VALUE` may precede the command.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "answer.hpp"
#include "child/asked.hpp"
#include "gtest/gtest.h"
#include "harness.hpp"

int main(int argc, char** argv) {
  const exercise::Harness harness = exercise::harness();
  child::Asked asked;
  if (const auto error = child::read(argc, argv, harness.promises, asked)) {
    std::fprintf(stderr, "error: %s\n", error->c_str());
    return sim::exit_usage;
  }
  std::vector<char*>& words = asked.words;
  const auto is_at = [&](std::size_t index, std::string_view word) {
    return index < words.size() && words[index] == word;
  };
  if (words.size() > 2 && is_at(1, "--mine")) {
    asked.flags =
        "--mine " + std::string(words[2]) + " --promises " + std::to_string(asked.promises);
    words.erase(words.begin() + 1, words.begin() + 3);
  }
  std::size_t command = 1;
  while (is_at(command, "--set")) command += 2;
  if (command < words.size()) {  // the simulator expects its command first
    const auto at = words.begin() + static_cast<std::ptrdiff_t>(command);
    std::rotate(words.begin() + 1, at, at + 1);
  }

  if (asked.core) {
    harness.use_process({*asked.core, std::chrono::seconds(asked.answer_seconds)},
                        is_at(1, "test") ? sys::Host::test : sys::Host::simulator);
  } else {
    exercise::use_answer();
  }
  if (is_at(1, "test")) {
    testing::InitGoogleTest(&argc, argv);
    return RUN_ALL_TESTS();
  }
  if (is_at(1, "core") && harness.answer_lines != nullptr) return harness.answer_lines();
  return sim::run_program(harness.program(asked.promises, asked.flags),
                          static_cast<int>(words.size()), words.data());
}
