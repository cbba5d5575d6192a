// A node of the cluster, stage 2: the leader keeps a log, and the others copy it. What a majority
// has is committed: then each node applies it to its own copy of the settings. Section 5.3 of the
// Raft paper, and the rules of 5.4 by which nothing that is committed gets lost.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/contract.hpp"
#include "core/prng.hpp"
#include "messages.hpp"

namespace raft {

class Node {
 public:
  using Protocol = raft::Protocol;
  using Ready = core::Ready<Protocol>;

  Node(const Config& config, std::uint64_t seed)
      : config_(config), prng_(seed), machine_(config.machine) {}

  void step(const core::Now& now, const core::Input<Protocol>& input, Ready& ready) noexcept;
  std::optional<core::Instant> next_timeout() const { return deadline_; }

 private:
  enum class Role { follower, candidate, leader };

  /// Who asked for the entry at this place. A question has an entry, too: when that is committed,
  /// this node was still the leader.
  struct Waiting {
    core::SessionId session;
    core::RequestId request;
    std::optional<Query> query;
  };

  struct Letter {
    core::NodeId to;
    Message message;
  };

  void on_start(Ready& ready);
  void on_message(core::NodeId from, const Message& message);
  void on_request(const core::Request<Protocol>& request);
  void on_timeout();

  // Who leads, as in stage 1.
  void stand_for_election();
  void on_request_vote(core::NodeId from, const RequestVote& request);
  bool is_log_up_to_date(const RequestVote& candidate) const;
  void on_voted(core::NodeId from, const Voted& voted);
  void see_term(Term term);
  void wait_for_a_leader();

  // The log.
  void append(const Payload& payload);
  void put(Index index, const Entry& entry);
  void send_entries(core::NodeId to);
  void send_to_all();
  void on_append_entries(core::NodeId from, const AppendEntries& request);
  void on_appended(core::NodeId from, const Appended& appended);
  void on_mismatch(core::NodeId from, const Mismatch& mismatch);
  Index last_index() const { return log_.size() - 1; }

  // What is committed.
  bool majority_has(Index index) const;
  void advance_commit();
  void commit(Index index);

  void answer(const Waiting& client, const Result& result);
  void send(core::NodeId to, const Message& message) { letters_.push_back({to, message}); }
  void deliver(Ready& ready);

  Config config_;
  core::Prng prng_;
  core::Instant now_;

  Role role_ = Role::follower;
  Term current_term_;
  core::NodeId voted_for_;
  std::set<core::NodeId> votes_;
  std::optional<core::Instant> deadline_;

  std::vector<Entry> log_ = {Entry{}};  // begins with an entry 0 that all nodes have
  Index commit_index_ = 0;              // entries up to here are committed, and applied
  Machine machine_;                     // the settings

  // On the leader.
  std::map<core::NodeId, Index> next_index_;   // what to send to each node
  std::map<core::NodeId, Index> match_index_;  // how much it is known to have
  std::map<Index, Waiting> waiting_;

  // What this step says.
  std::deque<Letter> letters_;
  std::vector<core::Reply<Protocol>> replies_;
};

}  // namespace raft
