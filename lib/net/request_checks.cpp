#include "net/request_checks.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace net {

namespace {

/// HttpSession rejects Content-Encoding and Transfer-Encoding for every method. If-Range and
/// If-Modified-Since are missing because RFC 9110 requires a server to ignore them on writes.
constexpr std::array<std::string_view, 7> write_modifiers = {
    "If-Match",      "If-None-Match", "If-Unmodified-Since", "If",
    "Content-Range", "Range",         "Idempotency-Key"};

HttpResponse rejection(unsigned status, std::string_view detail) {
  return problem(status, detail, {{"reason", "bad_request"}, {"outcome", "not_done"}});
}

bool has_token(std::string_view list, std::string_view token) {
  while (!list.empty()) {
    const std::string_view first = list.substr(0, list.find_first_of(", \t"));
    if (same_name(first, token)) return true;
    list.remove_prefix(std::min(first.size() + 1, list.size()));
  }
  return false;
}

bool is_16_bytes_in_base64(std::string_view text) {
  constexpr std::string_view alphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  return text.size() == 24 && text.find_first_not_of(alphabet) == 22 && text.ends_with("==");
}

}  // namespace

std::optional<HttpResponse> check_write_headers(const HttpRequest& request, const Driver& driver) {
  if (request.method == "GET" || request.method == "OPTIONS") return std::nullopt;
  for (const HttpHeader& header : request.headers) {
    for (const std::string_view name : write_modifiers) {
      if (!same_name(header.name, name) || driver.honors(request, name)) continue;
      return rejection(400, "The " + std::string(name) +
                                " header is not supported for this request. Nothing was changed.");
    }
  }
  return std::nullopt;
}

std::optional<HttpResponse> check_handshake(const HttpRequest& request) {
  if (!has_token(request.header_list("connection"), "upgrade")) {
    return rejection(400,
                     "A WebSocket handshake needs 'Connection: Upgrade'. A proxy must set it.");
  }
  if (request.header_list("sec-websocket-version") != "13") {
    HttpResponse response = rejection(426, "Sec-WebSocket-Version must be 13.");
    response.headers = {{"Sec-WebSocket-Version", "13"}, {"Upgrade", "websocket"}};
    return response;
  }
  if (!is_16_bytes_in_base64(request.header_list("sec-websocket-key"))) {
    return rejection(400, "Sec-WebSocket-Key must be 16 bytes in base64.");
  }
  return std::nullopt;
}

}  // namespace net
