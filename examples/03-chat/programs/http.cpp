#include "http.hpp"

#include <utility>

#include "api/answer.hpp"
#include "api/request.hpp"
#include "files.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"
#include "net/metrics.hpp"
#include "net/text.hpp"
#include "page/files.hpp"
#include "room_list.hpp"
#include "wire/json.hpp"

namespace chat {

namespace {

using net::HttpRequest;
using Places = net::PathParameters;  // the room

/// What is said on a WebSocket, and how: the number grows when an older client would not understand
/// it.
constexpr std::string_view protocol = "chat.1";

constexpr std::string_view no_broker_detail =
    "The broker is not responding. Check that it is running and that this server can reach it.";

std::unexpected<net::HttpResponse> bad_request(std::string_view detail) {
  return std::unexpected(api::not_done(400, api::reason::bad_request, detail));
}

std::unexpected<std::string> misunderstood(std::string_view detail) {
  return std::unexpected(
      net::ObjectText().text("type", "misunderstood").text("detail", detail).take());
}

void log_if_limited(const Result& result) {
  static constexpr std::pair<Refusal, std::string_view> limits[] = {
      {Refusal::too_many_rooms, "the broker has --max-rooms rooms, or a connection is in 20 rooms"},
      {Refusal::too_busy, "too many requests are waiting for the broker or its disk"},
      {Refusal::too_fast, "a connection exceeds --max-says-a-second"},
      {Refusal::too_long, "a message exceeds --max-text-bytes"},
      {Refusal::room_full, "a room has used all its message numbers; delete it"}};
  const Refused* refused = std::get_if<Refused>(&result);
  if (refused == nullptr) return;
  for (const auto& [reason, detail] : limits) {
    if (refused->reason == reason) net::log_limit(wire::name_of(reason), detail);
  }
}

// ---- Requests -----------------------------------------------------------------------------------

Asking show_page(const Places&, const HttpRequest& request) {
  const std::string_view path = request.path;
  if (path == "/client.css") return std::unexpected(page::file(path, client_css()));
  if (path == "/client.js") return std::unexpected(page::file(path, client_js()));
  if (path == "/talk.js") return std::unexpected(page::file(path, talk_js()));
  if (path == "/connection.js") return std::unexpected(page::file(path, connection_js()));
  if (path == "/messages.js") return std::unexpected(page::file(path, messages_js()));
  if (path == "/sidebar.js") return std::unexpected(page::file(path, sidebar_js()));
  return std::unexpected(page::file("client.html", client_html()));
}

/// What all live pages share: their colours are the chat's, too.
Asking show_part(const Places& places, const HttpRequest&) {
  return std::unexpected(page::part(places[0]));
}

Asking describe(const Places&, const HttpRequest& request) {
  const bool is_http = request.path == "/openapi.yaml";
  return std::unexpected(api::openapi(is_http ? openapi_yaml() : asyncapi_yaml()));
}

Asking ask_for_web_socket(const Places&, const HttpRequest&) {
  net::HttpResponse response = api::not_done(
      426, "no_web_socket", "This path requires a WebSocket, with subprotocol chat.1 or none.");
  response.headers.push_back({"Upgrade", "websocket"});
  return std::unexpected(std::move(response));
}

Asking list_rooms(const Places&, const HttpRequest& request) {
  if (const auto query = api::no_query_in(request); !query) return bad_request(query.error());
  const std::string names = net::array_text(room_list().names(), wire::json_quoted);
  const std::string body = net::ObjectText().json("rooms", names).take();
  return std::unexpected(net::json_response(200, body + "\n"));
}

Asking read_messages(const Places& places, const HttpRequest& request) {
  const auto room = api::key_in(places[0], Config{}.max_name_bytes);
  if (!room) return bad_request(room.error());
  const auto before = api::parameter_in(request, "before");
  if (!before) return bad_request(before.error());
  if (!*before) return Read{*room, {}};
  const auto number = net::parse_number(**before);
  if (!number || *number > last_number) return bad_request("before must be a message number");
  return Read{*room, static_cast<Number>(*number)};
}

Asking delete_room(const Places& places, const HttpRequest& request) {
  const auto room = api::key_in(places[0], Config{}.max_name_bytes);
  if (!room) return bad_request(room.error());
  if (const auto query = api::no_query_in(request); !query) return bad_request(query.error());
  if (const auto body = api::no_body_in(request); !body) return bad_request(body.error());
  return Leave{*room, true};
}

/// Everyone who chats can reach a server, but only operators should delete rooms.
Asking refer_to_broker(const Places&, const HttpRequest&) {
  return std::unexpected(api::not_done(
      403, "broker_only",
      "Only the broker deletes rooms. Nothing was changed. Send this request to the broker."));
}

Asking reject_deletion(const Places&, const HttpRequest&) {
  return std::unexpected(api::not_done(
      403, "shipped_core_only",
      "A node with --core cannot delete rooms. Nothing was changed. To delete all of them, stop "
      "the chat and remove its data directory."));
}

// ---- What a node knows --------------------------------------------------------------------------

net::ObjectText about(const std::string& room, const History& history, const Presence& presence) {
  return net::ObjectText()
      .text("room", room)
      .number("first", history.first())
      .number("last", history.last())
      .json("people", net::array_text(presence.people, wire::json_quoted));
}

std::string rooms_json(const Rooms& broker) {
  return net::array_text(broker.rooms(), [&](const auto& one) {
    return about(one.first, one.second.history, broker.presence_of(one.first)).take();
  });
}

std::string rooms_json(const Sessions& server) {
  return net::array_text(server.copies(), [](const auto& one) {
    const Sessions::Copy& copy = one.second;
    return about(copy.room, copy.history, copy.presence)
        .number("connections", copy.readers.size())
        .take();
  });
}

/// Whether a header with a list names it.
bool names(std::string_view list, std::string_view wanted) {
  while (!list.empty()) {
    const std::size_t end = std::min(list.find(','), list.size());
    std::string_view one = list.substr(0, end);
    while (one.starts_with(' ')) one.remove_prefix(1);
    while (one.ends_with(' ')) one.remove_suffix(1);
    if (one == wanted) return true;
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return false;
}

}  // namespace

Api::Api(bool is_broker, Kind kind) : is_broker_(is_broker) {
  for (const char* file : {"/", "/client.css", "/client.js", "/talk.js", "/connection.js",
                           "/messages.js", "/sidebar.js"}) {
    routes_.add("GET", file, show_page);
  }
  routes_.add("GET", "/page/{file}", show_part);
  routes_.add("GET", "/chat", ask_for_web_socket);
  routes_.add("GET", "/rooms", list_rooms);
  routes_.add("GET", "/rooms/{room}/messages", read_messages);
  const Handler at_broker = kind == Kind::shipped ? delete_room : reject_deletion;
  routes_.add("DELETE", "/rooms/{room}", is_broker ? at_broker : refer_to_broker);
  routes_.add("GET", "/openapi.yaml", describe);
  routes_.add("GET", "/asyncapi.yaml", describe);
}

Asking Api::command(const HttpRequest& request) const {
  const auto found = routes_.find(request);
  if (!found) return std::unexpected(found.error());
  return found->handler(found->parameters, request);
}

/// Plain HTTP only reads history and deletes rooms.
net::HttpResponse Api::response(const Result& result) const {
  if (const Page* page = std::get_if<Page>(&result)) {
    return net::json_response(200, wire::to_json(*page) + "\n");
  }
  const Refused* refused = std::get_if<Refused>(&result);
  if (refused == nullptr) return api::no_content();
  log_if_limited(result);
  switch (refused->reason) {
    case Refusal::too_busy:
      return api::not_done(503, "too_busy", "The broker is busy. Retry later.");
    case Refusal::no_broker:
      return api::not_done(503, "no_broker", no_broker_detail);
    case Refusal::not_in_room:
      return api::not_done(404, "no_such_room", "No such room. GET /state lists the rooms.");
    default:
      return api::not_done(421, "no_server", "This is the broker. Send this request to a server.");
  }
}

std::optional<std::pair<std::string, std::string>> Api::not_ready(const Chat& core) const {
  const Sessions* server = core.server();
  if (server == nullptr || server->has_broker()) return std::nullopt;
  return std::pair<std::string, std::string>("no_broker", no_broker_detail);
}

std::string Api::metrics(const Chat& core) const {
  const Rooms* broker = core.broker();
  std::string out;
  net::append_metric(out, "lab_chat_rooms", "gauge", "Rooms that this node holds.",
                     broker != nullptr ? broker->rooms().size() : core.server()->copies().size());
  return out;
}

std::vector<net::Limit> Api::limits(const Chat& core) const {
  if (const Rooms* broker = core.broker()) {
    return {{"rooms", broker->rooms().size(), broker->config().max_rooms}};
  }
  const Sessions& server = *core.server();
  return {{"pending_requests", server.pending_requests(), server.config().max_waiting}};
}

std::optional<std::string_view> Api::subprotocol(const HttpRequest& request) const {
  if (request.path != "/chat") return std::nullopt;
  const std::string offered = request.header_list("sec-websocket-protocol");
  if (offered.empty()) return std::string_view();
  return names(offered, protocol) ? std::optional(protocol) : std::nullopt;
}

std::expected<Command, std::string> Api::command(std::string_view text) const {
  auto command = wire::from_json<Command>(text, api::body_limits);
  if (!command) return misunderstood(command.error().what);
  const Leave* leave = std::get_if<Leave>(&*command);
  if (leave != nullptr && leave->delete_room)
    return misunderstood(R"(leave: unknown field "delete_room")");
  return std::move(*command);
}

std::string Api::text(const Result& result) const {
  log_if_limited(result);
  return wire::to_json(result);
}

std::string Api::text(const Event& event) const { return wire::to_json(event); }

std::string Api::state(const Chat& core) const {
  const Rooms* broker = core.broker();
  return net::ObjectText()
      .text("role", broker != nullptr ? "broker" : "server")
      .json("rooms", broker != nullptr ? rooms_json(*broker) : rooms_json(*core.server()))
      .take();
}

std::string Api::state(const AnyChat&) const {
  return net::ObjectText().text("role", is_broker_ ? "broker" : "server").take();
}

}  // namespace chat
