// ANCHOR: all
// The store's core, stage 4: an elected leader replicates each write, a read consults a quorum and
// writes back what it returns, and anti-entropy repairs the replicas that nobody reads.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/contract.hpp"
#include "messages.hpp"

namespace store {

using Input = core::Input<Protocol>;
using Ready = core::Ready<Protocol>;

class Store {
 public:
  using Protocol = store::Protocol;

  Store(Config config, std::uint64_t seed);

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;
  std::optional<core::Instant> next_timeout() const { return timer_; }

 private:
  // The election's two messages and its log record, from messages.hpp.
  using VoteRequest = Stand;
  using Vote = Promised;
  using SavedVote = Promise;

  enum class Role : std::uint8_t { follower, candidate, leader };

  /// What a put, a delete and a get have in common.
  struct Request {
    core::SessionId session;
    core::RequestId id;
    std::string key;
    Level level = Level::quorum;
    Version at_least;  // the newest version that the client has seen
  };

  /// A client's write, and which nodes have it on disk.
  struct Waiting {
    Request request;
    Version version;
    core::Instant deadline;
    std::set<core::NodeId> nodes;
  };

  /// A read in progress.
  struct Operation {
    Request request;
    core::Instant deadline;
    Entry newest;                          // the highest version reported so far
    std::map<core::NodeId, Version> seen;  // the version of each node that has replied
  };

  /// A record on its way to the disk, and the message to send once the record is durable.
  struct Saving {
    core::WriteSeq write;
    Record record;
    core::NodeId to;
    Message message;
  };

  void on_start(const core::Start<Protocol>& start, Ready& ready);
  void on_request(const core::Request<Protocol>& received, Ready& ready);
  void on_message(core::NodeId sender, const Message& message, Ready& ready);
  void on_timeout(Ready& ready);

  void write(const Request& request, const std::optional<core::Bytes>& value, Ready& ready);
  void on_replicate(core::NodeId sender, const Replicate& message, Ready& ready);
  void on_write_ack(core::NodeId sender, const Has& has, Ready& ready);

  void read(const Request& request, Ready& ready);
  void on_ask(core::NodeId sender, const Ask& ask, Ready& ready);
  void on_read_reply(core::NodeId sender, const Has& has, Ready& ready);
  bool is_done(const Operation& operation) const;
  void repair_those_behind(Number number, const Operation& operation, Ready& ready);
  void on_repair(core::NodeId sender, const Repair& repair, Ready& ready);

  void start_anti_entropy(Ready& ready);
  void on_compare(core::NodeId sender, const Compare& compare, Ready& ready);

  void observe_epoch(Epoch epoch);
  core::NodeId highest_live_id() const;
  void check_leader(Ready& ready);
  void start_election(Ready& ready);
  void on_vote_request(core::NodeId sender, const VoteRequest& request, Ready& ready);
  void on_vote(core::NodeId sender, const Vote& vote);

  void save(const Record& record, core::NodeId to, const Message& message, Ready& ready);
  void on_persisted(const core::Persisted& persisted, Ready& ready);
  void apply(const Record& record);
  Entry replica_of(const std::string& key) const;

  void send(core::NodeId to, const Message& message, Ready& ready);
  void broadcast(const Message& message, Ready& ready);
  static void reply(const Request& request, const Result& result, Ready& ready);
  std::uint64_t majority() const { return config_.members.size() / 2 + 1; }
  std::uint64_t nodes_needed(const Request& request) const;

  Config config_;
  core::Instant now_;
  core::Instant started_at_;
  core::Instant compare_at_;
  std::optional<core::Instant> timer_;
  std::map<core::NodeId, core::Instant> last_message_at_;

  Epoch epoch_ = 0;  // the highest that this node has seen
  Role role_ = Role::follower;
  std::set<core::NodeId> votes_;  // for this node in that epoch
  std::uint64_t counter_ = 0;     // of this leader's writes in that epoch

  std::map<std::string, Entry> entries_;  // this node's replica: only durable entries
  std::deque<Saving> saving_;
  core::WriteSeq last_write_;

  Number last_number_ = 0;                  // pairs a reply with its read or write
  std::map<Number, Waiting> waiting_;       // the oldest first
  std::map<Number, Operation> operations_;  // the oldest first
};

}  // namespace store
// ANCHOR_END: all
