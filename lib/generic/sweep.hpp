// Random faults leave gaps: they are short, and seldom combine. The sweep is a list of runs that
// goes through everything that the setting `faults` declares. See README.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/prng.hpp"
#include "generic/fault_model.hpp"
#include "sim/plan.hpp"
#include "workload/settings.hpp"

namespace generic {

/// From this seed on, seeds are the runs of the sweep, over and over.
inline constexpr std::uint64_t first_sweep_seed = 1'000'000;
/// How long a fault without a limit is tried. Even a slow clock counts ten minutes in this time.
inline constexpr std::chrono::minutes longest_fault{11};
/// Random faults stay within this length, and a longer one gets a run of its own.
inline constexpr std::chrono::seconds longest_short_fault{15};

class Sweep {
 public:
  enum class Shape : std::uint8_t {
    episodes,  // the fault several times, at all lengths, while each role restarts in turn
    at_limit,  // once, for as long as it may last; nodes that may be paused skip most of that time
    awake,     // the same, but the nodes keep running, so that they use up a limit on retries
    backoff,   // for half a minute, with no extra time to recover
    crash_loop,  // a node restarts again and again for a minute
    rewind,      // the wall clocks jump back, and requests come at the same times again
    backlog,     // for as long as it takes many requests to pile up
    busy,        // a brief loss, and steady requests until after their deadline
    calm,        // the same requests without faults, and then a long idle time
    flood,       // late messages arrive after many other requests
  };
  struct Run {
    Shape shape = Shape::episodes;
    std::size_t target = 0;
    std::uint64_t pass = 0;  // how many earlier runs had this shape and target
  };

  /// The model and the settings must outlive it.
  Sweep(const FaultModel& model, const workload::Settings& settings,
        const std::vector<std::string>& roles);

  /// Whether random faults would exceed the declaration. Then ordinary seeds are short runs too.
  bool is_constrained() const;
  /// How many runs a check needs in addition to its ordinary seeds.
  std::uint64_t size() const { return short_runs() + long_runs_.size(); }
  Run run(std::uint64_t index) const;
  Run short_run(std::uint64_t index) const;

  /// The declared faults that have a length, each for one role or for the network.
  const std::vector<DeclaredFault>& targets() const { return targets_; }
  bool is_exclusive(sim::Fault kind) const { return exclusive_.has(kind); }
  const FaultModel& model() const { return model_; }
  const workload::Settings& settings() const { return settings_; }
  std::uint32_t nodes() const { return nodes_; }

 private:
  std::uint64_t short_runs() const;
  void add_long_runs();

  const FaultModel& model_;
  const workload::Settings& settings_;
  std::uint32_t nodes_;
  sim::FaultSet exclusive_;
  std::vector<DeclaredFault> targets_;
  std::vector<Run> long_runs_;
};

/// When a run's requests come.
struct Requests {
  std::vector<core::Instant> times;           // in order
  std::optional<core::NodeId> favorite = {};  // takes the first half of them
  bool are_mostly_writes = false;
};

/// Adds the run's faults to a plan that has its conditions. Also returns when they have all ended.
std::pair<Requests, core::Instant> add_sweep_run(core::Prng prng, const Sweep& sweep,
                                                 const Sweep::Run& run, sim::Plan& plan);

}  // namespace generic
