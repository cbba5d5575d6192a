// Everything around node.cpp that is not Raft: messages, the timer, the disk, clients and the
// key-value store. To write a node you need the messages and the protected part of Server.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <source_location>
#include <utility>
#include <variant>
#include <vector>

#include "core/any.hpp"
#include "core/journal.hpp"
#include "core/prng.hpp"
#include "messages.hpp"

namespace figure13 {
class Server;
}

namespace figure2 {

using NodeId = std::uint32_t;
using Term = std::uint64_t;
using Index = std::uint64_t;
/// The line of a call, which explanations show. Leave this argument out.
using LabPlace = std::source_location;

/// A client's write or read. Raft stores it in the log and never looks inside.
struct Command {
  raft::Payload payload;
  std::uint64_t client = 0;  // set only on the node where the client waits
};

inline const Command no_op{};

struct Entry {
  Term term = 0;
  Command command;
};

struct RequestVote {
  Term term = 0;
  Index last_log_index = 0;
  Term last_log_term = 0;
};

struct RequestVoteReply {
  Term term = 0;
  bool vote_granted = false;
};

struct AppendEntries {
  Term term = 0;
  Index prev_log_index = 0;
  Term prev_log_term = 0;
  std::vector<Entry> entries = {};
  Index leader_commit = 0;
};

/// Unlike the paper's RPC results, a reply is not paired with its request, so it carries an index.
struct AppendEntriesReply {
  Term term = 0;
  bool success = false;
  Index match_index = 0;     // on success: the logs match up to here
  Index conflict_index = 0;  // after a failed consistency check: resend from here
};

// ANCHOR: pre-vote
/// Optional (section 9.6 of Ongaro's dissertation): would you vote for me in `term`, which is one
/// after mine? Neither side changes its term or its vote.
struct RequestPreVote {
  Term term = 0;
  Index last_log_index = 0;
  Term last_log_term = 0;
};

struct RequestPreVoteReply {
  Term term = 0;        // the sender's own
  Term asked_term = 0;  // of the request
  bool vote_granted = false;
};
// ANCHOR_END: pre-vote

using Message = std::variant<RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply,
                             RequestPreVote, RequestPreVoteReply>;

/// The persistent state found on disk. `log` includes the sentinel at index 0.
struct Saved {
  Term current_term = 0;
  std::optional<NodeId> voted_for;
  std::vector<Entry> log = {Entry{}};
};

/// The base class of a node. All output of a handler is held until everything saved so far is
/// durable.
class Server {
 public:
  using Protocol = raft::Protocol;

  Server(const raft::Config& config, std::uint64_t seed);
  virtual ~Server() = default;

  // The core contract (lib/core/contract.hpp), which hosts call.
  void step(const core::Now& now, const core::Input<Protocol>& input,
            core::Ready<Protocol>& ready) noexcept;
  std::optional<core::Instant> next_timeout() const;

 protected:
  virtual void on_start(const Saved& saved) = 0;
  virtual void on_timeout() = 0;
  virtual void on_request_vote(NodeId sender, const RequestVote& request) = 0;
  virtual void on_request_vote_reply(NodeId sender, const RequestVoteReply& reply) = 0;
  virtual void on_append_entries(NodeId sender, const AppendEntries& request) = 0;
  virtual void on_append_entries_reply(NodeId sender, const AppendEntriesReply& reply) = 0;
  virtual bool on_client_request(const Command& command) = 0;
  // Only for a node that uses pre-vote.
  virtual void on_request_pre_vote(NodeId /*sender*/, const RequestPreVote& /*request*/) {}
  virtual void on_request_pre_vote_reply(NodeId /*sender*/, const RequestPreVoteReply& /*reply*/) {}

  /// This node's monotonic clock. Only differences mean something, and not across a restart.
  std::int64_t now_ms() const;
  /// Calls on_timeout() once, after `ms` milliseconds. Replaces the previous timer.
  void set_timer(std::int64_t ms);
  /// Includes both ends. It depends only on the seed, so a simulation can be replayed.
  std::int64_t random_between(std::int64_t low, std::int64_t high);
  /// The message may be lost, delayed, duplicated or reordered.
  void send(NodeId to, const Message& message, LabPlace place = LabPlace::current());
  /// The entries from index `first` on that fit in one message.
  std::vector<Entry> batch(const std::vector<Entry>& log, Index first) const;
  /// Runs a committed command on the state machine, and replies if its client waits at this node.
  void apply(const Command& command, LabPlace place = LabPlace::current());
  void save_term_and_vote(Term term, std::optional<NodeId> voted_for,
                          LabPlace place = LabPlace::current());
  /// Replaces the saved log from index `first` (1 or more) on with `entries`.
  void save_log(Index first, const std::vector<Entry>& entries,
                LabPlace place = LabPlace::current());

  NodeId id;
  std::vector<NodeId> peers;  // all other nodes
  std::size_t majority;
  std::int64_t election_timeout_ms;
  std::int64_t heartbeat_ms;

