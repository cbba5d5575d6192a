#include "logging_api.hpp"

#include <variant>
#include <vector>

#include "json_slices.hpp"
#include "net/program.hpp"

namespace queue {

namespace {

/// The status and the problem's detail. The detail stays JSON text, which is safe to log.
std::string cause_of(const net::HttpResponse& response) {
  const std::string status = "status " + std::to_string(response.status);
  const auto members = json_members(json_value(response.body.view()).value_or("{}"));
  for (const JsonMember& member : members.value_or(std::vector<JsonMember>())) {
    if (member.name == "detail") return status + ": " + std::string(member.value);
  }
  return status + ", and the response is not from a queue broker";
}

}  // namespace

std::expected<Result, core::CallError> LoggingApi::result(const Command& command,
                                                          const net::HttpResponse& response) {
  auto parsed = api_.result(command, response);
  const Refused* refused = parsed ? std::get_if<Refused>(&*parsed) : nullptr;
  if (parsed && refused == nullptr) return parsed;

  const unsigned status = response.status;
  const bool is_lease = std::holds_alternative<Lease>(command);
  if (status == 408 || status == 429 || (status >= 500 && status != 501 && status != 505)) {
    // A proxy's 429 has no reason, and ClientApi reads it as a permanent rejection.
    const bool has_reason = refused != nullptr && refused->reason != Refusal::bad_request;
    if (!has_reason) parsed = std::unexpected(core::CallError::unknown);
    if (!has_reason || is_lease) warn_of_retry(cause_of(response));
    return parsed;
  }
  // A rejected ack, an oversized payload or a reused key concerns one task. The core reports it.
  if (refused != nullptr && refused->reason == Refusal::key_reused) return parsed;
  const bool is_enqueue = std::holds_alternative<Enqueue>(command);
  if (!parsed || is_lease || (is_enqueue && status != 413)) {
    net::log_error("giving up: " + cause_of(response));
    give_up_();
  }
  return parsed;
}

void LoggingApi::warn_of_retry(const std::string& cause) {
  const auto now = std::chrono::steady_clock::now();
  if (now < quiet_until_) return;
  quiet_until_ = now + std::chrono::seconds(5);
  net::log_warning(cause + "; trying again");
}

}  // namespace queue
