// The socket under Beast's WebSocket. Beast reads from it. What Beast writes by itself (answers to
// pings, its half of a close) is queued behind what the node says: so a turn writes once, and no
// frame falls into the middle of another. Only net's own .cpp files include this.
#pragma once

#include <boost/asio/async_result.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/beast/core/bind_handler.hpp>
#include <boost/beast/core/role.hpp>
#include <functional>
#include <string>
#include <utility>

#include "net/socket_writer.hpp"

namespace net {

class QueuedStream {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  using executor_type = Socket::executor_type;
  using Error = boost::system::error_code;

  /// `queued` is called when there is something to write.
  QueuedStream(Socket socket, std::function<void()> queued)
      : socket_(std::move(socket)), queued_(std::move(queued)) {}

  executor_type get_executor() noexcept { return socket_.get_executor(); }
  Socket& socket() { return socket_; }
  SocketWriter& writer() { return writer_; }

  template <class Buffers, class Handler>
  auto async_read_some(const Buffers& buffers, Handler&& handler) {
    return socket_.async_read_some(buffers, std::forward<Handler>(handler));
  }

  /// Takes everything at once.
  template <class Buffers, class Handler>
  // NOLINTNEXTLINE(cppcoreguidelines-missing-std-forward): async_initiate forwards it
  auto async_write_some(const Buffers& buffers, Handler&& handler) {
    return boost::asio::async_initiate<Handler, void(Error, std::size_t)>(
        [this](auto done, const Buffers& bytes) {
          const std::size_t size = boost::asio::buffer_size(bytes);
          std::string& queue = writer_.queue();
          queue.resize(queue.size() + size);
          boost::asio::buffer_copy(boost::asio::buffer(queue.data() + queue.size() - size, size),
                                   bytes);
          queued_();
          boost::asio::post(get_executor(),
                            boost::beast::bind_front_handler(std::move(done), Error(), size));
        },
        handler, buffers);
  }

  /// Beast has closed its WebSocket. The socket lives on until all is written.
  template <class Handler>
  friend void async_teardown(boost::beast::role_type, QueuedStream& stream, Handler&& handler) {
    boost::asio::post(stream.get_executor(),
                      boost::beast::bind_front_handler(std::forward<Handler>(handler), Error()));
  }

  /// Beast asks for this after a time-out of its own, and has none here.
  friend void beast_close_socket(QueuedStream& stream) {
    Error ignored;
    stream.socket_.close(ignored);
  }

 private:
  Socket socket_;
  SocketWriter writer_;
  std::function<void()> queued_;
};

}  // namespace net
