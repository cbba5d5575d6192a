// HTTP over a socket: one request and one response for each connection.
#pragma once

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cctype>
#include <expected>

#include "http.hpp"
#include "sockets.hpp"

namespace small_host {

namespace http = boost::beast::http;

inline constexpr int max_client_connections = 512;

/// A request, or the response that rejects it.
using Received = std::expected<Request, Response>;

inline Received rejected(unsigned status, const std::string& detail) {
  return std::unexpected(bad_request(detail, status));
}

inline Received to_request(const http::request<http::string_body>& message, bool is_local) {
  const std::string target(message.target());
  Request request{message.method_string(), split(target, '?').front(), "", {}, message.body()};
  if (request.path != target) request.query = target.substr(request.path.size() + 1);
  for (const auto& header : message) {
    std::string name(header.name_string());
    for (char& letter : name) letter = static_cast<char>(std::tolower(letter));
    std::string& value = request.headers[name];
    value += (value.empty() ? "" : ", ") + std::string(header.value());
  }
  // Any web page can make your browser send requests to 127.0.0.1, also under the page's own name.
  if (request.headers.contains("origin")) return rejected(403, "Web pages may not use this node.");
  const std::string host = split(request.headers["host"], ':').front();
  const bool is_ip = host.starts_with('[') || host.find_first_not_of("0123456789.") == host.npos;
  if (is_local && !is_ip && host != "localhost") {
    return rejected(421, "The Host header must be localhost or an IP address.");
  }
  const auto is_other = [&](const std::string& name, const char* known) {
    return request.headers.contains(name) && !boost::beast::iequals(request.headers[name], known);
  };
  if (is_other("transfer-encoding", "chunked")) {
    return rejected(501, "Only the chunked transfer encoding is supported.");
  }
  if (request.method != "GET" && is_other("content-encoding", "identity")) {
    return rejected(415, "Compressed bodies are not supported: remove the Content-Encoding.");
  }
  return request;
}

inline asio::awaitable<Received> read_request(Stream& client) {
  boost::beast::flat_buffer buffer(64 << 10);
  http::request_parser<http::string_body> parser;
  parser.header_limit(16 << 10);
  parser.body_limit(1 << 20);
  client.expires_after(10s);
  try {
    co_await http::async_read_header(client, buffer, parser, or_throw);
    if (boost::beast::iequals(parser.get()["Expect"], "100-continue")) {
      const std::string go_ahead = "HTTP/1.1 100 Continue\r\n\r\n";
      co_await asio::async_write(client, asio::buffer(go_ahead), or_throw);
    }
    co_await http::async_read(client, buffer, parser, or_throw);
  } catch (const NetworkError& error) {
    const auto code = error.code();
    if (code == http::error::body_limit) co_return rejected(413, "The body exceeds 1 MiB.");
    if (code == http::error::header_limit) co_return rejected(431, "The headers exceed 16 KiB.");
    co_return rejected(400, "This is not valid HTTP: " + code.message() + ".");
  }
  co_return to_request(parser.get(), client.socket().local_endpoint().address().is_loopback());
}

/// Discards the client's next bytes. Returns false if the client has left, or after cancel().
inline asio::awaitable<bool> skip_input(Stream& client) {
  char bytes[4096];
  const auto [error, size] = co_await client.async_read_some(asio::buffer(bytes), or_error);
  co_return !error;
}

inline Task write_response(Stream& client, Response response) {
  const std::string title(http::obsolete_reason(http::int_to_status(response.status)));
  std::string text = "HTTP/1.1 " + std::to_string(response.status) + " " + title + "\r\n";
  if (response.status != 204) {
    response.headers["Content-Length"] = std::to_string(response.body.size());
  }
  for (const auto& [name, value] : response.headers)
    text.append(name).append(": " + value + "\r\n");
  text += "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n" + response.body;
  client.expires_after(10s);
  co_await asio::async_write(client, asio::buffer(text), or_throw);
  // Closing a socket with unread input resets the connection, which can destroy the response.
  client.socket().shutdown(tcp::socket::shutdown_send);
  bool connected = true;
  while (connected) connected = co_await skip_input(client);
}

}  // namespace small_host
