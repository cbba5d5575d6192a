// The client's half of the store's HTTP (http.hpp): how commands become requests, and responses
// results. With lib/net's ClientLoop it puts the client's core on real sockets.
#pragma once

#include <expected>

#include "../core/messages.hpp"
#include "core/client.hpp"
#include "net/http.hpp"

namespace store {

class ClientApi {
 public:
  net::HttpRequest request(const Command& command) const;
  /// `refused` and `unknown` are for answers of the host, which does not know the store.
  std::expected<Result, core::CallError> result(const Command& command,
                                                const net::HttpResponse& response) const;
};

}  // namespace store
