#include "net/web_sockets.hpp"

#include <algorithm>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/websocket/stream.hpp>
#include <chrono>
#include <string>
#include <utility>

#include "net/queued_stream.hpp"

namespace net {

namespace http = boost::beast::http;
namespace websocket = boost::beast::websocket;
using boost::asio::ip::tcp;
using Error = boost::system::error_code;

namespace {

/// A turn writes to this many connections, or to all if one has more than `max_deferred_bytes`
/// queued. Otherwise input could outrun output without any client being reported as slow.
constexpr std::size_t writes_per_turn = 256;
constexpr std::size_t max_deferred_bytes = 16 << 10;

/// The first byte of a frame that holds a whole message (RFC 6455, section 5.2).
enum class Opening : unsigned char { text = 0x81, binary = 0x82, ping = 0x89 };

std::string frame_of(Opening kind, std::string_view payload) {
  const std::uint64_t size = payload.size();
  const int more_bytes = size < 126 ? 0 : size < 65'536 ? 2 : 8;
  const std::uint64_t second = more_bytes == 0 ? size : more_bytes == 2 ? 126 : 127;
  std::string frame;
  frame.reserve(payload.size() + 10);
  frame += static_cast<char>(kind);
  frame += static_cast<char>(second);
  for (int left = more_bytes - 1; left >= 0; --left) {
    frame += static_cast<char>(size >> (8 * left) & 0xff);
  }
  return frame += payload;
}

/// Suites that try a server's WebSockets send texts of 16 MB.
SocketLimits for_echoes(SocketLimits limits) {
  limits.max_text_bytes = 16 << 20;
  limits.send_cap_bytes = 2 * limits.max_text_bytes;
  return limits;
}

}  // namespace

/// One of them. Beast reads the frames, answers pings and closes; what the node says is framed
/// here, once for all who get it.
class WebSocket : public std::enable_shared_from_this<WebSocket> {
 public:
  WebSocket(tcp::socket socket, core::SessionId id, bool echoes, WebSockets& all)
      : id_(id),
        echoes_(echoes),
        all_(all),
        limits_(echoes ? all.echo_limits_ : all.limits_),
        stream_(std::move(socket), [this] { will_write(); }) {
    stream_.read_message_max(limits_.max_text_bytes);
    stream_.control_callback([this](websocket::frame_type, auto) { heard(); });
  }

  /// Answers the request that asked for it, and reads on.
  void accept(const HttpRequest& request, std::string_view subprotocol);
  void send(std::string_view frame);
  void reply(std::string_view frame);
  void flush();
  /// Tells the client why, after all that was sent before.
  void close(websocket::close_code code, std::string_view reason);
  void drop();
  void check_deadline(SteadyTime now, std::uint32_t response_timeout_ms);
  void read();
  bool is_slow() const { return is_full_; }

 private:
  SocketWriter& writer() { return stream_.next_layer().writer(); }
  bool is_paused() const { return outstanding_ >= limits_.max_outstanding; }
  void heard();
  void on_read(Error error);
  void on_message(std::string_view message);
  void will_write() {
    if (!std::exchange(is_dirty_, true)) all_.dirty_.push_back(shared_from_this());
  }
  void on_written(Error error) { error ? drop() : flush(); }
  void report_backlog();
  void end();
  void drain();
  void read_in_vain();

