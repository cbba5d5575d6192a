// The simulator of LAB_SYSTEM with all its stages. `--stage NAME` selects one, and the other
// arguments are those of lib/sim. The playground runs this program as WebAssembly.
#include <algorithm>
#include <cstdio>
#include <string_view>
#include <vector>

#include "sim/program.hpp"
#include "stages.hpp"
#include "system.hpp"

web::Stages& web::stages() {
  static Stages all;
  return all;
}

int main(int argc, char** argv) {
  std::vector<char*> words(argv, argv + argc);
  const auto flag =
      std::ranges::find_if(words, [](std::string_view word) { return word == "--stage"; });
  const auto stage = web::stages().find(words.end() - flag < 2 ? "" : flag[1]);
  if (stage == web::stages().end()) {
    std::string names;
    for (const auto& [name, select] : web::stages()) names += " " + name;
    std::fprintf(stderr, "error: --stage needs one of:%s\n", names.c_str());
    return sim::exit_usage;
  }
  stage->second();
  words.erase(flag, flag + 2);
  using S = LAB_SYSTEM::Definition;
  return sim::run_program(S::simulator(S::promises, "--stage " + stage->first),
                          static_cast<int>(words.size()), words.data());
}
