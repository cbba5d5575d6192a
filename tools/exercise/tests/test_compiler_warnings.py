"""Which members that a constructor omits get a warning."""

import unittest

import sample  # noqa: F401 (sets the import path)

# isort: split
from compiler_warnings import uninitialized_members


def warns(*members, header=""):
    code = {"node.cpp": [header, "class Node {", *members, "};"]}
    return bool(uninitialized_members("'Node::last_' should be initialized", code))


class UninitializedMembers(unittest.TestCase):
    def test_a_number_or_a_pointer_holds_garbage(self):
        for member in ("  int last_;", "  const Task* last_;", "  std::map<int, int> *last_;"):
            self.assertTrue(warns(member), member)

    def test_an_expression_is_not_a_declaration(self):
        for statement in ("    return *last_;", "    next = 1 + *last_;"):
            self.assertFalse(warns(statement, "  std::optional<int> last_;"), statement)

    def test_a_term_is_a_number_only_with_the_support_file_of_raft(self):
        self.assertTrue(warns("  Term last_;", header='#include "raft_support.hpp"'))
        self.assertFalse(warns("  Term last_;"))
