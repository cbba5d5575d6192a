// Our client's commands as requests to etcd's JSON gateway. A key's mod_revision is its version.
#pragma once

#include <expected>

#include "core/client.hpp"
#include "messages.hpp"
#include "net/http.hpp"

namespace raft {

/// Takes only reads, puts and deletes, without sessions.
class EtcdApi {
 public:
  /// With `serializable`, every read is served by one node without asking a quorum.
  explicit EtcdApi(bool serializable) : serializable_(serializable) {}

  net::HttpRequest request(const Command& command) const;
  /// After any error the outcome is unknown, because etcd may still commit a write that timed out.
  std::expected<Result, core::CallError> result(const Command& command,
                                                const net::HttpResponse& response) const;

 private:
  bool serializable_;
};

}  // namespace raft
