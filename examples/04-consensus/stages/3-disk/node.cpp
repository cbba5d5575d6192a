#include "node.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/overloaded.hpp"
#include "core/require.hpp"

namespace raft {

void Node::step(const core::Now& now, const core::Input<Protocol>& input, Ready& ready) noexcept {
  now_ = now.mono;
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(start, ready); },
                 [&](const core::Receive<Protocol>& received) {
                   on_message(received.from, received.message);
                 },
                 [&](const core::Timeout&) { on_timeout(); },
                 [&](const core::Request<Protocol>& request) { on_request(request); },
                 [&](const core::Persisted& persisted) { journal_.persisted(persisted.seq); },
                 [](const auto&) {},
             },
             input);
  deliver(ready);
}

/// What the step has changed goes to the disk, and what it says waits for that. What a node tells
/// itself waits, too: so it counts its own vote, and its own copy, when they are written.
void Node::deliver(Ready& ready) {
  journal_.write(std::exchange(records_, {}), ready);
  for (const Letter& letter : std::exchange(letters_, {})) journal_.hold(letter);
  while (const auto letter = journal_.next()) {
    if (letter->to == config_.self) {
      on_message(config_.self, letter->message);
      return deliver(ready);
    }
    ready.messages.push_back({letter->to, core::Lane::control, letter->message});
  }
  ready.replies.insert(ready.replies.end(), replies_.begin(), replies_.end());
  replies_.clear();
}

void Node::on_start(const core::Start<Protocol>& start, Ready& ready) {
  core::require(start.recovered.snapshot.empty(),
                "this stage cannot read a snapshot; nothing was changed; use another data folder");
  journal_.start(start.recovered);
  for (const core::Write<Protocol>& write : start.recovered.log) {
    for (const Record& record : write.records) take(record);
  }
  ready.peers = config_.members;
  std::erase_if(*ready.peers, [&](const core::Peer& peer) { return peer.id == config_.self; });
  wait_for_a_leader();
}

void Node::take(const Record& record) {
  if (const auto* known = std::get_if<TermAndVote>(&record)) {
    current_term_ = known->current_term;
    voted_for_ = known->voted_for;
  } else if (const auto* part = std::get_if<LogFrom>(&record)) {
    log_.resize(part->first);
    log_.insert(log_.end(), part->entries.begin(), part->entries.end());
  }
}

void Node::on_message(core::NodeId from, const Message& message) {
  if (const auto* request = std::get_if<RequestVote>(&message)) {
    on_request_vote(from, *request);
  } else if (const auto* voted = std::get_if<Voted>(&message)) {
    on_voted(from, *voted);
  } else if (const auto* append = std::get_if<AppendEntries>(&message)) {
    on_append_entries(from, *append);
  } else if (const auto* appended = std::get_if<Appended>(&message)) {
    on_appended(from, *appended);
  } else if (const auto* mismatch = std::get_if<Mismatch>(&message)) {
    on_mismatch(from, *mismatch);
  } else if (const auto* stale = std::get_if<Stale>(&message)) {
    see_term(stale->term);
  }
}

void Node::on_request(const core::Request<Protocol>& request) {
  Waiting client{request.session, request.request, {}};
  if (role_ != Role::leader) return answer(client, Refused{Refusal::no_leader});
  const Index index = last_index() + 1;
  if (const auto* change = std::get_if<ClientRequest>(&request.command)) {
    waiting_[index] = client;
    append(Change{change->operation});
  } else if (const auto* question = std::get_if<ClientQuery>(&request.command)) {
    client.query = question->query;
    waiting_[index] = client;
    append(Nothing{});
  }
}

// ---- Who leads ----------------------------------------------------------------------------------

void Node::on_timeout() {
  if (role_ == Role::leader) {
    send_to_all();
  } else {
    stand_for_election();
  }
}

void Node::stand_for_election() {
  see_term(Term{current_term_.value + 1});
  role_ = Role::candidate;
  wait_for_a_leader();
  for (const core::Peer& member : config_.members) {
    send(member.id, RequestVote{current_term_, last_index(), log_.back().term});
  }
}

void Node::see_term(Term term) {
  if (term <= current_term_) return;
  if (role_ == Role::leader) wait_for_a_leader();
  current_term_ = term;
  voted_for_ = core::NodeId{};
  records_.push_back(TermAndVote{current_term_, voted_for_});
  votes_.clear();
  role_ = Role::follower;
  // The next leader may have their entries, or not.
  for (const auto& [index, client] : waiting_) answer(client, Unknown{});
  waiting_.clear();
}

void Node::on_request_vote(core::NodeId from, const RequestVote& request) {
  see_term(request.term);
  const bool is_free = voted_for_ == core::NodeId{} || voted_for_ == from;
  const bool granted = request.term == current_term_ && is_free && is_log_up_to_date(request);
  if (granted) {
    voted_for_ = from;
    records_.push_back(TermAndVote{current_term_, voted_for_});
    wait_for_a_leader();
  }
  send(from, Voted{current_term_, granted});
}

