#include "raft_support.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/overloaded.hpp"
#include "core/places.hpp"
#include "core/require.hpp"

namespace figure2 {

namespace {

std::vector<raft::Entry> encode_entries(const std::vector<Entry>& entries) {
  std::vector<raft::Entry> encoded;
  encoded.reserve(entries.size());
  for (const Entry& entry : entries) encoded.push_back({{entry.term}, entry.command.payload});
  return encoded;
}

void append_decoded(const std::vector<raft::Entry>& entries, std::vector<Entry>& to) {
  for (const raft::Entry& entry : entries) to.push_back({entry.term.value, {entry.payload}});
}

raft::Message encode(const RequestVote& request) {
  return raft::RequestVote{{request.term}, request.last_log_index, {request.last_log_term}};
}

raft::Message encode(const RequestVoteReply& reply) {
  return raft::Voted{{reply.term}, reply.vote_granted};
}

raft::Message encode(const RequestPreVote& request) {
  return raft::RequestPreVote{{request.term}, request.last_log_index, {request.last_log_term}};
}

raft::Message encode(const RequestPreVoteReply& reply) {
  return raft::PreVoted{{reply.term}, {reply.asked_term}, reply.vote_granted};
}

raft::Message encode(const AppendEntries& request) {
  return raft::AppendEntries{{request.term},
                             request.prev_log_index,
                             {request.prev_log_term},
                             encode_entries(request.entries),
                             request.leader_commit};
}

/// conflict_index travels as Mismatch::prev_log_index; core/messages.hpp says how they relate.
raft::Message encode(const AppendEntriesReply& reply) {
  if (reply.success) return raft::Appended{{reply.term}, reply.match_index};
  if (reply.conflict_index == 0) return raft::Stale{{reply.term}};
  return raft::Mismatch{{reply.term}, reply.conflict_index, 0, {}};
}

Saved recover(const core::Recovered<raft::Protocol>& recovered) {
  Saved saved;
  for (const auto& write : recovered.log) {
    for (const raft::Record& record : write.records) {
      if (const auto* state = std::get_if<raft::TermAndVote>(&record)) {
        saved.current_term = state->current_term.value;
        saved.voted_for.reset();
        if (state->voted_for.value != 0) saved.voted_for = state->voted_for.value;
      } else if (const auto* tail = std::get_if<raft::LogFrom>(&record)) {
        saved.log.resize(std::min<Index>(tail->first, saved.log.size()));
        append_decoded(tail->entries, saved.log);
      }
    }
  }
  return saved;
}

void report_place(core::OutputKind kind, LabPlace place) {
  if (!core::Places::are_wanted()) return;
  core::Places::add(kind, place.line() == 0 ? "" : core::place_of(place));
}

}  // namespace

Server::Server(const raft::Config& config, std::uint64_t seed)
    : id(config.self.value),
      majority(config.members.size() / 2 + 1),
      election_timeout_ms(config.election_timeout_ms),
      heartbeat_ms(config.heartbeat_ms),
      config_(config),
      prng_(seed),
      store_(config.machine) {
  for (const core::Peer& member : config.members) {
    if (member.id != config.self) peers.push_back(member.id.value);
  }
}

std::int64_t Server::now_ms() const { return now_.time_since_epoch().count() / 1'000; }

void Server::set_timer(std::int64_t ms) { timer_ = now_ + std::chrono::milliseconds(ms); }

std::int64_t Server::random_between(std::int64_t low, std::int64_t high) {
  return prng_.between(low, high);
}

void Server::send(NodeId to, const Message& message, LabPlace place) {
  raft::Message encoded = std::visit([](const auto& one) { return encode(one); }, message);
  output_.emplace_back(core::Send<Protocol>{{to}, core::Lane::control, std::move(encoded)}, place);
}

std::vector<Entry> Server::batch(const std::vector<Entry>& log, Index first) const {
  std::vector<Entry> entries;
  std::uint64_t bytes = 0;
  for (Index index = first; index < log.size() && entries.size() < config_.max_entries; ++index) {
    const auto* change = std::get_if<raft::Change>(&log[index].command.payload);
    if (change != nullptr) bytes += kv::size_of(change->operation);
    if (!entries.empty() && bytes > config_.max_message_bytes) break;
    entries.push_back(log[index]);
  }
  return entries;
}

void Server::apply(const Command& command, LabPlace place) {
  raft::Answer answer;
  const auto* change = std::get_if<raft::Change>(&command.payload);
  if (change != nullptr) answer = store_.apply(change->operation);
  const auto client = clients_.find(command.client);
  if (client == clients_.end()) return;
  const auto* read = std::get_if<raft::ClientQuery>(&client->second.request.command);
  if (read != nullptr) answer = store_.ask(read->query);
  respond(client->second.request, raft::Executed{answer}, place);
  clients_.erase(client);
}

void Server::save_term_and_vote(Term term, std::optional<NodeId> voted_for, LabPlace place) {
  last_save_ = place;
  records_.emplace_back(raft::TermAndVote{{term}, {voted_for.value_or(0)}});
}

void Server::save_log(Index first, const std::vector<Entry>& entries, LabPlace place) {
  core::require(first >= 1, "save_log() starts at index 1 or later: the sentinel is not saved");
  // Unchanged entries are not written again, because a whole log may not fit in one write.
  auto changed = entries.begin();
  while (changed != entries.end() && first < saved_log_.size() &&
         saved_log_[first].term == changed->term &&
         saved_log_[first].command.payload == changed->command.payload) {
    ++changed;
    ++first;
  }
  saved_log_.resize(std::min<Index>(first, saved_log_.size()));
  saved_log_.insert(saved_log_.end(), changed, entries.end());
  last_save_ = place;
  records_.emplace_back(raft::LogFrom{first, encode_entries({changed, entries.end()})});
}

// ---- The core contract --------------------------------------------------------------------------

void Server::step(const core::Now& now, const core::Input<Protocol>& input,
                  core::Ready<Protocol>& ready) noexcept {
  now_ = now.mono;
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) {
                   ready.peers = config_.members;
                   std::erase_if(*ready.peers,
                                 [&](const auto& peer) { return peer.id.value == id; });
                   journal_.start(start.recovered);
                   const Saved saved = recover(start.recovered);
                   saved_log_ = saved.log;
                   on_start(saved);
                 },
                 [&](const core::Receive<Protocol>& got) { dispatch(got.from.value, got.message); },
                 [&](const core::Request<Protocol>& request) { submit(request); },
                 [&](const core::Persisted& persisted) { journal_.persisted(persisted.seq); },
                 [&](const core::Timeout&) { expire(); },
                 [](const auto&) {},
             },
             input);
  flush(ready);
}

