// Scripted scenarios take the place of the first seeds, so every campaign starts with them.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "sim/program.hpp"

namespace sim {

struct ScriptedRun {
  RunResult result;  // its `checker` and `what` are filled in from `noted`
  Account account;   // of the first finding, if there is one
};

struct Script {
  std::string_view name;
  std::function<ScriptedRun(Transcript* transcript)> play;  // `transcript` may be null
  /// The --set options that it still runs with, such as "nodes=1". Any other leaves it out.
  std::vector<std::string_view> settings = {};
};

/// `random` must have `run_until` and `narrate`.
Program with_scripts(const Program& random, const std::vector<Script>& scripts);

}  // namespace sim
