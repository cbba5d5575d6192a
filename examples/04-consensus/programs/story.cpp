#include "story.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "core/overloaded.hpp"

namespace raft {

namespace {

std::string in_term(Term term) { return "term " + std::to_string(term.value) + "  "; }

std::string name(core::NodeId node) { return "node " + std::to_string(node.value); }

/// "node 2, node 3 and node 4".
std::string names(const std::vector<core::NodeId>& nodes) {
  std::string text;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0) text += i + 1 < nodes.size() ? ", " : " and ";
    text += name(nodes[i]);
  }
  return text;
}

std::vector<core::NodeId> ids_of(const std::vector<core::Peer>& peers) {
  std::vector<core::NodeId> ids;
  for (const core::Peer& peer : peers) ids.push_back(peer.id);
  return ids;
}

std::string line_of_members(Index index, const Members& members) {
  std::string line = "configuration in entry " + std::to_string(index) +
                     "; voters: " + names(ids_of(members.voters));
  if (!members.learners.empty()) line += "; learners: " + names(ids_of(members.learners));
  if (!members.outgoing.empty()) line += "; joint with: " + names(ids_of(members.outgoing));
  return line;
}

/// To whom this step sends a message of this kind.
template <class M>
std::vector<core::NodeId> receivers(const Ready& ready, std::size_t first) {
  std::vector<core::NodeId> nodes;
  for (std::size_t i = first; i < ready.messages.size(); ++i) {
    if (std::holds_alternative<M>(ready.messages[i].message)) nodes.push_back(ready.messages[i].to);
  }
  return nodes;
}

/// The message of this kind that the input is, if it is one.
template <class M>
const M* received(const Input& input) {
  const auto* receive = std::get_if<core::Receive<Protocol>>(&input);
  return receive == nullptr ? nullptr : std::get_if<M>(&receive->message);
}

core::NodeId sender_of(const Input& input) {
  const auto* receive = std::get_if<core::Receive<Protocol>>(&input);
  return receive == nullptr ? core::NodeId{} : receive->from;
}

}  // namespace

void ToldRaft::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  now_ = now;
  const Before before{role(),       current_term(), leader(), commit_index(), log().last_index(),
                      is_removed(), successor()};
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) remember(start->recovered);
  const core::NodeId from = sender_of(input);
  if (from != core::NodeId{}) {
    heard_.insert(from);
    heard_at_[from] = now.mono;
  }
  if (const auto* request = received<RequestVote>(input)) judge(from, *request);
  if (const auto* request = received<RequestPreVote>(input)) judge(from, *request);
  see(input);
  const std::size_t first_write = ready.writes.size();
  const std::size_t first_message = ready.messages.size();
  Raft::step(now, input, ready);
  for (std::size_t i = first_write; i < ready.writes.size(); ++i) {
    tell_of_write(ready.writes[i], input);
  }
  tell_of_state(before, input);
  report_trouble(before, input);
  tell_of_messages(input, ready, first_message);
  if (std::holds_alternative<core::Start<Protocol>>(input)) {
    const std::string detail = "its log ends at entry " + std::to_string(log().last_index());
    add("starts; " + detail, {"start", {}, detail});
    report_unknown_peers();
  }
  turn_pages();
}

void ToldRaft::remember(const core::Recovered<Protocol>& recovered) {
  for (const core::Write<Protocol>& write : recovered.log) {
    for (const Record& record : write.records) {
      const LogFrom* part = std::get_if<LogFrom>(&record);
      if (part == nullptr) continue;
      if (members_index_ >= part->first) members_index_ = 0;
      for (std::size_t i = 0; i < part->entries.size(); ++i) {
        if (std::holds_alternative<Members>(part->entries[i].payload)) {
          members_index_ = part->first + i;
        }
      }
    }
  }
}

// ---- Why not: from the state before the step, for that is what the core judges by ---------------

/// Whether the other would found another cluster than this node; empty if not.
std::string ToldRaft::other_founders(const std::optional<Founders>& theirs) const {
  const std::optional<Founders> own = founders();
  if (!theirs || !own || own->empty() || theirs == own) return {};
  return "it was started with different --peers: " + names(*theirs);
}

void ToldRaft::judge(core::NodeId from, const RequestVote& request) {
  std::string& why = why_no_vote_[from];
  const bool has_voted = request.term == current_term() && voted_for() != core::NodeId{};
  if (request.term < current_term()) {
    why = "its request is from term " + std::to_string(request.term.value);
  } else if (has_voted && voted_for() != from) {
    why = "already voted for " + name(voted_for());
  } else if (!log().is_covered_by(request.last_log_index, request.last_log_term)) {
    why = "its log is less up-to-date";
  } else if (is_rolled_back()) {
    why = "its log is less up-to-date than the one this node lost";
  } else if (const std::string others = other_founders(request.founders); !others.empty()) {
    why = others;
  } else {
    why = "a leader may still be active";
  }
}

