#include "observer.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <variant>

#include "core/overloaded.hpp"
#include "http_answers.hpp"
#include "net/json_object.hpp"
#include "net/program.hpp"
#include "page.hpp"

namespace raft {

void Observer::on_input(const core::Now& now, const Input& input) {
  now_ = now;
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) {
    on_write(start->recovered.snapshot);
    for (const core::Write<Protocol>& write : start->recovered.log) on_write(write.records);
    log_event("starts", {"start"});
  } else if (const auto* received = std::get_if<core::Receive<Protocol>>(&input)) {
    on_receive(received->from, received->message);
  }
}

void Observer::on_receive(core::NodeId from, const Message& message) {
  last_received_[from] = now_.mono;
  const auto* appended = std::get_if<Appended>(&message);
  if (appended != nullptr && appended->term == term_) {
    match_index_[from] = std::max(match_index_[from], appended->match_index);
  }
  const auto* vote = std::get_if<Voted>(&message);
  if (vote == nullptr || !vote->granted || vote->term != term_) return;
  votes_.insert(from);
  // It has won, but only its next message shows whether it has noticed.
  if (role_ == Role::candidate && 2 * (votes_.size() + 1) > members_.size()) role_.reset();
}

void Observer::on_accepted(const Input& input) {
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  const auto* request = received ? std::get_if<AppendEntries>(&received->message) : nullptr;
  if (request == nullptr || !enter(request->term)) return;
  const core::NodeId from = received->from;
  become(Role::follower, from, "follows node " + std::to_string(from.value), {"follow", from});
  leader_commit_ = std::max(leader_commit_, request->leader_commit);
  Index index = request->prev_log_index;
  for (const Entry& entry : request->entries) offered_[++index] = entry;
}

void Observer::on_write(const std::vector<Record>& records) {
  for (const Record& record : records) {
    if (const auto* state = std::get_if<TermAndVote>(&record)) {
      enter(state->current_term);
    } else if (const auto* tail = std::get_if<LogFrom>(&record)) {
      Index index = tail->first;
      for (const Entry& entry : tail->entries) put(index++, entry);
    } else if (const auto* head = std::get_if<SnapshotHead>(&record)) {
      snapshot_index_ = head->last_included_index;
      commit_index_ = std::max(commit_index_, snapshot_index_);
      log_.clear();  // the entries that the core keeps are written again
      log_event("has a snapshot up to entry " + std::to_string(snapshot_index_), {});
    }
  }
}

void Observer::on_send(const core::Send<Protocol>& sent) {
  std::visit(core::Overloaded{
                 [&](const RequestVote& request) {
                   if (enter(request.term) && leader_ == core::NodeId{}) {
                     become(Role::candidate, {}, "is a candidate: starts an election",
                            {"election"});
                   }
                 },
                 [&](const Voted& reply) {
                   if (!enter(reply.term)) return;
                   if (reply.granted && !role_) role_ = Role::follower;
                   log_event((reply.granted ? "votes for node " : "denies its vote to node ") +
                                 std::to_string(sent.to.value),
                             {reply.granted ? "vote" : "vote_denied", sent.to});
                 },
                 [&](const AppendEntries& request) {
                   if (!enter(request.term)) return;
                   become(Role::leader, self_, "leads the cluster", {"leader"});
                   commit_index_ = std::max(commit_index_, request.leader_commit);
                   Index index = request.prev_log_index;
                   for (const Entry& entry : request.entries) put(++index, entry);
                 },
                 [&](const Appended& reply) {
                   if (enter(reply.term)) on_acknowledged(reply.match_index);
                 },
                 [](const auto&) {},
             },
             sent.message);
}

/// A core that does not write to disk yet reveals its log only by what it acknowledges.
void Observer::on_acknowledged(Index match_index) {
  while (!offered_.empty() && offered_.begin()->first <= match_index) {
    put(offered_.begin()->first, offered_.begin()->second);
    offered_.erase(offered_.begin());
  }
  commit_index_ = std::max(commit_index_, std::min(leader_commit_, match_index));
}

void Observer::put(Index index, const Entry& entry) {
  if (index <= snapshot_index_) return;
  const auto known = log_.find(index);
  if (known != log_.end() && known->second.term == entry.term) return;
  log_.erase(known, log_.end());
  log_[index] = entry;
}

bool Observer::enter(Term term) {
  if (term <= term_) return term == term_;
  term_ = term;
  role_.reset();
  votes_.clear();
  leader_ = {};
  offered_.clear();
  leader_commit_ = 0;
  match_index_.clear();
  return true;
}

void Observer::become(Role role, core::NodeId leader, const std::string& event,
                      const page::EventFacts& facts) {
  if (role != role_ || leader != leader_) log_event(event, facts);
  role_ = role;
  leader_ = leader;
}

void Observer::log_event(const std::string& event, page::EventFacts facts) {
  facts.term = term_.value;
  const std::string line = "term " + std::to_string(term_.value) + "  " + event;
  net::log_info(line);
  events_.add(now_.wall, line, facts);
}

std::string Observer::cluster_json() const {
  net::ObjectText out;
  out.number("id", self_.value);
  if (role_) out.text("role", name_of(*role_));
  out.number("term", term_.value);
  if (leader_ != core::NodeId{}) out.number("leader", leader_.value);
  return out.number("commit_index", commit_index_)
      .number("last_log_index", log_.empty() ? snapshot_index_ : log_.rbegin()->first)
      .json("members", members_json({members_, {}, {}}))
      .take();
}

std::string Observer::log_json() const {
  constexpr std::size_t max_entries = 8;
  std::deque<std::string> entries;
  for (auto at = log_.rbegin(); at != log_.rend() && entries.size() < max_entries; ++at) {
    const auto& [index, entry] = *at;
    const bool is_empty = std::holds_alternative<Nothing>(entry.payload);
    entries.push_front(net::ObjectText()
                           .number("index", index)
                           .number("term", entry.term.value)
                           .text("change", is_empty ? "no-op or read" : words_of(entry.payload))
                           .take());
  }
  std::vector<std::string> nodes;
  for (const core::Peer& peer : members_) {
    if (peer.id == self_) continue;
    const auto last = last_received_.find(peer.id);
    const bool is_reachable =
        last != last_received_.end() && now_.mono < last->second + std::chrono::milliseconds(500);
    net::ObjectText node;
    node.number("id", peer.id.value).json("heard", is_reachable ? "true" : "false");
    if (match_index_.contains(peer.id)) node.number("match_index", match_index_.at(peer.id));
    nodes.push_back(node.take());
  }
  const auto unchanged = [](const std::string& json) { return json; };
  return net::ObjectText()
      .json("entries", net::array_text(entries, unchanged))
      .json("nodes", net::array_text(nodes, unchanged))
      .json("told", events_.json())
      .take();
}

}  // namespace raft
