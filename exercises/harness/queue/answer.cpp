// "queue.hpp" is the reader's.
#include "answer.hpp"

#include "queue.hpp"
#include "system.hpp"
#include "system/cores.hpp"

void exercise::use_answer() { sys::use_class<queue::Definition, queue::Queue>(); }
