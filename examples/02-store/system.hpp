// Declares the store to lib/system, which builds its simulator and its node around any core.
#pragma once

#include <cstdint>
#include <string>

#include "messages.hpp"
#include "system/definition.hpp"

namespace store {

using AnyStore = core::Any<Protocol>;

struct Definition : sys::Defaults<Protocol> {
  static const std::uint32_t promises;
  /// Checks the first `checked` promises of proof/promises.hpp.
  static sim::Program simulator(std::uint32_t checked, std::string flags);
};

}  // namespace store
