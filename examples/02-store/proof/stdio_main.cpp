// The C++ core behind the line protocol, so that one test can drive the cores of all languages.
#include "child/answer_lines.hpp"
#include "messages_wire.hpp"
#include "store.hpp"

int main() {
  return child::answer_lines<store::Store>([](const auto&, const auto&) {});
}
