#include "observed_store.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

#include "net/program.hpp"

namespace store {

ObservedStore::ObservedStore(const Config& config, std::uint64_t seed)
    : AnyStore(config, seed), config_(config) {}

void ObservedStore::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  now_ = now.mono;
  wall_ = now.wall;
  if (const auto line = catch_up_.see(now_, input)) net::log_info(*line);
  const std::size_t first_message = ready.messages.size();
  const std::size_t first_write = ready.writes.size();
  AnyStore::step(now, input, ready);
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) {
    on_start(start->recovered, ready);
  } else if (const auto* received = std::get_if<core::Receive<Protocol>>(&input)) {
    on_receive(received->from, received->message);
  } else if (const auto* persisted = std::get_if<core::Persisted>(&input)) {
    while (persisted->lane == core::Lane::control && !writing_.empty() &&
           writing_.front().seq <= persisted->seq) {
      for (const Record& record : writing_.front().records) on_durable(record);
      writing_.pop_front();
    }
  }
  for (std::size_t i = first_write; i < ready.writes.size(); ++i) {
    if (ready.writes[i].lane == core::Lane::control) writing_.push_back(ready.writes[i]);
    if (!std::holds_alternative<core::Timeout>(input)) continue;
    // A candidate's heartbeats spread its epoch while its own vote is still on the way to the disk.
    for (const Record& record : ready.writes[i].records) {
      if (const auto* vote = std::get_if<Promise>(&record)) note_election(vote->epoch);
    }
  }
  for (std::size_t i = first_message; i < ready.messages.size(); ++i) {
    on_send(ready.messages[i].message);
  }
}

/// A core without peers leads itself.
void ObservedStore::on_start(const core::Recovered<Protocol>& recovered, const Ready& ready) {
  for (const Record& record : recovered.snapshot) on_durable(record);
  for (const core::Write<Protocol>& write : recovered.log) {
    for (const Record& record : write.records) on_durable(record);
  }
  events_.add(wall_, "starts", {.kind = "start"});
  if (!ready.peers || ready.peers->empty()) leader_ = config_.self;
}

void ObservedStore::on_durable(const Record& record) {
  const Entry* entry = std::get_if<Entry>(&record);
  if (entry == nullptr) return;
  const auto [own, is_new] = copies_.try_emplace(entry->key);
  if (!is_new && entry->version < own->second.version) return;
  if (!is_new) fingerprint_ ^= fingerprint_of(own->second);
  own->second = {entry->key, entry->version, {}};
  if (entry->value) own->second.value.emplace();
  fingerprint_ ^= fingerprint_of(own->second);
}

void ObservedStore::on_receive(core::NodeId from, const Message& message) {
  Peer& peer = peers_[from];
  peer.heard_at = now_;
  const auto has = [&](const std::string& key, const Version& version) {
    Version& known = peer.versions[key];
    known = std::max(known, version);
  };
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) {
    peer.heartbeat = *heartbeat;
  } else if (const auto* replicate = std::get_if<Replicate>(&message)) {
    has(replicate->entry.key, replicate->entry.version);
    if (!heartbeat_) leader_ = from;  // without heartbeats, only a write shows who leads
  } else if (const auto* compare = std::get_if<Compare>(&message)) {
    for (const auto& [key, version] : compare->versions) has(key, version);
  } else if (const auto* ack = std::get_if<Has>(&message); ack && keys_.contains(ack->number)) {
    has(keys_.at(ack->number), ack->version);
  }
}

void ObservedStore::on_send(const Message& message) {
  if (const auto* replicate = std::get_if<Replicate>(&message)) {
    keys_[replicate->number] = replicate->entry.key;
    if (keys_.size() > config_.max_waiting) keys_.erase(keys_.begin());
    if (!heartbeat_) leader_ = config_.self;
  }
  if (const auto* stand = std::get_if<Stand>(&message)) {
    asked_for_votes_at_ = now_;
    note_election(stand->epoch);
  }
  const auto* heartbeat = std::get_if<Heartbeat>(&message);
  if (heartbeat == nullptr) return;
  note_reachability();
  if (heartbeat->leader != leader() && heartbeat->leader != core::NodeId{}) {
    net::log_info(leadership_line(*heartbeat));
  }
  note_leader(*heartbeat);
  heartbeat_ = *heartbeat;
  leader_ = heartbeat->leader;
}

