// Both ends of the line protocol (src/reference/any-language.md) for a Raft core.
#pragma once

#include "child/core_process.hpp"
#include "core/any.hpp"
#include "messages.hpp"

namespace raft {

/// Makes cores that run `options.process.command`. See child/core_process.hpp for what happens when
/// that process fails.
core::Any<Protocol>::Maker child_maker(child::CoreOptions options);

/// Runs the core selected by core::Any<Protocol>::use() on standard input and output, until the
/// input ends. Returns the program's exit code.
int answer_lines();

}  // namespace raft
