// One simulated run of a protocol under a workload, and the workload's verdict on it.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "generic/programs.hpp"
#include "generic/recorder.hpp"
#include "sim/plan.hpp"
#include "sim/run_result.hpp"
#include "sim/transcript.hpp"

namespace generic {

/// The checker's name for an exception or a limit that ended a handler.
inline constexpr std::string_view handler_error = "error";

/// What is simulated.
struct Subject {
  workload::Workload workload;
  /// Makes the endpoint of one life of a node.
  std::function<Endpoint()> endpoint;
  std::vector<std::string> unjudged = {};  // promises whose violations are ignored
  Programs* programs = nullptr;            // instead of `endpoint`
};

/// One call of a handler: the lines that went in and out.
struct Exchange {
  core::Instant at;
  std::string_view node;
  const std::string& input;
  const std::string& output;
};

struct RunOptions {
  /// With a limit, the run also stops at a violation that can be seen before its end.
  std::optional<core::Instant> until = {};
  sim::Transcript* transcript = nullptr;
  sim::Hashing hashing = sim::Hashing::without;
  bool wants_views = false;
  bool wants_places = false;  // the lines of the reader's code, for `tap`
  std::function<void(const Exchange&)> tap = {};
};

struct Run {
  sim::RunResult result;
  workload::History history;
  std::vector<RequestKey> keys;     // of the history's operations
  workload::Violations violations;  // the earliest first
};

/// The workload's defaults with `given` applied. The error is a sentence.
std::expected<workload::Settings, std::string> settings_of(const workload::Workload& workload,
                                                           const sim::Settings& given);

sim::Cluster cluster_of(const workload::Workload& workload, const workload::Settings& settings);

/// The error is a sentence about the plan.
std::expected<Run, std::string> simulate(const Subject& subject, const sim::Plan& plan,
                                         Recorder& recorder, const RunOptions& options);

}  // namespace generic
