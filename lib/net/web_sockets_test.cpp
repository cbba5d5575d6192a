// What a WebSocket may send, and what it is told: over real sockets, frame by frame.
#include "net/web_sockets.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "net/test_node.hpp"
#include "net/turn.hpp"

namespace net {
namespace {

using namespace std::string_literals;

std::string hello_of(std::string_view path, const std::string& more = "") {
  return get(path,
             "Host: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
             "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" +
                 more);
}

/// From a client: masked, as it must be.
std::string frame(unsigned char first, std::string_view payload) {
  constexpr std::string_view mask = "mask";
  const std::size_t size = payload.size();
  std::string frame{static_cast<char>(first)};
  if (size < 126) {
    frame += static_cast<char>(0x80 | size);
  } else {
    frame += {static_cast<char>(0xfe), static_cast<char>(size >> 8), static_cast<char>(size)};
  }
  frame += mask;
  for (std::size_t i = 0; i < size; ++i) {
    frame += static_cast<char>(payload[i] ^ mask[i % mask.size()]);
  }
  return frame;
}

std::string text(std::string_view payload) { return frame(0x81, payload); }

class WebClient {
 public:
  explicit WebClient(const TestNode& node, std::string_view path = "/talk") : socket_(node.port()) {
    socket_.send(hello_of(path));
    EXPECT_TRUE(socket_.read_to("\r\n\r\n").starts_with("HTTP/1.1 101 "));
  }

  void send(std::string_view bytes) { socket_.send(bytes); }

  /// The next frame: "text hello", "pong x", "close 1001"; "gone" when the connection has ended.
  std::string next() {
    const std::string head = socket_.read(2);
    if (head.size() < 2) return "gone";
    const auto byte = [](char one) { return static_cast<std::size_t>(one) & 0xff; };
    std::size_t size = byte(head[1]);
    if (size >= 126) {
      const std::string bytes = socket_.read(size == 126 ? 2 : 8);
      size = 0;
      for (const char one : bytes) size = size << 8 | byte(one);
    }
    const std::string payload = socket_.read(size);
    switch (byte(head[0])) {
      case 0x81:
        return "text " + payload;
      case 0x82:
        return "binary " + payload;
      case 0x88:
        return "close " + std::to_string(byte(payload.at(0)) << 8 | byte(payload.at(1)));
      case 0x89:
        return "ping " + payload;
      case 0x8a:
        return "pong " + payload;
      default:
        return "something else";
    }
  }

