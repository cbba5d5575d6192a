// ANCHOR: all
// The worker: leases tasks, makes a thumbnail of each photo, and acks. The work is simulated: it
// waits, and fails at a configurable rate.
#include <chrono>
#include <map>
#include <string>

#include "client_wire.hpp"
#include "core/overloaded.hpp"
#include "flags.hpp"
#include "logging_api.hpp"
#include "net/program.hpp"
#include "thumbnail.hpp"

namespace {

using Host = net::ClientHost<queue::Client, queue::LoggingApi>;
using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

/// On shutdown, how long to wait for the reply to a nack, and for a task that the broker may have
/// just leased to this worker.
constexpr milliseconds last_answer_limit(1'000);

struct Flags {
  std::uint32_t work_ms = 300;
  double failure_rate = 0;
  std::uint32_t drain_ms = 3'000;
};

class Worker {
 public:
  explicit Worker(const Flags& flags) : flags_(flags) {}

  void run_on(Host& host) {
    host_ = &host;
    host.on_signal([this] { finish_and_stop(); });
  }

  void fail() {
    has_failed_ = true;
    if (!stopping_) finish_and_stop();
  }
  bool has_failed() const { return has_failed_; }

  void on_outcome(const queue::Outcome& outcome) {
    std::visit(core::Overloaded{
                   [&](const queue::Begin& begin) { work_on(begin.task); },
                   [&](const queue::LeaseLost& lost) { give_up(lost.lease); },
                   [&](const queue::Finished& finished) { tell(finished); },
                   [](const auto&) {},  // the other outcomes concern producers
               },
               outcome);
  }

 private:
  struct Task {
    queue::TaskId id;
    std::uint32_t attempt = 0;
    std::uint32_t max_attempts = 0;
    Clock::time_point begun;
    bool ended = false;  // the ack or nack is in flight
  };

  void work_on(const queue::LeasedTask& leased) {
    const queue::LeaseToken lease = leased.lease;
    tasks_[lease] = Task{leased.task, leased.attempt, leased.max_attempts, Clock::now()};
    if (drained_) return end(lease, false);
    if (!queue::decode(leased.payload)) {
      net::log_warning("task " + std::to_string(leased.task.value) +
                       "  is not a thumbnail: expected a photo (ASCII letters, digits, '-', '_', "
                       "'.') and a width in pixels");
      return end(lease, false);
    }
    host_->after(milliseconds(flags_.work_ms), [this, lease] { end(lease, !fails()); });
  }

  /// Another worker may hold the task by now, so continuing would only duplicate the work.
  void give_up(const queue::LeaseToken& lease) {
    const auto found = tasks_.find(lease);
    if (found == tasks_.end() || found->second.ended) return;
    net::log_warning("task " + std::to_string(found->second.id.value) +
                     "  abandoned: its lease has expired");
    end(lease, false);
  }

  void end(const queue::LeaseToken& lease, bool succeeded) {
    const auto found = tasks_.find(lease);
    if (found == tasks_.end() || found->second.ended) return;
    found->second.ended = true;
    host_->submit(queue::Finish{found->second.id, lease, succeeded});
  }

  /// Spreads the failures evenly: with a rate of 0.25 every fourth task fails.
  bool fails() {
    failures_due_ += flags_.failure_rate;
    if (failures_due_ < 1) return false;
    failures_due_ -= 1;
    return true;
  }

  void tell(const queue::Finished& finished) {
    const Task task = tasks_[finished.lease];
    tasks_.erase(finished.lease);
    const auto took = std::chrono::duration_cast<milliseconds>(Clock::now() - task.begun);
    const std::string after = std::to_string(took.count()) + " ms";
    std::string what = "task " + std::to_string(finished.task.value) + "  ";
    if (task.attempt > 1) {
      what += "attempt " + std::to_string(task.attempt) + " of " +
              std::to_string(task.max_attempts) + "  ";
    }
    switch (finished.ending) {
      case queue::Ending::completed:
        net::log_info(what + "done in " + after);
        break;
      case queue::Ending::returned:
        net::log_warning(what + "not done, nacked after " + after);
        break;
      case queue::Ending::lost:
        net::log_warning(what + "no longer this worker's after " + after +
                         ": its lease expired, or it was already completed");
        break;
    }
    stop_when_finished();
  }

  void finish_and_stop() {
    stopping_ = true;
    host_->submit(queue::Rest{});
    if (!tasks_.empty()) {
      net::log_info("stopping; finishing " + std::to_string(tasks_.size()) + " first");
    }
    host_->after(milliseconds(flags_.drain_ms), [this] { give_back_and_stop(); });
    host_->after(last_answer_limit, [this] {
      expects_more_ = false;
      stop_when_finished();
    });
    stop_when_finished();
  }

  void give_back_and_stop() {
    drained_ = true;
    for (const auto& [lease, task] : tasks_) end(lease, false);
    host_->after(last_answer_limit, [this] {
      if (tasks_.empty()) return host_->stop();
      net::log_warning("stopped without a reply from the broker about " +
                       std::to_string(tasks_.size()) +
                       " of its tasks: they return to the queue when their leases expire");
      host_->stop();
    });
  }

  void stop_when_finished() {
    const bool may_get_one = expects_more_ && host_->core().expects_tasks();
    if (stopping_ && tasks_.empty() && !may_get_one) host_->stop();
  }

  Flags flags_;
  Host* host_ = nullptr;
  std::map<queue::LeaseToken, Task> tasks_;  // started, and not yet settled with the broker
  double failures_due_ = 0;
  bool has_failed_ = false;
  bool stopping_ = false;     // requests no more tasks
  bool expects_more_ = true;  // a leased task may still be in flight
  bool drained_ = false;      // nacks its tasks, and any that still arrive
};

}  // namespace

int main(int argc, char** argv) {
  flags::Flags program("A worker: leases tasks from a queue and processes them");
  Flags flags;
  queue::ClientConfig config;
  config.name = "worker-1";
  config.queue = "demo";
  config.concurrency = 1;
  config.visibility_ms = 10'000;
  net::ClientHostOptions options;
  options.system = "queue";
  options.client.servers = {"127.0.0.1:4100"};
  net::add_client_flags(program, options);
  program.add("--queue", config.queue, "The queue", queue::name_rule);
  program.add("--name", config.name, "This worker's name", queue::name_rule);
  program.add("--concurrency", config.concurrency, {1, 100},
              "Maximum number of tasks to process at once");
  program.add("--visibility-ms", config.visibility_ms, {1, 3'600'000},
              "Lease duration; when a lease expires, another worker can get the task");
  program.turn("--no-extend", config.extend, false,
               "Do not extend leases, so a task that outlasts its lease runs twice");
  program.add("--work-ms", flags.work_ms, {0, 3'600'000}, "How long a task takes");
  program.add("--failure-rate", flags.failure_rate, {0, 1}, "The share of tasks that fail, 0 to 1");
  program.add("--drain-ms", flags.drain_ms, {0, 3'600'000},
              "On shutdown, how long running tasks get to finish before they are nacked");
  if (const auto ended = program.parse(argc, argv)) return *ended;

  net::start_log();
  Worker worker(flags);
  auto host = Host::open(config, options, queue::LoggingApi([&] { worker.fail(); }),
                         [&](const queue::Outcome& outcome) { worker.on_outcome(outcome); });
  if (!host) return net::exit_code(std::unexpected(host.error()));
  worker.run_on(**host);
  const int status = net::exit_code((*host)->run());
  return worker.has_failed() ? 1 : status;
}
// ANCHOR_END: all
