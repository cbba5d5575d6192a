// The fixture of the scripted tests. The core under test is node 1, by default of five; the test
// plays the others, the clients, the clock and the disk. It sees only the core's output, so it
// works for any language and design.
//
// It tolerates the extensions of Ongaro's dissertation: the other nodes grant every pre-vote, two
// of them keep answering a leader that checks its quorum, and a candidate asks again if the core
// ignores it because it still has a leader.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/any.hpp"
#include "gtest/gtest.h"
#include "message_text.hpp"
#include "messages.hpp"
#include "proof/narrator.hpp"
#include "sim/scripted_host.hpp"
#include "sim/sentences.hpp"
#include "story.hpp"

/// Ends the test with `explanation` unless `condition` holds. The condition must concern the output
/// that the fixture returned last, because that output is then marked as wrong.
#define REQUIRE_OF_LAST(condition, explanation) \
  if (!accepts(static_cast<bool>(condition))) GTEST_FATAL_FAILURE_(std::string(explanation).c_str())

/// The same, but only an output that `condition` itself looks at can be marked.
#define REQUIRE(condition, explanation) REQUIRE_OF_LAST((forget_output(), (condition)), explanation)

/// The same, unless the commands that the core has applied spell `expected`.
#define REQUIRE_APPLIED(expected, explanation)                                                  \
  REQUIRE(has_applied(expected), std::string(explanation) + "\nThe node should have applied " + \
                                     commands_text(expected) + ", but it has applied " +        \
                                     commands_text(applied()) + ".")

namespace raft {

class Script : public testing::Test, public exercise::Fixture {
 protected:
  // A test that changes these must call replace_node() next.
  std::uint32_t cluster_size = 5;
  int election_ms = 300;
  int heartbeat_ms = 50;
  std::uint32_t max_entries = 2;  // in one message
  std::uint32_t snapshot_threshold = 5'000;

  std::uint32_t majority() const { return cluster_size / 2 + 1; }

  Config config_of(std::uint32_t self) const {
    Config config;
    config.self = {self};
    for (std::uint32_t id = 1; id <= cluster_size; ++id) config.members.push_back({{id}, "node"});
    config.election_timeout_ms = static_cast<std::uint32_t>(election_ms);
    config.heartbeat_ms = static_cast<std::uint32_t>(heartbeat_ms);
    config.max_entries = max_entries;
    config.keep_entries = snapshot_threshold;
    return config;
  }

  void SetUp() override { start(); }

  // For REQUIRE.
  void forget_output() { examined_.reset(); }
  bool accepts(bool holds) const {
    if (!holds && examined_) exercise::mark(*examined_);
    return holds;
  }

  /// A crash: only the core's writes survive.
  void restart() {
    const std::string from = " from its snapshot up to index " + text_of(snapshot_index());
    tell("node 1 crashes and restarts" + (snapshot_index() > 0 ? from : ""));
    start();
  }

  /// Where the snapshot on the disk ends, or 0.
  Index snapshot_index() const {
    const std::vector<Record>& records = host_.disk.contents.snapshot;
    const auto* head = records.empty() ? nullptr : std::get_if<SnapshotHead>(&records.front());
    return head == nullptr ? 0 : head->last_included_index;
  }

  /// Where the log on the disk ends.
  Index last_saved_index() const {
    std::vector<Record> records = host_.disk.contents.snapshot;
    for (const auto& write : host_.disk.contents.log) {
      records.insert(records.end(), write.records.begin(), write.records.end());
    }
    Index last = snapshot_index();
    for (const Record& record : records) {
      const auto* part = std::get_if<LogFrom>(&record);
      if (part != nullptr) last = part->first + part->entries.size() - 1;
    }
    return last;
  }

  /// For the next case of a test.
  void replace_node() {
    host_.disk = {};
    highest_term_ = {};
    now_ = {};
    narrator_ = {};
    exercise::tell({{}, "the next case begins, with a new node 1 and an empty disk"});
    start();
  }

  void receive(std::uint32_t from, const Message& message) {
    tell_received(from, message);
    told_.erase(from);
    takeover_.reset();
    if (const auto* ack = std::get_if<Appended>(&message)) acknowledged_[from] = *ack;
    if (const auto* request = std::get_if<AppendEntries>(&message)) see_term(request->term);
    step(core::Receive<Protocol>{{from}, message});
  }

  void wait(int ms) {
    for (int i = 0; i < ms; ++i) {
      now_.mono += std::chrono::milliseconds(1);
      if (elapsed_ms() % heartbeat_ms == 0) keep_quorum();
      const auto due = host_.next_timeout();
      if (!due || *due > now_.mono) continue;
      step(core::Timeout{});
      grant_pre_votes();
    }
  }

