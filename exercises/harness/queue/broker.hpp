// The fixture of the queue's exercises. It tells each request and reply as part of the test's
// story. Writes are durable at once unless a test uses ask().
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "narrator.hpp"
#include "queue_test.hpp"
#include "sim/report.hpp"

namespace queue {

using exercise::many;
using TaskIds = std::vector<TaskId>;

inline constexpr const char* photos = "photos";

inline std::string name_of(TaskId task) { return "task " + std::to_string(task.value); }

/// What a worker asks for.
struct Terms {
  std::uint32_t max = 1;
  std::uint32_t visibility_ms = 10'000;
  std::string queue = photos;
};

/// A task and its token, in a worker's hands.
struct Delivery : LeasedTask {
  std::string worker;
  std::string queue = photos;
};

/// The first exercise has no use for tokens, so its stories leave them out.
enum class Tokens : std::uint8_t { shown, hidden };

class Broker : public exercise::Narrator {
 public:
  explicit Broker(const Config& config = {}, Tokens tokens = Tokens::shown)
      : bench_(config), tokens_(tokens) {
    exercise::report().names["n1"] = "Broker";
  }

  TaskId enqueue(const std::string& payload, const std::string& queue = photos) {
    return enqueue(NewTask{core::Bytes(payload)}, queue);
  }

  TaskId enqueue(const NewTask& task, const std::string& queue = photos) {
    std::string event = "Pat enqueues " + text_of(task.payload);
    if (queue != photos) event += " in another queue, " + exercise::in_quotes(queue);
    if (task.delay_ms > 0) event += " with delay_ms " + std::to_string(task.delay_ms);
    if (task.max_attempts > 0) event += " with max_attempts " + std::to_string(task.max_attempts);
    return enqueue(event, Enqueue{queue, {task}}).front();
  }

  TaskIds enqueue_photos(std::uint32_t count) {
    Enqueue command{photos, {}};
    for (std::uint32_t number = 1; number <= count; ++number) {
      command.tasks.push_back({core::Bytes("photo-" + std::to_string(number) + ".jpg")});
    }
    return enqueue("Pat enqueues " + std::to_string(count) + " photos in one request", command);
  }

  /// Checks the payload and the expiry time of each task that the worker gets.
  std::vector<Delivery> lease(const std::string& worker, const Terms& terms = {}) {
    std::string event = worker + " asks for ";
    event += terms.max == 1 ? "a task" : "up to " + std::to_string(terms.max) + " tasks";
    if (terms.queue != photos) event += " of " + exercise::in_quotes(terms.queue);
    event += ", with a lease of " + std::to_string(terms.visibility_ms) + " ms";
    const Lease command{terms.queue, worker, terms.max, terms.visibility_ms, 0};
    std::vector<Delivery> deliveries;
    for (const LeasedTask& task : send<Leased>(event, command, "a reply of type Leased").tasks) {
      check_payload(task.task, task.payload);
      check_expiry(task, terms);
      deliveries.push_back({task, worker, terms.queue});
    }
    return deliveries;
  }

  Delivery gets(const std::string& worker, TaskId task, std::string_view advice = "",
                const Terms& terms = {}) {
    const auto leased = lease(worker, terms);
    const bool holds = leased.size() == 1 && leased[0].task == task;
    std::string why(advice);
    if (leased.size() > terms.max) {
      why = "The command's max is 1, so the reply may have only one task.";
    }
    if (leased.empty() && delivered_.contains(task) && !exercise::has_failed()) {
      why += (why.empty() ? "" : " ") + delay_of(task, terms.queue);
    }
    expect(holds, leases_on(TaskIds{task}), why);
    delivered_.insert(task);
    return holds ? leased[0] : Delivery{};
  }

  /// Always returns as many deliveries as there are `tasks`.
  std::vector<Delivery> gets_in_order(const std::string& worker, const TaskIds& tasks,
                                      const Terms& terms, std::string_view advice = "") {
    auto leased = lease(worker, terms);
    expect(ids_of(leased) == tasks, leases_on(tasks), advice);
    leased.resize(tasks.size());
    return leased;
  }

