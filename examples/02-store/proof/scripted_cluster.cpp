#include "scripted_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "messages_wire.hpp"
#include "sim/sentences.hpp"

namespace store {

namespace {

constexpr sim::ScriptSettings script_settings = {
    .max_steps = 10'000, .max_string = 40, .continues_after_violation = true};

Options scripted_options(std::uint32_t nodes, bool has_operator) {
  Options options;
  options.nodes = nodes;
  options.heartbeat_ms = 100;
  options.silence_ms = 300;
  options.steady_ms = 500;
  options.snapshot_bytes = UINT32_MAX;
  options.new_cluster = has_operator ? 1 : 0;
  return options;
}

int deliver_once(const ScriptedCluster::Packet&) { return 1; }

}  // namespace

ScriptedCluster::ScriptedCluster(std::uint32_t nodes, bool has_operator,
                                 sim::Transcript* transcript)
    : CheckedCluster(scripted_options(nodes, has_operator), script_settings, transcript),
      options_(scripted_options(nodes, has_operator)),
      config_(Workload::config(options_, {1})),
      network_(deliver_once) {}

// ---- Running the nodes --------------------------------------------------------------------------

void ScriptedCluster::step(Id node, core::Input<Protocol> input) {
  ScriptedNode& host = hosts_[node];
  if (!host.core || is_over() || !host.door.admits<Protocol>(input)) return;
  const core::Now now{time_, core::UnixTime(time_.time_since_epoch())};
  const core::Ready<Protocol> ready = checked_step(node, now, input);
  host.door.hear(ready);
  carry_out(node, ready);
}

void ScriptedCluster::carry_out(Id node, const core::Ready<Protocol>& ready) {
  ScriptedNode& host = hosts_[node];
  for (const auto& write : ready.writes) {
    history_.writes.push_back(write);
    if (!host.is_stalled) complete_writes(node, write.lane, 1);
  }
  for (const auto& sent : ready.messages) {
    const Packet packet{node, sent.to.value, sent.message};
    if (packet.to == node || !hosts_.contains(packet.to)) continue;
    for (int times = network_(packet); times > 0; --times) {
      pending_.emplace_back(packet.to, arrival(packet));
    }
  }
  for (const auto& reply : ready.replies) {
    newest_seen_ = std::max(newest_seen_, version_in(reply.result).value_or(Version{}));
    const auto ticket = static_cast<Ticket>(reply.session.value - 1);
    if (ticket < history_.requests.size()) history_.requests[ticket].second = reply.result;
  }
}

void ScriptedCluster::complete_writes(Id node, core::Lane lane, std::size_t writes) {
  if (const auto persisted = hosts_[node].sync(lane, writes))
    pending_.emplace_back(node, *persisted);
}

core::Receive<Protocol> ScriptedCluster::arrival(const Packet& packet) const {
  core::Receive<Protocol> received{{packet.from}, packet.message, {}};
  const ScriptedNode& sender = hosts_.at(packet.from);
  if (options_.new_cluster != 0)
    received.badge = core::Badge{sender.disk_id, sender.door.cluster()};
  return received;
}

void ScriptedCluster::settle() {
  while (!pending_.empty()) {
    auto [node, input] = std::move(pending_.front());
    pending_.pop_front();
    step(node, std::move(input));
  }
}

// ---- Steps of a script --------------------------------------------------------------------------

void ScriptedCluster::use_network(const std::string& description, Network network) {
  note(description);
  network_ = std::move(network);
}

void ScriptedCluster::isolate(const std::set<Id>& nodes) {
  std::vector<core::NodeId> ids;
  ids.reserve(nodes.size());
  for (const Id node : nodes) ids.push_back({node});
  use_network("a partition separated " + sim::node_list(ids) + " from the rest",
              [nodes](const Packet& packet) {
                return nodes.contains(packet.from) == nodes.contains(packet.to) ? 1 : 0;
              });
}

void ScriptedCluster::heal() { use_network("the network healed", deliver_once); }

void ScriptedCluster::deliver(const std::vector<Packet>& packets) {
  for (const Packet& packet : packets) step(packet.to, arrival(packet));
  settle();
}

void ScriptedCluster::wait(std::chrono::milliseconds time) {
  constexpr std::chrono::milliseconds tick(10);
  for (const core::Instant end = time_ + time; time_ < end;) {
    time_ += tick;
    fire_timers();
  }
}

void ScriptedCluster::fire_timers() {
  for (const auto& [node, host] : hosts_) {
    if (host.is_due(time_)) step(node, core::Timeout{});
  }
  settle();
}

ScriptedCluster::Ticket ScriptedCluster::request(Id node, const Command& command) {
  const Ticket ticket = history_.requests.size();
  history_.requests.emplace_back(command, std::nullopt);
  step(node, core::Request<Protocol>{{ticket + 1}, {1}, command});
  settle();
  return ticket;
}

void ScriptedCluster::stall_disk(Id node) {
  note(label(core::NodeId{node}) + "'s disk stalled");
  hosts_[node].is_stalled = true;
}

void ScriptedCluster::sync(Id node, core::Lane lane, std::size_t writes) {
  complete_writes(node, lane, writes);
  settle();
}

void ScriptedCluster::resume_disk(Id node) {
  note(label(core::NodeId{node}) + "'s disk resumed");
  hosts_[node].is_stalled = false;
  complete_writes(node, core::Lane::control, SIZE_MAX);
  sync(node, core::Lane::bulk);
}

void ScriptedCluster::set_disk_full(Id node, bool is_full) {
  note(label(core::NodeId{node}) + (is_full ? "'s disk became full" : "'s disk had space again"));
  step(node, core::Room{!is_full});
  settle();
}

void ScriptedCluster::crash(Id node) {
  note(label(core::NodeId{node}) + " crashed", sim::Moment::Kind::crash, node);
  hosts_[node].crash();
  hosts_[node].door = {};
  hosts_[node].is_stalled = false;
}

void ScriptedCluster::start(Id node) {
  ScriptedNode& host = hosts_[node];
  config_.self = {node};
  core::Start<Protocol> input = host.start(config_, ++starts_);
  if (input.incarnation == 1) host.disk_id = {starts_};
  if (options_.new_cluster != 0) input.disk = host.disk_id;
  step(node, std::move(input));
  settle();
}

void ScriptedCluster::start_all() {
  for (const core::Peer& member : config_.members) {
    if (!hosts_[member.id.value].core) start(member.id.value);
  }
}

void ScriptedCluster::crash_all() {
  for (const auto& [node, host] : hosts_) {
    if (host.core) crash(node);
  }
}

void ScriptedCluster::back_up(Id node) {
  note(label(core::NodeId{node}) + "'s disk was backed up");
  hosts_[node].backup = {hosts_[node].disk, hosts_[node].disk_id};
}

void ScriptedCluster::restore(Id node) {
  note(label(core::NodeId{node}) + " was restored from its backup");
  std::tie(hosts_[node].disk, hosts_[node].disk_id) = hosts_[node].backup;
}

void ScriptedCluster::erase_disk(Id node) {
  note(label(core::NodeId{node}) + "'s disk was replaced with an empty one");
  hosts_[node].disk = {};
  hosts_[node].disk_id = {};
}

void ScriptedCluster::converge(const std::vector<core::NodeId>& nodes) {
  promises_.on_heal(nodes);
  const core::Instant deadline = time_ + std::chrono::seconds(10);
  while (promises_.unserved() && time_ < deadline) wait(std::chrono::milliseconds(500));
  if (is_over()) return;
  promises_.on_overdue();
  keep_first_account();
}

}  // namespace store