  /// Removes and returns the messages of type M that were sent to `to`.
  template <class M>
  std::vector<M> take(std::uint32_t to) {
    std::vector<M> taken;
    std::optional<Sent> last;
    std::erase_if(sent_[to], [&](const Sent& sent) {
      const M* one = std::get_if<M>(&sent.message);
      if (one == nullptr) return false;
      taken.push_back(*one);
      last = sent;
      return true;
    });
    examined_ = last.transform([&](const Sent& sent) { return moment_of(to, sent); });
    return taken;
  }

  // ---- Elections --------------------------------------------------------------------------------

  /// Waits for the next election, and returns its RequestVote to node 2. Term 0: there was none.
  RequestVote next_election() {
    sent_.clear();
    const Term before = last_election_;  // a candidate may repeat its request
    for (int ms = 0; ms < 4 * election_ms; ++ms) {
      wait(1);
      for (const RequestVote& request : take<RequestVote>(2)) {
        if (request.term > before) return request;
      }
    }
    forget_output();
    tell("node 1 has started no election in " + std::to_string(4 * election_ms) + " ms");
    return {};
  }

  /// Lets the core win its next election, and returns the term.
  Term elect() {
    const Term term = next_election().term;
    for (std::uint32_t voter = 2; voter <= majority(); ++voter) receive(voter, Voted{term, true});
    return term;
  }

  /// The core's reply to a RequestVote. Term 0: there was none.
  Voted ask_vote(std::uint32_t from, const RequestVote& request) {
    sent_[from].clear();
    receive(from, request);
    const auto replies = take<Voted>(from);
    return replies.empty() ? Voted{} : replies.back();
  }

  /// Asks for the core's vote in a new term, until it enters that term. Term 0: it never did.
  Voted campaign(std::uint32_t from, Index last_log_index = 0, Term last_log_term = {}) {
    for (int attempt = 0; attempt < 5; ++attempt) {
      const Term term{highest_term_.value + 1};
      const Voted reply = ask_vote(from, {term, last_log_index, last_log_term});
      if (reply.term == term) return reply;
      wait(election_ms);
    }
    forget_output();
    return {};
  }

  /// The AppendEntries that `to` gets in the next heartbeat interval. Term 0: there was none.
  AppendEntries next_heartbeat(std::uint32_t to) {
    take<AppendEntries>(to);
    wait(heartbeat_ms);
    const auto requests = take<AppendEntries>(to);
    return requests.empty() ? AppendEntries{} : requests.back();
  }

  bool leads() {
    if (next_heartbeat(cluster_size).term == Term{}) return false;
    if (takeover_) examined_ = takeover_;
    return true;
  }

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
    for (const Sent& sent : sent_[from]) {
      if (replies.empty() && is_one_of<Mismatch, Stale>(sent.message))
        examined_ = moment_of(from, sent);
    }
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

  /// Plays a follower with that log, until its writes are `wanted` or 20 heartbeats have passed.
  /// Returns its log.
  std::vector<Entry> follow(std::uint32_t id, std::vector<Entry> log,
                            const std::vector<Entry>& wanted) {
    for (int round = 0; round < 20 && writes_in(log) != wanted; ++round) {
      if (round == 5) tell("(further heartbeats to node " + text_of(id) + " are not shown)");
      is_muted_ = round >= 5;
      wait(heartbeat_ms);
      for (const AppendEntries& request : take<AppendEntries>(id)) receive(id, store(request, log));
    }
    is_muted_ = false;
    return log;
  }

  /// The reply of a follower with that log.
  static Message store(const AppendEntries& request, std::vector<Entry>& log) {
    Index index = request.prev_log_index;
    if (index > log.size() || request.prev_log_term != (index > 0 ? log[index - 1].term : Term{})) {
      return Mismatch{request.term, index, 0, {}};
    }
    for (const Entry& sent : request.entries) {
      if (index < log.size() && log[index].term != sent.term) log.resize(index);
      if (++index > log.size()) log.push_back(sent);
    }
    return Appended{request.term, index};
  }

  /// Without no-ops, which a leader may or may not append.
  static std::vector<Entry> writes_in(std::vector<Entry> log) {
    std::erase_if(log, [](const Entry& one) { return one.payload == Payload(Nothing{}); });
    return log;
  }

  // ---- Clients ----------------------------------------------------------------------------------

  /// Submits a write that appends `text`. Returns the request's number.
  std::uint64_t write(const std::string& text, std::optional<Once> once = {}) {
    const std::string command =
        "the command " + exercise::in_quotes(text) + (once ? " as " + text_of(*once) : "");
    tell("a client sends node 1 " + command, {{"Client", "n1", command, now()}});
    writes_[last_request_ + 1] = text;
    return submit(ClientRequest{kv::Append{"key", core::Bytes(text)}, once});
  }

