// What a round must know of the system that it tries. consensus.cpp and store.cpp say it, each for
// its own.
#pragma once

#include <atomic>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/contract.hpp"
#include "core/prng.hpp"
#include "sim/fault.hpp"
#include "sim/system.hpp"

namespace torture {

struct Scenario;

/// For whoever watches: written by the clients' threads.
struct Progress {
  std::atomic<std::uint64_t> ok = 0;
  std::atomic<std::uint64_t> fail = 0;  // surely not done
  std::atomic<std::uint64_t> info = 0;  // nobody knows
  std::atomic<std::uint32_t> clients_done = 0;
};

/// Where nodes take messages of others, as "host:port".
using Addresses = std::map<core::NodeId, std::string>;

struct Surroundings {
  core::Instant begin;               // of the plan's time, by the steady clock
  std::vector<std::string> servers;  // "host:port" of every node's HTTP
  Addresses addresses;
};

/// All clients of a round. They ask until all fresh work of the heal is done, or until stop().
class Clients {
 public:
  virtual ~Clients() = default;

  /// Waits for them. The error: why one of them could not go on.
  virtual std::expected<void, std::string> stop() = 0;

  // Once they have stopped:

  /// How often each fault had an effect.
  virtual std::map<sim::Fault, std::uint64_t> faults() const = 0;
  /// Writes what they saw into the folder. Nothing when all of it can be.
  virtual std::optional<sim::Finding> judge(const std::filesystem::path& folder) const = 0;
};

/// A system with the options of one plan.
class Trial {
 public:
  virtual ~Trial() = default;

  virtual sim::Cluster cluster() const = 0;
  /// As a plan has it. Nothing: no request can say what was drawn.
  virtual std::optional<std::string> draw_work(sim::ClientId client, core::Prng& prng) const = 0;
  virtual std::expected<void, std::string> check_work(const std::string& work) const = 0;
  /// That clients change and read.
  virtual std::vector<std::string> keys() const = 0;

  /// Whom a node is told of as it starts.
  virtual std::vector<core::Peer> members(core::NodeId node) const = 0;
  /// That make a node what it is in the simulator.
  virtual std::vector<std::string> flags(core::NodeId node) const = 0;
  virtual std::unique_ptr<Clients> start_clients(const Scenario& scenario,
                                                 const Surroundings& surroundings,
                                                 Progress& progress) const = 0;
};

struct System {
  std::string name;            // as plans have it
  std::filesystem::path node;  // its program

  std::string (*draw_options)(core::Prng& prng);
  std::expected<std::shared_ptr<const Trial>, std::string> (*trial)(const std::string& options);

  // How its nodes tell of themselves:
  std::string report;               // the path of a JSON object
  std::vector<std::string> places;  // its numbers, which are the same on nodes that are level
  std::string own_copy;             // the query of a read that a node answers alone
  std::string same;                 // the law that level nodes hold the same
};

/// With `any_core`, its plans use only what Figure 2 of the Raft paper provides.
System consensus_system(bool any_core);
System store_system();

}  // namespace torture
