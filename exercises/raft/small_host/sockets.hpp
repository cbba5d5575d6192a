// What the connections to peers and to clients share.
#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <functional>
#include <utility>

#include "options.hpp"

namespace small_host {

namespace asio = boost::asio;
using asio::ip::tcp;
using namespace std::chrono_literals;

using Stream = boost::beast::tcp_stream;  // a socket with a deadline

/// A coroutine. At each co_await it pauses, and the event loop runs something else.
using Task = asio::awaitable<void>;

// The last argument of a call after co_await says how the call reports a failure.
using NetworkError = boost::system::system_error;
inline constexpr auto or_throw = asio::use_awaitable;
inline constexpr auto or_error = asio::as_tuple(asio::use_awaitable);

/// Runs the task in the background. An exception that escapes from it stops the node.
inline void spawn(const asio::any_io_executor& loop, Task task) {
  asio::co_spawn(loop, std::move(task), [](const std::exception_ptr& error) {
    if (error) std::rethrow_exception(error);
  });
}

inline Task sleep_for(std::chrono::milliseconds duration) {
  asio::steady_timer timer(co_await asio::this_coro::executor, duration);
  co_await timer.async_wait(or_throw);
}

/// TCP doubles its delay between retransmissions, so after a partition, a new connection works
/// much sooner.
inline void close_when_silent([[maybe_unused]] Stream& stream) {
#ifdef __linux__
  const auto set = [&](int level, int option, int value) {
    ::setsockopt(stream.socket().native_handle(), level, option, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, 3000);  // milliseconds
  set(SOL_SOCKET, SO_KEEPALIVE, 1);          // probe an idle connection every second
  set(IPPROTO_TCP, TCP_KEEPIDLE, 1);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 1);
#endif
}

/// Runs `serve` for each incoming connection. Connections beyond `limit` are closed at once.
class Listener {
 public:
  Listener(asio::io_context& loop, const Address& address, int limit,
           std::function<Task(Stream&)> serve)
      : acceptor_(loop), free_slots_(limit), serve_(std::move(serve)) {
    try {
      acceptor_ = tcp::acceptor(loop, {asio::ip::make_address(address.host), address.port});
    } catch (const NetworkError& error) {
      stop("Cannot listen on " + address.text() + ": " + error.code().message() +
           ". Choose a free port, and an IP address of this machine.");
    }
    spawn(loop.get_executor(), accept());
  }

 private:
  Task accept() {
    while (true) {
      tcp::socket socket(acceptor_.get_executor());
      const auto [error] = co_await acceptor_.async_accept(socket, or_error);
      if (error) {
        co_await sleep_for(100ms);  // for example, the process has too many open files
      } else if (free_slots_ > 0) {
        --free_slots_;
        spawn(acceptor_.get_executor(), run(Stream(std::move(socket))));
      }
    }
  }

  Task run(Stream stream) {
    try {
      co_await serve_(stream);
    } catch (const NetworkError&) {
      stream.close();  // the other side has left, or missed its deadline
    }
    ++free_slots_;
  }

  tcp::acceptor acceptor_;
  int free_slots_;
  std::function<Task(Stream&)> serve_;
};

}  // namespace small_host
