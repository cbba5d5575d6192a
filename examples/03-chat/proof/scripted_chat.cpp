#include "scripted_chat.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include "commands.hpp"
#include "messages_wire.hpp"
#include "sim/text.hpp"

namespace chat {

namespace {

constexpr std::uint32_t tick_ms = 10;
constexpr std::uint64_t max_steps = 50'000;

}  // namespace

ScriptedChat::ScriptedChat(const Options& options, sim::Transcript* transcript)
    : CheckedCluster(options, {.max_steps = max_steps, .max_string = 60}, transcript),
      options_(options) {
  promises_.allow_data_loss(false);
  for (std::uint32_t node = 1; node <= 1 + options.servers; ++node) start({node});
}

// ---- Running the nodes --------------------------------------------------------------------------

core::DiskId ScriptedChat::disk_of(core::NodeId node) const {
  return {node.value + (hosts_.at(node.value).lost_disks << 20)};
}

void ScriptedChat::step(core::NodeId node, const Input& input) {
  const ScriptedNode& host = hosts_.at(node.value);
  if (is_over() || !host.core) return;
  if (options_.enforces_limits != 0) {
    expect(steps_ + 1 < max_steps, Rule::bounded_resources, label(node) + " never came to rest");
  }
  const Ready ready = checked_step(node.value, {time_, {}}, input);
  for (const auto& write : ready.writes) {
    if (write.kind == core::WriteKind::commit) ++snapshots_;
  }
  for (const auto& sent : ready.messages) {
    in_flight_.push_back({node.value, sent.to.value, sent.message});
  }
  outputs_.each(sim::OutputKind::reply, ready.replies, [&](const auto& reply) { on_reply(reply); });
  outputs_.each(sim::OutputKind::push, ready.pushes,
                [&](const auto& push, core::SessionId) { on_push(push); });
  for (const core::SessionId session : ready.closes) on_close(node, session);
  const core::Violation broken = host.core->check_invariants(true);
  if (broken && !is_over()) fail({"invariants", label(node) + ": " + *broken});
}

void ScriptedChat::on_reply(const core::Reply<Protocol>& reply) {
  const auto name = names_.find(reply.session);
  if (name == names_.end()) return;
  pending_.erase(reply.request);
  if (reply.request.value == requests_) response_ = reply.result;
  if (const auto* joined = std::get_if<Joined>(&reply.result)) {
    logs_[{name->second, joined->room}] = joined->log;
  } else if (const auto* said = std::get_if<Said>(&reply.result)) {
    acknowledged_[said->room] = std::max(acknowledged_[said->room], said->number);
  } else if (const auto* refused = std::get_if<Refused>(&reply.result)) {
    if (expected_ == refused->reason || closable_.contains(reply.session)) return;
    promises_.report(Violation{Rule::truthful_responses,
                               label(name->second, reply.session) + " was rejected in " +
                                   refused->room + " with " + sim::to_text(refused->reason),
                               {.rejected = outputs_.current(), .key = refused->room}});
  }
}

void ScriptedChat::on_close(core::NodeId node, core::SessionId session) {
  const auto name = names_.extract(session);
  if (name.empty()) return;
  closing_.emplace_back(node, session);
  if (closable_.contains(session)) return;
  promises_.report(Violation{Rule::fan_out, label(name.mapped(), session) +
                                                " was disconnected although nothing had failed"});
}

void ScriptedChat::on_push(const core::Push<Protocol>& push) {
  const auto* presence = std::get_if<Presence>(&push.event);
  if (presence == nullptr) return;
  ++user_lists_;
  if (!is_presence_steady_) return;
  promises_.report(Violation{Rule::presence,
                             "the user list of " + presence->room + " changed to " +
                                 label(*presence) + " although nobody had left",
                             {.rejected = outputs_.current(), .key = presence->room}});
}

/// False if nothing is left to do at this time.
bool ScriptedChat::deliver_one() {
  if (!closing_.empty()) {
    const auto [node, session] = closing_.front();
    closing_.pop_front();
    step(node, core::Closed{session});
    return true;
  }
  for (auto& [node, host] : hosts_) {
    if (are_disks_paused_ || host.unsynced.empty()) continue;
    const core::Persisted persisted = host.sync_one();
    const auto is_bulk = [](const auto& one) { return one.lane == core::Lane::bulk; };
    const bool is_covered = is_bulk(persisted) && std::ranges::any_of(host.unsynced, is_bulk);
    if (!is_covered) step({node}, persisted);  // it is cumulative
    return true;
  }
  if (in_flight_.empty()) return false;
  const Packet packet = std::move(in_flight_.front());
  in_flight_.pop_front();
  if (partitioned_ != packet.from && partitioned_ != packet.to && hosts_.contains(packet.to)) {
    const core::Badge badge{disk_of({packet.from}), {}};
    step({packet.to}, core::Receive<Protocol>{{packet.from}, packet.message, badge});
  }
  return true;
}

void ScriptedChat::run() {
  while (!is_over() && deliver_one()) {
  }
}

void ScriptedChat::wait(std::uint32_t ms) {
  for (std::uint32_t waited = 0; waited < ms && !is_over(); waited += tick_ms) {
    time_ += std::chrono::milliseconds(tick_ms);
    for (const auto& [node, host] : hosts_) {
      if (host.is_due(time_)) step({node}, core::Timeout{});
    }
    run();
  }
}

std::uint32_t ScriptedChat::wait_for_heartbeat(core::NodeId server) {
  const auto is_heartbeat = [&](const Packet& packet) {
    return packet.from == server.value && std::holds_alternative<Report>(packet.message);
  };
  const std::size_t before = sent_.size();
  std::uint32_t ms = 0;
  while (ms < options_.report_ms &&
         std::ranges::none_of(std::span(sent_).subspan(before), is_heartbeat)) {
    wait(tick_ms);
    ms += tick_ms;
  }
  return ms;
}

void ScriptedChat::settle(std::uint32_t ms) {
  wait(ms);
  if (is_over()) return;
  promises_.check_settled();
}

// ---- Resources ----------------------------------------------------------------------------------

std::vector<Letter> ScriptedChat::take_traffic() {
  std::vector<Letter> letters;
  for (; taken_ < sent_.size(); ++taken_) letters.push_back(sent_[taken_].message);
  return letters;
}

std::uint64_t ScriptedChat::messages_on_disk() const {
  const auto is_message = [](const Record& one) { return std::holds_alternative<Message>(one); };
  const core::Recovered<Protocol>& disk = hosts_.at(broker.value).disk.contents;
  auto messages = std::ranges::count_if(disk.snapshot, is_message);
  for (const auto& write : disk.log) messages += std::ranges::count_if(write.records, is_message);
  return static_cast<std::uint64_t>(messages);
}

void ScriptedChat::expect(bool holds, Rule rule, const std::string& otherwise) {
  if (!holds && !is_over()) promises_.report(Violation{rule, otherwise, {.observed = otherwise}});
}

void ScriptedChat::expect_at_most(std::uint64_t count, std::uint64_t limit,
                                  const std::string& what) {
  expect(count <= limit, Rule::bounded_resources,
         std::to_string(count) + " " + what + ", but the limit is " + std::to_string(limit));
}

// ---- Clients ------------------------------------------------------------------------------------

ScriptedChat::Member ScriptedChat::connect(const std::string& name, core::NodeId node) {
  names_[{++sessions_}] = name;
  return {{sessions_}, node, name};
}

ScriptedChat::Member ScriptedChat::enter(const std::string& name, core::NodeId node,
                                         std::optional<Number> after) {
  Member member = connect(name, node);
  join(member, darkroom, after);
  return member;
}

void ScriptedChat::join(const Member& member, const std::string& room,
                        std::optional<Number> after) {
  const auto known = logs_.find({member.name, room});
  const auto log = after && known != logs_.end() ? std::optional(known->second) : std::nullopt;
  request(member, Join{room, member.name, log, after});
}

Say ScriptedChat::draft(const std::string& room) {
  const std::string number = std::to_string(++drafts_);
  return {room, "m" + number, acknowledged_[room], "photo " + number};
}

void ScriptedChat::post(const Member& member, int count, const std::string& room) {
  for (; count > 0; --count) request(member, draft(room));
}

void ScriptedChat::send(const Member& member, const Command& command) {
  response_.reset();
  if (!names_.contains(member.session)) return;
  pending_[{++requests_}] = member.session;
  step(member.node, core::Request<Protocol>{member.session, {requests_}, command});
  run();
}

void ScriptedChat::request(const Member& member, const Command& command) {
  const bool was_open = is_open(member);
  send(member, command);
  if (!was_open) return;
  for (std::uint32_t ms = 0; ms < response_ms && !response_; ms += tick_ms) wait(tick_ms);
}

void ScriptedChat::expect_rejection(const Member& member, const Command& command, Refusal reason) {
  expected_ = reason;
  request(member, command);
  expected_.reset();
  if (is_over() || response_ == Result(refuse(command, reason))) return;
  promises_.report(Violation{
      Rule::limits, label(member.name, member.session) + " sent " + sim::to_text(command, 20) +
                        " and was not rejected with " + sim::to_text(reason)});
}

void ScriptedChat::expect_no_pending_requests() {
  for (const auto& [request, session] : pending_) {
    if (is_over() || !names_.contains(session)) continue;
    promises_.report(
        Violation{Rule::limits,
                  "a request from " + label(names_.at(session), session) + " did not time out",
                  {.is_overdue = true}});
  }
}

void ScriptedChat::close(const Member& member) {
  if (names_.erase(member.session) > 0) step(member.node, core::Closed{member.session});
  run();
}

void ScriptedChat::set_slow(const Member& member, bool is_slow) {
  if (!names_.contains(member.session)) return;
  step(member.node, core::Backlog{member.session, is_slow ? 100'000U : 0U, is_slow});
  run();
}

// ---- Faults -------------------------------------------------------------------------------------

void ScriptedChat::resume_disks() {
  are_disks_paused_ = false;
  run();
}

void ScriptedChat::finish_writes(core::Lane lane, std::size_t count) {
  if (const auto persisted = hosts_.at(broker.value).sync(lane, count)) step(broker, *persisted);
  run();
}

void ScriptedChat::crash(core::NodeId node) {
  if (is_over()) return;
  note(label(node) + " lost power", sim::Moment::Kind::crash, node.value);
  hosts_.at(node.value).crash();
  promises_.on_crash(node);
  narrator_.on_crash(node);
}

void ScriptedChat::start(core::NodeId node) {
  if (is_over()) return;
  ScriptedNode& host = hosts_[node.value];
  const std::uint64_t seed = 10 * (host.disk.starts + 1) + node.value;
  step(node, host.start(Workload::config(options_, node), seed, disk_of(node)));
  run();
}

void ScriptedChat::restart_all() {
  for (const auto& [node, host] : hosts_) crash({node});
  are_disks_paused_ = false;
  for (const auto& [node, host] : hosts_) start({node});
}

void ScriptedChat::restart_with_empty_disk(core::NodeId node) {
  crash(node);
  note("the disk of " + label(node) + " was replaced");
  ScriptedNode& host = hosts_.at(node.value);
  host.disk = {};
  ++host.lost_disks;
  start(node);
}

void ScriptedChat::restart_broker_with(const std::vector<Record>& records) {
  crash(broker);
  note("the broker's disk was given older records");
  ScriptedNode& host = hosts_.at(broker.value);
  const core::WriteSeq next{host.disk.contents.last_control.value + 1};
  host.disk.persist({core::Lane::control, next, core::WriteKind::log, {}, records});
  start(broker);
}

void ScriptedChat::restore() {
  crash(broker);
  note("the broker's disk was restored from a backup");
  hosts_.at(broker.value).disk.contents = backup_;
  promises_.allow_data_loss(true);
  start(broker);
  promises_.allow_data_loss(false);
}

void ScriptedChat::partition(core::NodeId node) {
  note("a partition separated " + label(node) + " from the other nodes");
  partitioned_ = node.value;
}

void ScriptedChat::heal() {
  note("the partition healed");
  partitioned_.reset();
}

void ScriptedChat::deliver_duplicates(core::NodeId node) {
  note("duplicates of all earlier messages to " + label(node) + " arrived, newest first");
  in_flight_.assign(sent_.rbegin(), sent_.rend());
  std::erase_if(in_flight_, [&](const Packet& packet) { return packet.to != node.value; });
  run();
}

void ScriptedChat::set_disk_full(bool is_full) {
  note(is_full ? "the broker's disk filled up" : "the broker's disk had free space again");
  step(broker, core::Room{!is_full});
}

}  // namespace chat