 private:
  RawSocket socket_;
};

TEST(WebSockets, BeginWithTheAnswerThatTheirKeyAsksFor) {
  TestNode node({});
  RawSocket socket(node.port());
  socket.send(hello_of("/talk"));
  const std::string answer = socket.read_to("\r\n\r\n");
  EXPECT_TRUE(answer.contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n")) << answer;
  EXPECT_TRUE(answer.contains("Sec-WebSocket-Protocol: toy\r\n")) << answer;
}

TEST(WebSockets, NeedAValidHandshake) {
  TestNode node({});
  const auto status = [&](std::string_view part, std::string_view replacement) {
    std::string request = hello_of("/talk");
    RawSocket socket(node.port());
    socket.send(request.replace(request.find(part), part.size(), replacement));
    return socket.read_to("\r\n").substr(9, 3);
  };
  EXPECT_EQ(status("GET", "POST"), "404");  // left to the Api, like the next two
  EXPECT_EQ(status("GET", "HEAD"), "404");
  EXPECT_EQ(status("HTTP/1.1", "HTTP/1.0"), "404");
  EXPECT_EQ(status("Version: 13", "Version: 8"), "426");
  EXPECT_EQ(status("dGhl", ""), "400");
  EXPECT_EQ(status("dGhl", "d!hl"), "400");
  EXPECT_EQ(status("Connection: Upgrade", "Connection: keep-alive"), "400");
  EXPECT_EQ(status("Connection:", "Connection: keep-alive\r\nConnection:"), "101");
}

TEST(WebSockets, AreCountedInTheMetrics) {
  TestNode node({});
  WebClient client(node);
  for (int i = 0; i < 3; ++i) {
    client.send(text("echo a"));
    EXPECT_EQ(client.next(), "text a");
  }
  const std::string metrics = ask(node.port(), "/metrics");
  EXPECT_EQ(metric_in(metrics, "lab_responses_total{class=\"1xx\"}"), 1U);
  EXPECT_EQ(metric_in(metrics, "lab_socket_writes_total"), 4U);
  EXPECT_EQ(metric_in(metrics, "lab_websockets_open"), 1U);
  EXPECT_EQ(metric_in(metrics, "lab_websocket_messages_received_total"), 3U);
  EXPECT_EQ(metric_in(metrics, "lab_websocket_messages_sent_total"), 3U);
}

/// For some count, a turn ends between Beast's close frame and the end of its read.
TEST(WebSockets, SendNothingAfterTheCloseFrame) {
  TestNode node({});
  for (std::uint32_t count = long_turn - 40; count < long_turn + 5; ++count) {
    WebClient client(node);
    std::string burst;
    for (std::uint32_t i = 0; i < count; ++i) burst += text("echo a");
    client.send(burst + frame(0x88, "\x03\xe8"));
    std::string last = client.next();
    while (last == "text a") last = client.next();
    EXPECT_EQ(last, "close 1000");
    EXPECT_EQ(client.next(), "gone") << count;
  }
}

TEST(WebSockets, AreNotForPagesOfOthers) {
  TestNode node({});
  RawSocket socket(node.port());
  socket.send(hello_of("/talk", "Origin: http://example.com\r\n"));
  EXPECT_TRUE(socket.read_response().starts_with("HTTP/1.1 403 "));
}

TEST(WebSockets, TakeTextsAndAnswerThem) {
  TestNode node({});
  WebClient client(node);
  client.send(text("echo a") + text("nonsense") + text("keep b"));
  std::vector<std::string> answers = {client.next(), client.next(), client.next()};
  std::ranges::sort(answers);
  EXPECT_EQ(answers, (std::vector<std::string>{"text a", "text kept", "text no such verb"}));
  const std::string large(60'000, 'x');
  client.send(text("echo " + large));
  EXPECT_EQ(client.next(), "text " + large);
}

TEST(WebSockets, TakeATextInPiecesWithAPingBetweenThem) {
  TestNode node({});
  WebClient client(node);
  client.send(frame(0x01, "echo he") + frame(0x89, "are you there") + frame(0x80, "llo"));
  EXPECT_EQ(client.next(), "pong are you there");
  EXPECT_EQ(client.next(), "text hello");
}

TEST(WebSockets, AreToldTogetherWhatNobodyAskedFor) {
  TestNode node({});
  WebClient ann(node);
  WebClient bob(node);
  for (WebClient* one : {&ann, &bob}) one->send(text("hold"));
  wait_until([&] { return body_of(ask(node.port(), "/state")) == R"({"kept":"","held":2})"; });
  EXPECT_EQ(body_of(ask(node.port(), "/push/news")), "pushed");
  for (WebClient* one : {&ann, &bob}) EXPECT_EQ(one->next(), "text news");
}

TEST(WebSockets, TellTheCoreWhoReadsSlowlyAndAreNotReadUntilItHas) {
  NodeOptions options;
  options.socket_limits = {.max_text_bytes = 1 << 20,
                           .send_high_bytes = 1 << 20,
                           .send_low_bytes = 1 << 19,
                           .send_cap_bytes = 64 << 20};
  TestNode node(options);
  WebClient slow(node);
  slow.send(text("hold"));
  wait_until([&] { return body_of(ask(node.port(), "/state")) == R"({"kept":"","held":1})"; });
  const std::string piece(1 << 18, 'x');
  const auto backlogs = [&] { return body_of(ask(node.port(), "/backlogs")); };
  int pieces = 0;  // until the kernel keeps no more for a client
  RawSocket other(node.port());
  for (; backlogs().empty(); ++pieces) {
    other.send(post("/push", piece));
    EXPECT_EQ(body_of(other.read_response()), "pushed");
  }
  EXPECT_EQ(metric(node.port(), "lab_websockets_slow"), 1U);
  slow.send(text("echo later"));
  for (int i = 0; i < pieces; ++i) EXPECT_EQ(slow.next(), "text " + piece);
  EXPECT_EQ(slow.next(), "text later");
  EXPECT_EQ(backlogs(), "full free ");
}

TEST(WebSockets, EndWhenNobodyAnswersAPing) {
  NodeOptions options;
  options.socket_limits.silence_ms = 1'500;
  TestNode node(options);
  WebClient lively(node);
  WebClient dead(node);
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(lively.next(), "ping ");
    lively.send(frame(0x8a, ""));
  }
  EXPECT_EQ(dead.next(), "ping ");
  EXPECT_EQ(dead.next(), "gone");
}

TEST(WebSockets, AreNotReadWhileTooManyRequestsWaitAndLoseNoReply) {
  NodeOptions options;
  options.socket_limits.max_outstanding = 200;  // so that the replies exceed the cap together
  options.socket_limits.send_cap_bytes = 1 << 20;
  TestNode node(options);
  WebClient client(node);
  const std::string large(60'000, 'x');
  client.send(text("nonsense"));  // its reply does not come from the core
  EXPECT_EQ(client.next(), "text no such verb");
  for (int i = 0; i < 200; ++i) client.send(text("hold " + large));
  client.send(text("release"));
  wait_until([&] { return body_of(ask(node.port(), "/state")) == R"({"kept":"","held":200})"; });
  ask(node.port(), "/release");
  for (int i = 0; i < 200; ++i) ASSERT_TRUE(client.next() == "text " + large) << i;
  EXPECT_EQ(client.next(), "text released");
}

TEST(WebSockets, ArePingedDuringAPauseAndClosedIfNoReplyComes) {
  NodeOptions options;
  options.socket_limits.max_outstanding = 1;
  options.socket_limits.silence_ms = 400;
  options.http_limits.response_timeout_ms = 3'000;
  TestNode node(options);
  WebClient client(node);
  client.send(text("hold") + text("echo never read"));
  int pings = 0;
  std::string frame;
  while ((frame = client.next()) == "ping ") ++pings;
  EXPECT_GT(pings, 1);
  EXPECT_EQ(frame, "close 1013");
}

/// More connections than one turn writes to. The test plays the part of the loop.
class ManyWebSockets : public testing::Test {
 protected:
  static constexpr std::uint64_t count = 300;

  ManyWebSockets() {
    namespace ip = boost::asio::ip;
    ip::tcp::acceptor acceptor(io_, {ip::address_v4::loopback(), 0});
    HttpRequest request;
    request.headers = {{"Host", "localhost"},
                       {"Upgrade", "websocket"},
                       {"Sec-WebSocket-Version", "13"},
                       {"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="}};
    for (std::uint64_t id = 1; id <= count; ++id) {
      RawSocket& client = clients_.emplace_back(acceptor.local_endpoint().port());
      ip::tcp::socket accepted = acceptor.accept();
      accepted.non_blocking(true);
      sockets_.open(std::move(accepted), everyone_.emplace_back(core::SessionId{id}), request, {});
      io_.poll();
      sockets_.flush();
      client.read_to("\r\n\r\n");
    }
    metrics_.socket_writes = 0;
  }
  ~ManyWebSockets() override { sockets_.drop_all(); }

  void flush_all() {
    while (sockets_.has_unwritten()) sockets_.flush();
  }

  boost::asio::io_context io_{1};
  SocketLimits limits_;
  Metrics metrics_;
  CoreDriver<toy::Toy, toy::Api> driver_{toy::Toy({}, 1), {}, {}, {}};
  WebSockets sockets_{limits_, driver_, metrics_, [] { return true; }};
  std::deque<RawSocket> clients_;
  std::vector<core::SessionId> everyone_;
};

TEST_F(ManyWebSockets, ShareAWriteWithWhatIsSentDuringABroadcast) {
  sockets_.send({everyone_, "a"});
  sockets_.flush();
  const std::uint64_t written = metrics_.socket_writes;
  EXPECT_LT(written, count);
  sockets_.send({everyone_, "b"});
  flush_all();
  EXPECT_EQ(metrics_.socket_writes, written + count);
  for (RawSocket& client : clients_) EXPECT_EQ(client.read(6), "\201\001a\201\001b");
}

TEST_F(ManyWebSockets, AreAllWrittenAtOnceWhenAQueueIsLong) {
  sockets_.send({everyone_, "a"});
  sockets_.send({{everyone_.back()}, std::string(20'000, 'x')});
  sockets_.flush();
  EXPECT_EQ(metrics_.socket_writes, count);
}

TEST_F(ManyWebSockets, ArePingedEvenWhileTheirWriteIsDeferred) {
  sockets_.send({everyone_, "a"});
  sockets_.check_deadlines(
      std::chrono::steady_clock::now() + std::chrono::milliseconds(limits_.silence_ms / 2 + 1),
      HttpLimits{}.response_timeout_ms);
  flush_all();
  sockets_.send({everyone_, "b"});
  flush_all();
  EXPECT_EQ(clients_.back().read(5), "\201\001a\211\000"s);
}

TEST(WebSockets, SendBackWhatTheyGetWhereTheLabWantsIt) {
  TemporaryFolder folder;
  NodeOptions options;
  options.data_dir = folder / "node";
  options.lab = true;
  TestNode node(options);
  WebClient client(node, "/echo");
  client.send(text("as it is") + frame(0x82, "\xff\0"s));
  EXPECT_EQ(client.next(), "text as it is");
  EXPECT_EQ(client.next(), "binary \xff\0"s);
  TestNode other({});
  RawSocket socket(other.port());
  socket.send(hello_of("/echo"));
  EXPECT_TRUE(socket.read_response().starts_with("HTTP/1.1 200 "));  // the toy's own path
}

// ---- How they end -------------------------------------------------------------------------------

struct Ending {
  const char* name;
  std::string sent;
  const char* answer;
};
void PrintTo(const Ending& ending, std::ostream* out) { *out << ending.name; }

class WebSocketEnds : public testing::TestWithParam<Ending> {};

TEST_P(WebSocketEnds, WithTheReason) {
  TestNode node({});
  {
    WebClient client(node);
    client.send(GetParam().sent);
    EXPECT_EQ(client.next(), GetParam().answer);
    client.send(frame(0x88, "\x03\xe8"));
    EXPECT_EQ(client.next(), "gone");
  }
  wait_until([&] { return metric(node.port(), "lab_connections_open") == 1; });
}

INSTANTIATE_TEST_SUITE_P(WebSockets, WebSocketEnds,
                         testing::Values(Ending{"Goodbye", frame(0x88, "\x03\xe8"), "close 1000"},
                                         Ending{"NotMasked", "\x81\x04"s + "echo", "close 1002"},
                                         Ending{"NoTextAfterAll", frame(0x82, "echo a"),
                                                "close 1003"},
                                         Ending{"NoUtf8", text("echo \xff"), "close 1007"},
                                         Ending{"TooLong",
                                                frame(0x01, std::string(60'000, 'x')) +
                                                    frame(0x80, std::string(60'000, 'x')),
                                                "close 1009"},
                                         Ending{"TheCoreWantsIt", text("leave"), "close 1013"}),
                         [](const auto& ending) { return ending.param.name; });

TEST(WebSockets, AreToldThatTheNodeStops) {
  TestNode node({});
  WebClient client(node);
  client.send(text("echo a"));
  EXPECT_EQ(client.next(), "text a");
  node.ask_to_stop();
  EXPECT_EQ(client.next(), "close 1001");
  client.send(frame(0x88, "\x03\xe9"));
  EXPECT_EQ(client.next(), "gone");
}

}  // namespace
}  // namespace net
