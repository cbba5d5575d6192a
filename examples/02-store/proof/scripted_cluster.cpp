#include "scripted_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "messages_wire.hpp"
#include "sim/sentences.hpp"
#include "sim/text.hpp"
#include "wire/contract.hpp"

namespace store {

namespace {

Options scripted_options(std::uint32_t nodes) {
  Options options;
  options.nodes = nodes;
  options.heartbeat_ms = 100;
  options.silence_ms = 300;
  options.steady_ms = 500;
  options.snapshot_bytes = UINT32_MAX;
  return options;
}

int deliver_once(const ScriptedCluster::Packet&) { return 1; }

}  // namespace

ScriptedCluster::ScriptedCluster(std::uint32_t nodes, sim::Transcript* transcript)
    : options_(scripted_options(nodes)),
      transcript_(transcript),
      promises_(options_),
      network_(deliver_once) {
  for (Id node = 1; node <= nodes; ++node) start(node);
}

// ---- Running the nodes --------------------------------------------------------------------------

/// Ends an endless exchange of messages, which the random seeds report.
bool ScriptedCluster::is_exhausted() const {
  constexpr std::uint64_t max_steps = 10'000;
  return steps_ >= max_steps;
}

void ScriptedCluster::trace(Id node, std::string_view does, const std::string& what) {
  hash_.add(std::uint64_t{node}).add(what);
  if (transcript_ != nullptr) transcript_->line(now_.mono, label(core::NodeId{node}), does, what);
}

void ScriptedCluster::step(Id node, const core::Input<Protocol>& input) {
  std::optional<AnyStore>& core = hosts_[node].core;
  if (!core || is_exhausted()) return;
  ++steps_;
  core::Ready<Protocol> ready;
  trace(node, "takes", sim::to_text(input));
  core->step(now_, input, ready);
  promises_.on_step({node}, input, ready);
  narrator_.on_input(now_.mono, {node}, input);
  keep_first_account();
  promises_.on_ready({node}, ready);
  narrator_.on_output(now_.mono, {node}, ready);
  keep_first_account();
  carry_out(node, ready);
}

void ScriptedCluster::carry_out(Id node, const core::Ready<Protocol>& ready) {
  Host& host = hosts_[node];
  for (const auto& write : ready.writes) {
    trace(node, "writes", sim::to_text(write));
    if (host.is_stalled) continue;
    pending_.emplace_back(node, core::Persisted{write.lane, write.seq});
    if (write.lane != core::Lane::control) continue;  // the whole log is kept instead of snapshots
    host.disk.log.push_back(write);
    host.disk.last_control = write.seq;
  }
  for (const auto& sent : ready.messages) {
    trace(node, "sends", sim::to_text(sent));
    if (sent.to.value == node || !hosts_.contains(sent.to.value)) continue;
    for (int times = network_({node, sent.to.value, sent.message}); times > 0; --times) {
      pending_.emplace_back(sent.to.value, core::Receive<Protocol>{{node}, sent.message, {}});
    }
  }
  for (const auto& reply : ready.replies) {
    trace(node, "replies", sim::to_text(reply));
    newest_seen_ = std::max(newest_seen_, version_in(reply.result).value_or(Version{}));
  }
}

void ScriptedCluster::settle() {
  while (!pending_.empty()) {
    const auto [node, input] = std::move(pending_.front());
    pending_.pop_front();
    step(node, input);
  }
}

/// The script continues after a violation, because it may break other promises too.
void ScriptedCluster::keep_first_account() {
  if (!account_ && !promises_.noted().empty()) account_ = narrator_.account(promises_.noted()[0]);
}

// ---- Steps of a script --------------------------------------------------------------------------

void ScriptedCluster::note(const std::string& sentence) {
  narrator_.note(now_.mono, sentence);
  if (transcript_ != nullptr) transcript_->line(now_.mono, "script", "says", sentence);
}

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
  for (const Packet& packet : packets) {
    step(packet.to, core::Receive<Protocol>{{packet.from}, packet.message, {}});
  }
  settle();
}

void ScriptedCluster::wait() {
  constexpr std::chrono::milliseconds tick(10);
  for (const core::Instant end = now_.mono + std::chrono::milliseconds(1'500); now_.mono < end;) {
    now_.mono += tick;
    now_.wall += tick;
    for (const auto& [node, host] : hosts_) {
      const auto due = host.core ? host.core->next_timeout() : std::nullopt;
      if (due && *due <= now_.mono) step(node, core::Timeout{});
    }
    settle();
  }
}

void ScriptedCluster::request(Id node, const Command& command) {
  step(node, core::Request<Protocol>{{++requests_}, {1}, command});
  settle();
}

void ScriptedCluster::stall_disk(Id node) {
  note(label(core::NodeId{node}) + "'s disk stalled");
  hosts_[node].is_stalled = true;
}

void ScriptedCluster::crash(Id node) {
  note(label(core::NodeId{node}) + " crashed");
  hosts_[node].core.reset();
  hosts_[node].is_stalled = false;
}

void ScriptedCluster::start(Id node) {
  Host& host = hosts_[node];
  host.core.emplace(Workload::config(options_, {node}), node);
  step(node, core::Start<Protocol>{host.disk, ++host.starts, {}});
  settle();
}

void ScriptedCluster::converge() {
  wait();
  wait();
  if (is_exhausted()) return;
  std::vector<core::NodeId> all;
  all.reserve(hosts_.size());
  for (const auto& [node, host] : hosts_) all.push_back({node});
  promises_.on_heal(all);
  promises_.on_overdue();
  keep_first_account();
}

sim::ScriptedRun ScriptedCluster::result() const {
  sim::RunResult result;
  result.noted.assign(promises_.noted().begin(), promises_.noted().end());
  result.events = steps_;
  result.simulated = now_.mono.time_since_epoch();
  result.hash = hash_.value();
  result.tallies = promises_.tallies();
  return {result, account_.value_or(sim::Account{})};
}

}  // namespace store
