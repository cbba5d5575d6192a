// ./lab linearize and ./lab isolation for the page "Check a history". The arguments are
// `--model MODEL [INITIAL]` or `--level LEVEL`, and the history is the standard input. The output
// is the line of --json and then the file of --svg. Each phase is a line on standard error.

#include <array>
#include <cstdio>

#include "history/levels.hpp"
#include "history/verdict.hpp"

int main(int argc, char** argv) {
  if (argc < 3) return 1;
  std::string content;
  std::array<char, 1 << 16> buffer{};
  while (const std::size_t size = std::fread(buffer.data(), 1, buffer.size(), stdin))
    content.append(buffer.data(), size);
  linearize::Options options;
  options.model = argv[2];
  if (argc > 3) options.initial = argv[3];
  options.progress = [](std::string_view phase) {
    std::fputs(linearize::concat(phase, "\n").c_str(), stderr);
  };
  const linearize::Report report = std::string_view(argv[1]) == "--level"
                                       ? isolation::check_file(content, argv[2], options.progress)
                                       : linearize::check_file(content, options);
  std::fputs((json_of(report) + report.svg).c_str(), stdout);
}
