// Invariants: responses to clients, and to the nodes that forward for them.
#include <algorithm>
#include <chrono>

#include "invariants.hpp"
#include "sim/sentences.hpp"

namespace raft {

void Invariants::track_request(const Step& step, Before& before) const {
  const auto open = [&](const RequestKey& key, const Command& command) {
    const Position entry = step.last_entry() == before.last_entry ? Position{} : step.last_entry();
    const bool at_leader = before.role == Role::leader;
    before.requests.insert(
        {key, {command, step.now, at_leader, committed_.size(), before.round, entry}});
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

void Invariants::check_responses(const Step& step, Before& before) {
  while (before.checked_replies < step.ready.replies.size()) {
    const auto& reply = step.ready.replies[before.checked_replies++];
    check_response(step, before, {{}, reply.session.value, reply.request.value}, reply.result);
  }
  while (before.checked_messages < step.ready.messages.size()) {
    const auto& sent = step.ready.messages[before.checked_messages++];
    if (const auto* append = std::get_if<AppendEntries>(&sent.message))
      before.round = append->round;
    if (const auto* reply = std::get_if<Forwarded>(&sent.message)) {
      check_response(step, before, {sent.to, reply->id.incarnation, reply->id.number},
                     reply->result);
    }
  }
  const std::chrono::milliseconds timeout(config_.request_timeout_ms);
  for (const auto& [key, request] : before.requests) {
    if (std::get<core::NodeId>(key) != core::NodeId{}) break;  // a duplicate gets no response
    const bool is_administrative = std::holds_alternative<ChangeMembers>(request.command) ||
                                   std::holds_alternative<TransferLeadership>(request.command);
    if (is_administrative || step.raft.next_timeout() <= request.arrived + timeout) continue;
    report(Rule::request_timeout, step, "lets a client wait past the request timeout");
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
             (is_rejected ? "rejected the request at " : "acknowledged the request at ") +
                 label(entry) + why);
    };
    if (entry.index > committed_.size()) return wrong(", which may or may not be committed later");
    const bool is_replaced = committed_[entry.index - 1].term != entry.term;
    if (is_replaced && !is_rejected) wrong(", but another leader's entry was committed there");
    if (!is_replaced && result == Result(Refused{Refusal::not_carried_out}))
      wrong(", which is committed");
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
  std::set<core::NodeId> confirmed = {raft.self()};
  for (const auto& [node, round] : before.confirmed_rounds) {
    if (round > request.round) confirmed.insert(node);
  }
  // The same step may append a configuration, before or after it serves the read.
  if (is_quorum(before.members, confirmed) || is_quorum(raft.members(), confirmed)) return;
  ++lease_reads_;
  if (config_.lease_reads) return;
  report(Rule::read_index, step,
         "answered a read with lease reads off, when only " +
             sim::node_list({confirmed.begin(), confirmed.end()}) +
             " had confirmed its leadership since the read arrived");
}

}  // namespace raft
