// The store's HTTP as each node speaks it: how requests become commands, and results responses.
// '?' marks what may be left out.
//
//   PUT    /kv/{key}?level=L&at-least=V    bytes       204, ETag: "version"
//   DELETE /kv/{key}?level=L&at-least=V                the same, there or not
//   GET    /kv/{key}?level=L&at-least=V                200 bytes, ETag: "version"; or 404
//   GET    /cluster                                    200 what this node knows of the others
//   GET    /copies?after=KEY                           200 the keys behind that one, with versions
//   GET    /events                                     200 this node's latest events
//   GET    /openapi.yaml                               200 all of this, exactly
//   GET    /                                           200 the live page, with its files
//
// L is one, quorum (as without it) or all. V is a version that the client has seen, such as 8.3.
//
// The header Store-Leader names the leader, if the node that answers hears one. An error is
// application/problem+json with two members more: "reason", and "outcome", which is "not_done" or
// "unknown". An error without an outcome is the host's: below 500 the store has not seen the
// request; from there on take it for unknown.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/http.hpp"
#include "net/limits.hpp"
#include "net/routes.hpp"
#include "readiness.hpp"
#include "story.hpp"

namespace store {

using Asking = std::expected<Command, net::HttpResponse>;

/// From "8.3", as it stands in an ETag and behind at-least=.
std::optional<Version> parse_version(std::string_view text);

/// As sent by a node that knows this epoch and this leader (0: none).
net::HttpResponse response_to(const Result& result, const Version& at_least, Epoch epoch,
                              core::NodeId leader);

/// Between HTTP and the core (net/node.hpp). It looks at the core for what only that knows.
class Api {
 public:
  Api();

  Asking command(const ToldStore& core, const net::HttpRequest& request) const;
  /// The command's at-least, which may explain a rejection.
  Version asked(const Command& command) const;
  net::HttpResponse response(const ToldStore& core, const Version& at_least,
                             const Result& result) const {
    return response_to(result, at_least, core.epoch(), core.leader());
  }

  NotReady not_ready(const ToldStore& core) const {
    return why_not_ready(core.heartbeat(), core.is_founded());
  }

  std::string metrics(const Store& core) const;
  std::vector<net::Limit> limits(const Store& core) const;
  core::NodeId leader(const Store& core) const { return core.leader(); }

  /// What GET /cluster tells, and a little more.
  std::string state(const ToldStore& core) const;

  /// "GET /kv/{key}" and so on: every route.
  std::vector<std::string> routes() const { return routes_.names(); }

 private:
  using Handler = Asking (*)(const ToldStore& core, const net::PathParameters& places,
                             const net::HttpRequest& request);

  net::Routes<Handler> routes_;
};

}  // namespace store