 private:
  friend class figure13::Server;
  using Output = std::pair<std::variant<core::Send<Protocol>, core::Reply<Protocol>>, LabPlace>;

  struct WaitingClient {
    core::Request<Protocol> request;
    core::Instant deadline;
  };

  virtual void start_from_disk(const core::Recovered<Protocol>& recovered);
  virtual void dispatch(NodeId sender, const raft::Message& message);
  virtual void write_saved_records(core::Ready<Protocol>& ready);
  void submit(const core::Request<Protocol>& request, core::Ready<Protocol>& ready);
  void respond(const core::Request<Protocol>& request, const raft::Result& result,
               LabPlace place = {});
  void expire();
  void flush(core::Ready<Protocol>& ready);

  raft::Config config_;
  core::Prng prng_;
  raft::Machine store_;
  core::Instant now_;
  std::optional<core::Instant> timer_;
  std::uint64_t last_client_ = 0;
  std::map<std::uint64_t, WaitingClient> clients_;  // oldest first
  std::vector<Entry> saved_log_;
  std::vector<raft::Record> records_;  // saved in this step
  LabPlace last_save_;
  std::vector<Output> output_;  // sent in this step
  core::Journal<Protocol, Output> journal_;
  raft::TermAndVote saved_vote_;
  Index saved_log_offset_ = 0;  // the index of saved_log_[0]
  core::WriteSeq persisted_bulk_;
  bool has_restored_ = false;
  bool has_sessions_ = false;
};

using AnyNode = core::Any<raft::Protocol>;

/// Defined in node.cpp: how the tests, the simulator and real nodes create your Node.
AnyNode::Maker node_maker();

}  // namespace figure2

// ---- Only for steps 6 and 7: snapshots and client sessions --------------------------------------

namespace figure13 {

using figure2::Command, figure2::Entry, figure2::Index, figure2::LabPlace, figure2::NodeId,
    figure2::Term;

/// The base class from step 6 on. It is separate so that its names cannot hide those of a node with
/// five steps.
class Server : public figure2::Server {
 public:
  using figure2::Server::Server;

  // ANCHOR: session
  struct Session {
    std::uint64_t sequence = 0;  // of the session's latest write
    raft::Answer result;         // of that write, from execute()
  };
  using Sessions = std::map<std::uint64_t, Session>;
  // ANCHOR_END: session

  // ANCHOR: snapshot
  struct Snapshot {
    Index last_index = 0;               // of the last entry that it replaces
    Term last_term = 0;                 // of that entry
    std::vector<kv::Piece> state = {};  // from copy_state()
    Sessions sessions = {};             // for step 7
  };

  struct InstallSnapshot {
    Term term = 0;
    Snapshot snapshot;
  };
  // ANCHOR_END: snapshot

 protected:
  virtual void on_install_snapshot(NodeId sender, const InstallSnapshot& request);

  using figure2::Server::send;
  void send(NodeId to, const InstallSnapshot& request, LabPlace place = LabPlace::current());
  /// How many entries to apply between two snapshots.
  Index snapshot_threshold() const;
  std::vector<kv::Piece> copy_state() const;
  void restore_state(const std::vector<kv::Piece>& state);
  /// Atomically replaces the saved snapshot and log. `entries` begin at snapshot.last_index + 1.
  void save_snapshot(const Snapshot& snapshot, const std::vector<Entry>& entries,
                     LabPlace place = LabPlace::current());
  /// The latest, also after a restart. Its last_index is 0 if there is none.
  const Snapshot& saved_snapshot() const { return saved_snapshot_; }

  void accept_sessions() { has_sessions_ = true; }
  /// The session ID and the sequence number. Both are 0 unless the command is a write in a session.
  static std::pair<std::uint64_t, std::uint64_t> session_of(const Command& command);
  /// Like apply(), but returns the result instead of replying.
  raft::Answer execute(const Command& command);
  void send_result(const Command& command, const raft::Answer& result,
                   LabPlace place = LabPlace::current());
  void reject_as_old(const Command& command, LabPlace place = LabPlace::current());

 private:
  struct Transfer {
    raft::InstallSnapshot whole;  // its offset is what the receiver has acknowledged
    core::Instant retry_at;
  };

  void start_from_disk(const core::Recovered<Protocol>& recovered) override;
  void dispatch(NodeId sender, const raft::Message& message) override;
  void write_saved_records(core::Ready<Protocol>& ready) override;
  void send_wire(NodeId to, raft::Message message, LabPlace place = {});
  void send_chunk(NodeId to, LabPlace place = {});
  void on_chunk(NodeId sender, const raft::InstallSnapshot& chunk);
  void on_chunk_acknowledged(NodeId sender, const raft::SnapshotReceived& reply);

  Snapshot saved_snapshot_;
  std::map<NodeId, Transfer> outgoing_;
  raft::InstallSnapshot incoming_;
  std::deque<std::pair<core::Write<Protocol>, LabPlace>> queued_writes_;
  core::Persisted last_issued_;  // the lane and number of the last write that the host got
};

}  // namespace figure13
