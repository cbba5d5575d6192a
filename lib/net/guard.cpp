#include "net/guard.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace net {

namespace {

/// What a browser asks before it sends what a plain form could not send.
bool is_preflight(const HttpRequest& request) {
  return request.method == "OPTIONS" && !request.header("access-control-request-method").empty();
}

HttpResponse preflight_passed() {
  return {204,
          {},
          {},
          {{"Access-Control-Allow-Methods", "*"},
           {"Access-Control-Allow-Headers", "*"},
           {"Access-Control-Max-Age", "600"}}};
}

/// Quotes the origin only if it is well-formed, because the text also goes to the log.
std::string origin_mismatch(std::string_view origin, const HostPort& host) {
  if (!parse_origin(origin)) return "The Origin header is not an http or https origin.";
  return "Origin " + std::string(origin) + " does not match Host " + to_text(host) +
         ". A proxy must forward the Host header with its port (nginx: proxy_set_header Host "
         "$http_host). If you trust that page, start the node with --allow-origin " +
         std::string(origin) + ".";
}

}  // namespace

RequestGuard::RequestGuard(const NodeOptions& options)
    : hosts_{"localhost", "127.0.0.1", "::1"}, origins_(options.allowed_origins) {
  const auto add = [this](std::string_view name) {
    if (auto host = parse_host(name)) hosts_.push_back(std::move(host->host));
  };
  add(options.http.address);
  for (const std::string& name : options.allowed_hosts) add(name);
}

/// Whether a page of that origin came from where this request goes. A Host without a port has the
/// one that the page's scheme implies, or, when somebody has written it by hand, the node's own.
bool RequestGuard::served_here(std::string_view origin, const HostPort& host) const {
  const auto page = parse_origin(origin);
  if (!page || !same_name(page->host, host.host)) return false;
  if (host.port != 0) return page->port == host.port;
  return page->port == default_port(origin) || page->port == port_;
}

bool RequestGuard::known(std::string_view host) const {
  return std::ranges::any_of(hosts_,
                             [host](const std::string& known) { return same_name(known, host); });
}

std::string_view RequestGuard::named_origin(const HttpRequest& request) const {
  if (origins_.empty()) return {};
  const std::string_view origin = request.header("origin");
  const bool named = std::ranges::any_of(
      origins_, [origin](const std::string& one) { return same_name(one, origin); });
  return named ? origin : std::string_view();
}

/// Also logs the cause, because a browser hides the response to a failed WebSocket handshake.
HttpResponse RequestGuard::reject(unsigned status, const std::string& detail) {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (SteadyTime& quiet_until = quiet_until_[status]; now >= quiet_until) {
    spdlog::warn("rejected a request with {}: {}", status, detail);
    quiet_until = now + std::chrono::minutes(1);
  }
  return problem(status, detail);
}

std::optional<HttpResponse> RequestGuard::check(const HttpRequest& request) {
  const auto hosts = std::ranges::count_if(
      request.headers, [](const HttpHeader& header) { return same_name(header.name, "host"); });
  if (hosts != 1) return problem(400, "Send one Host header.");
  const std::string_view host_text = request.header("host");
  const std::string_view origin = request.header("origin");
  if (origin.empty() && host_text == last_known_host_) return std::nullopt;
  const auto host = parse_host(host_text);
  if (!host || !known(host->host)) {
    const std::string name = host ? host->host : "NAME";
    return reject(421,
                  "This node does not accept that Host header. To allow it, start the node with "
                  "--allow-host " +
                      name + ". If ./lab started it, run ./lab down, then LAB_ALLOW_HOSTS=" + name +
                      " ./lab up.");
  }
  last_known_host_ = host_text;
  if (origin.empty() || served_here(origin, *host)) return std::nullopt;
  if (named_origin(request).empty()) return reject(403, origin_mismatch(origin, *host));
  if (is_preflight(request)) return preflight_passed();
  return std::nullopt;
}

HttpResponse method_not_allowed(std::string_view allowed) {
  HttpResponse response = problem(405, "This path supports only " + std::string(allowed) + ".");
  response.headers.push_back({"Allow", std::string(allowed)});
  return response;
}

HttpResponse only_get(const HttpRequest& request, std::string content_type, std::string body) {
  if (request.method != "GET") return method_not_allowed("GET, HEAD");
  return {200, std::move(content_type), core::Bytes(std::move(body)), {}};
}

}  // namespace net