  /// Tasks that have been delivered before may come in any order.
  void gets_only(const std::string& worker, const TaskIds& tasks, std::string_view advice) {
    const TaskIds leased = ids_of(lease(worker, {.max = 2 * many}));
    expect(std::multiset(leased.begin(), leased.end()) == std::multiset(tasks.begin(), tasks.end()),
           leases_on(tasks), advice);
  }

  void gets_nothing(const std::string& worker, std::string_view advice, const Terms& terms = {}) {
    expect(lease(worker, terms).empty(), leases_on(TaskIds{}), advice);
  }

  void ack(const Delivery& of, std::string_view advice = "") {
    send<Done>(action_on("acks", of), Ack{of.queue, held(of)}, "Done", advice);
  }
  void nack(const Delivery& of, std::string_view advice = "") {
    send<Done>(action_on("nacks", of), Nack{of.queue, held(of)}, "Done", advice);
  }
  void extend(const Delivery& of, std::uint32_t ms, std::string_view advice = "") {
    send<Done>(extension_of(of, ms), Extend{of.queue, held(of), ms}, "Done", advice);
  }
  void ack_is_refused(const Delivery& of, Refusal reason, std::string_view advice) {
    is_refused(action_on("acks", of), Ack{of.queue, held(of)}, reason, advice);
  }

  /// The token is good for no ack, nack or extension.
  void is_stale(const Delivery& of, std::string_view advice) {
    ack_is_refused(of, Refusal::stale_lease, advice);
    is_refused(action_on("nacks", of), Nack{of.queue, held(of)}, Refusal::stale_lease, advice);
    is_refused(extension_of(of, 60'000), Extend{of.queue, held(of), 60'000}, Refusal::stale_lease,
               advice);
  }

  void has_dead_letters(const TaskIds& tasks, std::string_view advice) {
    const ListDead command{photos, {}, 2 * many};
    const auto dead =
        send<DeadLetters>("Pat lists the dead letters", command, "a reply of type DeadLetters")
            .tasks;
    const TaskIds ids = ids_of(dead);
    const bool have_failed = std::ranges::all_of(
        dead, [](const TaskInfo& letter) { return letter.state == TaskState::failed; });
    expect(have_failed &&
               std::multiset(ids.begin(), ids.end()) == std::multiset(tasks.begin(), tasks.end()),
           "dead letters: " + list_of(tasks) + (tasks.empty() ? "" : " (failed)"), advice);
    for (const TaskInfo& letter : dead) check_payload(letter.task, letter.payload);
  }
  void retry_dead(TaskId task, std::string_view advice = "") {
    send<Done>("Pat retries the dead letter " + name_of(task), RetryDead{photos, task}, "Done",
               advice);
  }
  void drop_dead(TaskId task, std::string_view advice = "") {
    send<Done>("Pat drops the dead letter " + name_of(task), DropDead{photos, task}, "Done",
               advice);
  }

  /// Expects one reply, of any type.
  Result reply_to(const std::string& event, const Command& command, std::string_view expected,
                  std::string_view advice = "") {
    if (exercise::has_failed()) return {};
    tell_request(event);
    std::vector<Result> results = bench_.ask(command);
    for (Result& result : bench_.persist()) results.push_back(std::move(result));
    tell_replies(results);
    return expect(results.size() == 1, expected, advice) ? results.front() : Result();
  }

  /// Expects one reply, of type T.
  template <class T>
  T send(const std::string& event, const Command& command, std::string_view expected,
         std::string_view advice = "") {
    const Result result = reply_to(event, command, expected, advice);
    const T* reply = std::get_if<T>(&result);
    return expect(reply != nullptr, expected, advice) ? *reply : T{};
  }

  void is_refused(const std::string& event, const Command& command, Refusal reason,
                  std::string_view advice) {
    const std::string expected = text_of(Refused{reason});
    expect(send<Refused>(event, command, expected, advice).reason == reason, expected, advice);
  }

