// The shipped core's part of GET /metrics.
#include <string>
#include <vector>

#include "http.hpp"
#include "net/clocks.hpp"
#include "net/metrics.hpp"
#include "queue.hpp"

namespace queue {

std::string Api::metrics(const Queue& core) const {
  Counts sum;
  for (const QueueInfo& queue : core.queue_infos()) {
    sum.pending += queue.counts.pending;
    sum.delayed += queue.counts.delayed;
    sum.failed += queue.counts.failed;
    sum.completed += queue.counts.completed;
  }
  const Queue::Totals totals = core.totals();
  const std::uint64_t available = sum.pending - sum.delayed - totals.moved;
  const core::Instant now = net::read_clocks().mono;
  const net::Seconds age = now - totals.backlog_since.value_or(now);

  std::string out;
  net::append_metric_head(out, "lab_queue_tasks", "gauge", "Tasks in all queues, by state.");
  net::append_sample(out, "lab_queue_tasks", "state", "available", available);
  net::append_sample(out, "lab_queue_tasks", "state", "delayed", sum.delayed);
  net::append_sample(out, "lab_queue_tasks", "state", "processing", totals.leases);
  net::append_sample(out, "lab_queue_tasks", "state", "dead", sum.failed + totals.moved);
  net::append_metric(out, "lab_queue_oldest_task_age_seconds", "gauge",
                     "The longest time for which a task has been available.", age);
  net::append_metric(out, "lab_queue_completed_total", "counter", "Completed tasks.",
                     sum.completed);
  net::append_metric(out, "lab_queue_waiting_workers", "gauge",
                     "Lease requests that wait for a task.", totals.long_polls);
  return out;
}

std::vector<net::Limit> Api::limits(const Queue& core) const {
  const Config& config = core.config();
  net::Limit fullest{"queue_length", 0, config.max_queue_length};
  for (const auto& [name, queue] : core.queues()) {
    if (queue.length() * fullest.capacity <= fullest.used * queue.settings.max_length) continue;
    fullest.used = queue.length();
    fullest.capacity = queue.settings.max_length;
  }
  const Queue::Totals totals = core.totals();
  return {fullest,
          {"stored_bytes", totals.stored_bytes, config.max_stored_bytes},
          {"queues", core.queues().size(), config.max_queues},
          {"idempotency_keys", totals.keys, config.max_keys},
          {"leases", totals.leases, config.max_leases},
          {"long_polls", totals.long_polls, config.max_waiting}};
}

}  // namespace queue
