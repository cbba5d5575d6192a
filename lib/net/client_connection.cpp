#include "net/client_connection.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "net/address.hpp"

namespace net {

using boost::asio::ip::tcp;
using Error = boost::system::error_code;

namespace {

constexpr std::size_t answer_bytes_at_once = 16 << 10;

std::string to_text(const HttpRequest& request, const std::string& server) {
  std::string text = request.method + ' ' + request.path;
  if (!request.query.empty()) text += '?' + request.query;
  text += " HTTP/1.1\r\nHost: " + server + "\r\n";
  for (const HttpHeader& header : request.headers)
    text += header.name + ": " + header.value + "\r\n";
  if (!request.body.empty() || request.method != "GET") {
    text += "Content-Length: " + std::to_string(request.body.size()) + "\r\n";
  }
  text += "\r\n";
  text += request.body.view();
  return text;
}

}  // namespace

ClientConnection::ClientConnection(boost::asio::io_context& io, const ClientOptions& options,
                                   std::string server, ClientSink& sink)
    : resolver_(io), socket_(io), options_(options), server_(std::move(server)), sink_(sink) {}

void ClientConnection::open() {
  const HostPort address = parse_address(server_).value_or(HostPort{});  // the loop has looked
  resolver_.async_resolve(
      address.host, std::to_string(address.port),
      [self = shared_from_this()](Error error, const tcp::resolver::results_type& found) {
        if (self->closed_) return;
        if (error) return self->close("cannot find " + self->server_ + ": " + error.message());
        boost::asio::async_connect(
            self->socket_, found, [self](Error failed, const tcp::endpoint&) {
              if (self->closed_) return;
              if (failed)
                return self->close("cannot reach " + self->server_ + ": " + failed.message());
              Error ignored;
              self->socket_.set_option(tcp::no_delay(true), ignored);
              self->open_ = true;
              self->read();
              self->sink_.on_open(*self);
            });
      });
}

void ClientConnection::send(ClientOutbox::Call call) {
  call_ = call.request;
  since_ = std::chrono::steady_clock::now();
  parser_.emplace(options_.max_header_bytes, options_.max_response_bytes);
  out_ = to_text(call.http, server_);
  writing_ = true;
  boost::asio::async_write(socket_, boost::asio::buffer(out_),
                           [self = shared_from_this()](Error, std::size_t) {
                             // read() reports an error, after any response that came before it.
                             self->writing_ = false;
                             if (!self->closed_) self->finish_call();
                           });
}

/// Always waiting for bytes: between calls that shows at once that the server has gone.
void ClientConnection::read() {
  socket_.async_read_some(in_.prepare(answer_bytes_at_once),
                          [self = shared_from_this()](Error error, std::size_t bytes) {
                            if (self->closed_) return;
                            if (error) return self->lose(error);
                            self->in_.commit(bytes);
                            std::string why;
                            if (!self->parse(why)) return self->close(self->server_ + ": " + why);
                            self->finish_call();
                            if (!self->closed_) self->read();
                          });
}

bool ClientConnection::parse(std::string& why) {
  while (in_.size() > 0) {
    if (!parser_ || parser_->is_done()) {
      why = "it sent unexpected data";
      return false;
    }
    const auto taken = parser_->put({static_cast<const char*>(in_.cdata().data()), in_.size()});
    if (!taken) {
      why = taken.error().detail;
      return false;
    }
    in_.consume(*taken);
    if (!parser_->is_done()) return true;
  }
  return true;
}

/// A response may be here before the last byte of its request has been sent, as a 413 is. It waits
/// for that byte only if the connection will carry another call.
void ClientConnection::finish_call() {
  if (!call_ || !parser_ || !parser_->is_done()) return;
  const bool keep_alive = parser_->keeps_alive();
  if (writing_ && keep_alive) return;
  HttpResponse response = std::move(parser_->message());
  response.content_type = response.header("content-type");
  parser_.reset();
  const core::RequestId request = *std::exchange(call_, std::nullopt);
  const auto self = shared_from_this();
  sink_.on_answered(*this, request, std::move(response));
  was_told_to_close_ = !keep_alive;
  if (!keep_alive) close(server_ + " ended the connection");
}

void ClientConnection::check_deadline(SteadyTime now) {
  const std::uint32_t limit_ms = open_ ? options_.call_timeout_ms : options_.connect_timeout_ms;
  if ((open_ && !call_) || now - since_ <= std::chrono::milliseconds(limit_ms)) return;
  close(server_ + " did not answer within " + std::to_string(limit_ms) + " ms");
}

void ClientConnection::lose(const Error& error) {
  const bool ended = error == boost::asio::error::eof;
  close("lost the connection to " + server_ + (ended ? "" : ": " + error.message()));
}

void ClientConnection::close(const std::string& why) {
  if (closed_) return;
  closed_ = true;
  open_ = false;
  const auto self = shared_from_this();
  Error ignored;
  resolver_.cancel();
  socket_.close(ignored);
  if (call_) {
    sink_.on_answered(*this, *std::exchange(call_, std::nullopt),
                      std::unexpected(CallFailure{core::CallError::unknown, why}));
  }
  sink_.on_gone(*this, why);
}

}  // namespace net