  /// Leaves the writes unfinished. Returns the number of replies, as do the next two.
  std::size_t ask(const std::string& event, const Command& command) {
    tell_request(event + "; the disk finishes no write");
    return tell_replies(bench_.ask(command));
  }
  std::size_t persist_oldest() {
    tell("only the oldest write becomes durable");
    return tell_replies(bench_.persist_oldest(1));
  }
  std::size_t persist() {
    tell("all writes become durable, and one report covers them all");
    std::vector<Result> results = bench_.persist_oldest(SIZE_MAX);
    for (Result& result : bench_.persist()) results.push_back(std::move(result));
    return tell_replies(results);
  }

  void pass(std::chrono::milliseconds time) {
    tell(std::to_string(time.count()) + " ms pass");
    bench_.pass(time);
  }
  void set_wall_clock(std::chrono::hours by) {
    tell("an administrator sets the wall clock " + std::to_string(std::chrono::abs(by).count()) +
         (by < 0h ? " h back" : " h forward"));
    bench_.jump_wall_clock(by);
  }
  void crash(std::chrono::milliseconds down = 0ms) {
    exercise::tell_at("n1",
                      "the broker crashes, and restarts " +
                          (down == 0ms ? "at once" : std::to_string(down.count()) + " ms later"));
    bench_.crash(down);
  }

  /// Too few replies do not make the last of them wrong.
  void expect_replies(std::size_t got, std::size_t count, std::string_view expected,
                      std::string_view advice) {
    Narrator::expect(got == count, expected, replied_, advice,
                     got > count ? reply_ : sim::OutputId{});
  }

  /// About the last reply.
  bool expect(bool holds, std::string_view expected, std::string_view advice = "") {
    return Narrator::expect(holds, expected, replied_, advice, reply_);
  }

 private:
  TaskIds enqueue(const std::string& event, const Enqueue& command) {
    TaskIds ids = send<Enqueued>(event, command, "a reply of type Enqueued").tasks;
    expect(ids.size() == command.tasks.size(), "one ID for each task");
    ids.resize(command.tasks.size());
    for (std::size_t at = 0; at < ids.size(); ++at) payloads_[ids[at]] = command.tasks[at].payload;
    return ids;
  }

  void check_payload(TaskId task, const core::Bytes& payload) {
    const auto sent = payloads_.find(task);
    if (sent == payloads_.end() || sent->second == payload) return;
    const auto described = [&](const core::Bytes& bytes) {
      return name_of(task) + " with the " + std::to_string(bytes.size()) + " bytes " +
             text_of(bytes);
    };
    Narrator::expect(false, described(sent->second), described(payload),
                     "A task keeps the payload that it was enqueued with.", reply_);
  }

  void check_expiry(const LeasedTask& task, const Terms& terms) {
    const auto left =
        std::chrono::round<std::chrono::milliseconds>(task.expires_at - bench_.now().wall);
    if (left.count() == terms.visibility_ms) return;
    const std::string lease = "the lease of " + name_of(task.task) + " expires in ";
    Narrator::expect(false, lease + std::to_string(terms.visibility_ms) + " ms",
                     lease + std::to_string(left.count()) + " ms",
                     "The worker is told when its lease ends: the wall clock plus visibility_ms.",
                     reply_);
  }

