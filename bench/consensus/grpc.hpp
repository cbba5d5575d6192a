// Unary gRPC calls on one HTTP/2 connection. It uses nghttp2 directly because the gRPC library's
// threads would compete with the servers for the CPU.
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "rig/stream.hpp"

namespace bench {

struct GrpcCall {
  std::string unsent;
  std::string received;
  std::string status;  // the grpc-status trailer; empty if the stream was reset
  std::string error;   // the grpc-message trailer
  bool is_done = false;

  /// The response's Protocol Buffers message. Throws Wrong if there is none.
  std::string_view response() const;
};

/// Every function throws Wrong if the connection fails.
class GrpcConnection {
 public:
  explicit GrpcConnection(std::uint16_t port);

  /// Queues a request until flush(). `call` must stay at its address until it is done.
  void start(GrpcCall& call, std::string_view method, std::string_view message);
  /// Sends everything that is queued in one write.
  void flush();
  /// Waits for some bytes, which may complete any number of calls.
  void read();

  int descriptor() const { return stream_.descriptor(); }

 private:
  Stream stream_;
  std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> session_;
  std::string outgoing_;
};

}  // namespace bench
