// ./lab linearize and ./lab isolation for the page "Check a history". The arguments are
// `--model MODEL` or `--level LEVEL`. The standard input has a line with the file's name, a line
// with the initial value or nothing, and then the history. Those two are not arguments, because the
// browser's WASI library reserves too little memory for text that is not ASCII. The output is the
// line of --json and then the file of --svg. Each phase is a line on standard error.

#include <algorithm>
#include <array>
#include <cstdio>

#include "history/levels.hpp"
#include "history/verdict.hpp"

int main(int argc, char** argv) {
  if (argc < 3) return 1;
  std::string input;
  std::array<char, 1 << 16> buffer{};
  while (const std::size_t size = std::fread(buffer.data(), 1, buffer.size(), stdin))
    input.append(buffer.data(), size);
  std::string_view content = input;
  const auto take_line = [&] {
    std::string line(content.substr(0, content.find('\n')));
    content.remove_prefix(std::min(content.size(), line.size() + 1));
    return line;
  };
  linearize::Options options;
  options.model = argv[2];
  options.file_name = take_line();
  if (const std::string initial = take_line(); !initial.empty()) options.initial = initial;
  options.progress = [](std::string_view phase) {
    std::fputs(linearize::concat(phase, "\n").c_str(), stderr);
  };
  const linearize::Report report =
      std::string_view(argv[1]) == "--level"
          ? isolation::check_file(content, options.file_name, argv[2], options.progress)
          : linearize::check_file(content, options);
  std::fputs((json_of(report) + report.svg).c_str(), stdout);
}
