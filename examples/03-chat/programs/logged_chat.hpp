// The chat's core, with a log line for each event that an operator should know about.
#pragma once

#include "chat.hpp"

namespace chat {

class LoggedChat : public Chat {
 public:
  using Chat::Chat;

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;
};

}  // namespace chat
