// Selects the core behind S::Any, for the whole program. `S` is a system's Definition.
#pragma once

#include "child/process.hpp"

namespace sys {

enum class Host { test, simulator, node };

/// Selects a class that is compiled into this program.
template <class S, class Core>
void use_class() {
  S::Any::use(S::Any::template maker_of<Core>());
}

/// Selects a command, in any language. child/core_process.hpp says what happens when it fails.
/// Defined in the library NAME_child.
template <class S>
void use_process(const child::Options& process, Host host = Host::test);

/// The other end of use_process(): runs the selected core on standard input and output until the
/// input ends. Returns the exit code. Defined in the library NAME_lines.
template <class S>
int answer_lines();

}  // namespace sys