void ToldRaft::judge(core::NodeId from, const RequestPreVote& request) {
  std::string& why = why_no_pre_vote_[from];
  if (is_founded() && !is_member(members(), from)) {
    why = "it is not a member";
  } else if (request.term <= current_term()) {
    why = "its term would not be higher";
  } else if (!log().is_covered_by(request.last_log_index, request.last_log_term)) {
    why = "its log is less up-to-date";
  } else if (is_rolled_back()) {
    why = "its log is less up-to-date than the one this node lost";
  } else if (const std::string others = other_founders(request.founders); !others.empty()) {
    why = others;
  } else {
    why = leader() == core::NodeId{} ? "a leader may still be active" : name(leader()) + " leads";
  }
}

// ---- What goes to disk --------------------------------------------------------------------------

void ToldRaft::tell_of_write(const core::Write<Protocol>& write, const Input& input) {
  see(write);
  for (const Record& record : write.records) {
    if (const auto* head = std::get_if<SnapshotHead>(&record)) {
      snapshot_index_ = head->last_included_index;
    }
  }
  if (write.lane == core::Lane::control) {
    for (const Record& record : write.records) {
      if (const auto* part = std::get_if<LogFrom>(&record)) tell_of_log(*part);
    }
  } else if (write.kind == core::WriteKind::commit) {
    const bool is_others = received<InstallSnapshot>(input) != nullptr;
    const std::string whose = is_others ? "installs a snapshot from " + name(sender_of(input))
                                        : std::string("saves a snapshot");
    Story::add(in_term(current_term()) + whose + " covering the log up to entry " +
                   std::to_string(snapshot_index_),
               core::Lane::bulk);
  }
}

void ToldRaft::tell_of_log(const LogFrom& part) {
  if (members_index_ >= part.first) {
    add("the configuration in entry " + std::to_string(members_index_) +
        " was overwritten by another leader");
    members_index_ = 0;
  }
  for (std::size_t i = 0; i < part.entries.size(); ++i) {
    const auto* members = std::get_if<Members>(&part.entries[i].payload);
    if (members == nullptr) continue;
    members_index_ = part.first + i;
    const bool founds = members_index_ == 1 && members->cluster;
    add((founds ? "the cluster is bootstrapped; " : "") + line_of_members(members_index_, *members),
        {founds ? "bootstrap" : ""});
  }
}

// ---- Who leads ----------------------------------------------------------------------------------

void ToldRaft::tell_of_state(const Before& before, const Input& input) {
  const bool was_leader = before.role == Role::leader;
  if (was_leader && role() != Role::leader)
    add_with_detail("steps down", {"step_down", {}, end_of_leadership(before, input)});
  if (before.role == Role::candidate && role() == Role::follower) {
    const char* why =
        current_term() == before.term ? "another candidate won" : "a later term has begun";
    add_with_detail("returns to follower", {"election_lost", {}, why});
  }
  if (role() == Role::leader && !was_leader) add("leads the cluster", {"leader"});
  const bool is_new = leader() != before.leader || current_term() != before.term;
  if (is_new && leader() != core::NodeId{} && leader() != self())
    add("follows " + name(leader()), {"follow", leader()});
}

std::string ToldRaft::end_of_leadership(const Before& before, const Input& input) const {
  if (current_term() == before.term) {
    return is_voter(members(), self()) ? "cannot reach a majority" : "no longer a voter";
  }
  const core::NodeId from = sender_of(input);
  return "learned of term " + std::to_string(current_term().value) +
         (from == core::NodeId{} ? std::string() : " from " + name(from));
}

void ToldRaft::tell_of_messages(const Input& input, const Ready& ready, std::size_t first) {
  if (received<TimeoutNow>(input) != nullptr && role() == Role::candidate) {
    add("starts an election at the request of " + name(sender_of(input)),
        {"election", sender_of(input)});
  }
  tell_of_elections(ready, first, std::holds_alternative<core::Timeout>(input));
  for (std::size_t i = first; i < ready.messages.size(); ++i) tell_of_message(ready.messages[i]);
}

void ToldRaft::report_trouble(const Before& before, const Input& input) {
  if (commit_index() != before.commit_index || before.commit_index == before.last_index ||
      leader() != before.leader) {
    committed_at_ = now_.mono;
  }
  const auto* request = received<AppendEntries>(input);
  if (request != nullptr && request->term == current_term() && contradicts_committed(*request))
    has_diverged_ = true;
  if (leader() == core::NodeId{}) catch_up_ = {};
  if (request != nullptr && request->term == current_term()) {
    catch_up_.observe(now_.mono, request->leader_commit, last_applied());
  }
  if (is_removed() && !before.removed)
    add("was removed from the cluster, and starts no more elections");
  if (received<RolledBack>(input) != nullptr) {
    add("warning: this node has lost entries that it acknowledged, and is catching up. Was it "
        "restored from a backup? That can lose writes: see \"Backup and restore\" in the README");
  }
  const bool starts_transfer = successor() != core::NodeId{} && before.successor == core::NodeId{};
  if (starts_transfer && std::holds_alternative<core::Timeout>(input)) {
    add("transfers the leadership to " + name(successor()) + " because its own disk is " +
        (is_disk_full() ? "full" : "stalled"));
  }
}

