#pragma once

// What a command says when it cannot go on: one clear line, what to do about it, and the exit
// status.

#include <string>
#include <vector>

namespace lab {

// Exit statuses with a meaning of their own; 1 says that the answer is no.
inline constexpr int wrong_usage = 2;
inline constexpr int does_not_apply = 3;  // nor build: a diff

struct Problem {
  std::string what;
  std::vector<std::string> mend;  // lines shown below it
  int exit_status = 1;
};

// The first line says what happened, and the other lines are the advice.
inline Problem as_problem(const std::string& lines) {
  Problem problem{lines.substr(0, lines.find('\n')), {}};
  for (std::size_t at = lines.find('\n'); at != std::string::npos;) {
    const std::size_t end = lines.find('\n', at + 1);
    problem.mend.push_back(lines.substr(at + 1, end == std::string::npos ? end : end - at - 1));
    at = end;
  }
  return problem;
}

}  // namespace lab
