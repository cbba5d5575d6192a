#include "net/http_session.hpp"

#include <algorithm>
#include <utility>

#include "net/readiness.hpp"

namespace net {

namespace {

constexpr std::size_t request_bytes_at_once = 16 << 10;
/// A stopping node waits this long for a connection's next request, and rejects it. If it closed a
/// busy connection at once, the client could not tell whether its last request was executed.
constexpr std::uint32_t stopping_idle_ms = 500;

/// What comes compressed would be kept so, and whoever reads it would not know.
std::optional<std::pair<std::uint32_t, std::string_view>> encoding_refused(
    const HttpRequest& request) {
  const auto is_other = [&](std::string_view name, std::string_view known) {
    const auto lines = std::ranges::count_if(
        request.headers, [name](const HttpHeader& line) { return same_name(line.name, name); });
    return lines > 1 || (lines == 1 && !same_name(request.header(name), known));
  };
  if (is_other("transfer-encoding", "chunked")) {
    return {{501, "Only the chunked transfer encoding is supported."}};
  }
  if (is_other("content-encoding", "identity")) {
    return {{415, "Compressed bodies are not supported: remove the Content-Encoding."}};
  }
  return {};
}

}  // namespace

HttpSession::HttpSession(boost::asio::ip::tcp::socket socket, core::SessionId id,
                         const HttpLimits& limits, HttpSink& sink)
    : socket_(std::move(socket)),
      id_(id),
      limits_(limits),
      sink_(sink),
      request_since_(sink.now()) {
  boost::system::error_code ignored;
  socket_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
  socket_.non_blocking(true, ignored);
}

void HttpSession::start() { read(); }

/// `full_` changes only between turns, and one turn can read thousands of pipelined requests that
/// the host answers at once. So this also looks at the send buffer itself.
bool HttpSession::may_read() const {
  return !closed_ && !stop_reading_ && !full_ && writer_.bytes() <= limits_.send_high_bytes &&
         sink_.takes_requests() && slots_.size() < limits_.max_outstanding;
}

void HttpSession::read() {
  if (reading_ || !may_read()) return;
  reading_ = true;
  socket_.async_read_some(
      in_.prepare(request_bytes_at_once),
      [self = shared_from_this()](auto error, auto bytes) { self->on_read(error, bytes); });
}

void HttpSession::on_read(boost::system::error_code error, std::size_t bytes) {
  reading_ = false;
  if (closed_) return;
  if (error)
    return close();  // the client is gone, or has ended its half: then it wants nothing more
  if (draining_) return drain();
  in_.commit(bytes);
  parse();
}

void HttpSession::parse() {
  while (may_read() && in_.size() > 0 && parse_some()) {
  }
  read();
}

/// False when more bytes are needed, or none are wanted any more.
bool HttpSession::parse_some() {
  if (!parser_) {
    parser_.emplace(limits_.max_header_bytes, limits_.max_body_bytes);
    header_seen_ = false;
    request_since_ = sink_.now();
  }
  const auto taken = parser_->put({static_cast<const char*>(in_.cdata().data()), in_.size()});
  if (!taken) {
    refuse(taken.error().status, taken.error().detail + ".");
    return false;
  }
  in_.consume(*taken);
  if (!parser_->is_done()) {
    if (parser_->is_header_done() && !header_seen_) on_header();
    return false;
  }
  accept_request();
  return true;
}

void HttpSession::on_header() {
  header_seen_ = true;
  request_since_ = sink_.now();
  const std::string_view expect = parser_->message().header("expect");
  if (expect.empty()) return;
  if (!same_name(expect, "100-continue")) {
    return refuse(417, "Only 'Expect: 100-continue' is supported.");
  }
  if (!slots_.empty())
    return;  // responses come first; a client sends its body after a while anyway
  writer_.queue() += "HTTP/1.1 100 Continue\r\n\r\n";
  sink_.on_dirty(*this);
}

void HttpSession::accept_request() {
  const bool keep_alive = parser_->keeps_alive() && !sink_.is_stopping();
  const bool is_old = parser_->is_http_1_0();
  HttpRequest message = std::move(parser_->message());
  parser_.reset();
  request_since_ = sink_.now();
  if (const auto refusal = encoding_refused(message))
    return refuse(refusal->first, refusal->second);
  // HTTP/1.0 needs no Host. A browser always sends the header, so its absence is no risk.
  const auto is_host = [](const HttpHeader& header) { return same_name(header.name, "host"); };
  if (is_old && std::ranges::none_of(message.headers, is_host))
    message.headers.push_back({"Host", "localhost"});
  const core::RequestId request{++last_request_};
  const bool is_head = message.method == "HEAD";
  if (is_head) message.method = "GET";
  slots_.push_back({request, is_head, keep_alive, std::nullopt, {}, is_old, request_since_});
  if (!keep_alive) stop_reading_ = true;
  sink_.on_request(*this, request, std::move(message));
}

void HttpSession::refuse(std::uint32_t status, std::string_view detail) {
  refuse(problem(status, detail));
}

void HttpSession::refuse(const HttpResponse& response) {
  stop_reading_ = true;
  parser_.reset();
  const core::RequestId request{++last_request_};
  slots_.push_back({request, false, false, std::nullopt, {}, false, sink_.now()});
  respond(request, response);
}

void HttpSession::append_response(const Slot& slot, const HttpResponse& response,
                                  std::string& out) const {
  out += "HTTP/1.1 ";
  out += std::to_string(response.status);
  out += ' ';
  out += status_title(response.status);
  out += "\r\n";
  for (const auto& [name, value] : response.headers) {
    out += name;
    out += ": ";
    out += value;
    out += "\r\n";
  }
  if (!slot.reader.empty()) {
    out += "Access-Control-Allow-Origin: ";
    out += slot.reader;
    out += "\r\nAccess-Control-Expose-Headers: *\r\nVary: Origin\r\n";
  }
  if (!slot.keep_alive) out += "Connection: close\r\n";
  if (slot.keep_alive && slot.is_old) out += "Connection: keep-alive\r\n";
  if (response.status != 204) {
    out += "Content-Type: ";
    out += response.content_type;
    out += "\r\nContent-Length: ";
    out += std::to_string(response.body.size());
    out += "\r\n";
  }
  out += "\r\n";
  if (!slot.head && response.status != 204) out += response.body.view();
}

void HttpSession::let_read(core::RequestId request, std::string_view origin) {
  const std::uint64_t place = request.value - slots_.front().request.value;
  slots_[place].reader = origin;
}

bool HttpSession::respond(core::RequestId request, const HttpResponse& response) {
  if (closed_ || slots_.empty()) return false;
  const std::uint64_t place = request.value - slots_.front().request.value;
  if (place >= slots_.size() || slots_[place].response) return false;
  Slot& slot = slots_[place];
  sink_.on_response(response.status, slot.route, slot.received_at);
  if ((stop_reading_ || response.closes_connection) && place + 1 == slots_.size()) {
    stop_reading_ = true;
    slot.keep_alive = false;
  }
  if (place > 0) {
    append_response(slot, response, slot.response.emplace());
    return true;
  }
  append_response(slot, response, writer_.queue());
  pop_answered();
  while (!slots_.empty() && slots_.front().response) {
    writer_.queue() += *slots_.front().response;
    pop_answered();
  }
  sink_.on_dirty(*this);
  return true;
}

void HttpSession::pop_answered() {
  if (!slots_.front().keep_alive) close_after_write_ = true;
  slots_.pop_front();
}

std::size_t HttpSession::unanswered() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(slots_, [](const Slot& slot) { return !slot.response; }));
}

