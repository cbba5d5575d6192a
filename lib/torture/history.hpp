// What all clients of a round saw, as a file for ./lab linearize, and its judgement.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "check/key_value.hpp"
#include "core/time.hpp"
#include "sim/system.hpp"

namespace torture {

/// What a client did to a key, and what it saw.
struct Deed {
  enum class Outcome : std::uint8_t { open, ok, fail, info };  // as a history names them

  std::uint64_t process = 0;
  std::string key;
  check::KeyValue::Action action;
  core::Instant called;
  core::Instant ended;
  Outcome outcome = Outcome::open;  // open: the round was over, or nobody will ever know
};

/// Writes the history into the folder, one JSON object a line, in the manner of Jepsen
/// (tools/linearize/README.md describes it), and runs the program `linearize` on it. Nothing when
/// it is linearizable. Throws what the program says if it cannot judge it.
std::optional<sim::Finding> judge_history(std::vector<Deed> deeds, core::Instant begin,
                                          const std::filesystem::path& folder);

inline constexpr const char* undecided = "undecided";  // a round without a verdict

}  // namespace torture
