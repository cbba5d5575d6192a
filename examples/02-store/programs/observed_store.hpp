// Any core, plus what its inputs and outputs reveal about its state. That is enough for the log and
// the dashboard, so a core in any language gets both without extra code.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "catch_up.hpp"
#include "page/recent_events.hpp"
#include "readiness.hpp"
#include "store.hpp"
#include "system.hpp"

namespace store {

class ObservedStore : public AnyStore {
 public:
  ObservedStore(const Config& config, std::uint64_t seed);

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;

  // The same as on ToldStore.
  const Config& config() const { return config_; }
  Role role() const { return leader() == config_.self ? Role::leader : Role::follower; }
  Epoch epoch() const { return heartbeat_.epoch; }
  core::NodeId leader() const { return heartbeat_.leader; }
  bool is_founded() const { return true; }  // bootstrapping is not visible from outside
  bool hears(core::NodeId node) const;
  bool hears_majority() const { return heartbeat_.hears_majority; }
  bool has_same_copies(core::NodeId node) const;
  /// The durable entries. Their values are left empty.
  const std::map<std::string, Entry>& copies() const { return copies_; }
  std::uint64_t fingerprint() const { return fingerprint_; }
  std::optional<Version> version_at(core::NodeId node, const std::string& key) const;
  const page::RecentEvents& events() const { return events_; }
  NotReady not_ready() const { return why_not_ready(heartbeat_, true); }

 private:
  struct Peer {
    core::Instant heard_at;
    bool was_reachable = false;               // at the last heartbeat or election
    std::uint64_t fingerprint = 0;            // 0: its heartbeats carry none
    std::map<std::string, Version> versions;  // the highest that its messages have shown
  };

  void on_start(const core::Recovered<Protocol>& recovered, const Ready& ready);
  void on_receive(core::NodeId from, const Message& message);
  void on_send(const Message& message);
  void note_reachability();
  void on_durable(const Record& record);
  bool has_same_fingerprint(const Peer& peer) const;

  Config config_;
  core::Instant now_;
  core::UnixTime wall_;
  page::RecentEvents events_;
  Epoch election_ = 0;   // the last that this node started
  Heartbeat heartbeat_;  // the last that this node sent
  CatchUpProgress catch_up_;
  std::deque<core::Write<Protocol>> writing_;
  std::map<std::string, Entry> copies_;
  std::uint64_t fingerprint_ = 0;
  std::map<core::NodeId, Peer> peers_;
  std::map<Number, std::string> keys_;  // of the latest max_waiting operations
};

}  // namespace store
