// The fixture of the scripted tests. The core under test is node 1 of five; the test plays the
// other four, the clients, the clock and the disk. It sees only the core's output, so it works for
// any language and design.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/any.hpp"
#include "gtest/gtest.h"
#include "messages.hpp"

/// Ends the test with `explanation` unless `condition` holds.
#define REQUIRE(condition, explanation) \
  if (!(condition)) GTEST_FATAL_FAILURE_((explanation))

namespace raft {

class Script : public testing::Test {
 protected:
  static constexpr int election_ms = 300;
  static constexpr int heartbeat_ms = 50;

  void SetUp() override { restart(); }

  /// A crash: only the core's writes survive.
  void restart() {
    Config config;
    config.self = {1};
    for (std::uint32_t id = 1; id <= 5; ++id) config.members.push_back({{id}, "node"});
    config.election_timeout_ms = election_ms;
    config.heartbeat_ms = heartbeat_ms;
    config.max_entries = 2;
    core_.reset();
    core_ = std::make_unique<core::Any<Protocol>>(config, ++incarnation_);
    sent_.clear();
    step(core::Start<Protocol>{disk_, incarnation_});
  }

  void receive(std::uint32_t from, const Message& message) {
    step(core::Receive<Protocol>{{from}, message});
  }

  void wait(int ms) {
    for (int i = 0; i < ms; ++i) {
      now_.mono += std::chrono::milliseconds(1);
      const auto due = core_->next_timeout();
      if (due && *due <= now_.mono) step(core::Timeout{});
    }
  }

  /// Removes and returns the messages of type M that were sent to `to`.
  template <class M>
  std::vector<M> take(std::uint32_t to) {
    std::vector<M> taken;
    std::erase_if(sent_[to], [&](const Message& message) {
      const M* one = std::get_if<M>(&message);
      if (one != nullptr) taken.push_back(*one);
      return one != nullptr;
    });
    return taken;
  }

  // ---- Elections --------------------------------------------------------------------------------

  /// Waits for the next election, and returns its RequestVote to node 2. Term 0: there was none.
  RequestVote next_election() {
    sent_.clear();
    for (int ms = 0; ms < 4 * election_ms; ++ms) {
      wait(1);
      if (const auto requests = take<RequestVote>(2); !requests.empty()) return requests.back();
    }
    return {};
  }

  /// Lets the core win its next election, and returns the term.
  Term elect() {
    const Term term = next_election().term;
    receive(2, Voted{term, true});
    receive(3, Voted{term, true});
    return term;
  }

  /// The core's reply to a RequestVote. Term 0: there was none.
  Voted ask_vote(std::uint32_t from, const RequestVote& request) {
    sent_[from].clear();
    receive(from, request);
    const auto replies = take<Voted>(from);
    return replies.empty() ? Voted{} : replies.back();
  }

  /// The AppendEntries that `to` gets in the next heartbeat interval. Term 0: there was none.
  AppendEntries next_heartbeat(std::uint32_t to) {
    take<AppendEntries>(to);
    wait(heartbeat_ms);
    const auto requests = take<AppendEntries>(to);
    return requests.empty() ? AppendEntries{} : requests.back();
  }

  bool leads() { return next_heartbeat(5).term != Term{}; }

  // ---- The core as a follower -------------------------------------------------------------------

  /// An entry that appends `text` to the only key, so the key's value shows what was applied.
  static Entry entry(std::uint64_t term, const std::string& text) {
    return {{term}, Change{kv::Append{"key", core::Bytes(text)}}};
  }

  /// Sends an AppendEntries. Returns the acknowledged match_index, if the core accepted it.
  std::optional<Index> append(const AppendEntries& request) {
    const std::uint32_t from = leader_of(request.term);
    sent_[from].clear();
    receive(from, request);
    const auto replies = take<Appended>(from);
    if (replies.empty() || replies.back().term != request.term) return {};
    return replies.back().match_index;
  }

  /// Sends an AppendEntries. Returns the term of the core's rejection, or 0 if there was none.
  Term rejection_of(const AppendEntries& request) {
    if (append(request)) return {};
    const auto mismatches = take<Mismatch>(leader_of(request.term));
    if (!mismatches.empty()) return mismatches.back().term;
    const auto stale = take<Stale>(leader_of(request.term));
    return stale.empty() ? Term{} : stale.back().term;
  }

  /// Probes the log with a heartbeat in `current_term`: is there an entry of `term` at `index`?
  bool has_entry(Term current_term, Index index, Term term) {
    return append({current_term, index, term, {}, 0}).has_value();
  }

  // ---- The core as a leader ---------------------------------------------------------------------

  /// Plays a follower whose log is a prefix of the leader's, for some heartbeats. Returns its log.
  std::vector<Entry> follow(std::uint32_t id, std::vector<Entry> log = {}) {
    for (int round = 0; round < 15; ++round) {
      wait(heartbeat_ms);
      for (const AppendEntries& request : take<AppendEntries>(id)) {
        Index index = request.prev_log_index;
        if (index > log.size() ||
            request.prev_log_term != (index > 0 ? log[index - 1].term : Term{})) {
          receive(id, Mismatch{request.term, index, 0, {}});
          continue;
        }
        for (const Entry& sent : request.entries) {
          if (++index > log.size()) log.push_back(sent);
        }
        receive(id, Appended{request.term, index});
      }
    }
    return log;
  }

  /// Without no-ops, which a leader may or may not append.
  static std::vector<Entry> writes_in(std::vector<Entry> log) {
    std::erase_if(log, [](const Entry& one) { return one.payload == Payload(Nothing{}); });
    return log;
  }

  // ---- Clients ----------------------------------------------------------------------------------

  /// Submits a write that appends `text`. Returns the request's number.
  std::uint64_t write(const std::string& text) {
    return submit(ClientRequest{kv::Append{"key", core::Bytes(text)}});
  }

  template <class R>
  const R* result(std::uint64_t request) const {
    return results_.contains(request) ? std::get_if<R>(&results_.at(request)) : nullptr;
  }

  /// The value in this node's own state machine.
  std::string applied() {
    const auto* read = result<Executed>(submit(ClientQuery{{"key"}, Consistency::stale}));
    const auto* found = read == nullptr ? nullptr : std::get_if<kv::Found>(&read->answer);
    return found == nullptr ? "" : std::string(found->value.view());
  }

  core::Instant now() const { return now_.mono; }

 private:
  static std::uint32_t leader_of(Term term) {
    return 4 + static_cast<std::uint32_t>(term.value % 2);
  }

  std::uint64_t submit(const Command& command) {
    step(core::Request<Protocol>{{1}, {++last_request_}, command});
    return last_request_;
  }

  void step(const core::Input<Protocol>& input) {
    core::Ready<Protocol> ready;
    core_->step(now_, input, ready);
    for (const auto& sent : ready.messages) sent_[sent.to.value].push_back(sent.message);
    for (const auto& reply : ready.replies) results_[reply.request.value] = reply.result;
    if (ready.writes.empty()) return;
    disk_.log.insert(disk_.log.end(), ready.writes.begin(), ready.writes.end());
    disk_.last_control = ready.writes.back().seq;
    step(core::Persisted{core::Lane::control, disk_.last_control});
  }

  std::unique_ptr<core::Any<Protocol>> core_;
  core::Now now_;
  core::Recovered<Protocol> disk_;
  std::uint64_t incarnation_ = 0;
  std::uint64_t last_request_ = 0;
  std::map<std::uint32_t, std::vector<Message>> sent_;
  std::map<std::uint64_t, Result> results_;
};

}  // namespace raft
