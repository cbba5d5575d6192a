// The fixture of the chat's exercises: one server, whose writes are durable at once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "system.hpp"

namespace chat {

inline constexpr core::SessionId ann{1};
inline constexpr core::SessionId bob{2};

using Numbers = std::vector<Number>;

class OneServer {
 public:
  /// A new client gets this much history.
  static constexpr std::uint32_t shown_messages = 3;

  OneServer() { step(core::Start<Protocol>{{}, 1}); }

  /// Returns the number that the reply gives as `first`.
  Number join(core::SessionId who, std::optional<Number> after = {}) {
    request(who, Join{"darkroom", who == ann ? "Ann" : "Bob", {}, after});
    return replied_;
  }
  /// The text doubles as the ID. Returns the acknowledged number.
  Number say(core::SessionId who, const std::string& text) {
    request(who, Say{"darkroom", text, 0, text});
    return replied_;
  }
  void set_buffer_full(core::SessionId who, bool full) { step(core::Backlog{who, 0, full}); }

  /// The numbers of all messages that this connection has been sent.
  Numbers sent_to(core::SessionId who) { return sent_[who]; }

 private:
  static Config config() {
    Config config;
    config.self = {2};
    config.members = {{{1}, "broker"}, {{2}, "server"}};
    config.shown_messages = shown_messages;
    return config;
  }

  void request(core::SessionId who, const Command& command) {
    replied_ = 0;
    step(core::Request<Protocol>{who, {++last_request_}, command});
  }

  void step(const Input& input) {
    Ready ready;
    chat_.step({}, input, ready);
    for (const auto& reply : ready.replies) {
      if (const auto* joined = std::get_if<Joined>(&reply.result)) replied_ = joined->first;
      if (const auto* said = std::get_if<Said>(&reply.result)) replied_ = said->number;
    }
    for (const auto& push : ready.pushes) {
      const auto* message = std::get_if<Message>(&push.event);
      if (message == nullptr) continue;
      for (const core::SessionId to : push.sessions) sent_[to].push_back(message->number);
    }
    for (const auto& write : ready.writes) step(core::Persisted{write.lane, write.seq});
  }

  AnyChat chat_{config(), 0};
  std::uint64_t last_request_ = 0;
  Number replied_ = 0;
  std::map<core::SessionId, Numbers> sent_;
};

}  // namespace chat