/// The election restriction (section 5.4.1): the later last term wins, then the longer log.
bool Node::is_log_up_to_date(const RequestVote& candidate) const {
  const Term last_term = log_.back().term;
  if (candidate.last_log_term != last_term) return candidate.last_log_term > last_term;
  return candidate.last_log_index >= last_index();
}

/// A new leader begins with an entry of its own: see advance_commit().
void Node::on_voted(core::NodeId from, const Voted& voted) {
  see_term(voted.term);
  if (role_ != Role::candidate || voted.term != current_term_ || !voted.granted) return;
  votes_.insert(from);
  if (votes_.size() <= config_.members.size() / 2) return;
  role_ = Role::leader;
  match_index_.clear();
  for (const core::Peer& member : config_.members) next_index_[member.id] = last_index() + 1;
  append(Nothing{});
}

void Node::wait_for_a_leader() {
  const std::uint64_t ms = config_.election_timeout_ms;
  deadline_ = now_ + std::chrono::milliseconds(ms + prng_.below(ms));
}

// ---- The log ------------------------------------------------------------------------------------

void Node::append(const Payload& payload) {
  put(last_index() + 1, {current_term_, payload});
  send_to_all();
  send(config_.self, Appended{current_term_, last_index()});
}

/// A heartbeat brings what is still missing.
void Node::send_to_all() {
  deadline_ = now_ + std::chrono::milliseconds(config_.heartbeat_ms);
  for (const core::Peer& member : config_.members) {
    if (member.id != config_.self) send_entries(member.id);
  }
}

void Node::send_entries(core::NodeId to) {
  const Index next = next_index_[to];
  AppendEntries request{current_term_, next - 1, log_[next - 1].term, {}, commit_index_};
  for (Index i = next; i <= last_index() && i < next + config_.max_entries; ++i) {
    request.entries.push_back(log_[i]);
  }
  send(to, request);
}

void Node::on_append_entries(core::NodeId from, const AppendEntries& request) {
  see_term(request.term);
  if (request.term < current_term_) return send(from, Stale{current_term_});
  role_ = Role::follower;
  wait_for_a_leader();
  Index index = request.prev_log_index;
  if (index > last_index() || log_[index].term != request.prev_log_term) {
    return send(from, Mismatch{current_term_, index, 0, Term{}});
  }
  for (const Entry& entry : request.entries) {
    ++index;
    const bool is_there = index <= last_index() && log_[index].term == entry.term;
    if (!is_there) put(index, entry);
  }
  commit(std::min(index, request.leader_commit));
  send(from, Appended{current_term_, index});
}

/// At its place, and nothing behind it: what was there came from a leader that failed.
void Node::put(Index index, const Entry& entry) {
  log_.resize(index);
  log_.push_back(entry);
  records_.push_back(LogFrom{index, {entry}});
}

void Node::on_appended(core::NodeId from, const Appended& appended) {
  see_term(appended.term);
  if (role_ != Role::leader || appended.term != current_term_) return;
  const bool is_news = appended.match_index > match_index_[from];
  if (is_news) match_index_[from] = appended.match_index;
  next_index_[from] = match_index_[from] + 1;
  advance_commit();
  // A message that comes twice must not be answered twice, or there were ever more of them.
  const bool lacks_some = from != config_.self && next_index_[from] <= last_index();
  if (is_news && lacks_some) send_entries(from);
}

/// The logs part further back: try one entry earlier.
void Node::on_mismatch(core::NodeId from, const Mismatch& mismatch) {
  see_term(mismatch.term);
  const bool is_old = mismatch.prev_log_index + 1 != next_index_[from];
  if (role_ != Role::leader || mismatch.term != current_term_ || is_old) return;
  --next_index_[from];
  send_entries(from);
}

// ---- What is committed --------------------------------------------------------------------------

bool Node::majority_has(Index index) const {
  const auto has_it = [&](const auto& node) { return node.second >= index; };
  const auto count = std::ranges::count_if(match_index_, has_it);
  return static_cast<std::size_t>(count) > config_.members.size() / 2;
}

/// What a majority has is committed, and all that stands before it. But only an entry of this term
/// counts: one of an older term may still be overwritten (Figure 8 of the paper).
void Node::advance_commit() {
  Index index = last_index();
  while (index > commit_index_ && !majority_has(index)) --index;
  if (log_[index].term == current_term_) commit(index);
}

void Node::commit(Index index) {
  while (commit_index_ < index) {
    ++commit_index_;
    Answer result;
    const auto* change = std::get_if<Change>(&log_[commit_index_].payload);
    if (change != nullptr) result = machine_.apply(change->operation);
    const auto client = waiting_.find(commit_index_);
    if (client == waiting_.end()) continue;
    if (client->second.query) result = machine_.ask(*client->second.query);
    answer(client->second, Executed{result});
    waiting_.erase(client);
  }
}

void Node::answer(const Waiting& client, const Result& result) {
  replies_.push_back({client.session, client.request, result});
}

}  // namespace raft
