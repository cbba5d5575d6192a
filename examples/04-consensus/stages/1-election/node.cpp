#include "node.hpp"

#include <chrono>

#include "core/overloaded.hpp"

namespace raft {

void Node::step(const core::Now& now, const core::Input<Protocol>& input, Ready& ready) noexcept {
  now_ = now.mono;
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>&) { on_start(ready); },
                 [&](const core::Receive<Protocol>& received) {
                   on_message(received.from, received.message);
                 },
                 [&](const core::Timeout&) { on_timeout(); },
                 [&](const core::Request<Protocol>& request) {  // it can lead, and nothing else
                   const Refused refused{Refusal::no_leader};
                   ready.replies.push_back({request.session, request.request, refused});
                 },
                 [](const auto&) {},
             },
             input);
  deliver(ready);
}

/// What a node tells itself arrives at once.
void Node::deliver(Ready& ready) {
  while (!letters_.empty()) {
    const Letter letter = letters_.front();
    letters_.pop_front();
    if (letter.to == config_.self) {
      on_message(config_.self, letter.message);
    } else {
      ready.messages.push_back({letter.to, core::Lane::control, letter.message});
    }
  }
}

void Node::on_start(Ready& ready) {
  ready.peers = config_.members;
  std::erase_if(*ready.peers, [&](const core::Peer& peer) { return peer.id == config_.self; });
  wait_for_a_leader();
}

void Node::on_message(core::NodeId from, const Message& message) {
  if (const auto* request = std::get_if<RequestVote>(&message)) {
    on_request_vote(from, *request);
  } else if (const auto* voted = std::get_if<Voted>(&message)) {
    on_voted(from, *voted);
  } else if (const auto* append = std::get_if<AppendEntries>(&message)) {
    on_append_entries(from, *append);
  } else if (const auto* stale = std::get_if<Stale>(&message)) {
    see_term(stale->term);
  }
}

void Node::on_timeout() {
  if (role_ == Role::leader) {
    send_heartbeats();
  } else {
    stand_for_election();
  }
}

/// A new term, and a vote from everyone, please: also from itself.
void Node::stand_for_election() {
  see_term(Term{current_term_.value + 1});
  role_ = Role::candidate;
  wait_for_a_leader();
  for (const core::Peer& member : config_.members) {
    send(member.id, RequestVote{current_term_, 0, Term{}});
  }
}

// ANCHOR: exercise-two-leaders-see_term
/// Whoever hears of a later term enters it as a follower, with a vote to give.
void Node::see_term(Term term) {
  if (term <= current_term_) return;
  if (role_ == Role::leader) wait_for_a_leader();
  current_term_ = term;
  voted_for_ = core::NodeId{};
  votes_.clear();
  role_ = Role::follower;
}

/// One vote in each term, for whoever asks first.
void Node::on_request_vote(core::NodeId from, const RequestVote& request) {
  see_term(request.term);
  const bool is_free = voted_for_ == core::NodeId{} || voted_for_ == from;
  const bool granted = request.term == current_term_ && is_free;
  if (granted) {
    voted_for_ = from;
    wait_for_a_leader();
  }
  send(from, Voted{current_term_, granted});
}
// ANCHOR_END: exercise-two-leaders-see_term

void Node::on_voted(core::NodeId from, const Voted& voted) {
  see_term(voted.term);
  if (role_ != Role::candidate || voted.term != current_term_ || !voted.granted) return;
  votes_.insert(from);
  if (votes_.size() <= config_.members.size() / 2) return;
  role_ = Role::leader;
  send_heartbeats();
}

/// "I'm still here." Without entries, AppendEntries says no more than that.
void Node::send_heartbeats() {
  deadline_ = now_ + std::chrono::milliseconds(config_.heartbeat_ms);
  for (const core::Peer& member : config_.members) {
    if (member.id == config_.self) continue;
    send(member.id, AppendEntries{current_term_, 0, Term{}, {}});
  }
}

void Node::on_append_entries(core::NodeId from, const AppendEntries& request) {
  see_term(request.term);
  if (request.term < current_term_) {  // its time is over, and it doesn't know
    send(from, Stale{current_term_});
    return;
  }
  role_ = Role::follower;
  wait_for_a_leader();
}

/// Up to twice as long by chance, so that two nodes seldom stand at the same time.
void Node::wait_for_a_leader() {
  const std::uint64_t ms = config_.election_timeout_ms;
  deadline_ = now_ + std::chrono::milliseconds(ms + prng_.below(ms));
}

}  // namespace raft
