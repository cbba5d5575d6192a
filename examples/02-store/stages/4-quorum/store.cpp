// ANCHOR: all
#include "store.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "core/overloaded.hpp"
#include "core/require.hpp"

namespace store {

using std::chrono::milliseconds;

Store::Store(Config config, std::uint64_t /*seed*/) : config_(std::move(config)) {}

// ---- Inputs -------------------------------------------------------------------------------------

void Store::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  now_ = now.mono;
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(start, ready); },
                 [&](const core::Request<Protocol>& request) { on_request(request, ready); },
                 [&](const core::Receive<Protocol>& in) { on_message(in.from, in.message, ready); },
                 [&](const core::Persisted& persisted) { on_persisted(persisted, ready); },
                 [&](const core::Timeout&) { on_timeout(ready); },
                 [](const auto&) {},
             },
             input);
}

void Store::on_start(const core::Start<Protocol>& start, Ready& ready) {
  core::require(start.recovered.snapshot.empty(),
                "this stage cannot read a snapshot; nothing was changed; use another data folder");
  for (const core::Write<Protocol>& saved : start.recovered.log) {
    for (const Record& record : saved.records) apply(record);
  }
  last_write_ = start.recovered.last_control;
  last_number_ = start.incarnation << 32;  // a reply from before the restart must match nothing
  started_at_ = now_;
  timer_ = now_;
  ready.peers = config_.members;
  std::erase_if(*ready.peers, [&](const core::Peer& peer) { return peer.id == config_.self; });
}

void Store::on_request(const core::Request<Protocol>& received, Ready& ready) {
  const auto request_of = [&](const auto& command) -> Request {
    return {received.session, received.request, command.key, command.level, command.at_least};
  };
  std::visit(core::Overloaded{
                 [&](const Put& put) { write(request_of(put), put.value, ready); },
                 [&](const Delete& erase) { write(request_of(erase), std::nullopt, ready); },
                 [&](const Get& get) { read(request_of(get), ready); },
             },
             received.command);
}

void Store::on_message(core::NodeId sender, const Message& message, Ready& ready) {
  last_message_at_[sender] = now_;
  std::visit(core::Overloaded{
                 [&](const Heartbeat& heartbeat) { observe_epoch(heartbeat.epoch); },
                 [&](const VoteRequest& request) { on_vote_request(sender, request, ready); },
                 [&](const Vote& vote) { on_vote(sender, vote); },
                 [&](const Replicate& replicate) { on_replicate(sender, replicate, ready); },
                 [&](const Ask& ask) { on_ask(sender, ask, ready); },
                 [&](const Repair& repair) { on_repair(sender, repair, ready); },
                 [&](const Compare& compare) { on_compare(sender, compare, ready); },
                 [&](const Has& has) {
                   if (waiting_.contains(has.number)) on_write_ack(sender, has, ready);
                   if (operations_.contains(has.number)) on_read_reply(sender, has, ready);
                 },
                 [](const auto&) {},
             },
             message);
}

/// A write that times out may already be on some disks, so its outcome is unknown.
void Store::on_timeout(Ready& ready) {
  timer_ = now_ + milliseconds(config_.heartbeat_ms);
  check_leader(ready);
  while (!waiting_.empty() && waiting_.begin()->second.deadline <= now_) {
    reply(waiting_.begin()->second.request, Unknown{}, ready);
    waiting_.erase(waiting_.begin());
  }
  while (!operations_.empty() && operations_.begin()->second.deadline <= now_) {
    reply(operations_.begin()->second.request, Refused{Refusal::too_old}, ready);
    operations_.erase(operations_.begin());
  }
  if (now_ >= compare_at_) start_anti_entropy(ready);
}

// ---- Writes -------------------------------------------------------------------------------------

// ANCHOR: write
/// If the client has seen a later epoch, this node has been deposed.
void Store::write(const Request& request, const std::optional<core::Bytes>& value, Ready& ready) {
  if (role_ != Role::leader || request.at_least.epoch > epoch_) {
    return reply(request, Refused{Refusal::no_leader}, ready);
  }
  const Entry entry{request.key, Version{epoch_, ++counter_}, value};
  const Number number = ++last_number_;
  const core::Instant deadline = now_ + milliseconds(config_.request_timeout_ms);
  waiting_[number] = Waiting{request, entry.version, deadline, {}};
  for (const core::Peer& node : config_.members) {
    send(node.id, Replicate{epoch_, number, entry}, ready);
  }
}
// ANCHOR_END: write

