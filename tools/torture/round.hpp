// One round: a cluster, clients and a nemesis, from the first start to the verdict.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "torture/plan.hpp"

namespace torture {

/// A law that was broken, or what else went wrong: its name, and what is to be told.
struct Verdict {
  std::string law;  // empty: all is well
  std::string what;
  Tally tally;

  bool is_good() const { return law.empty(); }
};

inline constexpr const char* interrupted = "interrupted";  // by a signal
inline constexpr const char* no_start = "start";           // what is wrong with this machine

struct RoundOptions {
  std::vector<std::string> node;          // the program that is tried, and its first flags
  std::filesystem::path folder;           // gets the data, the logs, the plan and the history
  std::chrono::seconds hangs_after{120};  // without an answer to the fresh work
  std::function<void(const std::string&)> show;  // the state of things, now and then
};

Verdict run_round(const Scenario& scenario, const RoundOptions& options);

}  // namespace torture
