// What happens to one task in a run of the simulator, in words:
//
//   3.037 s  Bob gets task 32 until 3.342 s, attempt 1 of 3, lease 1-34
//   3.386 s  Bob extends task 32 with lease 1-34
//   3.390 s  the broker replies to Bob: refused, stale_lease
//
// and nothing that does not concern that task. It is told by what clients ask and the broker
// answers, so it can be told of any core.
//
// The explanation of a violation adds the broker's side: log records, snapshots and disk faults. If
// the violation names no task, it covers every request.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "client.hpp"
#include "queue_work.hpp"
#include "sim/plan.hpp"
#include "sim/report.hpp"
#include "sim/system.hpp"

namespace queue {

class TaskStory {
 public:
  /// Without a task it follows all of them, for explanation() only. Leases need no names while the
  /// core is not expected to tell them apart.
  explicit TaskStory(std::optional<TaskId> task, bool names_leases = true)
      : follows_all_(!task), names_leases_(names_leases), task_(task.value_or(TaskId{})) {}

  void see_connect(sim::ClientId client, core::SessionId session);
  void see_call(core::Instant at, sim::ClientId client, const core::Call<ClientProtocol>& call);
  void see_answer(core::Instant at, sim::ClientId client,
                  const core::Answer<ClientProtocol>& answer);
  void see_outcome(sim::ClientId client, const Outcome& outcome);
  void see_disconnect(core::Instant at, sim::ClientId client);
  void see_client_crash(core::Instant at, sim::ClientId client);
  void see_node_down(core::Instant at);
  void see_input(core::Instant at, const core::Input<Protocol>& input);
  void see_write(core::Instant at, const core::Write<Protocol>& write,
                 const sim::Origin& origin = {});
  void see_reply(core::Instant at, const core::Now& now, const core::Reply<Protocol>& reply,
                 const sim::Origin& origin = {});
  void see_fault(core::Instant at, const sim::Line& line);
  void see_heal(core::Instant at) {
    lines_.push_back({at, "the faults end", If::to_the_end, {}, Kind::heal});
  }
  void see_finding(core::Instant at, const sim::Finding& finding);

  /// Its lines, by time. The error is a sentence: the broker never spoke of such a task.
  std::expected<std::vector<std::string>, std::string> lines() const;

  /// The same lines with the broker's side, up to the last event seen.
  sim::Account explanation(const sim::Finding& finding) const;

 private:
  using Kind = sim::Moment::Kind;

  /// When a line is told.
  enum class If : std::uint8_t {
    always,
    same_bytes,  // the task that was enqueued with one of these payloads is the one
    amid,        // it explains what lies around it: only between two others
    to_the_end,  // the same; and after them, where a promise about the task is broken
    logged,      // only in an explanation: a record about the task
    detail,      // only in an explanation: another event at the broker
    snapshot,    // a detail that the next snapshot replaces, unless the broker restarts first
    armed,       // a fault that is waiting for a disk operation; a detail if a crash follows
  };

  struct Line {
    core::Instant at;
    std::string words;
    If when = If::always;
    std::vector<core::Bytes> payloads = {};
    Kind kind = Kind::note;
    sim::ClientId client = {};  // that it happens to, or at the other end of a reply
    /// Of a reply that reports a change: the write that it should have waited for, or `unwritten`.
    std::optional<core::WriteSeq> awaits = {};
    std::optional<sim::Origin> origin = {};  // of a reply or a write
  };

  /// A call of a client. That it concerns the task may come out with its answer.
  struct Call {
    sim::ClientId client;
    Command command;
    core::Instant sent_at;
    std::optional<core::Instant> reached_at = {};   // the broker
    std::optional<core::Instant> answered_at = {};  // by it
    bool over = false;                 // at the client: it knows the answer or waits no more
    bool gave_task = false;            // a lease request that was answered with the task
    std::uint64_t records_before = 0;  // about the task, when it reached the broker
  };

  /// Request ids begin anew in each life of a client.
  using Caller = std::pair<sim::ClientId, std::uint32_t>;
  using CallId = std::tuple<sim::ClientId, std::uint32_t, core::RequestId>;

  struct Holder {
    sim::ClientId client;
    LeaseToken lease;
    core::Instant until;            // true time
    std::uint32_t asked_of_it = 0;  // open questions about this lease: they may change that
  };

  static constexpr core::WriteSeq unwritten{UINT64_MAX};
  static constexpr core::WriteSeq unsynced{UINT64_MAX - 1};  // when the broker crashed

  void say(core::Instant at, std::string words, Kind kind = Kind::note, sim::ClientId client = {}) {
    lines_.push_back({at, std::move(words), If::always, {}, kind, client});
  }
  void aside(core::Instant at, std::string words) {
    lines_.push_back({at, std::move(words), If::amid});
  }
  void detail(core::Instant at, std::string words) {
    lines_.push_back({at, std::move(words), If::detail});
  }
  void say_of(const Call& call, core::Instant at, std::string words, Kind kind = Kind::note);
  bool concerns(const Call& call) const;
  static bool is_own(const Line& line);
  std::vector<Line> selected(bool with_details) const;
  static sim::Moment moment_of(const Line& line);
  void tell_reply(core::Instant at, const core::Now& now, Call& call, const Result& result);
  static std::string name_of(sim::ClientId client) { return sim::client_name(client); }
  Call* find(core::SessionId session, core::RequestId request);
  void say_of_client(core::Instant at, sim::ClientId client, const std::string& what);
  void pass(core::Instant now);

