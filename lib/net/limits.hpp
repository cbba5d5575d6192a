// Makes limits visible: their use in the metrics, and their rejections in the log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace net {

struct Limit {
  std::string_view name;  // a literal, such as "stored_bytes"
  std::uint64_t used = 0;
  std::uint64_t capacity = 0;
};

/// lab_limit_used and lab_limit_capacity.
std::string limit_metrics(const std::vector<Limit>& limits);

/// Logs a rejection. Clients keep retrying, so each `reason` is logged at most once a minute.
void log_limit(std::string_view reason, std::string_view detail);

}  // namespace net