// ANCHOR: on_replicate
/// A node that believes it is the leader, possibly this one, has sent a write.
void Store::on_replicate(core::NodeId sender, const Replicate& message, Ready& ready) {
  observe_epoch(message.epoch);
  if (message.epoch < epoch_) return;
  save(message.entry, sender, Has{message.number, message.entry.version, {}}, ready);
}
// ANCHOR_END: on_replicate

// ANCHOR: on_write_ack
void Store::on_write_ack(core::NodeId sender, const Has& has, Ready& ready) {
  Waiting& waiting = waiting_.at(has.number);
  waiting.nodes.insert(sender);
  if (waiting.nodes.size() < nodes_needed(waiting.request)) return;
  reply(waiting.request, Written{waiting.version}, ready);
  waiting_.erase(has.number);
}
// ANCHOR_END: on_write_ack

// ---- Reads --------------------------------------------------------------------------------------

/// At level one the local replica is enough, unless the client has seen something newer.
void Store::read(const Request& request, Ready& ready) {
  const Entry own = replica_of(request.key);
  const Number number = ++last_number_;
  const core::Instant deadline = now_ + milliseconds(config_.request_timeout_ms);
  operations_[number] = Operation{request, deadline, own, {}};
  if (request.level != Level::one || own.version < request.at_least) {
    broadcast(Ask{number, request.key, own.version}, ready);
  }
  send(config_.self, Has{number, own.version, {}}, ready);
}

/// The reply includes the value only if the coordinator lacks it.
void Store::on_ask(core::NodeId sender, const Ask& ask, Ready& ready) {
  const Entry own = replica_of(ask.key);
  const bool is_newer = own.version > ask.known;
  send(sender, Has{ask.number, own.version, is_newer ? own.value : std::nullopt}, ready);
}

// ANCHOR: on_read_reply
void Store::on_read_reply(core::NodeId sender, const Has& has, Ready& ready) {
  Operation& operation = operations_.at(has.number);
  Entry& newest = operation.newest;
  operation.seen[sender] = has.version;
  if (has.version > newest.version) newest = Entry{newest.key, has.version, has.value};
  if (is_done(operation)) {
    Result result = Missing{newest.version};
    if (newest.value) result = Found{*newest.value, newest.version};
    reply(operation.request, result, ready);
    operations_.erase(has.number);
  } else if (operation.seen.size() >= nodes_needed(operation.request)) {
    repair_those_behind(has.number, operation, ready);
  }
}
// ANCHOR_END: on_read_reply

/// May the read return operation.newest?
bool Store::is_done(const Operation& operation) const {
  std::set<core::NodeId> current;
  for (const auto& [node, version] : operation.seen) {
    if (version >= operation.newest.version) current.insert(node);
  }
  return current.contains(config_.self) && current.size() >= nodes_needed(operation.request) &&
         operation.newest.version >= operation.request.at_least;
}

/// Write-back: enough nodes have replied, but the read is not done.
void Store::repair_those_behind(Number number, const Operation& operation, Ready& ready) {
  std::set<core::NodeId> behind;
  for (const auto& [node, version] : operation.seen) {
    if (version < operation.newest.version) behind.insert(node);
  }
  // A message to this node is handled at once and may change `operation`, so send from a copy.
  const Repair repair{number, operation.newest};
  for (const core::NodeId node : behind) send(node, repair, ready);
}

/// A repair may be from any epoch, because the write was valid when it was made.
void Store::on_repair(core::NodeId sender, const Repair& repair, Ready& ready) {
  const Entry own = replica_of(repair.entry.key);
  if (own.version.epoch > repair.entry.version.epoch) {
    // A slow read must not return a deposed leader's write, so report the newer entry.
    return send(sender, Has{repair.number, own.version, own.value}, ready);
  }
  save(repair.entry, sender, Has{repair.number, repair.entry.version, {}}, ready);
}

// ---- Anti-entropy -------------------------------------------------------------------------------

void Store::start_anti_entropy(Ready& ready) {
  compare_at_ = now_ + milliseconds(config_.silence_ms);
  Compare compare;
  for (const auto& [key, entry] : entries_) compare.versions.push_back({key, entry.version});
  broadcast(compare, ready);
}

/// Sends every entry that the sender lacks. The number is 0 because no read waits for the ack.
void Store::on_compare(core::NodeId sender, const Compare& compare, Ready& ready) {
  std::map<std::string, Version> theirs;
  for (const auto& [key, version] : compare.versions) theirs[key] = version;
  for (const auto& [key, entry] : entries_) {
    if (entry.version > theirs[key]) send(sender, Repair{0, entry}, ready);
  }
}

