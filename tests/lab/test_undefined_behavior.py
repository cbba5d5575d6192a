"""./lab exercise check names the line at which a C++ answer has undefined behavior, and shows warnings."""

import resource
import subprocess

from answer_test import ROOT, AnswerTest

# isort: split
import build

# Each is one line of on_lease, with what the report must say. A variable selects the line, so they are compiled once.
MISTAKES = {
    "assert(command.queue.empty());": "command.queue.empty",
    "std::optional<core::Instant> none; sink = *none < now.mono;": "empty std::optional",
    'sink = queues_.find("none")->second.size();': r"end\(\) of a map",
    "std::map<int, int> none; sink = none.begin()->second;": r"end\(\) of a map",
    "for (auto& [name, _] : queues_) queues_.erase(std::string(name));": "use after free",
    "std::deque<int> all{1, 2}; int& first = all.front(); all.pop_front(); sink = first;": "use after free",
    "std::vector<int> all{1}; int& first = all[0]; all.push_back(2); sink = first;": "use after free",
    'std::vector<std::string> all{"a"}; auto& last = all.back(); all.pop_back(); sink = last[0];': "invalid pointer",
    "std::string_view name = std::to_string(command.max); sink = name[0];": "lifetime has ended",
    "sink = command.queue[99];": "out of range",
    "sink = 2147483647; sink = sink + 1;": "integer overflow",
    "struct Flag { bool is_set; }; sink = (new Flag)->is_set;": "uninitialized",
}
START = "  Leased leased;\n"


class UndefinedBehavior(AnswerTest):
    def test_each_kind_fails_at_its_line(self):
        lines = "".join(f'  if (std::atoi(std::getenv("MISTAKE")) == {number}) {{ {line} }}\n'
                        for number, line in enumerate(MISTAKES))
        file = self.answer("hand-out", "c++", ("#include <", "#include <cassert>\nvolatile int sink;\n#include <"),
                           (START, START + lines))
        for number, (line, cause) in enumerate(MISTAKES.items()):
            with self.subTest(line):
                self.env["MISTAKE"] = str(number)
                self.assertRegex(self.check("hand-out", 1), rf"failed: .*{cause}.*\n  at {self.line_of(file, line)}")
        self.env["MISTAKE"] = "-1"
        self.assertNotIn("cannot detect", self.check("hand-out", 0))

    def test_a_workload_checks_the_answers_memory_in_every_seed_and_the_harnesss_in_the_first(self):
        anchor = "    prints_.push_back("
        lines = """if (std::getenv("OWN")) { int* gone = new int(1); delete gone; busy(*gone); }
            static const std::string& first_sender = sender;
            if (first_sender.size() == 12345) return;
        """
        file = self.answer("relay", "c++", (anchor, lines + anchor))
        self.assertRegex(self.check("relay", 1), rf"(?s)after free.*at {self.line_of(file, '12345')}")
        self.env["OWN"] = "1"
        report = self.run_tool("check", "relay", "--seeds", "50..50", "--json", status=1)
        self.assertRegex(report, r'"cause": "node.cpp:\d+: seed 50, abort: [^"]*use after free')

    def test_a_late_seed_that_dies_only_in_its_explanation_names_the_line(self):
        file = self.answer("relay", "c++", ("    send(sender, Printed", "    if (!first_) first_ = &sender;\n"
                                                                       "    send(*first_, Printed"),
                           ("  std::vector<int> prints_;", "  const std::string* first_{}; std::vector<int> prints_;"))
        report = self.run_tool("check", "relay", "--seeds", "50..55", status=1)
        self.assertRegex(report, rf"(?s)could be judged \(error\).*\n  at {self.line_of(file, '*first_, ')}")

    def test_a_header_that_cannot_be_patched_names_the_missing_protection(self):
        (self.mine / "bits").mkdir(parents=True)
        (self.mine / "sanitizer_probe").touch()
        (self.mine / "bits/stl_vector.h").write_text("#define _GLIBCXX_ASAN_ANNOTATE_SHRINK(n)\n")
        for pointer, note in [("_Renamed", r"^note: .* cannot detect the end\(\) of a map.*$"), ("_Node_ptr", "^$")]:
            (self.mine / "bits/stl_tree.h").write_text(f"static_cast<{pointer}>(_M_node); _Rb_tree_increment(_M_node);")
            subprocess.run(["cmake", "-Wno-dev", f"-DCMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES={self.mine}", "-P",
                            ROOT / "exercises/answer.cmake"], cwd=self.mine, check=True)
            self.assertRegex("\n".join(build.missing_protections(self.mine)), note)

    def test_a_use_after_free_names_both_lines_also_for_a_teacher(self):
        file = self.answer("hand-out", "c++", ("    tasks.pop_front();\n", ""),
                           ("tasks.front();", "tasks.front();\n    tasks.pop_front();"))
        report = self.check("hand-out", 1)
        self.assertIn(f"\n  at {self.line_of(file, 'oldest.payload')}", report)
        self.assertIn(f"\n  destroyed at {self.line_of(file, 'pop_front')}", report)
        self.assertLess(len(report.partition("unit tests")[2].splitlines()), 25)
        self.run_tool("grade", self.mine.parent, "hand-out", status=0)
        self.assertIn("use after free", (self.mine.parent / "grades-1/grades.csv").read_text())

    def test_warnings_appear_in_every_check_and_fail_nothing(self):
        file = self.answer("hand-out", "c++", ("namespace queue {", """int sign(int x) { if (x > 0) return 1; }
namespace queue {"""), (START, f"{START}  int unused = 0;\n"))
        for _ in range(2):
            report = self.check("hand-out", 0)
            self.assertRegex(report, rf"warning: .*non-void.*\n  at {self.line_of(file, 'int sign')}")
            self.assertEqual(report.count("warning: "), 1, report)
            self.assertRegex(report, r"warnings above.*\n\nPASSED")

    def test_a_correct_answer_passes_where_the_sanitizers_cannot_run(self):
        self.answer("hand-out", "c++")
        report = self.check("hand-out", 0, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (8 << 30,) * 2))
        self.assertIn("the sanitizers do not work", report)
        self.assertNotIn("sanitizers", self.check("hand-out", 0))
