#include "web_socket_loop.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <utility>

#include "net/address.hpp"
#include "net/clocks.hpp"

namespace torture {

namespace {

using std::chrono::milliseconds;

// RFC 6455, section 5.2.
constexpr unsigned final_fragment = 0x80;
constexpr unsigned masked = 0x80;
constexpr unsigned text_frame = 0x1;
constexpr unsigned close_frame = 0x8;
constexpr unsigned ping_frame = 0x9;
constexpr unsigned pong_frame = 0xa;

constexpr milliseconds longest_poll(50);  // stop() takes effect within this time

std::size_t big_endian(std::string_view bytes) {
  std::size_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

}  // namespace

WebSocketLoop::WebSocketLoop(net::ClientOptions options, std::string path, PushDriver& driver)
    : options_(std::move(options)), path_(std::move(path)), driver_(driver) {}

void WebSocketLoop::after(core::Duration delay, std::function<void()> then) {
  timers_.emplace(net::read_clocks().mono + delay, std::move(then));
}

std::expected<void, std::string> WebSocketLoop::run() {
  connect();
  while (!stopped_) {
    wait();
    if (socket_.get() >= 0 && !(exchange_bytes() && read_handshake() && read_frames())) {
      disconnect();
    }
    while (!timers_.empty() && timers_.begin()->first <= net::read_clocks().mono) {
      const auto timer = timers_.extract(timers_.begin());
      timer.mapped()();
    }
    turn();
  }
  return {};
}

/// Each attempt goes to the next server. A failure shows up in exchange_bytes().
void WebSocketLoop::connect() {
  const std::string& server = options_.servers[attempts_++ % options_.servers.size()];
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(net::parse_address(server).value().port);
  socket_ = lab::Fd(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int yes = 1;
  ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
      errno != EINPROGRESS) {
    return disconnect();
  }
  out_ = "GET " + path_ + " HTTP/1.1\r\nHost: " + server +
         "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
         "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
  after(milliseconds(options_.connect_timeout_ms), [this, attempt = attempts_] {
    if (attempt == attempts_ && socket_.get() >= 0 && !is_open_) disconnect();
  });
}

void WebSocketLoop::disconnect() {
  socket_ = lab::Fd();
  in_.clear();
  out_.clear();
  fragments_.clear();
  for (const core::RequestId request : std::exchange(in_flight_, {})) {
    driver_.on_response(request, std::unexpected(net::CallFailure{core::CallError::unknown, {}}));
  }
  if (std::exchange(is_open_, false)) driver_.on_disconnected();
  after(milliseconds(options_.first_retry_ms), [this] { connect(); });
}

void WebSocketLoop::wait() {
  if (driver_.has_inputs()) return;
  const core::Instant now = net::read_clocks().mono;
  core::Instant until = now + longest_poll;
  until = std::min(until, driver_.next_timeout().value_or(until));
  if (!timers_.empty()) until = std::min(until, timers_.begin()->first);
  const auto timeout = std::chrono::ceil<milliseconds>(std::max(until, now) - now);
  pollfd events{socket_.get(), static_cast<short>(out_.empty() ? POLLIN : POLLIN | POLLOUT), 0};
  ::poll(&events, 1, static_cast<int>(timeout.count()));
}

/// This and the next two return false when the connection must be closed.
bool WebSocketLoop::exchange_bytes() {
  const ssize_t sent = ::send(socket_.get(), out_.data(), out_.size(), MSG_NOSIGNAL);
  if (sent > 0) out_.erase(0, static_cast<std::size_t>(sent));
  if (sent < 0 && errno != EAGAIN) return false;
  std::array<char, 1 << 14> buffer{};
  const ssize_t received = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
  if (received <= 0) return received < 0 && errno == EAGAIN;
  in_.append(buffer.data(), static_cast<std::size_t>(received));
  return in_.size() + fragments_.size() <= options_.max_response_bytes;
}

bool WebSocketLoop::read_handshake() {
  if (is_open_) return true;
  const std::size_t end = in_.find("\r\n\r\n");
  if (end == std::string::npos) return true;
  if (!in_.starts_with("HTTP/1.1 101 ")) return false;
  in_.erase(0, end + 4);
  is_open_ = true;
  driver_.on_connected();
  return true;
}

bool WebSocketLoop::read_frames() {
  while (is_open_ && in_.size() >= 2) {
    const unsigned first = static_cast<unsigned char>(in_[0]);
    std::size_t size = static_cast<unsigned char>(in_[1]);
    const std::size_t header = size < 126 ? 2 : size == 126 ? 4 : 10;
    if (in_.size() < header) break;
    if (header > 2) size = big_endian(std::string_view(in_).substr(2, header - 2));
    if (in_.size() - header < size) break;
    const std::string payload = in_.substr(header, size);
    in_.erase(0, header + size);

    const unsigned opcode = first & 0xfU;
    if (opcode == close_frame) return false;
    if (opcode == ping_frame) send_frame(pong_frame, payload);
    if (opcode > close_frame) continue;
    fragments_ += payload;
    if ((first & final_fragment) != 0) deliver(std::exchange(fragments_, {}));
  }
  return true;
}

void WebSocketLoop::deliver(std::string text) {
  if (driver_.on_push(text) || in_flight_.empty()) return;
  net::HttpResponse response;
  response.body = core::Bytes(std::move(text));
  const core::RequestId request = in_flight_.front();
  in_flight_.pop_front();
  driver_.on_response(request, std::move(response));
}

void WebSocketLoop::turn() {
  net::ClientOutbox outbox;
  driver_.turn(net::read_clocks(), outbox);
  for (const net::ClientOutbox::Call& call : outbox.calls) {
    if (!is_open_) {
      driver_.on_response(call.request, std::unexpected(net::CallFailure{}));
      continue;
    }
    in_flight_.push_back(call.request);
    send_frame(text_frame, call.http.body.view());
  }
  if (outbox.reconnect && is_open_) disconnect();
}

/// A client must mask its frames. A mask of zero leaves the payload as it is.
void WebSocketLoop::send_frame(unsigned opcode, std::string_view payload) {
  const std::size_t size = payload.size();
  const unsigned extra = size < 126 ? 0 : size <= 0xffff ? 2 : 8;
  out_ += static_cast<char>(final_fragment | opcode);
  out_ += static_cast<char>(masked | (extra == 0 ? size : extra == 2 ? 126 : 127));
  for (unsigned byte = extra; byte > 0; --byte) out_ += static_cast<char>(size >> 8 * (byte - 1));
  out_.append(4, '\0');
  out_ += payload;
}

}  // namespace torture
