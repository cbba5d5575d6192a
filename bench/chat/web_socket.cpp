#include "web_socket.hpp"

#include <cctype>

#include "rig/wrong.hpp"

namespace bench {

WebSocket::WebSocket(std::uint16_t port, const std::string& path) : stream_(port) {
  stream_.send("GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + std::to_string(port) +
               "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
               "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
  const std::string status(stream_.line());
  if (!status.contains(" 101 ")) throw Wrong("a WebSocket was refused: " + status);
  // RFC 6455, section 4.1. The key is the RFC's example, so the accept value is known.
  bool has_upgrade = false;
  bool has_connection = false;
  bool has_accept = false;
  for (std::string_view line = stream_.line(); !line.empty(); line = stream_.line()) {
    std::string lower(line);
    for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    has_upgrade |= lower.starts_with("upgrade:") && lower.contains("websocket");
    has_connection |= lower.starts_with("connection:") && lower.contains("upgrade");
    has_accept |= lower.starts_with("sec-websocket-accept:") &&
                  line.ends_with("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
    if (lower.starts_with("sec-websocket-extensions:") ||
        lower.starts_with("sec-websocket-protocol:")) {
      throw Wrong("the server chose a WebSocket option that was not offered: " + std::string(line));
    }
  }
  if (!has_upgrade || !has_connection || !has_accept) {
    throw Wrong(
        "the WebSocket handshake lacks a valid Upgrade, Connection or Sec-WebSocket-Accept");
  }
}

void WebSocket::send(std::string_view message, bool binary) {
  send_frame(binary ? 0x82 : 0x81, message);
}

/// The mask is 0: it has to be there, and what a client pays for it is not measured.
void WebSocket::send_frame(unsigned char first, std::string_view payload) {
  frame_.clear();
  frame_ += static_cast<char>(first);
  if (payload.size() < 126) {
    frame_ += static_cast<char>(0x80 | payload.size());
  } else {
    frame_ += static_cast<char>(0xfe);
    frame_ += static_cast<char>(payload.size() >> 8);
    frame_ += static_cast<char>(payload.size());
  }
  frame_.append(4, '\0');
  frame_ += payload;
  stream_.send(frame_);
}

std::string_view WebSocket::next() {
  constexpr unsigned char ping = 0x89;
  constexpr unsigned char pong = 0x8a;
  while (true) {
    const std::string_view head = stream_.bytes(2);
    const auto first = static_cast<unsigned char>(head[0]);
    std::size_t size = static_cast<unsigned char>(head[1]);
    if (size >= 126) {
      const std::string_view bytes = stream_.bytes(size == 126 ? 2 : 8);
      size = 0;
      for (const char byte : bytes) size = size << 8 | static_cast<unsigned char>(byte);
    }
    const std::string_view payload = stream_.bytes(size);
    if (first == ping) {
      send_frame(pong, payload);
    } else if (first == 0x88) {
      throw Wrong("a server has closed a WebSocket: " + std::string(payload.substr(2)));
    } else if (first != pong) {
      return payload;
    }
  }
}

}  // namespace bench
