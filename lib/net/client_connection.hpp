// One connection of a client to a server: one call at a time. Only net's own .cpp files include
// this.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <memory>
#include <optional>
#include <string>

#include "net/client_loop.hpp"
#include "net/clocks.hpp"
#include "net/http_parser.hpp"

namespace net {

class ClientConnection;

/// What a connection tells its owner.
class ClientSink {
 public:
  virtual ~ClientSink() = default;
  virtual void on_open(ClientConnection& connection) = 0;
  virtual void on_answered(ClientConnection& connection, core::RequestId request,
                           Called called) = 0;
  /// It has answered its call, if it had one. The owner forgets it.
  virtual void on_gone(ClientConnection& connection, const std::string& why) = 0;
};

class ClientConnection : public std::enable_shared_from_this<ClientConnection> {
 public:
  ClientConnection(boost::asio::io_context& io, const ClientOptions& options, std::string server,
                   ClientSink& sink);

  void open();
  const std::string& server() const { return server_; }
  bool opening() const { return !open_ && !closed_; }
  bool idle() const { return open_ && !call_; }

  /// Only while idle().
  void send(ClientOutbox::Call call);
  void check_deadline(SteadyTime now);
  void close(const std::string& why);

  /// Whether a complete response has said that the connection ends.
  bool was_told_to_close() const { return was_told_to_close_; }

 private:
  void read();
  bool parse(std::string& why);
  void finish_call();
  void lose(const boost::system::error_code& error);

  boost::asio::ip::tcp::resolver resolver_;
  boost::asio::ip::tcp::socket socket_;
  const ClientOptions& options_;
  std::string server_;
  ClientSink& sink_;

  bool open_ = false;
  bool closed_ = false;
  bool was_told_to_close_ = false;
  bool writing_ = false;
  SteadyTime since_ = std::chrono::steady_clock::now();  // connecting, or the call
  std::optional<core::RequestId> call_;
  std::string out_;
  boost::beast::flat_buffer in_;
  std::optional<HttpParser<HttpResponse>> parser_;
};

}  // namespace net
