// ANCHOR: all
// The producer: enqueues tasks at a fixed rate.
#include <chrono>
#include <expected>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "client_wire.hpp"
#include "core/overloaded.hpp"
#include "flags.hpp"
#include "json_slices.hpp"
#include "logging_api.hpp"
#include "net/program.hpp"
#include "net/text.hpp"
#include "thumbnail.hpp"
#include "wire/file_text.hpp"

namespace {

using Host = net::ClientHost<queue::Client, queue::LoggingApi>;

/// On shutdown, how long to wait for replies to the requests in flight.
constexpr std::chrono::milliseconds last_answer_limit(1'000);

/// Above this many jobs per second, log totals instead of each task.
constexpr double told_one_by_one = 20;

struct Flags {
  std::string queue = "demo";
  double rate = 2;
  std::uint64_t count = 0;
  std::string payload_file;
  bool once_each = false;  // send each payload in the file exactly once
  std::uint32_t batch = 1;
  std::uint32_t delay_ms = 0;
  std::uint32_t max_attempts = 0;
  std::string key_prefix;
};

struct Line {
  std::uint64_t number = 0;
  core::Bytes payload;
};

/// Advice for a line of the file that is not a JSON value.
std::string advice_for(const std::string& line, bool is_first) {
  if (line.find('\r') < line.find_last_not_of(" \t\r")) {
    return "The lines end with CR only; save the file with LF or CRLF";
  }
  const bool is_array = is_first && line[line.find_first_not_of(" \t\r")] == '[';
  return is_array ? "If the file is one JSON array, put each element on a line: jq -c '.[]'"
                  : "Each line must be a whole JSON value";
}

/// The lines of the file, each of which must be a JSON value.
std::expected<std::vector<Line>, std::string> read_payloads(const std::string& file) {
  std::ifstream in(file);
  if (!in) return std::unexpected("cannot read " + file);
  std::vector<Line> payloads;
  std::string line;
  for (std::uint64_t number = 1; std::getline(in, line); ++number) {
    if (number == 1) {
      const auto text = wire::file_text(line);
      if (!text) return std::unexpected(file + ": " + std::string(text.error()));
      line = std::string(*text);
    }
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    const auto value = queue::json_value(line);
    if (!value) {
      return std::unexpected(file + ", line " + std::to_string(number) + ": " + value.error() +
                             ". " + advice_for(line, payloads.empty()));
    }
    payloads.push_back({number, core::Bytes(std::string(*value))});
  }
  if (payloads.empty())
    return std::unexpected(file + " holds no tasks: expected one JSON value per line");
  return payloads;
}

class Producer {
 public:
  /// Generates payloads if `payloads` is empty.
  Producer(const Flags& flags, std::vector<Line> payloads)
      : flags_(flags), payloads_(std::move(payloads)) {}

  void run_on(Host& host) {
    host_ = &host;
    host.on_signal([this] { stop_soon(); });
    if (flags_.rate > told_one_by_one) tell_progress();
    produce();
  }

  void fail() {
    has_failed_ = true;
    host_->stop();
  }
  bool has_failed() const { return has_failed_; }

  void on_outcome(const queue::Outcome& outcome) {
    std::visit(
        core::Overloaded{
            [&](const queue::Produced& produced) {
              stored_ += produced.tasks.size();
              for (const queue::TaskId task : produced.tasks) tell_stored(task);
              end_one();
            },
            [&](const queue::NotProduced& not_produced) {
              const bool is_large = not_produced.reason == queue::Refusal::payload_too_large;
              net::log_error("job " + std::to_string(not_produced.number) +
                             "  not stored: " + name_of(not_produced.reason) +
                             (is_large ? "; use smaller payloads or a smaller --batch" : ""));
              if (not_produced.key) on_reused_key(*not_produced.key);
              has_failed_ = true;
              end_one();
            },
            [&](const queue::Delayed& delayed) {
              net::log_warning("job " + std::to_string(delayed.number) + "  not stored yet: " +
                               name_of(delayed.reason) + "; trying again later");
            },
            [](const auto&) {},  // the other outcomes concern workers
        },
        outcome);
  }

 private:
  static std::string name_of(queue::Refusal reason) { return std::string(wire::name_of(reason)); }

  void produce() {
    if (stopping_ || (flags_.count != 0 && made_ == flags_.count)) return;
    // Backpressure: beyond this limit the client would drop the job.
    if (made_ - ended_ >= queue::ClientConfig{}.max_unsent) {
      if (!std::exchange(was_throttled_, true))
        net::log_warning("too many jobs are pending; waiting for the broker");
      return host_->after(std::chrono::milliseconds(10), [this] { produce(); });
    }
    ++made_;
    queue::Produce work;
    work.number = made_;
    work.queue = flags_.queue;
    while (work.tasks.size() < flags_.batch && !all_made()) work.tasks.push_back(next_task());
    const auto pause = std::chrono::microseconds(static_cast<std::int64_t>(1e6 / flags_.rate));
    host_->after(pause, [this] { produce(); });
    host_->submit(work);
  }

  bool all_made() const { return flags_.once_each && tasks_ == payloads_.size(); }

  queue::NewTask next_task() {
    queue::NewTask task;
    task.delay_ms = flags_.delay_ms;
    task.max_attempts = flags_.max_attempts;
    const std::string number = std::to_string(++tasks_);
    if (!flags_.key_prefix.empty()) task.key = flags_.key_prefix + "-" + number;
    task.payload = payloads_.empty() ? queue::encode({"photo-" + number + ".jpg", 320, {}})
                                     : line_of(tasks_).payload;
    return task;
  }

  const Line& line_of(std::uint64_t task) const { return payloads_[(task - 1) % payloads_.size()]; }

  /// Stops, because after an inserted or deleted line, later lines would be lost or stored twice.
  void on_reused_key(const std::string& key) {
    const auto task = net::parse_number(key.substr(key.rfind('-') + 1));
    std::string place;
    if (task && !payloads_.empty()) {
      place = flags_.payload_file + ", line " + std::to_string(line_of(*task).number) + ": ";
    }
    net::log_error(place + "an earlier run used the key " + key +
                   " for another payload. Add new lines only at the end of a file, or send them "
                   "with another --key-prefix");
    if (!stopping_) stop_soon();
  }

  void tell_stored(queue::TaskId task) {
    if (flags_.rate > told_one_by_one) return;
    net::log_info("task " + std::to_string(task.value) + "  stored");
  }

  void tell_progress() {
    if (stored_ != told_) {
      net::log_info(std::to_string(stored_) + " tasks stored, " + std::to_string(made_ - ended_) +
                    " requests in flight");
    }
    told_ = stored_;
    host_->after(std::chrono::seconds(1), [this] { tell_progress(); });
  }

  void end_one() {
    ++ended_;
    if (ended_ == flags_.count || (stopping_ && ended_ == made_)) host_->stop();
  }

  void stop_soon() {
    stopping_ = true;
    if (ended_ == made_) return host_->stop();
    host_->after(last_answer_limit, [this] {
      net::log_warning("stopped without a reply to " + std::to_string(made_ - ended_) +
                       " of its jobs: they may or may not be stored");
      host_->stop();
    });
  }

  Flags flags_;
  std::vector<Line> payloads_;
  Host* host_ = nullptr;
  std::uint64_t made_ = 0;    // jobs submitted, one request each
  std::uint64_t ended_ = 0;   // jobs finished
  std::uint64_t tasks_ = 0;   // tasks created
  std::uint64_t stored_ = 0;  // tasks acknowledged
  std::uint64_t told_ = 0;    // stored_ at the last progress line
  bool has_failed_ = false;
  bool was_throttled_ = false;
  bool stopping_ = false;
};

}  // namespace

int main(int argc, char** argv) {
  flags::Flags program("A producer: puts tasks into a queue");
  Flags flags;
  net::ClientHostOptions options;
  options.system = "queue";
  options.client.servers = {"127.0.0.1:4100"};
  net::add_client_flags(program, options);
  program.add("--queue", flags.queue, "The queue", queue::name_rule);
  program.add("--rate", flags.rate, {0.01, 100'000}, "Requests per second");
  program.add("--count", flags.count, {}, "Exit after this many requests; 0: run until stopped");
  program.add("--batch", flags.batch, {1, 100}, "Tasks per request, stored atomically");
  program.add("--payload-file", flags.payload_file,
              "Payloads, one JSON value per line; each is sent once unless --count is given");
  program.add("--delay-ms", flags.delay_ms, {0, queue::Config{}.max_delay_ms},
              "Delay before a task becomes available to workers");
  program.add("--max-attempts", flags.max_attempts, {0, queue::Config{}.max_attempts},
              "Attempts before a task becomes a dead letter; 0: use the queue's setting");
  program.add("--key-prefix", flags.key_prefix,
              "Use idempotency keys PREFIX-1, PREFIX-2, ..., so a rerun adds no duplicates. "
              "A line that differs from the earlier run's is an error",
              queue::name_rule);
  if (const auto ended = program.parse(argc, argv)) return *ended;

  net::start_log();
  std::vector<Line> payloads;
  if (!flags.payload_file.empty()) {
    auto read = read_payloads(flags.payload_file);
    if (!read) return net::exit_code(std::unexpected(read.error()));
    payloads = std::move(*read);
    flags.once_each = flags.count == 0;
    if (flags.once_each) flags.count = (payloads.size() + flags.batch - 1) / flags.batch;
  }
  Producer producer(flags, std::move(payloads));
  auto host = Host::open({}, options, queue::LoggingApi([&] { producer.fail(); }),
                         [&](const queue::Outcome& outcome) { producer.on_outcome(outcome); });
  if (!host) return net::exit_code(std::unexpected(host.error()));
  producer.run_on(**host);
  const int status = net::exit_code((*host)->run());
  return status == 0 && producer.has_failed() ? 1 : status;
}
// ANCHOR_END: all
