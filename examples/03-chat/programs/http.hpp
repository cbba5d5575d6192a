// The chat as its nodes speak it with clients.
//
//   GET /                                  200 the page in which people talk, with its files
//   GET /chat                              becomes a WebSocket; asyncapi.yaml describes its texts
//   GET /rooms                             200 {"rooms": [...]}, the names of those with messages
//   GET /rooms/{room}/messages?before=N    200 {"messages": [...]}, the oldest first
//   DELETE /rooms/{room}                   204, at the broker only
//   GET /openapi.yaml, /asyncapi.yaml      200 all of this, exactly
//
// An error is application/problem+json with a "reason" and the "outcome": "not_done".
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "chat.hpp"
#include "net/http.hpp"
#include "net/limits.hpp"
#include "net/routes.hpp"
#include "system.hpp"

namespace chat {

using Asking = std::expected<Command, net::HttpResponse>;

/// Between connections and the core (net/node.hpp).
class Api {
 public:
  /// Only the shipped core can delete a room.
  enum class Kind : std::uint8_t { shipped, any };

  explicit Api(bool is_broker = false, Kind kind = Kind::shipped);

  /// Of a request: what it asks of the core, or the answer if the core need not be asked.
  Asking command(const net::HttpRequest& request) const;
  net::HttpResponse response(const Result& result) const;

  /// Of a WebSocket: which requests become one, and what is said on it.
  std::optional<std::string_view> subprotocol(const net::HttpRequest& request) const;
  std::expected<Command, std::string> command(std::string_view text) const;
  std::string text(const Result& result) const;
  std::string text(const Event& event) const;

  /// Who is in which room, as far as this node knows.
  std::string state(const Chat& core) const;
  /// Only the role, because another core does not expose its rooms.
  std::string state(const AnyChat& core) const;

  /// Why this node cannot serve, for GET /ready: a reason and a sentence.
  std::optional<std::pair<std::string, std::string>> not_ready(const Chat& core) const;
  std::string metrics(const Chat& core) const;
  std::vector<net::Limit> limits(const Chat& core) const;

  /// "GET /rooms/{room}/messages" and so on: every route.
  std::vector<std::string> routes() const { return routes_.names(); }

 private:
  using Handler = Asking (*)(const net::PathParameters& places, const net::HttpRequest& request);

  bool is_broker_;
  net::Routes<Handler> routes_;
};

}  // namespace chat
