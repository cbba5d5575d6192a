// The flags by which tools/exercise and the book's editor tell a harness how to run an answer:
//
//   --fresh-globals   the --core command can reload its program, and does so when a node starts;
//                     before `core`, it makes a workload's C++ answer such a command
//   --in-check        a run's time limit includes the command's time, and reaching it ends all runs
#pragma once

#include <chrono>
#include <string_view>
#include <vector>

#include "child/asked.hpp"
#include "child/call_limit.hpp"
#include "child/process.hpp"

namespace exercise {

/// Removes these flags from `asked`. A linked answer gets the same limit on one call as a process,
/// unless it serves a real node.
inline child::Options take_answer_options(child::Asked& asked) {
  const auto take = [&](std::string_view flag) { return std::erase(asked.words, flag) > 0; };
  const std::uint32_t call_seconds = asked.answer_seconds / 10;
  if (!asked.core && asked.words.back() != std::string_view("core"))
    child::limit_calls(call_seconds);
  return {.command = asked.core.value_or(""),
          .answer_limit = std::chrono::seconds(asked.answer_seconds),
          .busy_limit = std::chrono::seconds(call_seconds),
          .can_reload = take("--fresh-globals"),
          .is_charged = take("--in-check")};
}

}  // namespace exercise
