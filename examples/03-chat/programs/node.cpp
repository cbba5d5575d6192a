// A node of the chat, as a program: the first of the members is the broker, all others are servers.
#include <algorithm>

#include "commands.hpp"
#include "http.hpp"
#include "logged_chat.hpp"
#include "messages_wire.hpp"
#include "net/address.hpp"
#include "net/peer_list.hpp"
#include "net/program.hpp"
#include "page/ports.hpp"
#include "room_list.hpp"
#include "system/node_main.hpp"

namespace {

void add_chat_flags(flags::Flags& flags, chat::Config& config) {
  flags.add("--kept-messages", config.kept_messages, {1, 1'000'000},
            "Broker: messages kept per room; older ones are dropped");
  flags.add("--max-rooms", config.max_rooms, {1, 100'000},
            "Broker: maximum number of rooms with messages");
  flags.add("--max-text-bytes", config.max_text_bytes, {1, 10'000},
            "Server: maximum size of a message");
  flags.add("--max-says-a-second", config.max_says_a_second, {1, 1'000'000},
            "Server: rate limit per connection, in messages per second");
  flags.add("--silence-ms", config.silence_ms, {100, 600'000},
            "How long a node may be silent before it is considered down");
}

/// Where the others reach this node is in the list, too. The error is a sentence for a person.
std::string take_members(const std::string& list, bool has_peer_port, net::NodeOptions& options,
                         chat::Config& config) {
  auto members = net::peers_in(list);
  if (!members) return "--peers: " + members.error();
  const auto self = std::ranges::find(*members, options.node, &core::Peer::id);
  if (members->size() < 2 || self == members->end()) {
    return "--peers must list the broker first, then every server, and must include this node's "
           "--id";
  }
  if (!has_peer_port) options.peers->port = net::parse_address(self->address)->port;
  config.self = options.node;
  config.members = std::move(*members);
  return {};
}

bool reject_say(const chat::Input& input, chat::Ready& ready) {
  using namespace chat;
  if (const auto* request = std::get_if<core::Request<Protocol>>(&input)) {
    if (!std::holds_alternative<Say>(request->command)) return false;
    const Refused full = refuse(request->command, Refusal::no_space);
    ready.replies.push_back({request->session, request->request, full});
    return true;
  }
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  const auto* forward = received == nullptr ? nullptr : std::get_if<Forward>(&received->message);
  if (forward == nullptr || !std::holds_alternative<Say>(forward->command)) return false;
  const Answer full{forward->question, refuse(forward->command, Refusal::no_space)};
  ready.messages.push_back({received->from, core::Lane::control, full});
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  flags::Flags flags("A chat node: the broker or one of the servers");
  net::NodeOptions options;
  options.system = "chat";
  options.http.port = 4301;
  options.http_limits.max_connections = 10'000;
  options.peers.emplace();
  chat::Config config;
  std::string peers;
  net::add_node_flags(flags, options);
  flags.default_is("--peer-port", "as in --peers");
  flags.add("--peers", peers,
            "Comma-separated ID=HOST:PORT of all nodes, broker first, identical on every node: "
            "1=127.0.0.1:4311,2=127.0.0.1:4312,...");
  add_chat_flags(flags, config);
  std::uint32_t broker_timeout_ms = chat::default_broker_timeout_ms;
  flags.add("--request-timeout-ms", broker_timeout_ms, {100, 30'000},
            "Server: how long a request may wait for the broker");
  bool restored = false;
  flags.turn("--restored", restored, true,
             "Broker: use once after restoring a backup, so that all clients reload their rooms");
  std::string dashboard_ports;
  flags.add("--dashboard-ports", dashboard_ports,
            "Server: the client ports of all servers on this machine, comma-separated. Each "
            "server's page may then send requests to the other servers, and links to them");
  flags.check([&] {
    const std::string wrong = page::share_between(dashboard_ports, options.allowed_origins);
    return wrong.empty() ? take_members(peers, flags.given("--peer-port"), options, config) : wrong;
  });

  const auto prepare = [&](chat::Api::Kind kind) {
    config.broker_timeout_ms = broker_timeout_ms;
    config.restored = restored;
    const bool is_broker = config.self == config.members.front().id;
    if (!is_broker && !flags.given("--data-dir")) options.data_dir.clear();  // it has no state
    if (!options.record.empty()) chat::room_list().stop_sharing();
    return chat::Api(is_broker, kind);
  };
  const auto run_shipped = [&] {
    const chat::Api api = prepare(chat::Api::Kind::shipped);
    return net::run_node<chat::WithRoomList<chat::LoggedChat>>(config, options, api);
  };
  const auto run_any = [&] {
    using Core = chat::WithRoomList<chat::AnyChat>;
    const chat::Api api = prepare(chat::Api::Kind::any);
    return sys::run_with_start_limit<Core, reject_say>(config, options, api);
  };
  return sys::node_main<chat::Definition>(flags, argc, argv, run_shipped, run_any);
}
