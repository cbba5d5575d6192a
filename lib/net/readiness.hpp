// Reports whether a node can serve requests, and why not: on /ready, in the metrics and in the log.
#pragma once

#include <optional>
#include <string>

#include "net/clocks.hpp"
#include "net/driver.hpp"
#include "net/http.hpp"

namespace net {

/// 503 with the reason and Retry-After. It tells the client that nothing was changed.
HttpResponse unavailable(const NotReady& why);

/// The response to a request for /ready.
HttpResponse readiness_response(const HttpRequest& request, const std::optional<NotReady>& why);

/// lab_ready and lab_not_ready, in the Prometheus text format.
std::string readiness_metrics(const std::optional<NotReady>& why);

/// Logs changes of readiness. An outage shorter than a second, such as a normal start or election,
/// is not logged.
class ReadinessLog {
 public:
  void observe(const std::optional<NotReady>& why, SteadyTime now);

 private:
  std::optional<SteadyTime> quiet_until_;  // set while the node is not ready
  std::string logged_reason_;
};

}  // namespace net
