// Which requests are let in at all. A page of another site, open in a reader's browser, can send
// requests to 127.0.0.1; what gives it away is the Origin header, or, after DNS rebinding, the Host
// header.
//
// A page is let in if this node served it: its origin has the host and port that the request's Host
// has, whatever the scheme, for a proxy may stand in between that speaks TLS. Any other page has to
// be named by --allow-origin, and its browser is then told that it may read the answers (CORS).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/address.hpp"
#include "net/clocks.hpp"
#include "net/http.hpp"
#include "net/options.hpp"

namespace net {

class RequestGuard {
 public:
  explicit RequestGuard(const NodeOptions& options);
  /// Where the node listens.
  void set_port(std::uint16_t port) { port_ = port; }

  /// What to answer at once; none when the request may pass.
  std::optional<HttpResponse> check(const HttpRequest& request);

  /// The origin, if it is one of --allow-origin; its browser has to find it in the answer.
  std::string_view named_origin(const HttpRequest& request) const;

 private:
  HttpResponse reject(unsigned status, const std::string& detail);
  bool known(std::string_view host) const;
  bool served_here(std::string_view origin, const HostPort& host) const;

  std::vector<std::string> hosts_;
  std::vector<std::string> origins_;
  /// The last Host header that passed. Clients repeat it, so most requests need not parse it.
  std::string last_known_host_ = "localhost";
  std::uint16_t port_ = 0;
  std::map<unsigned, SteadyTime> quiet_until_;  // by status: limits the rate of log lines
};

/// The response to a GET; 405 to anything else.
HttpResponse only_get(const HttpRequest& request, std::string content_type, std::string body);

/// 405 with the methods that the path has, such as "GET, POST".
HttpResponse method_not_allowed(std::string_view allowed);

}  // namespace net
