// The base of the `Definition` that each system declares in its system.hpp. See README.md.
#pragma once

#include <string>

#include "child/lines.hpp"
#include "core/any.hpp"

namespace sim {
struct Program;
}

namespace sys {

/// A Definition redeclares the members in which its system differs.
template <class P, class V = core::NoView>
struct Defaults {
  using Protocol = P;
  using View = V;
  using Any = core::Any<P, V>;
  /// The line with which a core in another process replies.
  using Answer = child::CoreAnswer<P>;

  /// Whether a simulated crash also restarts such a core's process.
  static constexpr bool new_process_after_crash = true;

  /// Why such a core's output is invalid for this system. Empty if it is valid.
  static std::string objection(const core::Ready<P>& ready) {
    return ready.pushes.empty() ? "" : "has pushes: this system only replies to requests";
  }
};

}  // namespace sys
