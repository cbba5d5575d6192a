// A cluster of any core, where a script decides when time passes and which messages are lost.
//
// A script asserts nothing: Promises checks it like any other run. Messages arrive and writes
// become durable at once, unless the script says otherwise.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "narrator.hpp"
#include "promises.hpp"
#include "sim/scripts.hpp"
#include "sim/transcript.hpp"
#include "system.hpp"
#include "work.hpp"

namespace store {

class ScriptedCluster {
 public:
  using Id = std::uint32_t;  // from 1

  struct Packet {
    Id from = 0;
    Id to = 0;
    Message message;
  };

  /// How many times a packet arrives; 0 loses it.
  using Network = std::function<int(const Packet&)>;

  /// `transcript` may be null.
  ScriptedCluster(std::uint32_t nodes, sim::Transcript* transcript);

  /// Each of these three replaces the network. `description` is for the reader.
  void use_network(const std::string& description, Network network);
  void isolate(const std::set<Id>& nodes);
  void heal();

  /// For packets that the network has held back.
  void deliver(const std::vector<Packet>& packets);

  /// Lets enough time pass for a failover and for requests to time out.
  void wait();
  /// Sends a client's request. No time passes.
  void request(Id node, const Command& command);
  /// The highest version in any reply so far.
  Version newest_seen() const { return newest_seen_; }

  /// The node's writes stay in its page cache, until a crash loses them.
  void stall_disk(Id node);
  void crash(Id node);
  void start(Id node);

  /// Waits, and then checks that all replicas are equal.
  void converge();

  sim::ScriptedRun result() const;

 private:
  struct Host {
    std::optional<AnyStore> core;
    core::Recovered<Protocol> disk;
    std::uint64_t starts = 0;
    bool is_stalled = false;
  };

  bool is_exhausted() const;
  void note(const std::string& sentence);
  void step(Id node, const core::Input<Protocol>& input);
  void carry_out(Id node, const core::Ready<Protocol>& ready);
  void settle();
  void keep_first_account();
  void trace(Id node, std::string_view does, const std::string& what);

  Options options_;
  sim::Transcript* transcript_;
  Promises promises_;
  Narrator narrator_;
  std::optional<sim::Account> account_;
  std::map<Id, Host> hosts_;
  Network network_;
  std::deque<std::pair<Id, core::Input<Protocol>>> pending_;
  core::Now now_;
  Version newest_seen_;
  std::uint64_t requests_ = 0;
  std::uint64_t steps_ = 0;
  core::Digest hash_;
};

}  // namespace store
