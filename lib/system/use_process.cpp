// Compiled once for each system, whose namespace is LAB_SYSTEM.
#include <type_traits>

#include "child/child_core.hpp"
#include "messages_wire.hpp"
#include "system.hpp"
#include "system/cores.hpp"

template <class S>
void sys::use_process(const child::Options& process, Host host) {
  constexpr bool has_view = !std::is_same_v<typename S::View, core::NoView>;
  S::Any::use(child::maker_of<S>(
      {.process = process,
       .show = has_view && host == Host::node,
       .new_process_after_crash = host != Host::simulator || S::new_process_after_crash}));
}

template void sys::use_process<LAB_SYSTEM::Definition>(const child::Options&, Host);