  template <class R>
  const R* result(std::uint64_t request) {
    examined_ = replies_.contains(request) ? std::optional(replies_.at(request)) : std::nullopt;
    return results_.contains(request) ? std::get_if<R>(&results_.at(request)) : nullptr;
  }

  /// The value in this node's own state machine.
  std::string applied() {
    const auto* read = result<Executed>(submit(ClientQuery{{"key"}, Consistency::stale}));
    const auto* found = read == nullptr ? nullptr : std::get_if<kv::Found>(&read->answer);
    return found == nullptr ? "" : std::string(found->value.view());
  }

  /// Applying is not an output, but the reply for a command that must not be applied is.
  bool has_applied(const std::string& expected) {
    const std::string actual = applied();
    if (actual == expected) return true;
    for (const auto& [request, text] : writes_) {
      if (!expected.contains(text) && result<Executed>(request) != nullptr) return false;
    }
    examined_ = {
        now(), "node 1 has applied " + commands_text(actual), sim::Moment::Kind::note, {}, "n1"};
    return false;
  }

  /// Each letter of `applied` is one command.
  static std::string commands_text(const std::string& applied) {
    std::vector<std::string> commands;
    for (const char letter : applied.substr(0, 12)) commands.push_back({'"', letter, '"'});
    if (applied.size() > commands.size()) return text_of(applied.size()) + " commands";
    return applied.empty() ? "no command" : "the commands " + exercise::listed(commands);
  }

  core::Instant now() const { return now_.mono; }
  Term highest_term() const { return highest_term_; }

  void tell(const std::string& event, const std::vector<sim::Arrow>& arrows = {}) const {
    if (is_muted_) return;
    std::string time = std::to_string(elapsed_ms());
    time.insert(0, 4 - std::min<std::size_t>(4, time.size()), ' ');
    const auto kind = arrows.empty() ? sim::Moment::Kind::note : sim::Moment::Kind::message;
    exercise::tell({now(), time + " ms  " + event, kind, arrows, arrows.empty() ? "n1" : "",
                    arrows.empty() ? event : ""});
  }

  static std::uint32_t leader_of(Term term) {
    return 4 + static_cast<std::uint32_t>(term.value % 2);
  }

 private:
  struct Sent {
    Message message;
    core::Instant at;
    sim::Origin origin;
  };

  static sim::Moment moment_of(std::uint32_t to, const Sent& sent) {
    const sim::Arrow arrow{"n1",    "n" + text_of(to), message_text(sent.message),
                           sent.at, sent.at,           {sent.origin}};
    return {sent.at, "", sim::Moment::Kind::message, {arrow}};
  }

  /// The output that outputs() is at.
  sim::Arrow arrow_to(const std::string& to, const std::string& label) const {
    return {"n1", to, label, now(), now(), {outputs().origin()}};
  }

  void start() {
    sent_.clear();
    writes_.clear();
    told_.clear();
    told_replies_.clear();
    unanswered_.clear();
    acknowledged_.clear();
    last_election_ = last_led_ = {};
    takeover_.reset();
    step(host_.start(config_of(1), ++seed_));
  }

  void grant_pre_votes() {
    for (std::uint32_t peer = 2; peer <= majority(); ++peer) {
      for (const RequestPreVote& request : take<RequestPreVote>(peer)) {
        receive(peer, PreVoted{{request.term.value - 1}, request.term, true});
      }
    }
  }

  /// Nodes 4 and 5 reply to a leader, but acknowledge nothing new. The story has each reply once.
  void keep_quorum() {
    for (const auto& [peer, term] : std::exchange(unanswered_, {})) {
      const Appended last = acknowledged_[peer];
      const Message reply = last.term == term ? last : Appended{term, 0};
      const std::string text = message_text(reply);
      if (std::exchange(told_replies_[peer], text) != text) tell_received(peer, reply);
      step(core::Receive<Protocol>{{peer}, reply});
    }
  }

