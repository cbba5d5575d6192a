// "store.hpp" is the reader's.
#include "answer.hpp"

#include "store.hpp"
#include "system.hpp"
#include "system/cores.hpp"

void exercise::use_answer() { sys::use_class<store::Definition, store::Store>(); }
