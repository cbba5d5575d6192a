// Nodes of the store driven by hand, for the unit tests. Messages arrive at once, and what is
// written is on the disk at once.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "messages.hpp"
#include "system.hpp"

namespace store {

using namespace std::chrono_literals;

class Bench {
 public:
  /// Nodes 1, 2, 3, ...
  explicit Bench(std::uint32_t nodes = 1) : nodes_(nodes) {
    for (std::uint32_t id = 1; id <= nodes; ++id) config_.members.push_back({core::NodeId{id}, ""});
    for (std::uint32_t id = 1; id <= nodes; ++id) start(id);
  }

  /// What this node answers; nothing while it waits for something.
  std::optional<Result> ask(const Command& command, std::uint32_t node = 1) {
    answer_.reset();
    step(node, core::Request<Protocol>{core::SessionId{1}, {++last_request_}, command});
    settle();
    return std::exchange(answer_, {});
  }

  void kill(std::uint32_t node) { at(node).core.reset(); }

  /// What was on its disk is there again.
  void start(std::uint32_t node) {
    Node& one = at(node);
    config_.self = core::NodeId{node};
    one.core.emplace(config_, std::uint64_t{node});
    core::Start<Protocol> start;
    start.incarnation = ++one.incarnation;
    start.recovered.log = one.log;
    start.recovered.last_control.value = one.log.size();
    step(node, start);
    settle();
  }

  /// No message reaches it, and none of its own arrives; or they do again.
  void cut(std::uint32_t node, bool is_cut = true) { at(node).is_cut = is_cut; }

  void pass(core::Duration time) {
    for (const core::Instant end = now_.mono + time; now_.mono < end;) {
      now_.mono += 10ms;
      now_.wall += 10ms;
      for (std::uint32_t id = 1; id <= nodes_.size(); ++id) {
        const auto due = at(id).core ? at(id).core->next_timeout() : std::nullopt;
        if (due && *due <= now_.mono) step(id, core::Timeout{});
      }
      settle();
    }
  }

 private:
  struct Node {
    std::optional<AnyStore> core;  // none: it is dead
    bool is_cut = false;
    std::uint64_t incarnation = 0;
    std::vector<core::Write<Protocol>> log;
  };

  struct Letter {
    core::NodeId from;
    core::NodeId to;
    Message message;
  };

  Node& at(std::uint32_t node) { return nodes_.at(node - 1); }

  void step(std::uint32_t node, const core::Input<Protocol>& input) {
    core::Ready<Protocol> ready;
    at(node).core->step(now_, input, ready);
    for (core::Write<Protocol>& write : ready.writes) written_.push_back({node, std::move(write)});
    for (core::Send<Protocol>& sent : ready.messages) {
      letters_.push_back({core::NodeId{node}, sent.to, std::move(sent.message)});
    }
    for (core::Reply<Protocol>& reply : ready.replies) {
      if (reply.request.value == last_request_) answer_ = std::move(reply.result);
    }
  }

  void settle() {
    while (!written_.empty() || !letters_.empty()) {
      for (auto& [node, write] : std::exchange(written_, {})) {
        const core::Persisted persisted{write.lane, write.seq};
        if (write.lane == core::Lane::control) at(node).log.push_back(std::move(write));
        step(node, persisted);
      }
      for (const Letter& letter : std::exchange(letters_, {})) deliver(letter);
    }
  }

  void deliver(const Letter& letter) {
    const Node& to = at(letter.to.value);
    if (!to.core || to.is_cut || at(letter.from.value).is_cut) return;
    step(letter.to.value, core::Receive<Protocol>{letter.from, letter.message, {}});
  }

  Config config_;
  core::Now now_{core::Instant(1s), core::UnixTime(1'700'000'000s)};
  std::vector<Node> nodes_;
  std::vector<std::pair<std::uint32_t, core::Write<Protocol>>> written_;
  std::vector<Letter> letters_;
  std::uint64_t last_request_ = 0;
  std::optional<Result> answer_;
};

inline Put put(const std::string& key, const std::string& value, Level level = Level::quorum) {
  return {key, core::Bytes(value), level};
}

/// The value that was found; "" when there is none.
inline std::string value_in(const std::optional<Result>& result) {
  const Found* found = result ? std::get_if<Found>(&*result) : nullptr;
  return found == nullptr ? "" : std::string(found->value.view());
}

inline bool is_written(const std::optional<Result>& result) {
  return result && std::holds_alternative<Written>(*result);
}

inline bool is_missing(const std::optional<Result>& result) {
  return result && std::holds_alternative<Missing>(*result);
}

}  // namespace store