std::string ObservedStore::leadership_line(const Heartbeat& own) const {
  const std::string follows = "follows node " + std::to_string(own.leader.value);
  return "epoch " + std::to_string(own.epoch) + "  " +
         (own.leader == config_.self ? "leads" : follows);
}

/// A stage names the node that it expects to lead, even before that node's election. The event
/// waits until that node no longer denies leading, or it would precede its cause.
void ObservedStore::note_leader(const Heartbeat& own) {
  if (own.leader == noted_leader_) return;
  if (own.leader != config_.self && denies_leading(own.leader)) return;
  noted_leader_ = own.leader;
  if (own.leader == core::NodeId{}) return;
  page::EventFacts facts{.kind = "follow", .peer = own.leader, .term = own.epoch};
  if (own.leader == config_.self) facts = {.kind = "leader", .term = own.epoch};
  events_.add(wall_, leadership_line(own), facts);
}

void ObservedStore::note_election(Epoch epoch) {
  if (epoch <= election_) return;
  election_ = epoch;
  note_reachability();
  events_.add(wall_, "epoch " + std::to_string(epoch) + "  starts an election",
              {.kind = "election", .term = epoch});
}

void ObservedStore::note_reachability() {
  for (auto& [node, peer] : peers_) {
    if (peer.was_reachable == is_reachable(node)) continue;
    peer.was_reachable = is_reachable(node);
    const char* kind = peer.was_reachable ? "reachable" : "unreachable";
    events_.add(wall_, "node " + std::to_string(node.value) + " is " + kind, {kind, node});
  }
}

bool ObservedStore::is_reachable(core::NodeId node) const {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return node == config_.self;
  return now_ - peer->second.heard_at < std::chrono::milliseconds(config_.silence_ms);
}

/// A node that names no leader and requests no votes may be a follower or a stuck candidate.
std::optional<Role> ObservedStore::role() const {
  if (leader_ == config_.self) return Role::leader;
  const auto silence = std::chrono::milliseconds(config_.silence_ms);
  if (asked_for_votes_at_ && now_ - *asked_for_votes_at_ < silence && epoch() <= election_) {
    return Role::candidate;
  }
  return leader_ == core::NodeId{} ? std::nullopt : std::optional(Role::follower);
}

std::optional<Epoch> ObservedStore::epoch() const {
  return heartbeat_ ? std::optional(heartbeat_->epoch) : std::nullopt;
}

/// Without heartbeats, silence shows nothing.
std::optional<bool> ObservedStore::hears(core::NodeId node) const {
  if (!heartbeat_ && node != config_.self) return std::nullopt;
  return is_reachable(node);
}

/// The stages' heartbeats always claim a majority, so the peers are counted as well.
std::optional<bool> ObservedStore::hears_majority() const {
  if (!heartbeat_) return std::nullopt;
  const auto reachable = std::ranges::count_if(
      config_.members, [&](const core::Peer& member) { return is_reachable(member.id); });
  return heartbeat_->hears_majority && 2 * reachable > std::ssize(config_.members);
}

NotReady ObservedStore::not_ready() const {
  if (!heartbeat_) return {};
  Heartbeat own = *heartbeat_;
  own.hears_majority = hears_majority() == true;
  return why_not_ready(own, true);
}

bool ObservedStore::denies_leading(core::NodeId node) const {
  const auto peer = peers_.find(node);
  return peer != peers_.end() && peer->second.heartbeat && peer->second.heartbeat->leader != node;
}

/// The stages' heartbeats carry 0 instead of a fingerprint.
std::optional<bool> ObservedStore::has_same_copies(core::NodeId node) const {
  if (node == config_.self) return true;
  const auto peer = peers_.find(node);
  if (peer == peers_.end() || !peer->second.heartbeat || !heartbeat_) return std::nullopt;
  const std::uint64_t theirs = peer->second.heartbeat->copies;
  if (theirs == 0 && heartbeat_->copies == 0) return std::nullopt;
  return theirs == heartbeat_->copies;
}

std::optional<Version> ObservedStore::version_at(core::NodeId node, const std::string& key) const {
  const auto peer = peers_.find(node);
  if (peer == peers_.end() || !is_reachable(node)) return std::nullopt;
  const auto own = copies_.find(key);
  if (own != copies_.end() && has_same_copies(node) == true) return own->second.version;
  const auto known = peer->second.versions.find(key);
  return known == peer->second.versions.end() ? std::nullopt : std::optional(known->second);
}

}  // namespace store
