// The C++ core behind the line protocol, so that one test can drive the cores of all languages.
#include "store.hpp"
#include "system.hpp"
#include "system/cores.hpp"

int main() {
  sys::use_class<store::Definition, store::Store>();
  return sys::answer_lines<store::Definition>();
}