// ---- Elections ----------------------------------------------------------------------------------

/// Called with the epoch of every heartbeat, vote request and replicated write.
void Store::observe_epoch(Epoch epoch) {
  if (epoch <= epoch_) return;
  epoch_ = epoch;
  role_ = Role::follower;
}

core::NodeId Store::highest_live_id() const {
  core::NodeId highest = config_.self;
  for (const auto& [node, time] : last_message_at_) {
    if (now_ - time < milliseconds(config_.silence_ms)) highest = std::max(highest, node);
  }
  return highest;
}

/// The highest live ID becomes a candidate. A node that has just started waits, because it does
/// not know yet which other nodes are alive.
void Store::check_leader(Ready& ready) {
  const core::NodeId highest = highest_live_id();
  const bool has_waited = now_ - started_at_ >= milliseconds(config_.silence_ms);
  if (highest == config_.self && role_ == Role::follower && has_waited) start_election(ready);
  if (role_ == Role::candidate && votes_.contains(config_.self)) {
    broadcast(VoteRequest{epoch_}, ready);
  }
  core::NodeId leader = highest == config_.self ? core::NodeId{} : highest;
  if (role_ == Role::leader) leader = config_.self;
  broadcast(Heartbeat{epoch_, leader, true}, ready);
}

/// Each epoch belongs to one node: of three nodes, node 2 has 2, 5, 8 and so on.
void Store::start_election(Ready& ready) {
  const std::uint64_t nodes = config_.members.size();
  const Epoch own = epoch_ - epoch_ % nodes + config_.self.value;
  epoch_ = own > epoch_ ? own : own + nodes;
  role_ = Role::candidate;
  votes_.clear();
  save(SavedVote{epoch_}, config_.self, Vote{epoch_}, ready);
}

void Store::on_vote_request(core::NodeId sender, const VoteRequest& request, Ready& ready) {
  observe_epoch(request.epoch);
  if (request.epoch == epoch_) save(SavedVote{epoch_}, sender, Vote{epoch_}, ready);
}

/// A candidate's own vote is always the first to arrive.
void Store::on_vote(core::NodeId sender, const Vote& vote) {
  if (role_ != Role::candidate || vote.epoch != epoch_) return;
  votes_.insert(sender);
  if (votes_.size() < majority()) return;
  role_ = Role::leader;
  counter_ = 0;
}

// ---- The disk -----------------------------------------------------------------------------------

// ANCHOR: save
/// Writes the record to disk, and sends the message once the record is durable.
void Store::save(const Record& record, core::NodeId to, const Message& message, Ready& ready) {
  ++last_write_.value;
  ready.writes.push_back({core::Lane::control, last_write_, core::WriteKind::log, {}, {record}});
  saving_.push_back({last_write_, record, to, message});
}

void Store::on_persisted(const core::Persisted& persisted, Ready& ready) {
  while (!saving_.empty() && saving_.front().write <= persisted.seq) {
    const Saving saved = std::move(saving_.front());
    saving_.pop_front();
    apply(saved.record);
    send(saved.to, saved.message, ready);
  }
}
// ANCHOR_END: save

/// The higher version wins, in whichever order the entries arrive.
void Store::apply(const Record& record) {
  if (const auto* vote = std::get_if<SavedVote>(&record)) epoch_ = std::max(epoch_, vote->epoch);
  if (const auto* entry = std::get_if<Entry>(&record)) {
    if (entry->version > replica_of(entry->key).version) entries_[entry->key] = *entry;
  }
}

/// A key that was never written has version 0.0 and no value.
Entry Store::replica_of(const std::string& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? Entry{key, {}, {}} : found->second;
}

// ---- The network --------------------------------------------------------------------------------

/// A message to this node arrives at once. Any other may be lost, delayed or duplicated.
void Store::send(core::NodeId to, const Message& message, Ready& ready) {
  if (to == config_.self) return on_message(to, message, ready);
  ready.messages.push_back({to, core::Lane::control, message});
}

void Store::broadcast(const Message& message, Ready& ready) {
  for (const core::Peer& node : config_.members) {
    if (node.id != config_.self) send(node.id, message, ready);
  }
}

void Store::reply(const Request& request, const Result& result, Ready& ready) {
  ready.replies.push_back({request.session, request.id, result});
}

std::uint64_t Store::nodes_needed(const Request& request) const {
  if (request.level == Level::one) return 1;
  return request.level == Level::quorum ? majority() : config_.members.size();
}

}  // namespace store
// ANCHOR_END: all