/// Editing --peers looks like a way to resize the cluster, but the log decides who is a member.
void ToldRaft::report_unknown_peers() {
  std::vector<core::NodeId> listed = ids_of(told_of());
  std::ranges::stable_sort(listed);
  const std::vector<core::NodeId> actual = ids_of(everyone(members()));
  if (!members().cluster || listed.empty() || listed == actual) return;
  add("warning: --peers lists " + names(listed) + ", but the cluster consists of " + names(actual) +
      ". --peers does not resize an existing cluster: use /cluster/members");
}

/// A candidate that receives nothing asks forever, so a repeated denial is logged only once.
void ToldRaft::report_denied_pre_vote(core::NodeId candidate) {
  const std::string line =
      "would not vote for " + name(candidate) + ": " + why_no_pre_vote_[candidate];
  const std::string denial = in_term(current_term()) + line;
  if (std::exchange(last_denial_[candidate], denial) != denial)
    add(line, {"pre_vote_denied", candidate, why_no_pre_vote_[candidate]});
}

/// Everyone in --peers who did not answer when this node asked last.
std::string ToldRaft::waits_for() const {
  std::vector<core::NodeId> silent;
  for (const core::Peer& peer : told_of()) {
    if (peer.id != self() && !heard_.contains(peer.id)) silent.push_back(peer.id);
  }
  return silent.empty()
             ? ""
             : "waits for " + names(silent) + ": bootstrapping needs every node in --peers";
}

void ToldRaft::tell_of_elections(const Ready& ready, std::size_t first, bool in_time_out) {
  if (in_time_out && !is_founded()) {
    const std::string waiting = waits_for();
    if (has_asked_ && !waiting.empty()) add(waiting);
    has_asked_ = true;
    heard_.clear();
  }
  if (const auto asked = receivers<RequestPreVote>(ready, first); !asked.empty()) {
    add(std::string(in_time_out ? "election timeout: " : "") + "asks " + names(asked) +
            " whether they would vote for it",
        {in_time_out ? "timeout" : "pre_vote_request"});
  }
  if (const auto asked = receivers<RequestVote>(ready, first); !asked.empty()) {
    add("is a candidate: asks " + names(asked) + " for their votes", {"election"});
  }
}

void ToldRaft::tell_of_message(const core::Send<Protocol>& sent) {
  const std::string to = name(sent.to);
  std::visit(core::Overloaded{
                 [&](const Voted& voted) {
                   if (voted.granted) return add("votes for " + to, {"vote", sent.to});
                   add_with_detail("denies its vote to " + to,
                                   {"vote_denied", sent.to, why_no_vote_[sent.to]});
                 },
                 [&](const PreVoted& voted) {
                   if (!voted.granted) return report_denied_pre_vote(sent.to);
                   add("would vote for " + to, {"pre_vote", sent.to});
                 },
                 [&](const InstallSnapshot& part) {
                   if (part.offset > 0) return;
                   add("sends " + to + " a snapshot of the log up to entry " +
                       std::to_string(part.last_included_index));
                 },
                 [&](const TimeoutNow&) {
                   if (role() == Role::leader)
                     add("hands the leadership to " + to, {"transfer", sent.to});
                 },
                 [&](const RolledBack& lost) {
                   add("warning: " + to + " has lost entries that it acknowledged, up to entry " +
                       std::to_string(lost.index) + "; replicating them again");
                 },
                 [](const auto&) {},  // entries, heartbeats, requests: too many to tell
             },
             sent.message);
}

/// While there is no cluster the same happens again and again, and is told once.
void ToldRaft::add(const std::string& line, page::EventFacts facts) {
  constexpr std::size_t most = 100;
  if (is_founded() || told_.size() > most) told_.clear();
  if (!is_founded() && !told_.insert(line).second) return;
  const std::string whole = in_term(current_term()) + line;
  Story::add(whole);
  facts.term = current_term().value;
  events_.add(now_.wall, whole, facts);
}

void ToldRaft::add_with_detail(const std::string& line, const page::EventFacts& facts) {
  add(line + ": " + facts.detail, facts);
}

bool ToldRaft::hears(core::NodeId node) const {
  const auto heard = heard_at_.find(node);
  return heard != heard_at_.end() && now_.mono < heard->second + std::chrono::milliseconds(500);
}

}  // namespace raft
