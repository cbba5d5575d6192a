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

  // The same as on ToldStore, but empty for whatever the core's messages have not shown.
  const Config& config() const { return config_; }
  std::optional<Role> role() const;
  std::optional<Epoch> epoch() const;
  core::NodeId leader() const { return leader_; }
  std::optional<bool> is_founded() const { return {}; }
  std::optional<bool> hears(core::NodeId node) const;
  std::optional<bool> hears_majority() const;
  std::optional<bool> has_same_copies(core::NodeId node) const;
  /// The durable entries. Their values are left empty.
  const std::map<std::string, Entry>& copies() const { return copies_; }
  std::uint64_t fingerprint() const { return fingerprint_; }
  std::optional<Version> version_at(core::NodeId node, const std::string& key) const;
  const page::RecentEvents& events() const { return events_; }
  NotReady not_ready() const;

  /// Whether the last heartbeat of that peer named another leader than itself, or none.
  bool denies_leading(core::NodeId node) const;

 private:
  struct Peer {
    core::Instant heard_at;
    bool was_reachable = false;               // at the last heartbeat or election
    std::optional<Heartbeat> heartbeat;       // its last
    std::map<std::string, Version> versions;  // the highest that its messages have shown
  };

  void on_start(const core::Recovered<Protocol>& recovered, const Ready& ready);
  void on_receive(core::NodeId from, const Message& message);
  void on_send(const Message& message);
  std::string leadership_line(const Heartbeat& own) const;
  void note_leader(const Heartbeat& own);
  void note_election(Epoch epoch);
  void note_reachability();
  void on_durable(const Record& record);
  bool is_reachable(core::NodeId node) const;

  Config config_;
  core::Instant now_;
  core::UnixTime wall_;
  page::RecentEvents events_;
  Epoch election_ = 0;  // the last that this node started
  std::optional<core::Instant> asked_for_votes_at_;
  std::optional<Heartbeat> heartbeat_;  // the last that this node sent
  core::NodeId leader_;                 // 0: none, or unknown
  core::NodeId noted_leader_;           // as of the last event
  CatchUpProgress catch_up_;
  std::deque<core::Write<Protocol>> writing_;
  std::map<std::string, Entry> copies_;
  std::uint64_t fingerprint_ = 0;
  std::map<core::NodeId, Peer> peers_;
  std::map<Number, std::string> keys_;  // of the latest max_waiting operations
};

}  // namespace store