  /// For a task that should be back by now: polls on, without telling, to see how late it is.
  std::string delay_of(TaskId task, const std::string& queue) {
    for (int ms = 500; ms <= 30'000; ms += 500) {
      bench_.pass(500ms);
      std::vector<Result> results = bench_.ask(Lease{queue, "Pat", 1, 10'000, 0});
      for (Result& result : bench_.persist()) results.push_back(std::move(result));
      const Leased* leased = results.empty() ? nullptr : std::get_if<Leased>(&results.front());
      if (leased == nullptr || leased->tasks.empty() || leased->tasks[0].task != task) continue;
      return "The task came back about " + std::to_string(ms) + " ms after this request.";
    }
    return "The task did not come back in the next 30 s either.";
  }

  /// `event` begins with the client's name.
  void tell_request(const std::string& event) {
    client_ = event.substr(0, event.find(' '));
    exercise::tell_arrow(client_, "n1", event.substr(client_.size() + 1), event);
  }

  std::string token_of(const std::string& prefix, const LeaseToken& lease) const {
    if (tokens_ == Tokens::hidden) return "";
    return prefix + "token " + std::to_string(lease.incarnation) + "-" +
           std::to_string(lease.number);
  }
  std::string action_on(const std::string& action, const Delivery& of) const {
    return of.worker + " " + action + " " + name_of(of.task) + token_of(" with ", of.lease);
  }
  std::string extension_of(const Delivery& of, std::uint32_t ms) const {
    return action_on("extends", of) + ", to " + std::to_string(ms) + " ms from now";
  }

  static std::string text_of(const core::Bytes& payload) {
    constexpr std::size_t most = 20;
    std::string text;
    for (const char c : payload.view().substr(0, most)) text += c >= ' ' && c <= '~' ? c : '?';
    return exercise::in_quotes(payload.size() > most ? text + "..." : text);
  }

  static TaskId id_of(TaskId task) { return task; }
  static TaskId id_of(const auto& task) { return task.task; }
  template <class T>
  static TaskIds ids_of(const std::vector<T>& tasks) {
    TaskIds ids;
    for (const T& task : tasks) ids.push_back(task.task);
    return ids;
  }

  static std::string item_of(TaskId task) { return name_of(task); }
  std::string item_of(const LeasedTask& task) const {
    const std::string attempt =
        ", attempt " + std::to_string(task.attempt) + " of " + std::to_string(task.max_attempts);
    return name_of(task.task) + " (" + text_of(task.payload) +
           (attempt == ", attempt 1 of 1" ? "" : attempt) + token_of(", ", task.lease) + ")";
  }
  static std::string item_of(const TaskInfo& task) {
    return name_of(task.task) + " (" + std::string(wire::name_of(task.state)) + ")";
  }
  template <class T>
  std::string list_of(const std::vector<T>& tasks) const {
    if (tasks.size() > 2) {
      std::vector<std::uint64_t> ids;
      for (const T& task : tasks) ids.push_back(id_of(task).value);
      return "the tasks " + exercise::abridged(ids);
    }
    std::string text;
    for (const T& task : tasks) text += (text.empty() ? "" : " and ") + item_of(task);
    return tasks.empty() ? "no task" : text;
  }
  template <class T>
  std::string leases_on(const std::vector<T>& tasks) const {
    if (tasks.empty()) return "a reply without a task";
    return (tasks.size() == 1 ? "a lease on " : "leases on ") + list_of(tasks);
  }

  std::string text_of(const Result& result) const {
    if (const auto* one = std::get_if<Enqueued>(&result)) return "stored as " + list_of(one->tasks);
    if (const auto* one = std::get_if<Leased>(&result)) return leases_on(one->tasks);
    if (const auto* one = std::get_if<DeadLetters>(&result)) {
      return "dead letters: " + list_of(one->tasks);
    }
    if (const auto* one = std::get_if<Refused>(&result)) {
      return "Refused (" + std::string(wire::name_of(one->reason)) + ")";
    }
    return is_done(result) ? "Done" : wire::to_json(result);
  }

  std::size_t tell_replies(const std::vector<Result>& results) {
    replied_ = results.empty() ? "no reply" : text_of(results.front());
    if (results.size() == 2) replied_ += ", and a second reply: " + text_of(results.back());
    if (results.size() > 2) replied_ = std::to_string(results.size()) + " replies";
    sim::Origin last;
    outputs().each(sim::OutputKind::reply, results,
                   [&](const Result&) { last = outputs().origin(); });
    reply_ = last.output;
    if (results.empty()) {
      exercise::tell_no_reply("n1");
    } else {
      exercise::tell_reply("n1", client_, replied_, last);
    }
    return results.size();
  }

  Bench bench_;
  Tokens tokens_;
  std::string client_ = "Pat";  // of the last request
  std::string replied_;
  sim::OutputId reply_;
  std::set<TaskId> delivered_;
  std::map<TaskId, core::Bytes> payloads_;
};

}  // namespace queue
