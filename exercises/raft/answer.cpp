#include "answer.hpp"

#include "raft_support.hpp"

void exercise::use_answer() { figure2::AnyNode::use(figure2::node_maker()); }
