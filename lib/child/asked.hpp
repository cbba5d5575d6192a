// What a simulator of any core is asked for, beside what each simulator understands:
//   --core COMMAND       the core is a process (src/reference/any-language.md), not the shipped one
//   --promises N         judge the first N of the system's promises
//   --answer-seconds N   how long the core may be silent
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace child {

/// `text` as one word of a shell command.
std::string in_quotes(std::string_view text);

struct Asked {
  std::optional<std::string> core;
  std::uint32_t promises = 0;
  std::uint32_t answer_seconds = 30;
  std::string flags;         // those of the above that stood there, for a replay
  std::vector<char*> words;  // the rest
};

/// `promises`: how many there are. The error is a sentence.
std::optional<std::string> read(int argc, char** argv, std::uint32_t promises, Asked& asked);

}  // namespace child
