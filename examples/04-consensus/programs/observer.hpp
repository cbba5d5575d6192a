// The state of a Raft core, inferred from its messages and disk writes. This gives any core a
// dashboard and a log without requiring it to expose its variables.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "page/recent_events.hpp"
#include "raft.hpp"

namespace raft {

class Observer {
 public:
  explicit Observer(const Config& config) : self_(config.self), members_(config.members) {}

  /// Call on_input() before each step of the core, and the others for the step's output.
  void on_input(const core::Now& now, const Input& input);
  /// The core reset its timer or replied as a follower. If `input` came from a leader, it follows.
  void on_accepted(const Input& input);
  void on_write(const std::vector<Record>& records);
  void on_send(const core::Send<Protocol>& sent);

  Term term() const { return term_; }
  core::NodeId leader() const { return leader_; }  // 0: unknown

  /// The bodies of GET /cluster and GET /log, as openapi.yaml describes them.
  std::string cluster_json() const;
  std::string log_json() const;

 private:
  /// Moves on to `term` if it is newer. Returns false if it is out of date.
  bool enter(Term term);
  void become(Role role, core::NodeId leader, const std::string& event,
              const page::EventFacts& facts);
  void on_receive(core::NodeId from, const Message& message);
  void on_acknowledged(Index match_index);
  void put(Index index, const Entry& entry);
  void log_event(const std::string& event, page::EventFacts facts);

  core::NodeId self_;
  std::vector<core::Peer> members_;
  core::Now now_;

  Term term_;
  std::optional<Role> role_;  // empty until the core shows its role in this term
  core::NodeId leader_;
  Index commit_index_ = 0;
  Index snapshot_index_ = 0;
  std::map<Index, Entry> log_;  // after the snapshot

  // Reset in every term.
  std::map<Index, Entry> offered_;  // received from the leader, not acknowledged yet
  Index leader_commit_ = 0;
  std::set<core::NodeId> votes_;  // from other nodes
  std::map<core::NodeId, Index> match_index_;

  std::map<core::NodeId, core::Instant> last_received_;
  page::RecentEvents events_;
};

}  // namespace raft
