// "node.hpp" is the reader's.
#include "answer.hpp"

#include "node.hpp"
#include "system.hpp"
#include "system/cores.hpp"

void exercise::use_answer() { sys::use_class<raft::Definition, raft::Node>(); }
