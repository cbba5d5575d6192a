// A node of the cluster, stage 1: who leads? The nodes vote for a leader, notice when it is gone,
// and vote again. Sections 5.1 and 5.2 of the Raft paper; the names are the paper's.
#pragma once

#include <deque>
#include <optional>
#include <set>

#include "core/contract.hpp"
#include "core/prng.hpp"
#include "messages.hpp"

namespace raft {

class Node {
 public:
  using Protocol = raft::Protocol;
  using Ready = core::Ready<Protocol>;

  Node(const Config& config, std::uint64_t seed) : config_(config), prng_(seed) {}

  void step(const core::Now& now, const core::Input<Protocol>& input, Ready& ready) noexcept;
  std::optional<core::Instant> next_timeout() const { return deadline_; }

 private:
  enum class Role { follower, candidate, leader };

  struct Letter {
    core::NodeId to;
    Message message;
  };

  void on_start(Ready& ready);
  void on_message(core::NodeId from, const Message& message);
  void on_timeout();

  void stand_for_election();
  void on_request_vote(core::NodeId from, const RequestVote& request);
  void on_voted(core::NodeId from, const Voted& voted);
  void on_append_entries(core::NodeId from, const AppendEntries& request);
  void see_term(Term term);
  void send_heartbeats();
  void wait_for_a_leader();
  void send(core::NodeId to, const Message& message) { letters_.push_back({to, message}); }
  void deliver(Ready& ready);

  Config config_;
  core::Prng prng_;
  core::Instant now_;

  Role role_ = Role::follower;
  Term current_term_;
  core::NodeId voted_for_;                 // in this term; 0: nobody yet
  std::set<core::NodeId> votes_;           // for this node, in this term
  std::optional<core::Instant> deadline_;  // when its patience ends; a leader's next heartbeat

  std::deque<Letter> letters_;  // what this step says
};

}  // namespace raft
