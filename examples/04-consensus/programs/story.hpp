// The node's log, told as a story: elections, votes and why they were refused, who leads, who
// belongs to the cluster, snapshots. A line is told once what it says is durable: the log never
// says what a crash could undo.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "catch_up.hpp"
#include "net/story.hpp"
#include "page/recent_events.hpp"
#include "raft.hpp"

namespace raft {

/// The core, with its story told on the side. It is a core to its host, and steps exactly as Raft
/// does.
class ToldRaft : public Raft, net::Story {
 public:
  using net::Story::tell;

  ToldRaft(const Config& config, std::uint64_t seed) : Raft(config, seed) {}

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;

  /// Some of them may still be waiting for the disk.
  const page::RecentEvents& events() const { return events_; }
  /// Whether that node has said anything to this one in the last half second.
  bool hears(core::NodeId node) const;
  /// Whether a leader's log has contradicted entries that this node committed.
  bool has_diverged() const { return has_diverged_; }
  /// Whether entries have been waiting for several election timeouts, and none was committed.
  bool is_commit_stalled() const { return now_.mono > committed_at_ + 8 * election_timeout(); }
  /// Whether this node follows a leader and is far behind it.
  bool is_catching_up() const { return role() != Role::leader && catch_up_.is_behind(); }

 private:
  /// What the state was before a step.
  struct Before {
    Role role = Role::follower;
    Term term;
    core::NodeId leader;
    Index commit_index = 0;
    Index last_index = 0;
    bool removed = false;
    core::NodeId successor;
  };

  void remember(const core::Recovered<Protocol>& recovered);
  std::string other_founders(const std::optional<Founders>& theirs) const;
  void judge(core::NodeId from, const RequestVote& request);
  void judge(core::NodeId from, const RequestPreVote& request);
  void tell_of_write(const core::Write<Protocol>& write, const Input& input);
  void tell_of_log(const LogFrom& part);
  void tell_of_state(const Before& before, const Input& input);
  void report_trouble(const Before& before, const Input& input);
  void report_unknown_peers();
  void report_denied_pre_vote(core::NodeId candidate);
  void tell_of_messages(const Input& input, const Ready& ready, std::size_t first);
  void tell_of_elections(const Ready& ready, std::size_t first, bool in_time_out);
  void tell_of_message(const core::Send<Protocol>& sent);
  std::string end_of_leadership(const Before& before, const Input& input) const;
  std::string waits_for() const;

  /// The line gets the detail of `facts` after a colon.
  void add_with_detail(const std::string& line, const page::EventFacts& facts);
  void add(const std::string& line, page::EventFacts facts = {});

  core::Now now_;
  core::Instant committed_at_;  // when an entry was last committed, or none was waiting
  bool has_diverged_ = false;
  CatchUp catch_up_;
  std::map<core::NodeId, std::string> last_denial_;  // of a pre-vote, as logged for each candidate
  std::map<core::NodeId, core::Instant> heard_at_;   // when each said something last
  page::RecentEvents events_;

  std::map<core::NodeId, std::string> why_no_vote_;      // to whoever asked last, and gets none
  std::map<core::NodeId, std::string> why_no_pre_vote_;  // likewise
  std::set<core::NodeId> heard_;                         // since it has asked for votes last
  bool has_asked_ = false;                               // for a vote, while there is no cluster
  std::set<std::string> told_;                           // lines, meanwhile
  Index members_index_ = 0;                              // of the last entry about members; 0: none
  Index snapshot_index_ = 0;                             // of the snapshot that is being written
};

}  // namespace raft
