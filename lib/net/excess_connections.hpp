// The connections beyond max_connections. Each gets one response and is then closed: a probe gets
// its usual response, and any other request gets 503.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "net/limits.hpp"
#include "net/options.hpp"
#include "net/readiness.hpp"

namespace net {

/// In every function, `open` counts all connections, including the excess ones.
class ExcessConnections {
 public:
  explicit ExcessConnections(const HttpLimits& limits) : limits_(limits) {}

  /// Returns a connection to close. That is the oldest, so silent clients cannot keep probes out.
  std::optional<core::SessionId> on_accepted(core::SessionId id, std::size_t open) {
    if (usage(open).used > limits_.max_connections) excess_.insert(id);
    if (excess_.size() <= limits_.max_turned_away) return std::nullopt;
    return *excess_.begin();
  }

  void on_closed(core::SessionId id) { excess_.erase(id); }

  /// Whether the connection is within the limit, perhaps because another has closed by now.
  bool admit(core::SessionId id, std::size_t open) {
    if (usage(open).used < limits_.max_connections) excess_.erase(id);
    return !excess_.contains(id);
  }

  Limit usage(std::size_t open) const {
    return {"connections", open - excess_.size(), limits_.max_connections};
  }

  HttpResponse reject() const {
    const NotReady why{"too_many_connections",
                       "This node has reached its limit of " +
                           std::to_string(limits_.max_connections) +
                           " connections (--max-connections). Nothing was changed; retry shortly."};
    log_limit(why.first, why.second);
    return unavailable(why);
  }

 private:
  HttpLimits limits_;
  std::set<core::SessionId> excess_;  // the oldest first
};

}  // namespace net
