// What clients ask. Any node takes it: it sees to reads itself, and sends writes on to the leader.
#include <algorithm>
#include <chrono>
#include <utility>

#include "core/overloaded.hpp"
#include "store.hpp"

namespace store {

void Store::handle(const Caller& caller, const Command& command, Ready& ready) {
  std::visit(core::Overloaded{
                 [&](const Put& put) {
                   write(caller, {put.key, put.at_least, put.value}, put.level, ready);
                 },
                 [&](const Delete& erase) {
                   write(caller, {erase.key, erase.at_least, {}}, erase.level, ready);
                 },
                 [&](const Get& get) { read(caller, get, ready); },
             },
             command);
}

std::uint64_t Store::nodes_needed(Level level) const {
  if (level == Level::one) return 1;
  return level == Level::all ? config_.members.size() : majority();
}

std::optional<Refusal> Store::refusal_of(const std::string& key, Level level) const {
  if (key.empty() || key.size() > config_.max_key_bytes) return Refusal::invalid;
  if (operations_.size() >= config_.max_waiting) return Refusal::too_busy;
  if (heard() < nodes_needed(level)) return Refusal::too_few_nodes;
  return {};
}

// ---- Reads --------------------------------------------------------------------------------------

/// At the lowest level what this node has is enough, unless the client has seen something newer.
void Store::read(const Caller& caller, const Get& get, Ready& ready) {
  if (const auto reason = refusal_of(get.key, get.level)) {
    return answer(caller, Refused{*reason}, ready);
  }
  const Entry own = copy_of(get.key);
  const Number number = begin({.caller = caller,
                               .nodes_needed = nodes_needed(get.level),
                               .at_least = get.at_least,
                               .newest = own});
  const Ask ask{number, get.key, own.version};
  if (get.level != Level::one || own.version < get.at_least) tell_others(ask, ready);
  tell(config_.self, Has{number, own.version, {}}, ready);
}

/// A deposed leader's write may have begun after its successor's was acknowledged. A slow read must
/// not return it, so a replica with a version from a later epoch reports that one instead.
void Store::on_write_back(core::NodeId from, const Repair& repair, Ready& ready) {
  const Entry& entry = repair.entry;
  // Otherwise a deposed leader would number its next write below its own replica, and not store it.
  see_epoch(entry.version.epoch);
  const auto own = copies_.find(entry.key);
  if (own == copies_.end() || own->second.version.epoch <= entry.version.epoch) {
    return on_repair(from, repair, ready);
  }
  on_ask(from, {repair.number, entry.key, entry.version}, ready);
}

/// A lost message would otherwise make a read wait for its whole timeout. So would a write-back
/// that this node dropped while its disk was busy, which is why the node also asks itself.
void Store::retry_reads(Ready& ready) {
  const std::chrono::milliseconds interval(config_.silence_ms);
  for (auto next = operations_.begin(); next != operations_.end();) {
    auto& [number, operation] = *next++;  // this node's own reply may end the read
    if (operation.writes || now_ - operation.asked_at < interval) continue;
    operation.asked_at = now_;
    const Ask ask{number, operation.newest.key, operation.newest.version};
    tell_others(ask, ready);
    tell(config_.self, ask, ready);
  }
}

/// A read needs enough nodes, and this node must be able to store the value that it returns.
std::optional<Refusal> Store::obstacle_to(const Operation& read) const {
  if (heard() < read.nodes_needed) return Refusal::too_few_nodes;
  if (!disk_fault_ || !lacks(read.newest)) return {};
  return room_ ? Refusal::too_busy : Refusal::no_room;
}

// ---- Writes -------------------------------------------------------------------------------------

/// Until the leader gives the entry its version, it has the one that the client has seen.
void Store::write(const Caller& caller, Entry entry, Level level, Ready& ready) {
  if (const auto reason = refusal_of(entry, level)) {
    return answer(caller, Refused{*reason}, ready);
  }
  if (role_ != Role::leader) {
    const Number number = begin({.caller = caller, .writes = true, .forwarded_in = epoch_});
    return tell(leader_, Forward{epoch_, number, std::move(entry), level}, ready);
  }
  entry.version = {epoch_, ++last_write_number_};
  const Number number = begin(
      {.caller = caller, .writes = true, .nodes_needed = nodes_needed(level), .newest = entry});
  const Replicate replicate{epoch_, number, std::move(entry)};
  tell_others(replicate, ready);
  tell(config_.self, replicate, ready);
}

/// The leader knows better whom it hears, and what there is room for. With a node missing it begins
/// a write at level all as well: that one may be back in time.
std::optional<Refusal> Store::refusal_of(const Entry& entry, Level level) const {
  if (entry.value && entry.value->size() > config_.max_value_bytes) return Refusal::too_large;
  if (leader() == core::NodeId{}) return Refusal::no_leader;
  if (entry.version.epoch > epoch_) return Refusal::no_leader;  // this one was deposed
  if (role_ != Role::leader) return refusal_of(entry.key, Level::one);
  if (const auto reason = refusal_of(entry.key, std::min(level, Level::quorum))) return reason;
  const bool lacks_room = !room_ || disks_with_room() < nodes_needed(level);
  if (lacks_room && !deletes_a_value(entry)) return Refusal::no_room;
  if (is_disk_behind()) return Refusal::too_busy;
  const auto own = copies_.find(entry.key);
  const std::uint64_t before = own == copies_.end() ? 0 : size_of(own->second);
  const std::uint64_t after = size_of(entry);
  const bool is_full = after > before && stored_bytes_ - before + after > config_.max_stored_bytes;
  return is_full ? std::optional(Refusal::too_large) : std::nullopt;
}

/// A message may come twice, or late. A write is made once, and in the epoch it was meant for: a
/// second copy could put an old value over a newer one. What was overtaken on its way looks like
/// one, and is not made at all.
void Store::on_forward(core::NodeId from, const Forward& forward, Ready& ready) {
  const Caller caller{.forwarder = from, .number = forward.number};
  if (role_ != Role::leader || forward.epoch != epoch_) return answer(caller, Unknown{}, ready);
  if (forward.number <= last_forwarded_[from]) return;
  last_forwarded_[from] = forward.number;
  write(caller, forward.entry, forward.level, ready);
}

// ---- Answers ------------------------------------------------------------------------------------

Number Store::begin(Operation operation) {
  operation.asked_at = now_;
  operation.until = now_ + std::chrono::milliseconds(config_.request_timeout_ms);
  operations_.emplace(++last_number_, std::move(operation));
  return last_number_;
}

void Store::end(Number number, const Result& result, Ready& ready) {
  const auto found = operations_.find(number);
  if (found == operations_.end()) return;  // an answer came twice, or late
  const Caller caller = found->second.caller;
  operations_.erase(found);
  answer(caller, result, ready);
}

/// A write may still take effect, but a read has changed nothing. Replicas ignore a leader whose
/// epoch is over, so that leader's writes need not wait for the timeout.
void Store::give_up_waiting(Ready& ready) {
  for (auto next = operations_.begin(); next != operations_.end();) {
    const auto& [number, operation] = *next++;
    const Epoch begun_in = std::max(operation.forwarded_in, operation.newest.version.epoch);
    const bool is_for_past_leader = operation.writes && begun_in < epoch_;
    const auto obstacle = operation.writes ? std::nullopt : obstacle_to(operation);
    if (now_ < operation.until && !is_for_past_leader && !obstacle) continue;
    const Refused refused{obstacle.value_or(Refusal::too_old)};
    end(number, operation.writes ? Result(Unknown{}) : Result(refused), ready);
  }
}

void Store::answer(const Caller& caller, const Result& result, Ready& ready) {
  if (caller.forwarder == core::NodeId{}) {
    ready.replies.push_back({caller.session, caller.request, result});
  } else {
    tell(caller.forwarder, Forwarded{caller.number, result}, ready);
  }
}

}  // namespace store
