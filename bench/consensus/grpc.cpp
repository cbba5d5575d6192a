#include "grpc.hpp"

#include <array>

#include "rig/wrong.hpp"

namespace bench {

namespace {

constexpr std::size_t prefix_bytes = 5;  // a compression flag, then the length

void require_http2(std::int64_t result) {
  if (result < 0) throw Wrong(std::string("HTTP/2: ") + nghttp2_strerror(static_cast<int>(result)));
}

std::string_view as_text(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): nghttp2 only copies from it
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

GrpcCall& call_of(nghttp2_session* session, std::int32_t stream) {
  return *static_cast<GrpcCall*>(nghttp2_session_get_stream_user_data(session, stream));
}

ssize_t provide_body(nghttp2_session* session, std::int32_t stream, std::uint8_t* buffer,
                     std::size_t capacity, std::uint32_t* flags, nghttp2_data_source*, void*) {
  std::string& unsent = call_of(session, stream).unsent;
  const std::size_t size = unsent.copy(reinterpret_cast<char*>(buffer), capacity);
  unsent.erase(0, size);
  if (unsent.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
  return static_cast<ssize_t>(size);
}

int on_header(nghttp2_session* session, const nghttp2_frame* frame, const std::uint8_t* name,
              std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
              std::uint8_t, void*) {
  GrpcCall& call = call_of(session, frame->hd.stream_id);
  if (as_text(name, name_size) == "grpc-status") call.status = as_text(value, value_size);
  if (as_text(name, name_size) == "grpc-message") call.error = as_text(value, value_size);
  return 0;
}

int on_data(nghttp2_session* session, std::uint8_t, std::int32_t stream, const std::uint8_t* data,
            std::size_t size, void*) {
  call_of(session, stream).received += as_text(data, size);
  return 0;
}

int on_close(nghttp2_session* session, std::int32_t stream, std::uint32_t, void*) {
  call_of(session, stream).is_done = true;
  return 0;
}

nghttp2_session* new_session() {
  nghttp2_session_callbacks* callbacks = nullptr;
  require_http2(nghttp2_session_callbacks_new(&callbacks));
  nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
  nghttp2_session* session = nullptr;
  const int result = nghttp2_session_client_new(&session, callbacks, nullptr);
  nghttp2_session_callbacks_del(callbacks);
  require_http2(result);
  return session;
}

}  // namespace

std::string_view GrpcCall::response() const {
  if (received.size() < prefix_bytes) throw Wrong("a gRPC response has no message");
  return std::string_view(received).substr(prefix_bytes);
}

GrpcConnection::GrpcConnection(std::uint16_t port)
    : stream_(port), session_(new_session(), nghttp2_session_del) {
  constexpr std::int32_t window_bytes = 1 << 30;  // so that flow control never delays the server
  require_http2(nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, nullptr, 0));
  require_http2(
      nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, 0, window_bytes));
  flush();
}

void GrpcConnection::start(GrpcCall& call, std::string_view method, std::string_view message) {
  call = {};
  call.unsent += '\0';
  for (const int shift : {24, 16, 8, 0}) call.unsent += static_cast<char>(message.size() >> shift);
  call.unsent += message;
  const std::array headers = {header(":method", "POST"),
                              header(":scheme", "http"),
                              header(":path", method),
                              header(":authority", "127.0.0.1"),
                              header("content-type", "application/grpc"),
                              header("te", "trailers")};
  const nghttp2_data_provider body{{}, provide_body};
  require_http2(nghttp2_submit_request(session_.get(), nullptr, headers.data(), headers.size(),
                                       &body, &call));
}

void GrpcConnection::flush() {
  outgoing_.clear();
  const std::uint8_t* frame = nullptr;
  while (const ssize_t size = nghttp2_session_mem_send(session_.get(), &frame)) {
    require_http2(size);
    outgoing_ += as_text(frame, static_cast<std::size_t>(size));
  }
  stream_.send(outgoing_);
}

void GrpcConnection::read() {
  const std::string_view bytes = stream_.some();
  require_http2(nghttp2_session_mem_recv(
      session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()));
}

}  // namespace bench
