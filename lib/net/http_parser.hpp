// Parses one HTTP request or response. Beast checks the syntax, and the parts go straight into our
// own struct. Only net's own .cpp files include this.
//
// Only the body's limit is Beast's. Its header limit misses chunk lines, and depending on the Boost
// version also trailers and the fields of earlier reads, so those bytes are counted here.
#pragma once

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <boost/version.hpp>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "net/http.hpp"

namespace net {

/// Why a message cannot be parsed. `detail` has no final period.
struct HttpError {
  unsigned status = 400;
  std::string detail;
};

template <class Message>
class HttpParser final
    : private boost::beast::http::basic_parser<std::is_same_v<Message, HttpRequest>> {
  static constexpr bool is_request = std::is_same_v<Message, HttpRequest>;
  using Beast = boost::beast::http::basic_parser<is_request>;

 public:
  /// `max_header_bytes` limits the header, and separately the chunk extensions and trailers.
  HttpParser(std::uint32_t max_header_bytes, std::uint32_t max_body_bytes)
      : max_header_bytes_(max_header_bytes),
        max_body_bytes_(max_body_bytes),
        budget_(max_header_bytes) {
    Beast::header_limit(INT32_MAX);
    Beast::body_limit(max_body_bytes);
  }

  using Beast::is_done;
  using Beast::is_header_done;

  /// Returns how many bytes it took. Unless is_done(), the rest is an incomplete line or trailer
  /// within the limit, which the next call must pass again. Not to be called after an error.
  std::expected<std::size_t, HttpError> put(std::string_view input) {
    std::size_t taken = 0;
    while (taken < input.size() && !is_done()) {
      const auto part = put_part(input.substr(taken));
      if (!part) return part;
      if (*part == 0) break;
      taken += *part;
    }
    return taken;
  }

  /// Has its headers once is_header_done(), and its body once is_done(). Trailers are discarded.
  Message& message() { return message_; }
  bool is_http_1_0() const { return version_ < 11; }
  bool keeps_alive() const {
    boost::beast::http::token_list options(message_.header("connection"));
    return is_http_1_0() ? options.exists("keep-alive") : !options.exists("close");
  }

 private:
  using Text = boost::beast::string_view;
  using Error = boost::beast::error_code;
  using Code = boost::beast::http::error;

  /// A size of 16 digits between two line ends. Each chunk may use this much without charge,
  /// because the body's limit bounds the number of chunks.
  static constexpr std::size_t plain_chunk_line_bytes = 20;

  /// Beast takes one part at a time: header lines, a chunk's line, body bytes or trailer lines.
  std::expected<std::size_t, HttpError> put_part(std::string_view input) {
    const bool was_header_done = is_header_done();
    const bool is_body = was_header_done && (!Beast::chunked() || chunk_left_ > 0);
    const std::string_view allowed = is_body ? input : input.substr(0, budget_);
    const bool is_chunk_line = was_header_done && !is_body && !has_last_chunk_;
    Error error = Code::need_more;
    std::size_t taken = 0;
    if (!is_chunk_line || has_chunk_line(allowed)) {
      taken = Beast::put(boost::asio::buffer(allowed), error);
    }
    if (error && error != Code::need_more) return std::unexpected(explain(error));
    if (is_body) return taken;
    if (error && input.size() >= budget_) return std::unexpected(over_budget());
    budget_ -= taken - (chunk_left_ > 0 ? std::min(taken, plain_chunk_line_bytes) : 0);
    if (is_header_done() && !was_header_done) budget_ = max_header_bytes_ + plain_chunk_line_bytes;
    return taken;
  }

  /// Beast must not see less. Boost 1.91 rejects a long line only if it is incomplete, and Boost
  /// 1.81 fails an assertion on the first three or four bytes of an empty body.
  static bool has_chunk_line(std::string_view text) {
    if (text.starts_with("0\r\n")) return text.size() >= 5;
    return text.find("\r\n", 1) != std::string_view::npos;  // not the end of the previous chunk
  }

  HttpError over_budget() const {
    const std::string what = is_header_done() ? "chunk extensions and trailers"
                             : is_request     ? "request line and headers"
                                              : "status line and headers";
    return {431, "The " + what + " must not exceed " + std::to_string(max_header_bytes_) +
                     " bytes together"};
  }

  HttpError explain(const Error& error) const {
    if (error == Code::body_limit) {
      return {413, "The body must not exceed " + std::to_string(max_body_bytes_) + " bytes"};
    }
    if (error == Code::header_limit) return {431, "A folded header must not exceed 4096 bytes"};
    if (!is_request) return {400, error.message()};
    if (error == Code::bad_version) return {505, "Use HTTP/1.1"};
    return {400, "The request is not well-formed HTTP: " + error.message()};
  }

  void on_request_impl(boost::beast::http::verb, Text method, Text target, int version,
                       Error&) override {
    if constexpr (is_request) {
      const std::size_t question = target.find('?');
      message_.method = method;
      message_.path = target.substr(0, question);
      if (question != Text::npos) message_.query = target.substr(question + 1);
      message_.headers.reserve(8);
    }
    version_ = version;
  }
  void on_response_impl(int status, Text, int version, Error&) override {
    if constexpr (!is_request) message_.status = static_cast<unsigned>(status);
    version_ = version;
  }
  void on_field_impl(boost::beast::http::field, Text name, Text value, Error&) override {
    if (!is_header_done()) message_.headers.emplace_back(std::string(name), std::string(value));
  }
#if BOOST_VERSION >= 109000  // earlier versions pass trailers to on_field_impl()
  void on_trailer_field_impl(boost::beast::http::field, Text, Text, Error&) override {}
#endif
  void on_header_impl(Error&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>& length, Error&) override {
    body_.reserve(length.value_or(0));
  }
  std::size_t on_body_impl(Text bytes, Error&) override {
    body_.append(bytes.data(), bytes.size());
    return bytes.size();
  }
  void on_chunk_header_impl(std::uint64_t size, Text, Error&) override {
    chunk_left_ = size;
    has_last_chunk_ = size == 0;
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text bytes, Error& error) override {
    chunk_left_ -= bytes.size();
    return on_body_impl(bytes, error);
  }
  void on_finish_impl(Error&) override { message_.body = core::Bytes(std::move(body_)); }

  std::uint32_t max_header_bytes_;
  std::uint32_t max_body_bytes_;
  std::size_t budget_;  // bytes that the header, or later the chunk lines and trailers, may take
  std::uint64_t chunk_left_ = 0;
  bool has_last_chunk_ = false;
  int version_ = 11;
  Message message_;
  std::string body_;
};

}  // namespace net
