// ANCHOR: all
// A Raft server: Figure 2 of "In Search of an Understandable Consensus Algorithm", with its names.
//
// exercises/raft/raft_support.hpp defines the messages, calls the on_* handlers, and provides the
// timer, the network, the disk and the state machine.
#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "raft_support.hpp"

namespace figure2 {

enum class Role : std::uint8_t { follower, candidate, leader };

struct Node final : Server {
  using Server::Server;

  // Persistent state. log[0] is a sentinel, so the first real entry has index 1.
  Term current_term = 0;
  std::optional<NodeId> voted_for;
  std::vector<Entry> log = {Entry{0, no_op}};
  // Volatile state.
  Role role = Role::follower;
  Index commit_index = 0;
  Index last_applied = 0;
  std::set<NodeId> votes;
  // Volatile state on leaders, for each peer.
  std::map<NodeId, Index> next_index;
  std::map<NodeId, Index> match_index;

  Index last_log_index() const { return log.size() - 1; }

  // ANCHOR: on_start
  void on_start(const Saved& saved) override {
    // Step 5: a restarted server must keep every commitment that it made before the crash.
    current_term = saved.current_term;
    voted_for = saved.voted_for;
    log = saved.log;

    reset_election_timer();
  }
  // ANCHOR_END: on_start

  // ---- Leader election (section 5.2) ------------------------------------------------------------

  /// Postpones this server's next election.
  void reset_election_timer() {
    // Step 1: wait at least one election timeout. Servers must rarely time out together.
    set_timer(random_between(election_timeout_ms, 2 * election_timeout_ms));
  }

  // ANCHOR: observe_term
  /// Called with the term of every request and every reply.
  void observe_term(Term term) {
    if (term <= current_term) return;
    // Step 1: this server's term is over. What must it stop doing, and what must it forget?
    if (role == Role::leader) reset_election_timer();
    role = Role::follower;
    current_term = term;
    voted_for.reset();

    // Since step 5: save what changed.
    save_term_and_vote(current_term, voted_for);
  }
  // ANCHOR_END: observe_term

  /// The timer has expired. It stays off until it is set again.
  void on_timeout() override {
    // Step 1: a cluster without a leader must get one, and a cluster with one must keep it.
    if (role == Role::leader) {
      send_heartbeats();
    } else {
      start_election();
    }
  }

  // ANCHOR: start_election-to-on_request_vote
  /// Runs again if the election times out without a winner.
  void start_election() {
    // Step 1: try to become the leader of a new term.
    role = Role::candidate;
    ++current_term;
    voted_for = id;
    votes.clear();
    reset_election_timer();

    // Since step 5: save what changed.
    save_term_and_vote(current_term, voted_for);

    // Since step 1: ask for votes, and count our own.
    for (const NodeId peer : peers) {
      send(peer, RequestVote{current_term, last_log_index(), log.back().term});
    }
    count_vote(id);
  }

  void on_request_vote(NodeId sender, const RequestVote& request) override {
    observe_term(request.term);
    // Step 1: always reply. No term may ever have two leaders.
    const bool can_vote = request.term == current_term && (!voted_for || voted_for == sender);
    const bool granted = can_vote && is_log_up_to_date(request);
    if (granted) {
      voted_for = sender;
      reset_election_timer();
    }

    // Since step 5: save a vote that we granted.
    if (granted) save_term_and_vote(current_term, voted_for);

    // Since step 1: tell the candidate.
    // ANCHOR: send
    send(sender, RequestVoteReply{current_term, granted});
    // ANCHOR_END: send
  }
  // ANCHOR_END: start_election-to-on_request_vote

  /// The election restriction (section 5.4.1).
  bool is_log_up_to_date(const RequestVote& candidate) const {
    // Step 2: a candidate that may lack a committed entry must not get our vote.
    const std::pair theirs{candidate.last_log_term, candidate.last_log_index};
    // NOLINTNEXTLINE(readability-simplify-boolean-expr): the starter keeps the last return
    if (theirs < std::pair{log.back().term, last_log_index()}) return false;

    return true;
  }

  void on_request_vote_reply(NodeId sender, const RequestVoteReply& reply) override {
    observe_term(reply.term);
    // Step 1: replies can be late. Which ones count?
    if (role == Role::candidate && reply.term == current_term && reply.vote_granted) {
      count_vote(sender);
    }
  }

  /// The network may deliver a vote twice.
  void count_vote(NodeId voter) {
    // Step 1: decide whether this server has won.
    votes.insert(voter);
    if (votes.size() >= majority) become_leader();
  }

  void become_leader() {
    role = Role::leader;
    // Step 3: what does a new leader know about its peers' logs, and what does it only guess?
    for (const NodeId peer : peers) {
      next_index[peer] = last_log_index() + 1;
      match_index[peer] = 0;
    }

    // Since step 4: a no-op commits the entries of earlier terms without waiting for a client.
    put_entry(last_log_index() + 1, {current_term, no_op});

    send_heartbeats();
  }

