// The client's core retries without a word. This wrapper gives the producer and the worker the
// cause of each failed request, so that neither retries in silence or when it cannot succeed.
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <string>
#include <utility>

#include "http.hpp"

namespace queue {

class LoggingApi {
 public:
  /// `give_up` is called after a failure that every later request would run into as well.
  explicit LoggingApi(std::function<void()> give_up) : give_up_(std::move(give_up)) {}

  net::HttpRequest request(const Command& command) const { return api_.request(command); }
  std::expected<Result, core::CallError> result(const Command& command,
                                                const net::HttpResponse& response);

 private:
  void warn_of_retry(const std::string& cause);

  ClientApi api_;
  std::function<void()> give_up_;
  std::chrono::steady_clock::time_point quiet_until_;
};

}  // namespace queue
