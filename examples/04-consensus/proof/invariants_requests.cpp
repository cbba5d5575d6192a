// Invariants: responses to clients, and to the nodes that forward for them.
#include <algorithm>
#include <chrono>

#include "invariants.hpp"
#include "request_labels.hpp"
#include "sim/sentences.hpp"

namespace raft {

namespace {

/// The leader, and the followers that have replied to `round` or a later one.
std::set<core::NodeId> confirmers(core::NodeId leader,
                                  const std::map<core::NodeId, std::uint64_t>& confirmed_rounds,
                                  std::uint64_t round) {
  std::set<core::NodeId> nodes = {leader};
  for (const auto& [node, confirmed] : confirmed_rounds) {
    if (confirmed >= round) nodes.insert(node);
  }
  return nodes;
}

bool has_settled_members(const Raft& leader) {
  return leader.newcomers().empty() && leader.members_index() <= leader.commit_index() &&
         leader.log().term_at(leader.commit_index()) == leader.current_term();
}

}  // namespace

void Invariants::track_request(const Step& step, Before& before) const {
  const auto open = [&](const RequestKey& key, const Command& command) {
    const Position entry = step.last_entry() == before.last_entry ? Position{} : step.last_entry();
    const bool at_leader = before.role == Role::leader;
    before.requests.emplace(
        key, Request{command, step.now, at_leader, committed_.size(), before.round, entry, {}});
  };
  const auto confirm = [&](const auto* reply) {
    if (reply == nullptr || reply->term != step.raft.current_term()) return;
    if (before.role != Role::leader) return;
    std::uint64_t& round = before.confirmed_rounds[step.sender()];
    round = std::max(round, reply->round);
  };
  confirm(step.received<Appended>());
  confirm(step.received<Mismatch>());
  if (const auto* request = std::get_if<core::Request<Protocol>>(&step.input)) {
    open({{}, request->session.value, request->request.value}, request->command);
  } else if (const auto* forward = step.received<Forward>()) {
    open({step.sender(), forward->id.incarnation, forward->id.number}, forward->command);
  } else if (const auto* closed = std::get_if<core::Closed>(&step.input)) {
    before.requests.erase(before.requests.lower_bound({{}, closed->session.value, 0}),
                          before.requests.lower_bound({{}, closed->session.value + 1, 0}));
  }
}

void Invariants::track_health(const Step& step, Before& before) {
  if (const auto* room = std::get_if<core::Room>(&step.input)) before.has_room = room->available;
  if (step.raft.role() != Role::leader) return before.followers.clear();
  const auto sender_of = [&](const auto* reply) -> Follower* {
    if (reply == nullptr || reply->term != step.raft.current_term()) return nullptr;
    Follower& follower = before.followers[step.sender()];
    follower.replied_at = step.now;
    return &follower;
  };
  const auto* ping = step.received<Ping>();
  if (Follower* follower = sender_of(ping); follower != nullptr && ping->disk_full) {
    follower->full_in_round = std::max(follower->full_in_round.value_or(0), ping->round);
  }
  const auto confirm = [&](const auto* reply) {
    Follower* follower = sender_of(reply);
    if (follower != nullptr && follower->full_in_round < reply->round) {
      follower->full_in_round.reset();
    }
  };
  confirm(step.received<Appended>());
  confirm(step.received<Mismatch>());
}

/// A node with free space may respond with no_room only if a follower is full, and the nodes that
/// have space and have replied recently are no quorum.
bool Invariants::must_accept_data(const Step& step, const Before& before) {
  if (!before.has_room) return false;
  bool has_full_follower = false;
  std::set<core::NodeId> healthy = {step.raft.self()};
  for (const auto& [node, follower] : before.followers) {
    if (follower.full_in_round) {
      has_full_follower = true;
    } else if (step.now < follower.replied_at + 2 * step.raft.election_timeout()) {
      healthy.insert(node);
    }
  }
  return !has_full_follower || is_quorum(step.raft.members(), healthy);
}

/// Clients retry after too_busy and no_room, so they would hide a rejection that has no cause.
void Invariants::check_admission(const Step& step, Before& before) {
  const std::size_t waiting = before.waiting.size();
  std::optional<RequestKey> arrived;
  if (const auto* request = std::get_if<core::Request<Protocol>>(&step.input)) {
    arrived = {{}, request->session.value, request->request.value};
  } else if (const auto* forward = step.received<Forward>()) {
    arrived = {step.sender(), forward->id.incarnation, forward->id.number};
  }
  const bool is_new = arrived && !before.forwards.contains(*arrived);
  if (is_new) before.waiting.insert(*arrived);
  if (is_new && step.sender() != core::NodeId{}) before.forwards.insert(*arrived);
  const auto on_response = [&](const RequestKey& key, const Result& result) {
    if (key != arrived || is_new) before.waiting.erase(key);
    if (key != arrived) return;
    if (is_new && std::holds_alternative<Unknown>(result)) before.forwards.erase(key);
    const auto wrong = [&](const std::string& why) {
      report(Rule::truthful_responses, step,
             "answered " + command_label(before.requests.at(key).command) + " with " +
                 result_label(result) + ", but " + why);
    };
    if (result == Result(Refused{Refusal::too_busy}) && waiting < config_.max_waiting) {
      wrong(std::to_string(waiting) + " requests were waiting, and max_waiting is " +
            std::to_string(config_.max_waiting));
    }
    if (result == Result(Refused{Refusal::no_room}) && must_accept_data(step, before)) {
      wrong("its disk has room");
    }
  };
  for (const auto& reply : std::span(step.ready.replies).subspan(before.checked_replies)) {
    on_response({{}, reply.session.value, reply.request.value}, reply.result);
  }
  for (const auto& sent : std::span(step.ready.messages).subspan(before.checked_messages)) {
    const auto* reply = std::get_if<Forwarded>(&sent.message);
    if (reply) on_response({sent.to, reply->id.incarnation, reply->id.number}, reply->result);
  }
}

/// A lease rests on followers that grant no vote for an election timeout after a heartbeat.
void Invariants::check_lease(const Step& step, Before& before) {
  const Raft& raft = step.raft;
  Lease& lease = before.lease;
  const auto* request = step.received<RequestVote>();
  const bool has_voted = request != nullptr && raft.voted_for() == step.sender() &&
                         (raft.current_term() != before.term || before.voted_for != step.sender());
  if (has_voted && !request->transfer && step.now < lease.votes_from) {
    const core::Duration since = step.now + raft.election_timeout() - lease.votes_from;
    report(Rule::read_index, step,
           "voted for " + label(step.sender()) + " only " +
               std::to_string(since / std::chrono::milliseconds(1)) +
               " ms after it started or last received a heartbeat, while a leader's lease could "
               "still be valid");
  }

  std::erase_if(lease.rounds, [&](const auto& round) {
    return round.second + raft.election_timeout() <= step.now;
  });
  const auto is_confirmed = [&](std::uint64_t round) {
    const std::set<core::NodeId> nodes = confirmers(raft.self(), before.confirmed_rounds, round);
    return is_quorum(before.members, nodes) || is_quorum(raft.members(), nodes);
  };
  if (raft.role() != Role::leader) return;
  if (is_confirmed(before.round + 1)) lease.until = step.now + raft.election_timeout();  // alone
  for (const auto& [round, sent] : lease.rounds) {
    if (sent + raft.election_timeout() <= lease.until) continue;
    if (!is_confirmed(round)) break;  // nor is any later one
    lease.until = sent + raft.election_timeout();
  }
}

void Invariants::check_responses(const Step& step, Before& before) {
  while (before.checked_replies < step.ready.replies.size()) {
    const auto& reply = step.ready.replies[before.checked_replies++];
    check_response(step, before, {{}, reply.session.value, reply.request.value}, reply.result);
  }
  while (before.checked_messages < step.ready.messages.size()) {
    const auto& sent = step.ready.messages[before.checked_messages++];
    check_message(step, before, sent);
    if (const auto* append = std::get_if<AppendEntries>(&sent.message)) {
      if (config_.lease_reads && append->round > before.round) {
        before.lease.rounds.emplace(append->round, step.now);
      }
      before.round = append->round;
    }
    if (const auto* order = std::get_if<TimeoutNow>(&sent.message)) {
      before.lease.released = order->term;
    }
    if (const auto* reply = std::get_if<Forwarded>(&sent.message)) {
      check_response(step, before, {sent.to, reply->id.incarnation, reply->id.number},
                     reply->result);
    }
  }
}

/// Clients retry at other nodes, so they would hide a follower that drops what it should relay.
void Invariants::check_forwarding(const Step& step, Before& before) {
  if (const auto* response = step.received<Forwarded>()) {
    for (const auto& [key, request] : before.requests) {
      if (request.forwarded_as != response->id) continue;
      report(Rule::forwarding, step,
             "did not relay the leader's response to " + command_label(request.command));
    }
  }
  const auto* input = std::get_if<core::Request<Protocol>>(&step.input);
  if (input == nullptr || before.role == Role::leader) return;
  const auto open = before.requests.find({{}, input->session.value, input->request.value});
  if (open == before.requests.end()) return;
  for (const auto& sent : step.ready.messages) {
    const auto* forward = std::get_if<Forward>(&sent.message);
    if (forward == nullptr || forward->command != input->command) continue;
    open->second.forwarded_as = forward->id;
  }
  if (open->second.forwarded_as) return;
  report(Rule::forwarding, step, "neither answered nor forwarded " + command_label(input->command));
}

void Invariants::check_waiting(const Step& step, Before& before) {
  const Raft& raft = step.raft;
  const core::Duration timeout = std::chrono::milliseconds(config_.request_timeout_ms);
  for (auto& [key, request] : before.requests) {
    if (std::get<core::NodeId>(key) != core::NodeId{}) break;  // a duplicate gets no response
    const bool is_change = std::holds_alternative<ChangeMembers>(request.command);
    if (is_change && raft.members_index() != before.members_index) request.arrived = step.now;
    bool is_overdue = raft.next_timeout() > request.arrived + timeout;
    if (is_change || std::holds_alternative<TransferLeadership>(request.command)) {
      // These have no timer of their own: they expire with the next heartbeat.
      is_overdue = std::holds_alternative<core::Timeout>(step.input) &&
                   step.now > request.arrived + std::max(timeout, raft.election_timeout());
    }
    if (!is_overdue) continue;
    report(Rule::request_timeout, step,
           "lets a client wait past the timeout of " + command_label(request.command));
  }
}

void Invariants::check_response(const Step& step, Before& before, const RequestKey& key,
                                const Result& result) {
  const auto open = before.requests.extract(key);
  if (step.received<Forwarded>() && std::holds_alternative<Executed>(result)) ++forwarded_;
  if (open.empty() || !open.mapped().at_leader || std::holds_alternative<Unknown>(result)) return;
  const Request& request = open.mapped();
  const bool is_rejected = std::holds_alternative<Refused>(result);
  if (const Position entry = request.entry; entry.index > 0) {
    const auto wrong = [&](const char* why) {
      report(Rule::truthful_responses, step,
             "answered " + command_label(request.command) +
                 (std::get<core::NodeId>(key) == core::NodeId{}
                      ? ""
                      : ", forwarded by " + label(std::get<core::NodeId>(key)) + ",") +
                 " with " + result_label(result) + ". Its entry is at " + label(entry) + why);
    };
    if (entry.index > committed_.size()) return wrong(", which may or may not be committed later");
    const bool is_replaced = committed_[entry.index - 1].term != entry.term;
    if (is_replaced && !is_rejected) wrong(", but another leader's entry was committed there");
    if (!is_replaced && result == Result(Refused{Refusal::not_carried_out}))
      wrong(", which is committed");
  }
  if (result == Result(Refused{Refusal::members_change}) && has_settled_members(step.raft)) {
    report(Rule::safe_change, step, "rejected a membership change although none was in progress");
  }
  if (is_rejected) return;
  if (const auto* query = std::get_if<ClientQuery>(&request.command)) {
    if (query->consistency == Consistency::linearizable) check_read(step, before, request);
  } else if (const auto* change = std::get_if<ChangeMembers>(&request.command)) {
    check_changed(step, *change, request.committed);
  }
}

void Invariants::check_read(const Step& step, const Before& before, const Request& request) {
  const Raft& raft = step.raft;
  if (raft.last_applied() < request.committed) {
    report(Rule::linearizable_reads, step,
           "answered a read at " + index_label(raft.last_applied()) + ", but " +
               index_label(request.committed) + " was committed before the read arrived");
  }
  const std::set<core::NodeId> confirmed =
      confirmers(raft.self(), before.confirmed_rounds, request.round + 1);
  // The same step may append a configuration, before or after it serves the read.
  if (is_quorum(before.members, confirmed) || is_quorum(raft.members(), confirmed)) return;
  ++lease_reads_;
  if (!config_.lease_reads) {
    report(Rule::read_index, step,
           "answered a read with lease reads off, when only " +
               sim::node_list({confirmed.begin(), confirmed.end()}) +
               " had confirmed its leadership since the read arrived");
  } else if (before.lease.released == raft.current_term()) {
    report(Rule::read_index, step,
           "answered a read by its lease after it had sent TimeoutNow, which can start an "
           "election at any later time");
  } else if (step.now >= before.lease.until) {
    report(Rule::read_index, step,
           "answered a read by its lease, but no majority had confirmed a heartbeat from the "
           "last election timeout");
  }
}

}  // namespace raft
