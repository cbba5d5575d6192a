// Clients: any node takes their commands, and the leader carries them out.
#include "core/overloaded.hpp"
#include "raft.hpp"

namespace raft {

namespace {

bool frees_data(const auto& machine, const Operation& operation) {
  if constexpr (requires { machine.frees_data(operation); }) return machine.frees_data(operation);
  return false;
}

}  // namespace

void Raft::handle(const core::Now& now, const Caller& caller, const Command& command,
                  Decisions& out) {
  const ClientQuery* query = std::get_if<ClientQuery>(&command);
  if (query != nullptr && query->consistency == Consistency::stale) {
    return answer(caller, Executed{machine_.ask(query->query)}, out);
  }
  if (const auto reason = refusal_of(now, command)) return answer(caller, Refused{*reason}, out);
  if (role_ == Role::leader) return carry_out(now, caller, command, out);
  const Client* client = std::get_if<Client>(&caller);
  if (client == nullptr || leader_ == core::NodeId{}) {
    return answer(caller, Refused{Refusal::no_leader}, out);
  }
  forward(now, *client, command, out);
}

std::optional<Refusal> Raft::refusal_of(const core::Now& now, const Command& command) const {
  const std::size_t on_trial = trial_ ? 1 : 0;  // that will wait for an entry
  if (waiting_.size() + on_trial >= config_.max_waiting) return Refusal::too_busy;
  const ClientRequest* request = std::get_if<ClientRequest>(&command);
  if (request != nullptr) {
    const bool is_numbered = !request->once || request->once->sequence > 0;
    if (!is_numbered || !is_valid(request->operation, config_.machine)) return Refusal::invalid;
  }
  const bool grows = request != nullptr ? !frees_data(machine_, request->operation)
                                        : std::holds_alternative<OpenSession>(command);
  if (!grows || role_ != Role::leader) return {};
  if (!room_) return Refusal::no_room;
  // If the quorum needs a full follower, new data would take the space of that follower's snapshot.
  if (!progress_.has_full_follower() || is_quorum(progress_.healthy(now.mono, room_))) return {};
  return Refusal::no_room;
}

/// This node leads.
void Raft::carry_out(const core::Now& now, const Caller& caller, const Command& command,
                     Decisions& out) {
  std::visit(core::Overloaded{
                 [&](const ClientQuery& query) { read(now, caller, query, out); },
                 [&](const ClientRequest& request) {
                   propose(now, caller, Change{request.operation, request.once}, out);
                 },
                 [&](const OpenSession& open) { propose(now, caller, open, out); },
                 [&](const ChangeMembers& change) { change_members(now, caller, change, out); },
                 [&](const TransferLeadership& asked) { transfer(now, caller, asked, out); },
             },
             command);
}

void Raft::propose(const core::Now& now, const Caller& caller, Payload payload, Decisions& out) {
  if (transfer_) return answer(caller, Refused{Refusal::no_leader}, out);
  append(now, std::move(payload), out);
  waiting_.add_proposal(now.mono, caller, log_.last_index(), current_term_);
  send_to_all(out);
}

// ---- From another node --------------------------------------------------------------------------

void Raft::forward(const core::Now& now, const Client& client, const Command& command,
                   Decisions& out) {
  const ForwardId id{incarnation_, waiting_.add_forward(now.mono, client, command)};
  say_at_once(leader_, Forward{current_term_, id, command}, out);
}

/// A message may come twice, and must not be carried out twice: not even if its sender was removed
/// and came back in between. Nor may the second, when this node no longer leads, be refused as if
/// the first had not been carried out.
void Raft::on_forward(const core::Now& now, core::NodeId from, const Forward& forward,
                      Decisions& out) {
  const Caller caller = Forwarder{from, forward.id};
  if (progress_of(now, from, forward.term) == nullptr) return answer(caller, Unknown{}, out);
  std::set<ForwardId>& seen = seen_[from];
  const bool is_too_old = seen.size() == config_.max_waiting && forward.id < *seen.begin();
  if (is_too_old || !seen.insert(forward.id).second) return;
  if (seen.size() > config_.max_waiting) seen.erase(seen.begin());
  handle(now, caller, forward.command, out);
}

void Raft::on_forwarded(const Forwarded& forwarded, Decisions& out) {
  if (forwarded.id.incarnation != incarnation_) return;
  waiting_.answer_forward(forwarded.id.number, forwarded.result, out.ready);
}

// ---- Answers ------------------------------------------------------------------------------------

void Raft::answer(const Caller& caller, const Result& result, Decisions& out) {
  WaitingRequests::answer(caller, result, out.ready);
}

}  // namespace raft
