"""On the node API, a crash erases a C++ answer's global and static variables."""

from answer_test import AnswerTest

PRINTER = "class Printer"
START = '    prints_ = load("prints", prints_);'
CONSTANTS = """const std::string greeting(20, 'x'), other = greeting;
static std::map<int, std::vector<int>> const
    table{{1, {2}}};
const char* label = "relay";
"""


class StaticVariables(AnswerTest):
    def test_no_start_sees_the_variables_of_another(self):
        once = "thread_local int starts = 0;\nif (++starts > 1) std::abort();"
        self.answer("relay", "c++", (START, f"{once}\n{START}"))
        self.check("relay", 0)

    def test_a_crash_in_such_an_answer_names_its_line_and_only_its_variables(self):
        uses = "static std::vector<const char*> labels{label, other.c_str()};\nlabels[table.size() + 1] = nullptr;"
        file = self.answer("relay", "c++", (PRINTER, CONSTANTS + PRINTER), (START, f"{uses}\n{START}"))
        report = self.check("relay", 1)
        self.assertIn(f"\n  at {self.line_of(file, 'nullptr')}", report)
        self.assertIn(f"static variables:\n  {self.line_of(file, 'labels{')}labels\nIf", report)
