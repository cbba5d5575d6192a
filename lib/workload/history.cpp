#include "workload/history.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace workload {

Outcome outcome_of(const Json& reply) {
  constexpr auto definite = std::to_array<std::int64_t>({1, 10, 11, 12, 14, 20, 21, 22, 30});
  if (reply.is_null()) return Outcome::unknown;
  if (reply.type() != "error") return Outcome::ok;
  const bool is_definite = std::ranges::count(definite, reply["code"].integer()) > 0;
  return is_definite ? Outcome::failed : Outcome::unknown;
}

bool is_result(const ResultErrors& errors, const Json& request, const Json& reply) {
  return outcome_of(reply) == Outcome::ok || std::ranges::any_of(errors, [&](const auto& error) {
           return reply["code"] == error.code &&
                  (error.request.empty() || error.request == request.type());
         });
}

std::string Operation::name() const {
  return client + "'s " + (is_final ? "final " : "") + request.brief() + " at " + node;
}

core::Instant History::deadline_of(const Operation& operation) const {
  if (!deadline) return core::Instant::max();
  core::Instant start = operation.returned.value_or(operation.called);
  for (const Interval& fault : faults) start = std::max(start, fault.to);
  return start + *deadline;
}

std::string History::deadline_text() const {
  const auto seconds = deadline.value_or(core::Duration()) / std::chrono::seconds(1);
  return "more than " + std::to_string(seconds) + " s after the reply" +
         (faults.empty() ? "" : " and the last fault");
}

}  // namespace workload
