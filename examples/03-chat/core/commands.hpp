// What all commands have in common.
#pragma once

#include <string>
#include <variant>

#include "messages.hpp"

namespace chat {

inline const std::string& room_of(const Command& command) {
  return std::visit([](const auto& one) -> const std::string& { return one.room; }, command);
}

/// A rejection that the client can match with its command.
inline Refused refuse(const Command& command, Refusal reason) {
  const Say* say = std::get_if<Say>(&command);
  return {room_of(command), say == nullptr ? std::string() : say->id, reason};
}

}  // namespace chat