  std::int64_t elapsed_ms() const { return now_.mono.time_since_epoch().count() / 1'000; }
  void see_term(Term term) { highest_term_ = std::max(highest_term_, term); }

  void tell_received(std::uint32_t from, const Message& message) {
    const std::string text = message_text(message);
    tell("node 1 receives from node " + text_of(from) + ": " + text,
         {{"n" + text_of(from), "n1", text, now()}});
    narrator_.on_played({from}, {1}, message);
  }

  /// Equal messages share a line. One that repeats without a reply in between is left out.
  void tell_sent(const std::vector<core::Send<Protocol>>& messages) {
    std::vector<std::pair<std::vector<core::NodeId>, std::vector<sim::Arrow>>> lines;
    outputs().each(sim::OutputKind::message, messages, [&](const core::Send<Protocol>& sent) {
      on_sent(sent.to.value, sent.message);
      const std::string text = message_text(sent.message);
      if (std::exchange(told_[sent.to.value], text) == text) return;
      if (lines.empty() || lines.back().second[0].label != text) lines.emplace_back();
      lines.back().first.push_back(sent.to);
      lines.back().second.push_back(arrow_to(sim::id_of(sent.to), text));
    });
    for (const auto& [to, arrows] : lines) {
      tell("node 1 sends " + sim::node_list(to) + ": " + arrows[0].label, arrows);
    }
  }

  void tell_snapshot(const std::vector<Record>& records) const {
    const auto* head = records.empty() ? nullptr : std::get_if<SnapshotHead>(&records.front());
    if (head == nullptr) return;
    const std::string text = "saves a snapshot up to index " + text_of(head->last_included_index) +
                             sessions_text(records);
    tell("node 1 " + text, {arrow_to("n1", text)});
  }

  /// A write's line is that of its last record.
  void draw_saves(const core::Write<Protocol>& write) const {
    if (write.lane == core::Lane::bulk) return tell_snapshot(write.records);
    std::vector<sim::Arrow> saves;
    for (const Record& record : write.records) {
      if (!saves.empty()) saves.back().origins.clear();
      saves.push_back(arrow_to("n1", "saves " + record_text(record)));
    }
    if (!saves.empty() && !is_muted_) exercise::tell({now(), "", sim::Moment::Kind::note, saves});
  }

  void on_reply(std::uint64_t request, const Result& result) {
    results_[request] = result;
    if (!writes_.contains(request)) return;
    const char* fate = std::holds_alternative<Executed>(result) ? " is committed" : " failed";
    const std::string label = "the command " + exercise::in_quotes(writes_[request]) + fate;
    replies_[request] = {now(), "", sim::Moment::Kind::reply, {arrow_to("Client", label)}};
    exercise::tell(replies_[request]);
  }

  void on_sent(std::uint32_t to, const Message& message) {
    sent_[to].push_back({message, now(), outputs().origin()});
    if (const auto* request = std::get_if<RequestVote>(&message)) {
      last_election_ = request->term;
      see_term(request->term);
    }
    if (const auto* reply = std::get_if<Voted>(&message)) see_term(reply->term);
    const auto* request = std::get_if<AppendEntries>(&message);
    if (request == nullptr) return;
    if (to >= 4) unanswered_[to] = request->term;
    if (request->term > last_led_) takeover_ = moment_of(to, sent_[to].back());
    last_led_ = request->term;
  }

  std::uint64_t submit(const Command& command) {
    step(core::Request<Protocol>{{1}, {++last_request_}, command});
    return last_request_;
  }

  void step(const core::Input<Protocol>& input) {
    const core::Ready<Protocol> ready = host_.step(now_, input);
    exercise::tell_prints("node 1");
    // The support repeats the term and vote after a snapshot, which is not the reader's doing.
    const auto* synced = std::get_if<core::Persisted>(&input);
    outputs().each(sim::OutputKind::write, ready.writes, [&](const auto& one) {
      if (synced == nullptr || synced->lane != core::Lane::bulk) draw_saves(one);
    });
    tell_sent(ready.messages);
    outputs().each(sim::OutputKind::reply, ready.replies,
                   [&](const auto& one) { on_reply(one.request.value, one.result); });
    narrator_.on_input(now(), {1}, input);
    narrator_.on_output(now(), {1}, ready);
    narrator_.add_logs(0, exercise::report());
    for (const core::Persisted& persisted : host_.sync_all()) step(persisted);
  }

  sim::ScriptedHost<core::Any<Protocol>> host_;
  Narrator narrator_;  // for the logs
  core::Now now_;
  std::uint64_t seed_ = 0;
  std::uint64_t last_request_ = 0;
  bool is_muted_ = false;
  Term highest_term_;                                  // that the core has been in
  Term last_election_;                                 // that it has started
  Term last_led_;                                      // of its last AppendEntries
  std::map<std::uint32_t, std::string> told_;          // the last message to each peer in the story
  std::map<std::uint32_t, Term> unanswered_;           // AppendEntries to nodes 4 and 5
  std::map<std::uint32_t, std::string> told_replies_;  // the last reply to those in the story
  std::map<std::uint32_t, Appended> acknowledged_;
  std::map<std::uint32_t, std::vector<Sent>> sent_;
  std::map<std::uint64_t, std::string> writes_;  // by request
  std::map<std::uint64_t, Result> results_;
  std::map<std::uint64_t, sim::Moment> replies_;  // to writes_
  std::optional<sim::Moment> examined_;           // what the test looked at last
  std::optional<sim::Moment> takeover_;  // a term's first AppendEntries, since the last receive()
};

}  // namespace raft
