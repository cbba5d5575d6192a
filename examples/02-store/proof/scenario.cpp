#include "scenario.hpp"

#include <algorithm>
#include <cstddef>

#include "sim/rule_text.hpp"
#include "sim/sentences.hpp"

namespace store {

namespace {

/// Stops at the first case that fails.
sim::ScriptedRun play_topic(const Topic& topic, sim::Transcript* transcript) {
  sim::ScriptedRun all;
  for (const Topic::Case& one : topic.cases) {
    Scenario scenario(one.nodes, topic.has_operator, transcript);
    // This separates the cases in a replay. It is not an event, because the case may end earlier.
    if (transcript != nullptr) transcript->line({}, "script", "tests", std::string(one.about));
    scenario.report_as(topic.checker);
    one.play(scenario);
    sim::ScriptedRun run = scenario.result();
    run.result.events += all.result.events;
    run.result.hash = core::Digest().add(all.result.hash).add(run.result.hash).value();
    all = run;
    if (run.result.noted.empty()) continue;
    sim::Finding& first = all.result.noted.front();
    if (first.evidence.rule == documented_behavior) {
      first = {std::string(topic.checker), first.what};
      const sim::RuleText rule{one.about, topic.requirement, topic.page, topic.section};
      sim::cite_rule({&rule, 1}, rule.name, all.account);
    }
    break;
  }
  return all;
}

}  // namespace

// ---- Steps --------------------------------------------------------------------------------------

Scenario::Scenario(std::uint32_t nodes, bool has_operator, sim::Transcript* transcript)
    : ScriptedCluster(nodes, has_operator, transcript) {
  config().heartbeat_ms = heartbeat.count();
  config().silence_ms = silence.count();
  config().steady_ms = steady.count();
  config().request_timeout_ms = request_timeout.count();
}

void Scenario::launch() {
  start_all();
  fire_timers();
  wait(steady + failover);
  mark();
}

void Scenario::boot(Id node) {
  start(node);
  fire_timers();
}

void Scenario::restart_all(bool new_cluster) {
  crash_all();
  config().new_cluster = new_cluster;
  launch();
}

void Scenario::set_peers(std::uint32_t nodes) {
  note("the length of --peers became " + std::to_string(nodes));
  Options options;
  options.nodes = nodes;
  config().members = Workload::config(options, {1}).members;
}

void Scenario::lose(const std::string& what, const std::function<bool(const Packet&)>& is_lost) {
  use_network("the network began to lose only " + what,
              [is_lost](const Packet& packet) { return is_lost(packet) ? 0 : 1; });
}

// ---- Observations -------------------------------------------------------------------------------

void Scenario::mark() {
  marked_packets_ = sent_.size();
  marked_writes_ = history().writes.size();
}

std::vector<Scenario::Packet> Scenario::packets() const {
  return {sent_.begin() + static_cast<std::ptrdiff_t>(marked_packets_), sent_.end()};
}

sim::OutputId Scenario::find_packet(const std::function<bool(const Packet&)>& matches) const {
  for (std::size_t index = marked_packets_; index < sent_.size(); ++index) {
    if (matches(sent_[index])) return sim::output_id(sim::OutputKind::message, index);
  }
  return {};
}

std::vector<core::Write<Protocol>> Scenario::writes() const {
  const std::vector<core::Write<Protocol>>& all = history().writes;
  return {all.begin() + static_cast<std::ptrdiff_t>(marked_writes_), all.end()};
}

Heartbeat Scenario::heartbeat_of(Id node) const {
  const auto last = std::ranges::find_if(sent_.rbegin(), sent_.rend(), [&](const Packet& packet) {
    return packet.from == node && is<Heartbeat>(packet);
  });
  return last == sent_.rend() ? Heartbeat{} : std::get<Heartbeat>(last->message);
}

// ---- Expectations -------------------------------------------------------------------------------

void Scenario::fail_expectation(const std::string& what, sim::Evidence evidence) {
  evidence.rule = documented_behavior;
  fail({std::string(checker_), what, {}, std::move(evidence)});
}

void Scenario::expect(const std::string& what, const std::string& actual,
                      const std::string& expected, sim::OutputId rejected) {
  if (actual == expected) return;
  fail_expectation(what + " should be " + expected + ", but is " + actual,
                   {.rejected = rejected, .observed = what + " is " + actual});
}

void Scenario::expect(const std::string& what, std::uint64_t actual, std::uint64_t expected) {
  expect(what, std::to_string(actual), std::to_string(expected));
}

void Scenario::expect_reply(Ticket ticket, const std::string& expected) {
  const auto& [command, result] = history().requests[ticket];
  const std::string request = "the " + label(query_of(command));
  const std::string quoted = '"' + expected + '"';
  if (result) {
    expect("the result of " + request, '"' + outcome_label(*result) + '"', quoted,
           narrator_.reply_to({ticket + 1}));
  } else if (expected != "pending") {
    fail_expectation(request + " got no reply; it should get " + quoted,
                     narrator_.missing_reply(query_of(command).key));
  }
}

void Scenario::ask(Id node, const Command& command, const std::string& expected) {
  expect_reply(request(node, command), expected);
}

void Scenario::expect_leader(Id leader) {
  Heartbeat newest;
  for (const auto& [node, host] : hosts_) {
    const Heartbeat last = heartbeat_of(node);
    if (host.core && last.leader.value == node && last.epoch > newest.epoch) newest = last;
  }
  expect_leaders(
      newest.leader.value == 0 ? std::vector<core::NodeId>{} : std::vector{newest.leader},
      label(core::NodeId{leader}));
}

void Scenario::expect_leaders(const std::vector<core::NodeId>& leaders, const std::string& expected,
                              sim::OutputId rejected) {
  const std::string actual = sim::node_list(leaders);
  if (actual == expected) return;
  const std::string observed =
      actual + (leaders.size() > 1 ? " act as leaders" : " acts as the leader");
  fail_expectation(observed + ", but " + expected + " should lead",
                   {.rejected = rejected, .observed = observed});
}

void Scenario::expect_disk(Id node, const std::string& expected) {
  expect("the reported state of " + label(core::NodeId{node}) + "'s disk",
         label(heartbeat_of(node).disk_fault), expected);
}

Put put_photo(const std::string& photo, Level level) { return {"alps", core::Bytes(photo), level}; }

std::vector<sim::Script> scripts_of(const std::vector<Topic>& topics) {
  std::vector<sim::Script> scripts;
  for (const Topic& topic : topics) {
    const auto play = [topic](sim::Transcript* transcript) {
      return play_topic(topic, transcript);
    };
    scripts.push_back({topic.name, play, topic.settings});
  }
  return scripts;
}

}  // namespace store
