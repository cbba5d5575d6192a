// What the HTTP and WebSocket standards require of a request, whichever system serves it. Each
// function returns the rejection, or nothing if the request may pass.
#pragma once

#include <optional>

#include "net/driver.hpp"
#include "net/http.hpp"

namespace net {

/// Rejects a write with a header that changes its meaning, unless the system honors that header.
/// Ignoring If-Match, for example, would overwrite the value that the client wanted to protect.
std::optional<HttpResponse> check_write_headers(const HttpRequest& request, const Driver& driver);

/// Checks the headers of a request that asks for a WebSocket (RFC 6455, section 4.2.1).
std::optional<HttpResponse> check_handshake(const HttpRequest& request);

}  // namespace net
