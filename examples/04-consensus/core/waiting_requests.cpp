#include "waiting_requests.hpp"

#include <algorithm>
#include <chrono>

namespace raft {

void WaitingRequests::answer(const Caller& caller, const Result& result, Ready& ready) {
  if (const auto* client = std::get_if<Client>(&caller)) {
    ready.replies.push_back({client->session, client->request, result});
    return;
  }
  const auto& forwarder = std::get<Forwarder>(caller);
  ready.messages.push_back({forwarder.node, core::Lane::control, Forwarded{forwarder.id, result}});
}

bool WaitingRequests::belongs_to(const Caller& caller, core::SessionId session) {
  const auto* client = std::get_if<Client>(&caller);
  return client != nullptr && client->session == session;
}

WaitingRequests::WaitingRequests(const Config& config, std::uint64_t last_forward)
    : timeout_(std::chrono::milliseconds(config.request_timeout_ms)), last_forward_(last_forward) {}

core::Instant WaitingRequests::new_deadline(core::Instant now) {
  if (!next_timeout_) next_timeout_ = now + timeout_;
  return now + timeout_;
}

void WaitingRequests::expire(core::Instant now, Ready& ready) {
  if (!next_timeout_ || now < *next_timeout_) return;
  next_timeout_.reset();
  const auto expires = [&](core::Instant deadline, const Caller& caller, const Result& result) {
    if (deadline <= now) {
      answer(caller, result, ready);
      return true;
    }
    next_timeout_ = std::min(next_timeout_.value_or(deadline), deadline);
    return false;
  };
  std::erase_if(proposals_, [&](const auto& entry) {
    return expires(entry.second.deadline, entry.second.caller, Unknown{});
  });
  std::erase_if(reads_, [&](const Read& read) {
    return expires(read.deadline, read.caller, Refused{Refusal::no_leader});
  });
  std::erase_if(forwards_, [&](const auto& entry) {
    return expires(entry.second.deadline, entry.second.client, entry.second.result_without_reply());
  });
}

void WaitingRequests::forget_client(core::SessionId session) {
  std::erase_if(proposals_, [&](const auto& it) { return belongs_to(it.second.caller, session); });
  std::erase_if(reads_, [&](const Read& read) { return belongs_to(read.caller, session); });
  std::erase_if(forwards_, [&](const auto& it) { return it.second.client.session == session; });
}

// ---- Proposals ----------------------------------------------------------------------------------

void WaitingRequests::add_proposal(core::Instant now, const Caller& caller, Index index,
                                   Term term) {
  proposals_.insert({{index, term}, {caller, new_deadline(now)}});
}

/// The entry at `index` is committed, so a proposal of another term for that index never will be.
void WaitingRequests::answer_proposals(Index index, Term term, const Result& result, Ready& ready) {
  auto proposal = proposals_.lower_bound({index, Term{}});
  while (proposal != proposals_.end() && proposal->first.first == index) {
    const bool is_committed = proposal->first.second == term;
    answer(proposal->second.caller,
           is_committed ? result : Result(Refused{Refusal::not_carried_out}), ready);
    proposal = proposals_.erase(proposal);
  }
}

/// A snapshot has replaced the entries up to `last`, so their outcome is unknown.
void WaitingRequests::abandon_proposals(Index last, Ready& ready) {
  const auto first_left = proposals_.lower_bound({last + 1, Term{}});
  for (auto proposal = proposals_.begin(); proposal != first_left; ++proposal) {
    answer(proposal->second.caller, Unknown{}, ready);
  }
  proposals_.erase(proposals_.begin(), first_left);
}

// ---- Reads --------------------------------------------------------------------------------------

void WaitingRequests::add_read(core::Instant now, const Caller& caller, const Query& query,
                               Index read_index) {
  reads_.push_back({caller, query, read_index, {}, new_deadline(now)});
}

void WaitingRequests::assign_round(std::uint64_t round) {
  for (Read& read : reads_) {
    if (!read.round) read.round = round;
  }
}

/// A quorum has answered `round`.
void WaitingRequests::answer_reads(std::uint64_t round, Index last_applied, const Machine& machine,
                                   Ready& ready) {
  while (!reads_.empty()) {
    const Read& read = reads_.front();
    if (!read.round || *read.round > round || read.read_index > last_applied) break;
    answer(read.caller, Executed{machine.ask(read.query)}, ready);
    reads_.pop_front();
  }
}

/// A deposed leader cannot answer them, and they have changed nothing.
void WaitingRequests::reject_reads(Ready& ready) {
  for (const Read& read : reads_) answer(read.caller, Refused{Refusal::no_leader}, ready);
  reads_.clear();
}

// ---- Forwarded commands -------------------------------------------------------------------------

/// A read has changed nothing, whatever became of it.
Result WaitingRequests::Forwarding::result_without_reply() const {
  return kind == Kind::read ? Result(Refused{Refusal::no_leader}) : Result(Unknown{});
}

std::uint64_t WaitingRequests::add_forward(core::Instant now, const Client& client,
                                           const Command& command) {
  using enum Forwarding::Kind;
  Forwarding::Kind kind = std::holds_alternative<ClientQuery>(command) ? read : write;
  if (std::holds_alternative<TransferLeadership>(command)) kind = leadership_transfer;
  forwards_.insert({++last_forward_, {client, kind, new_deadline(now)}});
  return last_forward_;
}

void WaitingRequests::answer_forward(std::uint64_t number, const Result& result, Ready& ready) {
  const auto found = forwards_.find(number);
  if (found == forwards_.end()) return;
  const bool is_known = !std::holds_alternative<Unknown>(result);
  answer(found->second.client, is_known ? result : found->second.result_without_reply(), ready);
  forwards_.erase(found);
}

/// The term in which they were forwarded has ended, and its leader may be dead. A leadership
/// transfer is meant to end the term, so its reply may still arrive.
void WaitingRequests::abandon_forwards(Ready& ready) {
  std::erase_if(forwards_, [&](const auto& entry) {
    if (entry.second.kind == Forwarding::Kind::leadership_transfer) return false;
    answer(entry.second.client, entry.second.result_without_reply(), ready);
    return true;
  });
}

}  // namespace raft
