// Declares the chat to lib/system, which builds its simulator and its node around any core.
#pragma once

#include <cstdint>
#include <string>

#include "messages.hpp"
#include "system/definition.hpp"

namespace chat {

using AnyChat = core::Any<Protocol>;

struct Definition : sys::Defaults<Protocol> {
  static const std::uint32_t promises;
  /// Checks the first `checked` promises of proof/promises.hpp. A core that uses the broker
  /// gets one to three servers and any other core gets one, unless --set servers=N is given.
  static sim::Program simulator(std::uint32_t checked, std::string flags);

  /// A chat node may use every kind of output.
  static std::string objection(const core::Ready<Protocol>&) { return {}; }
};

}  // namespace chat
