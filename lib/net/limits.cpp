#include "net/limits.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <map>

#include "net/clocks.hpp"
#include "net/metrics.hpp"

namespace net {

std::string limit_metrics(const std::vector<Limit>& limits) {
  std::string out;
  append_metric_head(out, "lab_limit_used", "gauge", "How much of each limit is in use.");
  for (const Limit& limit : limits) {
    append_sample(out, "lab_limit_used", "limit", limit.name, limit.used);
  }
  append_metric_head(out, "lab_limit_capacity", "gauge", "The value of each limit.");
  for (const Limit& limit : limits) {
    append_sample(out, "lab_limit_capacity", "limit", limit.name, limit.capacity);
  }
  return out;
}

void log_limit(std::string_view reason, std::string_view detail) {
  static thread_local std::map<std::string, SteadyTime> quiet_until;  // each node has a thread
  const SteadyTime now = std::chrono::steady_clock::now();
  SteadyTime& until = quiet_until[std::string(reason)];
  if (now < until) return;
  until = now + std::chrono::minutes(1);
  spdlog::warn("a limit was reached ({}): {}", reason, detail);
}

}  // namespace net
