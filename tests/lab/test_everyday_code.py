"""./lab exercise check accepts everyday code, and names a language's typical mistakes before the failure."""

import json
import subprocess

from answer_test import ROOT, AnswerTest, commands

# isort: split
import shared_state
import waiting
from exercises import read_exercises

ENUM = ("class Queue", "enum State { Pending }\nclass Queue")


class EverydayCode(AnswerTest):
    def test_what_only_plain_node_rejects_passes_with_a_warning(self):
        for edit, line in [(ENUM, "enum State"), (("import type {", "import {"), "import { Ack"),
                           (("type Task", "class Box { constructor(readonly id: number) {} }\ntype Task"), "Box")]:
            with self.subTest(line):
                file = self.answer("hand-out", "typescript", edit)
                self.assertIn(f"will not run it.\n  at {self.line_of(file, line)}", self.check("hand-out", 0))
        self.assertIn("1 passed", self.run_tool("grade", self.mine.parent, "hand-out", "--seeds", "2", status=0))
        printed = self.run_tool("debug", "hand-out", "--seed", "0", "--vscode", status=0)
        [launch] = json.loads(printed[printed.index("\n{") : printed.rindex("}") + 1])["configurations"]
        subprocess.run(["node", *launch["runtimeArgs"], launch["program"]], env=self.env | launch["env"], check=True)

    def test_a_namespace_with_values_is_rejected_at_its_line(self):
        for name, anchor in [("hand-out", "class Queue"), ("reconnect", "export class")]:
            with self.subTest(name):
                file = self.answer(name, "typescript", (anchor, f"enum E {{}}\nnamespace Limits {{\n  export const "
                                                                f"most = 2;\n}}\n{anchor}"))
                report = self.check(name, 1)
                self.assertIn("Move its values to the top level", report)
                self.assertIn(self.line_of(file, "namespace"), report)
                self.assertNotIn("the checks accept", report)

    def test_the_page_and_the_terminal_use_the_same_sucrase(self):
        page, terminal = (json.loads((ROOT / folder / "package.json").read_text()) for folder in ("web", "."))
        self.assertEqual(page["dependencies"]["sucrase"], terminal["dependencies"]["sucrase"])

    def test_an_error_beside_an_enum_keeps_its_line(self):
        for mistake in ("oops();", "1 +* 2;"):
            file = self.answer("hand-out", "typescript", ENUM, ("const oldest", f"{mistake} const oldest"))
            self.assertIn(f"\n  at {self.line_of(file, mistake)}", self.check("hand-out", 1))

    def test_type_errors_come_first_and_fail_nothing(self):
        file = self.answer("hand-out", "typescript", ("command.max", "command.maxx"), ("command: Ack", "command"))
        self.assertRegex(self.check("hand-out", 1),
                         rf"found a mistake:\n  {self.line_of(file, 'maxx')}.*Did you mean 'max'\?\n\nunit tests")
        self.answer("hand-out", "typescript", ("ids: number[]", "ids: string[]"))
        self.assertNotRegex(self.check("hand-out", 0), "TypeScript found|warning")

    def test_a_spread_with_extra_fields_passes(self):
        for name, *edits in [
            ("worker-dies", ("{ task: id,", "{ ...task, lease: 1n, task: id,")),
            ("albums", ('"found", value, version', '"found", ...this.entries.get(request.key)')),
            ("rooms", ("{ room, number, id,", '{ ...{ type: "say", seen: 0 }, room, number, id,')),
        ]:
            with self.subTest(name):
                self.answer(name, "typescript", *edits)
                self.assertNotIn("ignored", self.check(name, 0))

    def test_a_missing_field_fails_by_name_after_the_ignored_fields(self):
        self.answer("hand-out", "typescript", ("task: id,", "id,"))
        report = self.check("hand-out", 1)
        self.assertRegex(report, r"(?s)ignored.*id\sin\sLeasedTask.*\.task is undefined.* at queue\.ts:\d+")
        self.assertNotIn("queue_support", report)

    def test_a_raft_that_copies_its_entries_passes(self):
        for language, old, new in [("typescript", "push(entry)", "push(structuredClone(entry))"),
                                   ("python", "append(entry)", "append(__import__('copy').deepcopy(entry))")]:
            with self.subTest(language):
                file = self.answer("raft", language)
                solution = commands.in_language("raft", language).at_step(5).solved()[file.name]
                self.assertIn(old, solution)
                file.write_text(solution.replace(old, new))
                self.check("raft", 0, "--step", "5")

    def test_a_plain_object_of_queues_fails_with_its_reason(self):
        self.answer("hand-out", "typescript", ("new Map<string, Task[]>()", "{} as Record<string, Task[]>"),
                    *[(".get(command.queue)", "[command.queue]")] * 2,
                    (".set(command.queue, tasks)", "[command.queue] = tasks"))
        self.assertIn("use a Map", self.check("hand-out", 1))

    def test_a_line_that_waits_is_named_with_its_replacement(self):
        for language, anchor, line in [
            ("typescript", "    const oldest", "    setTimeout(() => {}, 1);\n    // await\n"),
            ("python", "        leased: list", '        import time; time.sleep(0)\n        "await"\n'),
            ("c++", "namespace queue {", "#include <thread>\nstd::thread expiry; // sleep(1)\n"),
        ]:
            with self.subTest(language):
                file = self.answer("hand-out", language, (anchor, line + anchor), solved=False)
                place = self.line_of(file, next(one for one in line.split("\n") if ";" in one))
                self.assertRegex(self.check("hand-out", 1), rf"outside the host:\n  {place}.*\nYour code.*deadline")

    def test_state_that_outlives_a_client_is_named_after_the_explanation(self):
        for language, edits in [
            ("python", [("class Client:\n", "class Client:\n    pending = []\n"), ("self.pending: ", "own: ")]),
            ("typescript", [("export class", "const pending: never[] = [];\nexport class"),
                            ("}[] = []", "}[] = pending")]),
        ]:
            with self.subTest(language):
                file = self.answer("reconnect", language, *edits)
                line = self.line_of(file, "pending = []" if language == "python" else "const pending")
                self.assertRegex(self.check("reconnect", 1), rf"(?s)  failed  .*static variables:\n  {line}[^\n]*\nIf")

    def test_only_lines_that_look_like_shared_state_are_named(self):
        for language, shared, harmless in [
            ("python", ["seen = set()", "SEEN = {}", "class A:\n    seen: list[int] = []", "def f():\n    global count",
                        "def f():\n    A.count += 1", "def f(seen=[]):\n    pass", "state = State()"],
             "MAX = 3\nclass A:\n    delay = 3\n    def f(\n        self,\n    ):\n\n        seen = []  # global x\n"),
            ("typescript", ["let count = 0;", "export const seen = new Map();", "class A { static count = 0; }"],
             "const LIMIT = 3;\nclass A {\n  static readonly MAX = 3;\n  seen = [];\n  static f() { let x; }\n}"),
        ]:
            def lines_in(text, rules=shared_state.RULES[language]):
                return [line for rule in rules for line in rule.lines_in(text)]

            self.assertEqual([text for text in shared if len(lines_in(text)) != 1], [])
            self.assertEqual(lines_in(harmless), [])
            for exercise in read_exercises(language).values():
                for files in () if exercise.is_node else (exercise.starter(), exercise.solved()):
                    self.assertEqual(lines_in("\n".join(files[name] for name in exercise.files)), [], exercise.name)

    def test_no_starter_or_solution_seems_to_wait(self):
        for language in waiting.WAITS:
            for exercise in read_exercises(language).values():
                for files in (exercise.starter(), exercise.all_steps()[-1].solved()):
                    text = "\n".join(files[name] for name in exercise.files)
                    self.assertEqual(waiting.rule_for(exercise).lines_in(text), [], exercise.name)
