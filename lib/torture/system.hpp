// What a round needs to know about the system under test. Each system provides this in its own
// proof/torture.cpp, with the help of declare.hpp.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/prng.hpp"
#include "launch.hpp"
#include "sim/fault.hpp"
#include "sim/system.hpp"

namespace torture {

struct Scenario;

struct Tally {
  std::uint64_t ok = 0;
  std::uint64_t fail = 0;  // definitely not applied
  std::uint64_t info = 0;  // outcome unknown
  std::map<sim::Fault, std::uint64_t> faults;

  void add(const Tally& other);
  /// "1,204 succeeded, 3 rejected, 17 unknown; crash 4, pause 1"
  std::string words() const;
};

struct Surroundings {
  core::Instant begin;               // of the plan's time, by the steady clock
  std::vector<std::string> servers;  // "host:port" of each node that accepts clients
  Addresses addresses;
};

/// All clients of a round and their checker. They run until stop().
class Clients {
 public:
  virtual ~Clients() = default;

  virtual Tally tally() const = 0;
  /// The first violation that the clients have observed so far.
  virtual std::optional<sim::Finding> violation() const = 0;
  /// What the clients still wait for. Nothing once all work submitted after the heal is complete.
  virtual std::optional<std::string> pending() const = 0;
  /// The deadline for pending work has passed, which may produce a violation().
  virtual void give_up() = 0;
  /// Joins their threads. The error says why one of them could not run.
  virtual std::expected<void, std::string> stop() = 0;
  /// After stop(): the checks that need the whole history, which they write into `folder`.
  virtual std::optional<sim::Finding> judge(const std::filesystem::path& folder) const = 0;
};

/// How to compare the nodes' data over HTTP at the end of a round.
struct Replicas {
  std::string status;                  // the path of a JSON object
  std::vector<std::string> positions;  // its numbers, all equal once every node has caught up
  std::vector<std::string> reads;      // paths that a node serves from its own replica
  std::string checker;                 // the name under which a difference is reported
};

/// A system with the options of one plan.
class Trial {
 public:
  virtual ~Trial() = default;

  virtual sim::Cluster cluster() const = 0;
  /// In a plan's syntax. Nothing if the drawn request is unsupported.
  virtual std::optional<std::string> draw_work(sim::ClientId client, core::Prng& prng) const = 0;
  virtual std::expected<void, std::string> check_work(const std::string& work) const = 0;
  virtual Flags flags(const Launch& launch) const = 0;
  virtual std::optional<Replicas> replicas() const = 0;
  virtual std::unique_ptr<Clients> start_clients(const Scenario& scenario,
                                                 const Surroundings& surroundings) const = 0;
};

/// What runs in place of a system's own core.
struct Variant {
  bool any_core = false;
  std::string engine;        // empty, or one of System::engines
  bool stale_reads = false;  // only with an engine
};

struct System {
  std::string name;            // as in plans
  std::filesystem::path node;  // its program; a bare name is looked up in the PATH
  std::vector<std::string> engines = {};
  /// Its nodes lack lib/net's support for partitions, power failures and added latency.
  bool process_faults_only = false;
  /// Generated plans wait this many times longer than usual between a client's requests.
  std::uint32_t slowdown = 1;
  /// What ./lab sim needs after --plan FILE, with a leading space.
  std::string simulator_flags = {};

  // declare() sets these.
  std::function<std::string(core::Prng&)> draw_options = {};
  std::function<std::expected<std::shared_ptr<const Trial>, std::string>(const std::string&)>
      trial = {};
};

using Declaration = System (*)(const Variant&);

/// One for each call of lab_torture() in a system's CMake file.
std::vector<Declaration> declarations();

}  // namespace torture