void HttpSession::respond_to_all(const HttpResponse& response) {
  const std::deque<Slot> open = slots_;
  for (const Slot& slot : open) respond(slot.request, response);
}

void HttpSession::flush() {
  if (closed_ || writer_.writing() || writer_.queue().empty()) return report_backlog();
  sink_.on_write();
  const auto at_once = writer_.write(
      socket_,
      [self = shared_from_this()](boost::system::error_code error) { self->on_written(error); });
  if (at_once) return on_written(*at_once);
  report_backlog();
}

void HttpSession::on_written(boost::system::error_code error) {
  if (closed_) return;
  if (error) return close();
  report_backlog();
  if (closed_) return;
  if (writer_.queue().empty() && close_after_write_) return drain();
  request_since_ = sink_.now();
  if (!writer_.queue().empty()) flush();
  parse();
}

/// Ends our half and throws away what still comes, until the client ends its half too: to close at
/// once would reset the connection, and the client might lose the last response.
void HttpSession::drain() {
  if (!draining_) {
    draining_ = true;
    stop_reading_ = true;
    draining_since_ = sink_.now();
    boost::system::error_code ignored;
    socket_.shutdown(boost::asio::ip::tcp::socket::shutdown_send, ignored);
  }
  in_.clear();
  if (reading_) return;
  reading_ = true;
  socket_.async_read_some(in_.prepare(request_bytes_at_once),
                          [self = shared_from_this()](auto error, std::size_t) {
                            self->reading_ = false;
                            if (self->closed_) return;
                            if (error) return self->close();
                            self->drain();
                          });
}

