#include "rig/systems.hpp"

#include <algorithm>
#include <cstdio>

namespace bench {

bool is_to_run(const Listed& system, const std::vector<std::string>& rivals) {
  const bool wanted = system.name == our_name || std::ranges::count(rivals, system.name) > 0;
  if (!wanted || !system.program.empty()) return wanted;
  std::printf("%s is skipped, because its client library was missing when CMake configured.\n",
              system.name.c_str());
  return false;
}

}  // namespace bench
