// Scripts that also state what they expect to see from outside. Besides keeping the promises, the
// shipped core must do what its README says, and an answer what its exercise says.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "scripted_cluster.hpp"

namespace store {

/// The checker that reports an unmet expectation, unless a topic names a promise.
inline constexpr std::string_view documented_behavior = "documented-behavior";

/// All nodes send their heartbeats at the same instant, and a scenario acts right after that.
class Scenario : public ScriptedCluster {
 public:
  static constexpr std::chrono::milliseconds heartbeat{100};
  static constexpr std::chrono::milliseconds silence{300};
  static constexpr std::chrono::milliseconds steady{1'000};
  static constexpr std::chrono::milliseconds request_timeout{1'000};
  /// From the last heartbeat of a leader until its successor serves writes.
  static constexpr std::chrono::milliseconds failover = silence + heartbeat;

  Scenario(std::uint32_t nodes, bool has_operator, sim::Transcript* transcript);

  /// Starts the nodes that are down, and waits until the highest leads.
  void launch();
  /// Starts one node, which sends its first heartbeat.
  void boot(Id node);
  /// Stops all nodes and launches them again, with or without --new-cluster.
  void restart_all(bool new_cluster);
  /// The length of --peers from now on.
  void set_peers(std::uint32_t nodes);
  /// Replaces the network with one that loses these packets.
  void lose(const std::string& what, const std::function<bool(const Packet&)>& is_lost);
  template <class... Messages>
  void lose(const std::string& what) {
    lose(what, [](const Packet& packet) { return (is<Messages>(packet) || ...); });
  }

  template <class M>
  static bool is(const Packet& packet) {
    return std::holds_alternative<M>(packet.message);
  }

  /// Starts a new recording for packets(), count() and writes().
  void mark();
  std::vector<Packet> packets() const;
  /// The first of packets() that matches, if any does.
  sim::OutputId find_packet(const std::function<bool(const Packet&)>& matches) const;
  template <class M>
  std::uint64_t count(Id from, Id to) const {
    std::uint64_t found = 0;
    for (const Packet& packet : packets()) {
      if (packet.from == from && packet.to == to && is<M>(packet)) ++found;
    }
    return found;
  }
  std::vector<core::Write<Protocol>> writes() const;
  const core::Recovered<Protocol>& disk(Id node) const { return hosts_.at(node).disk.contents; }
  /// The last that the node has sent.
  Heartbeat heartbeat_of(Id node) const;

  /// `what` is the subject of "... should be `expected`".
  void expect(const std::string& what, const std::string& actual, const std::string& expected,
              sim::OutputId rejected = {});
  void expect(const std::string& what, std::uint64_t actual, std::uint64_t expected);
  /// `expected` is as from outcome_label(), or "pending".
  void expect_reply(Ticket ticket, const std::string& expected);
  /// Sends a request, which must have this reply without any time passing.
  void ask(Id node, const Command& command, const std::string& expected);
  /// Of the running nodes that claim to lead, the one with the highest epoch.
  void expect_leader(Id leader);
  /// `expected` is as from sim::node_list().
  void expect_leaders(const std::vector<core::NodeId>& leaders, const std::string& expected,
                      sim::OutputId rejected = {});
  /// `expected` is as from label().
  void expect_disk(Id node, const std::string& expected);
  /// Names the promise that an unmet expectation breaks.
  void report_as(std::string_view checker) { checker_ = checker; }

 private:
  void fail_expectation(const std::string& what, sim::Evidence evidence);

  std::string_view checker_ = documented_behavior;
  std::size_t marked_packets_ = 0;
  std::size_t marked_writes_ = 0;
};

/// A put of the album "alps".
Put put_photo(const std::string& photo, Level level = Level::quorum);

/// Scenarios that share a seed. Each runs on a cluster of its own.
struct Topic {
  struct Case {
    std::string_view about;
    std::uint32_t nodes = 3;
    std::function<void(Scenario&)> play;
  };

  std::string_view name;
  std::string_view requirement;
  std::string_view section;  // a heading on `page`
  std::vector<Case> cases;
  std::string_view page = "examples/02-store/README.md";
  std::string_view checker = documented_behavior;
  std::vector<std::string_view> settings = {};  // as in sim::Script
  bool has_operator = true;                     // as in ScriptedCluster
};

/// One for each topic.
std::vector<sim::Script> scripts_of(const std::vector<Topic>& topics);

}  // namespace store