void HttpSession::report_backlog() {
  const std::size_t bytes = writer_.bytes();
  if (bytes > limits_.send_cap_bytes) return close();
  const bool full = full_ ? bytes > limits_.send_low_bytes : bytes > limits_.send_high_bytes;
  if (full == full_) return;
  full_ = full;
  sink_.on_backlog(*this, static_cast<std::uint32_t>(bytes), full);
}

void HttpSession::check_deadline(SteadyTime now) {
  using std::chrono::milliseconds;
  if (closed_) return;
  if (writer_.stuck(now, limits_.write_timeout_ms)) return close();
  if (draining_ && now - draining_since_ > milliseconds(limits_.linger_timeout_ms)) return close();
  if (!may_read() || !slots_.empty() || !writer_.empty()) return;
  if (parser_) {
    const bool body = parser_->is_header_done();
    const std::uint32_t limit_ms = body ? limits_.body_timeout_ms : limits_.header_timeout_ms;
    if (now - request_since_ > milliseconds(limit_ms)) {
      refuse(408, std::string(body ? "The body" : "The header") +
                      " was not fully received within " + std::to_string(limit_ms) + " ms.");
    }
    return;
  }
  const std::uint32_t idle_ms = sink_.is_stopping() ? stopping_idle_ms : limits_.idle_timeout_ms;
  boost::system::error_code ignored;
  if (now - request_since_ > milliseconds(idle_ms) && socket_.available(ignored) == 0) close();
}

std::size_t HttpSession::expire_requests(SteadyTime cutoff, std::string_view cause) {
  if (closed_ || slots_.empty() || slots_.front().received_at >= cutoff) return 0;
  const std::size_t expired = unanswered();
  stop_reading_ = true;
  respond_to_all(problem(504, std::string(cause) + " The request may or may not take effect.",
                         {{"reason", "unknown"}, {"outcome", "unknown"}}));
  close_after_write_ = true;
  return expired;
}

void HttpSession::resume() {
  request_since_ = sink_.now();  // what is late is late because it was not read
  if (!closed_ && !draining_) parse();
}

void HttpSession::shut_down() {
  if (parser_) return refuse(unavailable(node_is_stopping()));
  if (slots_.empty()) return;
  stop_reading_ = true;
  slots_.back().keep_alive = false;
}

std::optional<boost::asio::ip::tcp::socket> HttpSession::hand_over() {
  if (closed_ || slots_.size() != 1 || !writer_.empty() || in_.size() != 0) return std::nullopt;
  if (slots_.front().head || slots_.front().is_old) return std::nullopt;
  closed_ = true;
  return std::move(socket_);
}

void HttpSession::close() {
  if (closed_) return;
  closed_ = true;
  boost::system::error_code ignored;
  socket_.close(ignored);
  for (const Slot& slot : slots_) {
    if (!slot.response) sink_.on_response(client_closed_request, slot.route, slot.received_at);
  }
  sink_.on_session_closed(*this);
}

}  // namespace net
