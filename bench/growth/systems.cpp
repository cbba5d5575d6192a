// How each system is filled. A capacity is the system's default limit, divided by what the system
// counts for one item.
#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "chat/web_socket.hpp"
#include "rig/http.hpp"
#include "rig/wrong.hpp"
#include "subject.hpp"

namespace bench {

namespace {

constexpr std::uint32_t key_bytes = 13;
constexpr std::uint32_t value_bytes = 100;

/// False if the system was unavailable.
bool has_succeeded(const HttpConnection::Answer& answer) {
  if (answer.status == 503 || answer.status == 504) return false;
  if (answer.status >= 300) throw Wrong("a request was rejected: " + std::string(answer.body));
  return true;
}

class Queue final : public Subject {
 public:
  explicit Queue(const Setup& setup)
      : Subject(setup, "01-queue/broker", (256 << 20) / (256 + value_bytes)) {
    start_cluster(1);
  }

  std::uint32_t fill() override {
    HttpConnection broker(port(1));
    const std::string task =
        fmt::format(R"({{"payload":"{}"}})", std::string(value_bytes - 2, 'x'));
    for (std::uint32_t first = 0; first < items(); first += 100) {
      std::string body = R"({"tasks":[)" + task;
      for (std::uint32_t i = first + 1; i < std::min(items(), first + 100); ++i) body += "," + task;
      const std::string path = fmt::format("/queues/q{}/tasks", first / 100 % 100);
      wait_until("an enqueue",
                 [&] { return has_succeeded(broker.ask("POST", path, body + "]}")); });
    }
    return items();
  }
  void catch_up() override {}  // it has no replica

 private:
  std::vector<std::string> flags(std::uint32_t) const override { return {}; }
  bool has_all_items(std::uint32_t node) const override {
    return metric(node, R"(lab_queue_tasks{state="available"})") >= items();
  }
};

/// The store and Raft have the same API.
class KeyValue : public Subject {
 public:
  using Subject::Subject;

  std::uint32_t fill() override {
    constexpr std::uint32_t in_flight = 256;
    const std::string value(value_bytes, 'x');
    std::deque<HttpConnection> clients;
    while (clients.size() < 16) clients.emplace_back(port(primary()));
    for (std::uint32_t first = 0; first < items(); first += in_flight) {
      const std::uint32_t end = std::min(items(), first + in_flight);
      wait_until("a write", [&] {
        for (std::uint32_t i = first; i < end; ++i) {
          const std::uint32_t scattered = i * 2'654'435'761U;
          clients[i % clients.size()].send("PUT", fmt::format("/kv/user-{:08x}", scattered), value);
        }
        bool all = true;
        for (std::uint32_t i = first; i < end; ++i)
          all &= has_succeeded(clients[i % clients.size()].receive());
        return all;
      });
    }
    return items();
  }
};

class Store final : public KeyValue {
 public:
  explicit Store(const Setup& setup)
      : KeyValue(setup, "02-store/node", (256 << 20) / (64 + key_bytes + value_bytes)) {
    start_cluster(3);
    kill(1);
  }

  void catch_up() override {
    start(1);
    wait_until("the replica", [&] { return has_all_items(1); });
  }

 private:
  std::vector<std::string> flags(std::uint32_t node) const override {
    return cluster_flags(node, 3);
  }
  bool has_all_items(std::uint32_t node) const override {
    return metric(node, "lab_store_keys") >= items();
  }
};

class Consensus final : public KeyValue {
 public:
  explicit Consensus(const Setup& setup)
      : KeyValue(setup, "04-consensus/node", (64 << 20) / (key_bytes + value_bytes)) {
    start_cluster(3);
  }

  /// Twice, because the log is in memory too, and is longest once the state has its full size.
  std::uint32_t fill() override {
    const std::uint32_t inserts = KeyValue::fill();
    return inserts + KeyValue::fill();
  }
  void catch_up() override {
    start(4);
    const std::string member =
        fmt::format(R"({{"id":4,"role":"learner","address":"127.0.0.1:{}"}})", peer_port(4));
    wait_until("the membership change", [&] {
      return has_succeeded(HttpConnection(port(primary())).ask("POST", "/cluster/members", member));
    });
    wait_until("the new member", [&] { return has_all_items(4); });
  }

 private:
  std::vector<std::string> flags(std::uint32_t node) const override {
    if (node == 4) return {"--id=4", fmt::format("--peer-port={}", peer_port(4))};
    return cluster_flags(node, 3);
  }
  bool has_all_items(std::uint32_t node) const override {
    return metric(node, "lab_raft_applied_index") > 2 * items();
  }
};

class Chat final : public Subject {
 public:
  explicit Chat(const Setup& setup) : Subject(setup, "03-chat/node", rooms * 10'000) {
    start_cluster(2);
  }

  std::uint32_t fill() override {
    const std::string text(340, 'x');  // a room then reaches both of its limits together
    for (std::uint32_t room = 0; room < rooms; ++room) {
      WebSocket member(port(2), "/chat");
      join(member, room, 0);
      for (std::uint32_t sent = 0; sent < per_room();) {
        const std::uint32_t count = std::min(250U, per_room() - sent);
        for (std::uint32_t i = 0; i < count; ++i) {
          member.send(fmt::format(R"({{"type":"say","room":"r{}","id":"{}","seen":0,"text":"{}"}})",
                                  room, ++sent, text));
        }
        for (std::uint32_t i = 0; i < count; ++i) receive(member, "said");
      }
    }
    return rooms * per_room();
  }
  /// A server holds the rooms in which it has a member.
  void catch_up() override {
    kill(2);
    start(2);
    wait_until("the server", [&] { return is_ready(2); });
    std::deque<WebSocket> members;
    for (std::uint32_t room = 0; room < rooms; ++room) {
      join(members.emplace_back(port(2), "/chat"), room, per_room() - 1);
      receive(members.back(), "message");
    }
  }

 private:
  static constexpr std::uint32_t rooms = 250;

  static void receive(WebSocket& member, const std::string& type) {
    const std::string wanted = fmt::format(R"({{"type":"{}")", type);
    for (std::string_view event = member.next(); !event.starts_with(wanted);
         event = member.next()) {
      if (event.starts_with(R"({"type":"refused")") || event.starts_with(R"({"type":"unknown")")) {
        throw Wrong("a request failed: " + std::string(event));
      }
    }
  }
  static void join(WebSocket& member, std::uint32_t room, std::uint32_t after) {
    member.send(
        fmt::format(R"({{"type":"join","room":"r{}","name":"Ann","after":{}}})", room, after));
    receive(member, "joined");
  }
  std::uint32_t per_room() const { return items() / rooms; }
  std::vector<std::string> flags(std::uint32_t node) const override {
    std::vector<std::string> all = cluster_flags(node, 2);
    all.emplace_back("--max-says-a-second=1000000");
    return all;
  }
  bool has_all_items(std::uint32_t node) const override {
    return metric(node, "lab_chat_rooms") >= rooms;
  }
};

}  // namespace

std::unique_ptr<Subject> start_subject(const std::string& system, const Subject::Setup& setup) {
  if (system == "queue") return std::make_unique<Queue>(setup);
  if (system == "store") return std::make_unique<Store>(setup);
  if (system == "chat") return std::make_unique<Chat>(setup);
  return std::make_unique<Consensus>(setup);
}

}  // namespace bench