std::optional<core::Instant> Server::next_timeout() const {
  if (clients_.empty()) return timer_;
  const core::Instant deadline = clients_.begin()->second.deadline;
  return std::min(deadline, timer_.value_or(deadline));
}

void Server::dispatch(NodeId sender, const raft::Message& message) {
  std::visit(
      core::Overloaded{
          [&](const raft::RequestVote& got) {
            on_request_vote(sender, {got.term.value, got.last_log_index, got.last_log_term.value});
          },
          [&](const raft::Voted& got) {
            on_request_vote_reply(sender, {got.term.value, got.granted});
          },
          [&](const raft::RequestPreVote& got) {
            on_request_pre_vote(sender,
                                {got.term.value, got.last_log_index, got.last_log_term.value});
          },
          [&](const raft::PreVoted& got) {
            on_request_pre_vote_reply(sender, {got.term.value, got.asked_term.value, got.granted});
          },
          [&](const raft::AppendEntries& got) {
            AppendEntries request{
                got.term.value, got.prev_log_index, got.prev_log_term.value, {}, got.leader_commit};
            append_decoded(got.entries, request.entries);
            on_append_entries(sender, request);
          },
          [&](const raft::Appended& got) {
            on_append_entries_reply(sender, {got.term.value, true, got.match_index});
          },
          [&](const raft::Mismatch& got) {
            on_append_entries_reply(sender, {got.term.value, false, 0, got.prev_log_index});
          },
          [&](const raft::Stale& got) { on_append_entries_reply(sender, {got.term.value, false}); },
          [](const auto&) {},
      },
      message);
}

void Server::submit(const core::Request<Protocol>& request) {
  const auto reject = [&](raft::Refusal reason) { respond(request, raft::Refused{reason}); };
  const auto* write = std::get_if<raft::ClientRequest>(&request.command);
  const auto* read = std::get_if<raft::ClientQuery>(&request.command);
  if (read == nullptr && (write == nullptr || write->once)) return reject(raft::Refusal::invalid);
  if (read != nullptr && read->consistency == raft::Consistency::stale) {
    return respond(request, raft::Executed{store_.ask(read->query)});
  }
  if (clients_.size() >= config_.max_waiting) return reject(raft::Refusal::too_busy);
  // A read is a no-op in the log: committing it proves that this node was still the leader.
  Command command{raft::Nothing{}, ++last_client_};
  if (write != nullptr) command.payload = raft::Change{write->operation};
  clients_[command.client] = {request,
                              now_ + std::chrono::milliseconds(config_.request_timeout_ms)};
  if (!on_client_request(command) && clients_.erase(command.client) > 0) {
    reject(raft::Refusal::no_leader);
  }
}

void Server::respond(const core::Request<Protocol>& request, const raft::Result& result,
                     LabPlace place) {
  output_.emplace_back(core::Reply<Protocol>{request.session, request.request, result}, place);
}

void Server::expire() {
  while (!clients_.empty() && clients_.begin()->second.deadline <= now_) {
    respond(clients_.begin()->second.request, raft::Unknown{});
    clients_.erase(clients_.begin());
  }
  if (!timer_ || *timer_ > now_) return;
  timer_.reset();
  on_timeout();
}

void Server::flush(core::Ready<Protocol>& ready) {
  if (!records_.empty()) report_place(core::OutputKind::write, last_save_);
  journal_.write(std::exchange(records_, {}), ready);
  for (Output& output : std::exchange(output_, {})) journal_.hold(std::move(output));
  while (const auto output = journal_.next()) {
    const auto& [item, place] = *output;
    if (const auto* sent = std::get_if<core::Send<Protocol>>(&item)) {
      ready.messages.push_back(*sent);
      report_place(core::OutputKind::message, place);
    } else {
      ready.replies.push_back(std::get<core::Reply<Protocol>>(item));
      report_place(core::OutputKind::reply, place);
    }
  }
}

}  // namespace figure2
