// Nodes of the store driven by hand, for the unit tests. Messages arrive at once, and a write is
// durable at once unless its disk is stalled. Requests, replies and faults become the test's story.
#pragma once

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "messages_wire.hpp"
#include "proof/narrator.hpp"
#include "sim/scripted_host.hpp"
#include "story.hpp"
#include "system.hpp"

namespace store {

using namespace std::chrono_literals;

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

class Bench : public exercise::Fixture {
 public:
  /// Nodes 1, 2, 3, ...
  explicit Bench(std::uint32_t nodes = 1) : Bench(nodes, {}, 1s) {
    if (nodes > 1) tell("nodes 1 to " + std::to_string(nodes) + " start");
    for (std::uint32_t id = 1; id <= nodes; ++id) boot(id);
  }

  /// What this node answers; nothing while it waits for something.
  std::optional<Result> ask(const Command& command, std::uint32_t node = 1) {
    exercise::tell_arrow("Client", id_of(node), sentence_of(command),
                         name_of(node) + " is asked to " + sentence_of(command));
    step(node, core::Request<Protocol>{core::SessionId{1}, {++last_request_}, command});
    settle();
    if (!replies_.contains(last_request_)) exercise::tell_no_reply(id_of(node));
    return reply_to(last_request_);
  }

  /// The same, but returns the request's number, for a reply that may come later.
  std::uint64_t request(const Command& command, std::uint32_t node = 1) {
    ask(command, node);
    return last_request_;
  }

  std::optional<Result> reply_to(std::uint64_t request) const {
    return replies_.contains(request) ? std::optional(replies_.at(request).first) : std::nullopt;
  }

  /// About that request's reply so far. `expected` may leave out the version: "Written".
  bool expect_reply(std::uint64_t request, const std::string& expected,
                    std::string_view advice) const {
    const std::string got = reply_text(request);
    return exercise::expect((got + ",").starts_with(expected + ","), expected, got, advice,
                            output_of(request));
  }

  /// Expects the write to be acknowledged, and returns its version.
  Version accepts(const Command& write, std::uint32_t node = 1, std::string_view advice = "") {
    const std::optional<Result> result = ask(write, node);
    const Written* written = result ? std::get_if<Written>(&*result) : nullptr;
    return expect(written != nullptr, "Written", advice) ? written->version : Version{};
  }

  void does_not_accept(const Command& write, std::uint32_t node, std::string_view advice) {
    expect(!is_written(ask(write, node)), "a rejection, or no reply", advice);
  }

  /// Returns the version that was found.
  Version finds(const Get& get, std::string_view value, std::uint32_t node = 1,
                std::string_view advice = "") {
    const std::optional<Result> result = ask(get, node);
    const Found* found = result ? std::get_if<Found>(&*result) : nullptr;
    const bool holds = found != nullptr && found->value.view() == value;
    return expect(holds, "Found " + shown(value), advice) ? found->version : Version{};
  }

  void misses(const Get& get, std::uint32_t node = 1, std::string_view advice = "") {
    expect(is_missing(ask(get, node)), "Missing", advice);
  }

  /// About the last reply.
  bool expect(bool holds, std::string_view expected, std::string_view advice) const {
    return exercise::expect(holds, expected, reply_text(last_request_), advice,
                            output_of(last_request_));
  }

  void kill(std::uint32_t node) {
    exercise::tell({{}, name_of(node) + " crashes", sim::Moment::Kind::crash, {}, id_of(node)});
    at(node).crash();
    at(node).is_stalled = false;
  }

  /// What was on its disk is there again.
  void start(std::uint32_t node) {
    exercise::tell({{}, name_of(node) + " restarts", sim::Moment::Kind::start, {}, id_of(node)});
    boot(node);
  }

  /// No message reaches it, and none of its own arrives; or they do again.
  void cut(std::uint32_t node, bool is_cut = true) {
    exercise::tell_at(id_of(node), name_of(node) + (is_cut ? " is partitioned from the others"
                                                           : " is reconnected"));
    at(node).is_cut = is_cut;
  }

  /// Its writes do not become durable until it resumes, and a crash loses them.
  void stall_disk(std::uint32_t node = 1) {
    exercise::tell_at(id_of(node),
                      "the disk of " + name_of(node) + " stalls, so nothing new becomes durable");
    at(node).is_stalled = true;
  }

  void resume_disk(std::uint32_t node = 1) {
    exercise::tell_at(id_of(node), "the disk of " + name_of(node) + " catches up");
    at(node).is_stalled = false;
    settle();
  }

  void duplicate_messages() {
    tell("from now on, every message arrives twice");
    is_duplicating_ = true;
  }

