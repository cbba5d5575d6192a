#include "logged_chat.hpp"

#include <string>

#include "net/program.hpp"
#include "wire/to_json.hpp"

namespace chat {

namespace {

void log_reset(const Opened& opened, const Input& cause) {
  if (opened.room) return net::log_info("deleting room " + wire::json_quoted(*opened.room));
  if (const auto* received = std::get_if<core::Receive<Protocol>>(&cause)) {
    net::log_warning(
        "node " + std::to_string(received->from.value) +
        " has messages that this broker lacks: the data directory was rolled back, "
        "probably to a backup. Those messages are lost; clients will reload all rooms");
  }
}

void log_changed_history(const Sessions& server, const Input& input) {
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  const News* news = received == nullptr ? nullptr : std::get_if<News>(&received->message);
  if (news == nullptr) return;
  const auto copy = server.copies().find(news->room);
  if (copy == server.copies().end() || copy->second.log == 0 || copy->second.log == news->log)
    return;
  net::log_warning("room " + wire::json_quoted(news->room) +
                   " was reset: it was deleted, or the broker's data was replaced");
}

}  // namespace

void LoggedChat::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  if (const Sessions* sessions = server()) log_changed_history(*sessions, input);
  const std::size_t writes = ready.writes.size();
  const std::size_t closes = ready.closes.size();
  Chat::step(now, input, ready);
  for (std::size_t i = writes; i < ready.writes.size(); ++i) {
    const auto& write = ready.writes[i];
    if (write.kind != core::WriteKind::log) continue;
    if (const auto* opened = std::get_if<Opened>(&write.records.front())) log_reset(*opened, input);
  }
  if (ready.closes.size() > closes && std::holds_alternative<core::Timeout>(input)) {
    net::log_warning("requests to the broker timed out; client connections closed: " +
                     std::to_string(ready.closes.size() - closes));
  }
}

}  // namespace chat
