// The cluster's HTTP as each node speaks it: how requests become commands, and results responses.
// '?' marks what may be left out.
//
//   PUT    /kv/{key}                 bytes             204, ETag: "version"
//   POST   /kv/{key}/append          bytes             the same
//   DELETE /kv/{key}                                   204, there or not
//   GET    /kv/{key}?consistency=C                     200 bytes, ETag: "version"; or 404
//                                    C is linearizable, as without it, or stale
//   POST   /sessions                                   201 {"session": 17}
//   GET    /cluster                                    200 what this node knows of it
//   POST   /cluster/members          {"id", "role", "address"?} or {"changes": [{the same}, ...]}
//                                    204; the role is voter, learner or none
//   DELETE /cluster/members/{id}                       204, member or not
//   POST   /cluster/transfer         {"to": 2}         204, another node leads
//   GET    /log                                        200 the end of this node's log, and more
//   GET    /openapi.yaml                               200 all of this, exactly
//   GET    /                                           200 the live page, which shows all that
//
// A PUT or DELETE with If-Match: "version" is carried out only if the key has that version, a PUT
// with If-None-Match: * only if it is not there; otherwise 412. A change with the headers
// Raft-Session and Raft-Sequence is carried out once, however often it is sent.
// Raft-Cluster, which comes with a new session, ties the session to the cluster that opened it.
//
// The header Raft-Leader names the leader, if the node that answers knows one. An error is
// application/problem+json with two members more: "reason", and "outcome", which is "not_done" or
// "unknown". An error without an outcome is the host's: below 500 the cluster has not seen the
// request; from there on take it for unknown.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/http.hpp"
#include "net/limits.hpp"
#include "net/routes.hpp"
#include "story.hpp"

namespace raft {

/// What of a command its response depends on.
struct Asked {
  enum class Kind : std::uint8_t { change, question, session, members, removal, transfer };
  Kind kind = Kind::change;
  core::NodeId node;  // of a transfer
};

/// What a request asks of the core, or the answer if the core need not be asked.
using Asking = std::expected<Command, net::HttpResponse>;

/// Between HTTP and the core (net/node.hpp). It looks at the core for what only that knows: who
/// leads.
class Api {
 public:
  Api();

  Asking command(const ToldRaft& core, const net::HttpRequest& request) const;
  Asked asked(const Command& command) const;
  net::HttpResponse response(const Raft& core, const Asked& asked, const Result& result) const;

  /// The reason and its explanation; none if the node can serve requests.
  std::optional<std::pair<std::string, std::string>> not_ready(const ToldRaft& core) const;

  std::string metrics(const Raft& core) const;
  std::vector<net::Limit> limits(const Raft& core) const;
  core::NodeId leader(const Raft& core) const { return core.leader(); }
  /// A transfer to the voter among `peers` that has most of the log.
  std::optional<std::pair<core::NodeId, Command>> hand_over(
      const ToldRaft& core, const std::vector<core::NodeId>& peers) const;

  /// What GET /cluster tells, and a little more.
  std::string state(const Raft& core) const;

  /// Conditions apply to keys only. The host rejects them everywhere else.
  bool honors(const net::HttpRequest& request, std::string_view header) const {
    return request.path.starts_with("/kv/") && (header == "If-Match" || header == "If-None-Match");
  }

  /// "GET /kv/{key}" and so on: every route.
  std::vector<std::string> routes() const { return routes_.names(); }

 private:
  /// Reads a request; `places` are what stood in the braces of its path.
  using Reader = Asking (*)(const ToldRaft& core, const net::PathParameters& places,
                            const net::HttpRequest& request);

  net::Routes<Reader> routes_;
};

}  // namespace raft
