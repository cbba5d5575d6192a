#include "net/request_metrics.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>

namespace net {

RequestMetrics::RequestMetrics(std::vector<std::string> routes) : api_routes_(routes.size()) {
  routes.emplace_back("GET /state");
  for (const std::string& route : routes) {
    const std::string method = route.substr(0, route.find(' '));
    const std::string pattern = route.substr(method.size() + 1);
    table_.add(method, pattern);
    series_.push_back({fmt::format(R"(method="{}",route="{}")", method, pattern)});
  }
  series_.push_back({R"(method="other",route="other")"});
}

std::size_t RequestMetrics::route_of(const HttpRequest& request) const {
  if (request.route < api_routes_) return request.route;
  const auto found = table_.find(request);  // it did not reach the Api, or matched nothing there
  return found ? found->route : no_route;
}

void RequestMetrics::count(std::size_t route, unsigned status, std::chrono::nanoseconds duration) {
  Series& series = series_[std::min(route, series_.size() - 1)];
  ++series.responses[status];
  series.latency.observe(duration);
}

std::string RequestMetrics::text() const {
  const std::string total = "lab_http_requests_total";
  const std::string duration = "lab_http_request_duration_seconds";
  std::string out;
  append_metric_head(out, total, "counter", "Requests, without probes. 499: the client left.");
  for (const Series& series : series_) {
    for (const auto& [status, responses] : series.responses) {
      append_sample(out, total, series.labels + ",code", std::to_string(status), responses);
    }
  }
  append_metric_head(out, duration, "histogram", "From a request's last byte to its response.");
  for (const Series& series : series_) {
    if (!series.responses.empty()) series.latency.append_to(out, duration, series.labels);
  }
  return out;
}

}  // namespace net
