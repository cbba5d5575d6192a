#include "api/answer.hpp"

#include <string>

#include "net/limits.hpp"

namespace api {

net::HttpResponse not_done(unsigned status, std::string_view reason, std::string_view detail) {
  net::HttpResponse response =
      net::problem(status, detail, {{"reason", reason}, {"outcome", "not_done"}});
  if (status == 413 || status == 429) net::log_limit(reason, detail);
  if (status == 429 || status == 503) response.headers.push_back({"Retry-After", "1"});
  return response;
}

net::HttpResponse unknown() {
  return net::problem(
      504,
      "The request timed out, or the leader changed before it responded. The change may or "
      "may not have been made, and may still take effect.",
      {{"reason", reason::unknown}, {"outcome", "unknown"}});
}

net::HttpResponse no_content() {
  net::HttpResponse response;
  response.status = 204;
  return response;
}

net::HttpResponse openapi(std::string_view yaml) {
  return {200, "application/yaml", core::Bytes(std::string(yaml)), {}};
}

}  // namespace api