  /// Heartbeats prevent elections, and they retry entries that were lost.
  void send_heartbeats() {
    // Step 1: as long as this server leads, no peer that it can reach may time out.
    for (const NodeId peer : peers) send_append_entries(peer);
    set_timer(heartbeat_ms);
  }

  // ---- Log replication (section 5.3) ------------------------------------------------------------

  void on_append_entries(NodeId sender, const AppendEntries& request) override {
    observe_term(request.term);
    // Step 1: the sender claims to lead. Decide whether to believe it, and act accordingly.
    if (request.term < current_term) return send(sender, AppendEntriesReply{current_term, false});
    role = Role::follower;
    reset_election_timer();

    // ANCHOR: accept
    // Step 2: accept the request only if Log Matching will still hold afterward.
    Index index = request.prev_log_index;
    if (index > last_log_index() || log[index].term != request.prev_log_term) {
      const Index conflict_index = std::min(index, last_log_index() + 1);
      return send(sender, AppendEntriesReply{current_term, false, 0, conflict_index});
    }

    // Step 2: store the entries and acknowledge. A late request must not undo an acknowledgment.
    for (const Entry& entry : request.entries) {
      ++index;
      if (index > last_log_index() || log[index].term != entry.term) put_entry(index, entry);
    }
    send(sender, AppendEntriesReply{current_term, true, index});
    // ANCHOR_END: accept

    // Step 4: apply what the leader has committed, and never an entry that it doesn't have.
    commit_up_to(std::min(request.leader_commit, index));
  }

  // ANCHOR: put_entry
  /// The only place where the log changes, on followers and on the leader.
  void put_entry(Index index, const Entry& entry) {
    // Step 2: make `entry` the last entry of the log, at `index`.
    log.resize(index);
    log.push_back(entry);

    // Since step 5: save what changed.
    save_log(index, {entry});
  }
  // ANCHOR_END: put_entry

  // ANCHOR: on_client_request
  /// Returns whether the command was accepted. Its client gets a reply when it is applied.
  bool on_client_request(const Command& command) override {
    // Step 3: only a leader accepts a command, and the command must reach every log.
    if (role == Role::leader) {
      put_entry(last_log_index() + 1, {current_term, command});
      for (const NodeId peer : peers) {
        if (next_index[peer] == last_log_index()) send_append_entries(peer);
      }
      advance_commit_index();  // a cluster of one has no replies to wait for
      return true;
    }

    return false;
  }
  // ANCHOR_END: on_client_request

  void send_append_entries(NodeId peer) {
    AppendEntries request{.term = current_term, .leader_commit = commit_index};
    // Step 3: give the peer what it may lack, in a form that it can verify.
    request.prev_log_index = next_index[peer] - 1;
    request.prev_log_term = log[request.prev_log_index].term;
    request.entries = batch(log, next_index[peer]);

    send(peer, request);
  }

  void on_append_entries_reply(NodeId sender, const AppendEntriesReply& reply) override {
    observe_term(reply.term);
    // ANCHOR: progress
    // Step 3: learn from the reply, which may be late, repeated or out of order.
    if (role != Role::leader || reply.term != current_term) return;
    if (reply.success) {
      if (reply.match_index <= match_index[sender]) return;
      match_index[sender] = reply.match_index;
      next_index[sender] = reply.match_index + 1;
    } else {
      const Index index = reply.conflict_index;
      if (index <= match_index[sender] || index >= next_index[sender]) return;
      next_index[sender] = index;
    }
    if (next_index[sender] <= last_log_index()) send_append_entries(sender);

    // Since step 4: this reply may have completed a majority.
    advance_commit_index();
    // ANCHOR_END: progress
  }

  // ---- Commit (sections 5.3 and 5.4.2) ----------------------------------------------------------

  /// The leader's commit rule. Figure 8 shows why counting replicas is not enough.
  // ANCHOR: advance_commit_index
  void advance_commit_index() {
    // Step 4: commit as much as no future leader can overwrite.
    std::vector<Index> replicated = {last_log_index()};
    for (const NodeId peer : peers) replicated.push_back(match_index[peer]);
    std::ranges::stable_sort(replicated, std::greater{});
    const Index index = replicated[majority - 1];
    if (log[index].term == current_term) commit_up_to(index);
  }
  // ANCHOR_END: advance_commit_index

  /// `index` may be lower than commit_index, which never decreases.
  // ANCHOR: commit_up_to
  void commit_up_to(Index index) {
    // Step 4: every committed command must be applied once, in log order.
    commit_index = std::max(commit_index, index);
    while (last_applied < commit_index) {
      ++last_applied;
      apply(log[last_applied].command);
    }
  }
  // ANCHOR_END: commit_up_to
};

AnyNode::Maker node_maker() { return AnyNode::maker_of<Node>(); }

}  // namespace figure2
// ANCHOR_END: all
