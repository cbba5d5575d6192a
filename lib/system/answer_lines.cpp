// Compiled once for each system, whose namespace is LAB_SYSTEM.
#include "child/answer_lines.hpp"

#include "messages_wire.hpp"
#include "system.hpp"
#include "system/cores.hpp"

template <class S>
int sys::answer_lines() {
  return child::answer_lines<typename S::Any, typename S::Answer>(
      [](const auto& core, auto& answer) {
        if constexpr (requires { S::show(core.view(), answer); }) S::show(core.view(), answer);
      });
}

template int sys::answer_lines<LAB_SYSTEM::Definition>();