  std::string words_of(const Command& command);
  void see_start(core::Instant at, const core::Start<Protocol>& start);
  void see_disk_fault(core::Instant at, const sim::Action& action);
  void see_request(core::Instant at, const core::Request<Protocol>& request);
  void see_enqueued(core::Instant at, const Call& call, const Enqueued& enqueued);
  void see_leased(core::Instant at, const core::Now& now, Call& call, const LeasedTask& leased);
  void see_letters(core::Instant at, const Call& call, const DeadLetters& letters);
  std::string see_done(const Call& call);
  std::string see_result(const Call& call, const Result& result);
  bool is_of_holder(const Command& command) const;

  bool follows_all_;
  bool names_leases_;
  TaskId task_;
  std::vector<Line> lines_;
  std::vector<sim::Moment> last_turn_;  // an event for each of its replies
  std::set<TaskId> known_;              // of which the broker spoke
  std::set<core::Bytes> payloads_;  // with which the task was enqueued: one, unless ids come again
  std::set<core::Bytes> logged_;    // with which the broker logged it, acknowledged or not
  std::set<core::Bytes> sent_;      // by anybody
  std::map<core::SessionId, Caller> sessions_;
  std::map<sim::ClientId, std::uint32_t> lives_;
  std::map<CallId, Call> calls_;
  std::set<sim::ClientId> at_work_;  // on the task
  std::optional<Holder> holder_;
  std::map<std::string, std::string> states_;  // of the task, by actor
  std::uint64_t records_ = 0;                  // about the task
  core::WriteSeq last_write_;                  // that has such a record
  core::WriteSeq persisted_;
  core::Instant now_;
  bool told_dead_ = false;                  // that it is a dead letter
  bool has_started_ = false;                // the broker
  std::optional<core::Instant> broken_at_;  // the first promise about it: there the story ends
};

/// Shows a run to a TaskStory.
template <class C>
class TaskTeller : public sim::Observer<C, Client> {
  using Base = sim::Observer<C, Client>;

 public:
  static constexpr std::string_view subject = "task";

  TaskTeller(const Options&, std::optional<std::uint64_t> task, bool names_leases = true)
      : story_(task.transform([](std::uint64_t id) { return TaskId{id}; }), names_leases) {}

  std::expected<std::vector<std::string>, std::string> story() const { return story_.lines(); }
  sim::Account explanation(const sim::Finding& finding) const {
    return story_.explanation(finding);
  }

  void on_connect(core::Instant, sim::ClientId client, core::SessionId session) override {
    story_.see_connect(client, session);
  }
  void on_call(core::Instant at, sim::ClientId client,
               const core::Call<ClientProtocol>& call) override {
    story_.see_call(at, client, call);
  }
  void on_answer(core::Instant at, sim::ClientId client,
                 const core::Answer<ClientProtocol>& answer) override {
    story_.see_answer(at, client, answer);
  }
  void on_outcome(core::Instant, sim::ClientId client, const Outcome& outcome) override {
    story_.see_outcome(client, outcome);
  }
  void on_client_step(core::Instant at, sim::ClientId client, const core::Now&,
                      const ClientInput& input, const ClientReady&, const Client&) override {
    if (std::holds_alternative<core::Disconnected>(input)) story_.see_disconnect(at, client);
  }
  void on_client_crash(core::Instant at, sim::ClientId client) override {
    story_.see_client_crash(at, client);
  }
  void on_node_down(core::Instant at, core::NodeId) override { story_.see_node_down(at); }
  void on_step(core::Instant at, core::NodeId, const core::Now& now,
               const core::Input<Protocol>& input, const core::Ready<Protocol>& ready,
               typename Base::Cores) override {
    story_.see_input(at, input);
    const auto see_write = [&](const auto& write) {
      story_.see_write(at, write, outputs_.origin());
    };
    const auto see_reply = [&](const auto& reply) {
      story_.see_reply(at, now, reply, outputs_.origin());
    };
    outputs_.each(sim::OutputKind::write, ready.writes, see_write, writes_seen_);
    outputs_.each(sim::OutputKind::reply, ready.replies, see_reply, replies_seen_);
    writes_seen_ = ready.writes.size();
    replies_seen_ = ready.replies.size();
  }
  void on_ready(core::Instant, core::NodeId, const core::Ready<Protocol>&,
                typename Base::Cores) override {
    writes_seen_ = 0;
    replies_seen_ = 0;
  }
  void on_heal(core::Instant at, std::span<const core::NodeId>) override { story_.see_heal(at); }
  void on_fault_as_run(core::Instant at, const sim::Line& line) override {
    story_.see_fault(at, line);
  }
  void on_finding(core::Instant at, const sim::Finding& finding) override {
    story_.see_finding(at, finding);
  }

 private:
  TaskStory story_;
  sim::Outputs outputs_;
  std::size_t writes_seen_ = 0;  // of this turn
  std::size_t replies_seen_ = 0;
};

}  // namespace queue