  /// Delivers a message that the test has made up. It is not part of the story.
  void inject(std::uint32_t from, std::uint32_t to, const Message& message) {
    step(to, core::Receive<Protocol>{{from}, message, {}});
    settle();
  }

  void pass(core::Duration time) {
    tell(std::to_string(time / 1ms) + " ms pass");
    for (const core::Instant end = now_.mono + time; now_.mono < end;) {
      const core::Duration tick = std::min<core::Duration>(10ms, end - now_.mono);
      now_.mono += tick;
      now_.wall += tick;
      for (std::uint32_t id = 1; id <= nodes_.size(); ++id) {
        if (at(id).is_due(now_.mono)) step(id, core::Timeout{});
      }
      settle();
    }
  }

  static std::string dotted(const Version& version) {
    return std::to_string(version.epoch) + "." + std::to_string(version.number);
  }

  /// A value in quotes, or its size if it is too long for a line.
  static std::string shown(std::string_view value) {
    if (value.size() <= 40) return exercise::in_quotes(value);
    return "a value of " + std::to_string(value.size()) + " bytes";
  }

 protected:
  struct Letter {
    core::NodeId from;
    core::NodeId to;
    Message message;
    sim::Origin origin;
  };

  /// Starts no node. `uptime` is what the monotonic clock shows.
  Bench(std::uint32_t nodes, Config config, core::Duration uptime)
      : config_(std::move(config)),
        now_{core::Instant(uptime), core::UnixTime(1'700'000'000s)},
        nodes_(nodes) {
    for (std::uint32_t id = 1; id <= nodes; ++id) config_.members.push_back({core::NodeId{id}, ""});
  }

  void boot(std::uint32_t node) {
    config_.self = core::NodeId{node};
    at(node).is_played = false;
    exercise::report().names[id_of(node)] =
        nodes_.size() == 1 ? "Node" : "Node " + std::to_string(node);
    step(node, at(node).start(config_, node));
    settle();
  }

  static void tell(const std::string& event) { exercise::tell(event); }
  static std::string id_of(std::uint32_t node) { return sim::id_of(core::NodeId{node}); }

  /// The messages that were sent to a node while it was not running.
  std::vector<Letter>& inbox_of(std::uint32_t node) { return at(node).inbox; }

 private:
  static constexpr std::size_t max_exchanged = 2'000;  // messages, at one moment

  struct Node : sim::ScriptedHost<AnyStore> {
    bool is_played = true;  // by the test, so it never runs
    bool is_cut = false;
    bool is_stalled = false;
    std::vector<Letter> inbox;
  };

  Node& at(std::uint32_t node) { return nodes_.at(node - 1); }

  std::string name_of(std::uint32_t node) const {
    return nodes_.size() == 1 ? "the node" : "node " + std::to_string(node);
  }

  std::string sentence_of(const Command& command) const {
    const Put* write = std::get_if<Put>(&command);
    std::string text = std::holds_alternative<Get>(command) ? "get " : "delete ";
    if (write != nullptr) text = "put " + shown(write->value.view()) + " under ";
    std::visit(
        [&](const auto& one) {
          text += exercise::in_quotes(one.key);
          if (nodes_.size() > 1) text += " " + level_label(one.level);
          if (one.at_least != Version{}) text += ", at least version " + dotted(one.at_least);
        },
        command);
    return text;
  }

  sim::OutputId output_of(std::uint64_t request) const {
    return replies_.contains(request) ? replies_.at(request).second : sim::OutputId{};
  }

  std::string reply_text(std::uint64_t request) const {
    const std::optional<Result> reply = reply_to(request);
    if (!reply) return "no reply";
    if (const auto* one = std::get_if<Written>(&*reply)) {
      return "Written, version " + dotted(one->version);
    }
    if (const auto* one = std::get_if<Found>(&*reply)) {
      return "Found " + shown(one->value.view()) + ", version " + dotted(one->version);
    }
    if (const auto* one = std::get_if<Missing>(&*reply)) {
      return "Missing, version " + dotted(one->version);
    }
    if (const auto* one = std::get_if<Refused>(&*reply)) {
      return "Refused (" + std::string(wire::name_of(one->reason)) + ")";
    }
    return "Unknown";
  }

  void step(std::uint32_t node, const core::Input<Protocol>& input) {
    const core::Ready<Protocol> ready = at(node).step(now_, input);
    exercise::tell_prints(name_of(node));
    outputs().each(sim::OutputKind::write, ready.writes, [&](const core::Write<Protocol>& write) {
      for (const Record& record : write.records) draw_save(node, record);
    });
    outputs().each(sim::OutputKind::message, ready.messages, [&](const core::Send<Protocol>& sent) {
      letters_.push_back({core::NodeId{node}, sent.to, sent.message, outputs().origin()});
    });
    outputs().each(sim::OutputKind::reply, ready.replies, [&](const core::Reply<Protocol>& reply) {
      replies_[reply.request.value] = {reply.result, outputs().current()};
      exercise::tell_reply(id_of(node), "Client", reply_text(reply.request.value),
                           outputs().origin());
    });
  }

  static void draw_save(std::uint32_t node, const Record& record) {
    sim::Arrow save{
        .from = id_of(node), .to = id_of(node), .label = "", .origins = {outputs().origin()}};
    if (const auto* entry = std::get_if<Entry>(&record))
      save.label = "saves " + label(entry->key, entry->version);
    if (const auto* vote = std::get_if<Promise>(&record))
      save.label = "saves its vote in " + epoch_label(vote->epoch);
    if (!save.label.empty()) exercise::tell({{}, "", sim::Moment::Kind::note, {save}});
  }

  /// The messages of one type.
  struct Traffic {
    std::size_t count = 0;
    Letter last;
  };

  void settle() {
    std::map<std::string_view, Traffic> by_type;
    std::size_t total = 0;
    for (std::size_t round = 0; !is_endless_ && (sync_disks() || !letters_.empty()); ++round) {
      if (round > 2 * max_exchanged) return fail_as_endless_writes();
      for (const Letter& letter : std::exchange(letters_, {})) {
        if (total++ == max_exchanged) return fail_as_endless(by_type);
        Traffic& traffic = by_type[wire::name_of(letter.message)];
        traffic = {traffic.count + 1, letter};
        deliver(letter);
        if (is_duplicating_) deliver(letter);
      }
    }
  }

  /// Names the types that make up the exchange, and not those that merely began it.
  void fail_as_endless(const std::map<std::string_view, Traffic>& by_type) {
    is_endless_ = true;
    std::string types;
    std::string examples;
    for (const auto& [type, traffic] : by_type) {
      if (traffic.count < max_exchanged / 20) continue;
      types += types.empty() ? "" : " and ";
      types += static_cast<char>(std::toupper(type.front())) + std::string(type.substr(1));
      const std::string label = arrow_label(traffic.last.message);
      examples += "\n  " + name_of(traffic.last.from.value) + " to " +
                  name_of(traffic.last.to.value) + ": " +
                  (label.empty() ? std::string(type) : label);
    }
    exercise::expect(false, "the nodes stop sending once they have nothing new to tell each other",
                     "an endless exchange of " + types + " messages",
                     "The test stopped it after " + std::to_string(max_exchanged) +
                         " messages, during which no time passed. Either a node sends what its "
                         "receiver does not need, or a message never gives its receiver what it "
                         "lacks. The last message of each type was:" +
                         examples);
  }

  /// A node's messages to itself never reach the network, so only its writes show such a cycle.
  void fail_as_endless_writes() {
    is_endless_ = true;
    exercise::expect(false, "the nodes stop writing once their disks have everything",
                     "an endless series of disk writes",
                     "Each completed write led to another one, and no time passed.");
  }

  /// Returns whether any write became durable.
  bool sync_disks() {
    bool has_synced = false;
    for (std::uint32_t id = 1; id <= nodes_.size(); ++id) {
      if (at(id).is_stalled || at(id).unsynced.empty()) continue;
      for (const core::Persisted& persisted : at(id).sync_all()) step(id, persisted);
      has_synced = true;
    }
    return has_synced;
  }

  void deliver(const Letter& letter) {
    Node& to = at(letter.to.value);
    const bool is_cut = to.is_cut || at(letter.from.value).is_cut;
    sim::Arrow arrow{sim::id_of(letter.from), sim::id_of(letter.to), arrow_label(letter.message)};
    arrow.origins = {letter.origin};
    if (is_cut || (!to.core && !to.is_played)) arrow.arrived.reset();
    if (!arrow.label.empty()) exercise::tell({{}, "", sim::Moment::Kind::message, {arrow}});
    if (is_cut) return;
    if (!to.core) return to.inbox.push_back(letter);
    step(letter.to.value, core::Receive<Protocol>{letter.from, letter.message, {}});
  }

  Config config_;
  core::Now now_;
  std::vector<Node> nodes_;
  std::vector<Letter> letters_;
  std::uint64_t last_request_ = 0;
  std::map<std::uint64_t, std::pair<Result, sim::OutputId>> replies_;
  bool is_duplicating_ = false;
  bool is_endless_ = false;  // then the test has failed, and no more messages arrive
};

}  // namespace store
