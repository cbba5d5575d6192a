#include "nodes.hpp"

#include <algorithm>
#include <utility>

namespace club {

namespace {

constexpr core::Duration disk_takes = 1ms;
constexpr core::Duration message_takes = 1ms;
constexpr core::Duration slow_message_takes = 300ms;

store::Store make(std::uint32_t number) {
  store::Config config;
  config.self = core::NodeId{number};
  for (std::uint32_t i = 1; i <= Nodes::count; ++i) {
    config.members.push_back({core::NodeId{i}, "store-" + std::to_string(i)});
  }
  return {config, number};
}

}  // namespace

Nodes::Nodes() : nodes_{make(1), make(2), make(3)} {
  for (std::uint32_t i = 1; i <= count; ++i) {
    step(core::NodeId{i}, core::Start<store::Protocol>{.recovered = {}, .incarnation = 1});
  }
  while (leader() == core::NodeId{}) pass(100ms);
  pass(1s);
}

core::NodeId Nodes::leader() const {
  for (const store::Store& node : nodes_) {
    const core::NodeId self = node.config().self;
    if (node.role() == store::Role::leader && !stopped_.contains(self)) return self;
  }
  return {};
}

void Nodes::stop(core::NodeId node) {
  stopped_.insert(node);
  std::erase_if(events_, [&](const auto& event) { return event.second.node == node; });
}

void Nodes::pass(core::Duration time) {
  const core::Instant end = now_ + time;
  while (step_until(end)) {
  }
}

std::optional<store::Result> Nodes::ask(core::NodeId node, const store::Command& command,
                                        core::Duration patience) {
  return answer_to(send(node, command), patience);
}

core::RequestId Nodes::send(core::NodeId node, const store::Command& command) {
  const core::RequestId request{++last_request_};
  step(node, core::Request<store::Protocol>{core::SessionId{1}, request, command});
  return request;
}

std::optional<store::Result> Nodes::answer_to(core::RequestId request, core::Duration patience) {
  const core::Instant end = now_ + patience;
  while (!answers_.contains(request) && step_until(end)) {
  }
  const auto answer = answers_.find(request);
  return answer == answers_.end() ? std::nullopt : std::optional(answer->second);
}

/// Lets the next thing happen. When nothing does before `end`, it is `end`, and false.
bool Nodes::step_until(core::Instant end) {
  core::Instant next = events_.empty() ? end : std::min(end, events_.begin()->first);
  core::NodeId due;
  for (const store::Store& node : nodes_) {
    const auto timeout = node.next_timeout();
    if (!timeout || *timeout >= next || stopped_.contains(node.config().self)) continue;
    next = *timeout;
    due = node.config().self;
  }
  now_ = std::max(now_, next);
  if (due != core::NodeId{}) {
    step(due, core::Timeout{});
    return true;
  }
  if (events_.empty() || events_.begin()->first > end) return false;
  const Event event = std::move(events_.extract(events_.begin()).mapped());
  step(event.node, event.input);
  return true;
}

void Nodes::step(core::NodeId id, const store::Input& input) {
  if (stopped_.contains(id)) return;
  store::Ready ready;
  node(id).step({now_, {}}, input, ready);
  for (const auto& write : ready.writes) {
    events_.emplace(now_ + disk_takes, Event{id, core::Persisted{write.lane, write.seq}});
  }
  for (const auto& [to, lane, message] : ready.messages) {
    if (!passes(id, to)) continue;
    const bool is_slow = id == slow_ || to == slow_;
    events_.emplace(now_ + (is_slow ? slow_message_takes : message_takes),
                    Event{to, core::Receive<store::Protocol>{id, message}});
  }
  for (const auto& reply : ready.replies) answers_[reply.request] = reply.result;
}

bool Nodes::passes(core::NodeId from, core::NodeId to) const {
  return !cut_off_.contains(from) && !cut_off_.contains(to) && !stopped_.contains(to);
}

}  // namespace club