  core::SessionId id_;
  bool echoes_;
  WebSockets& all_;
  const SocketLimits& limits_;
  websocket::stream<QueuedStream, false> stream_;
  boost::beast::flat_buffer in_;
  SteadyTime quiet_since_;         // nothing has come since then, nor been taken
  bool is_pinged_ = false;         // since then
  std::uint32_t outstanding_ = 0;  // requests without a reply
  SteadyTime paused_at_;
  bool has_reply_ = false;           // since the last flush()
  std::size_t requested_bytes_ = 0;  // of the send buffer: replies, and the pushes that follow them
  bool is_reading_ = false;
  bool is_dirty_ = false;   // flush() will be called
  bool is_full_ = false;    // above the high mark
  bool is_ending_ = false;  // a close was sent or has come: nothing more is said
  bool is_over_ = false;    // Beast is done with it: closed when all is written
  bool is_draining_ = false;
  bool is_closed_ = false;
};

void WebSocket::accept(const HttpRequest& request, std::string_view subprotocol) {
  http::request<http::empty_body> asked(http::verb::get, request.path, 11);
  for (const HttpHeader& header : request.headers) asked.insert(header.name, header.value);
  asked.set(http::field::connection, "Upgrade");  // checked already; Beast reads only one line
  stream_.set_option(websocket::stream_base::decorator(
      [subprotocol = std::string(subprotocol)](websocket::response_type& response) {
        if (!subprotocol.empty()) response.set(http::field::sec_websocket_protocol, subprotocol);
      }));
  stream_.async_accept(asked, [self = shared_from_this()](Error error) {
    error ? self->end() : self->read();  // Beast has said why
  });
}

// ---- In -----------------------------------------------------------------------------------------

void WebSocket::heard() {
  quiet_since_ = std::chrono::steady_clock::now();
  is_pinged_ = false;
}

void WebSocket::read() {
  if (is_reading_ || is_ending_ || is_closed_) return;
  if (is_paused() || is_full_ || !all_.takes_texts_()) return;
  is_reading_ = true;
  heard();  // or it was not listened to
  stream_.async_read(in_, [self = shared_from_this()](Error error, std::size_t) {
    self->is_reading_ = false;
    self->on_read(error);
  });
}

void WebSocket::on_read(Error error) {
  if (error) return end();
  const auto bytes = in_.cdata();
  if (!is_ending_) on_message({static_cast<const char*>(bytes.data()), bytes.size()});
  in_.clear();
  read();
}

void WebSocket::on_message(std::string_view message) {
  ++all_.metrics_.web_socket_received;
  all_.bytes_received_ += message.size();
  if (echoes_) return send(frame_of(stream_.got_text() ? Opening::text : Opening::binary, message));
  if (++outstanding_ == limits_.max_outstanding) paused_at_ = std::chrono::steady_clock::now();
  if (stream_.got_text()) return all_.driver_.on_text(id_, message);
  close(websocket::close_code::unknown_data, "Only text messages are supported.");
}

// ---- Out ----------------------------------------------------------------------------------------

void WebSocket::send(std::string_view frame) {
  // Beast queues its own close frame some handlers before it reports that the read has ended, and
  // no data may follow that frame (RFC 6455, section 5.5.1).
  if (is_ending_ || is_closed_ || !stream_.is_open()) return;
  if (!frame.starts_with(static_cast<char>(Opening::ping))) ++all_.metrics_.web_socket_sent;
  writer().queue() += frame;
  if (has_reply_) requested_bytes_ += frame.size();
  if (writer().queue().size() > max_deferred_bytes) all_.has_long_queue_ = true;
  will_write();
}

void WebSocket::reply(std::string_view frame) {
  if (outstanding_ == 0) return send(frame);  // a reader's core may reply twice
  has_reply_ = true;
  send(frame);
  if (outstanding_-- == limits_.max_outstanding) read();
}

void WebSocket::flush() {
  is_dirty_ = has_reply_ = false;
  if (is_closed_) return;
  if (is_over_ && writer().empty()) return drain();
  if (!writer().writing() && !writer().queue().empty()) {
    ++all_.metrics_.socket_writes;
    const auto at_once =
        writer().write(stream_.next_layer().socket(), [self = shared_from_this()](Error error) {
          if (!self->is_closed_) self->on_written(error);
        });
    if (at_once) return on_written(*at_once);
  }
  report_backlog();
}

void WebSocket::report_backlog() {
  const std::size_t bytes = writer().bytes();
  requested_bytes_ = std::min(requested_bytes_, bytes);
  if (bytes - requested_bytes_ > limits_.send_cap_bytes) return drop();
  const bool is_full = bytes > (is_full_ ? limits_.send_low_bytes : limits_.send_high_bytes);
  if (is_full == is_full_) return;
  is_full_ = is_full;
  if (is_full) ++all_.metrics_.web_socket_slowdowns;
  all_.driver_.on_backlog(id_, static_cast<std::uint32_t>(bytes), is_full);
  read();
}

// ---- The end ------------------------------------------------------------------------------------

void WebSocket::close(websocket::close_code code, std::string_view reason) {
  if (is_ending_ || is_closed_) return;
  is_ending_ = true;
  heard();
  stream_.async_close(websocket::close_reason(code, {reason.data(), reason.size()}),
                      [self = shared_from_this()](Error) { self->end(); });
}

/// Nothing more comes, and nothing more is said.
void WebSocket::end() {
  is_ending_ = true;
  is_over_ = true;
  will_write();
}

/// Ends our half and throws away what still comes, until the client ends its half, too: to close at
/// once would reset the connection, and the client might lose the reason.
void WebSocket::drain() {
  if (std::exchange(is_draining_, true)) return;
  Error ignored;
  stream_.next_layer().socket().shutdown(tcp::socket::shutdown_send, ignored);
  read_in_vain();
}

void WebSocket::read_in_vain() {
  in_.clear();
  stream_.next_layer().async_read_some(in_.prepare(16 << 10),
                                       [self = shared_from_this()](Error error, std::size_t) {
                                         if (!self->is_closed_)
                                           error ? self->drop() : self->read_in_vain();
                                       });
}

void WebSocket::drop() {
  if (is_closed_) return;
  is_closed_ = true;
  Error ignored;
  stream_.next_layer().socket().close(ignored);
  all_.driver_.on_closed(id_);
  all_.sockets_.erase(id_.value);
}

/// A client that takes what it is sent, however slowly, is not silent.
void WebSocket::check_deadline(SteadyTime now, std::uint32_t response_timeout_ms) {
  if (writer().stuck(now, limits_.write_timeout_ms)) return drop();
  if (writer().writing()) quiet_since_ = now;
  const auto is_quiet_for = [&](std::uint32_t limit_ms) {
    return now - quiet_since_ > std::chrono::milliseconds(limit_ms);
  };
  if (is_ending_ && is_quiet_for(limits_.close_timeout_ms)) return drop();
  if (is_ending_) return;
  if (is_paused() && now - paused_at_ > std::chrono::milliseconds(response_timeout_ms)) {
    return close(websocket::close_code::try_again_later,
                 "The pending requests timed out, and their outcome is unknown. Reconnect.");
  }
  // The pongs are not read during a pause, but a ping to a client that has gone fails the write.
  if (is_paused() && is_quiet_for(limits_.silence_ms / 2)) {
    quiet_since_ = now;
    send(frame_of(Opening::ping, {}));
  }
  if (!is_reading_) return;
  if (is_quiet_for(limits_.silence_ms)) return drop();
  if (is_quiet_for(limits_.silence_ms / 2) && !std::exchange(is_pinged_, true)) {
    send(frame_of(Opening::ping, {}));
  }
}

// ---- All of them --------------------------------------------------------------------------------

WebSockets::WebSockets(const SocketLimits& limits, Driver& driver, Metrics& metrics,
                       std::function<bool()> takes_texts)
    : limits_(limits),
      echo_limits_(for_echoes(limits)),
      driver_(driver),
      metrics_(metrics),
      takes_texts_(std::move(takes_texts)) {}

void WebSockets::open(tcp::socket socket, core::SessionId session, const HttpRequest& request,
                      std::string_view subprotocol) {
  const auto opened = std::make_shared<WebSocket>(std::move(socket), session, false, *this);
  sockets_.emplace(session.value, opened);
  opened->accept(request, subprotocol);
}

void WebSockets::open_echo(tcp::socket socket, core::SessionId session,
                           const HttpRequest& request) {
  const auto opened = std::make_shared<WebSocket>(std::move(socket), session, true, *this);
  sockets_.emplace(session.value, opened);
  opened->accept(request, {});
}

void WebSockets::send(const Outbox::Text& text) {
  const std::string frame = frame_of(Opening::text, text.text);
  for (const core::SessionId session : text.sessions) {
    const auto found = sockets_.find(session.value);
    if (found == sockets_.end()) continue;
    text.is_reply ? found->second->reply(frame) : found->second->send(frame);
  }
}

/// Writing may end in a close: the list may grow while it is walked.
void WebSockets::flush() {
  const std::size_t most = std::exchange(has_long_queue_, false) ? SIZE_MAX : writes_per_turn;
  for (std::size_t i = 0; i < most && !dirty_.empty(); ++i) {
    const auto socket = std::move(dirty_.front());
    dirty_.pop_front();
    socket->flush();
  }
}

void WebSockets::close(core::SessionId session) {
  const auto found = sockets_.find(session.value);
  if (found == sockets_.end()) return;
  found->second->close(websocket::close_code::try_again_later,
                       "The connection fell behind, timed out or was reset. Reconnect to resume.");
}

std::size_t WebSockets::slow() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(sockets_, [](const auto& one) { return one.second->is_slow(); }));
}

void WebSockets::shut_down() {
  for_each([](WebSocket& socket) {
    socket.close(websocket::close_code::going_away, "This server is stopping. Connect to another.");
  });
}

void WebSockets::drop_all() {
  for_each([](WebSocket& socket) { socket.drop(); });
  dirty_.clear();
}

void WebSockets::check_deadlines(SteadyTime now, std::uint32_t response_timeout_ms) {
  for_each([&](WebSocket& socket) { socket.check_deadline(now, response_timeout_ms); });
}

void WebSockets::resume() {
  for_each([](WebSocket& socket) { socket.read(); });
}

}  // namespace net
