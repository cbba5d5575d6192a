// A real node with a reader's own core: "store.hpp" is that of my/NAME.
#include "mine_node.hpp"

#include "child/answer_lines.hpp"
#include "messages_wire.hpp"
#include "store.hpp"

int main(int argc, char** argv) {
  return run_mine_node(argc, argv, [] {
    return child::answer_lines<store::Store>([](const auto&, const auto&) {});
  });
}
