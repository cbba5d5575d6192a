#include "child_raft.hpp"

#include <utility>

#include "child/answer_lines.hpp"
#include "child/child_core.hpp"
#include "messages_wire.hpp"

namespace raft {

core::Any<Protocol>::Maker child_maker(child::CoreOptions options) {
  return child::maker_of<child::PlainLines<Protocol>>(std::move(options));
}

int answer_lines() {
  return child::answer_lines<core::Any<Protocol>>([](const auto&, const auto&) {});
}

}  // namespace raft
