"""./lab exercise check names the everyday slips of a C++ answer on the node API, at the reader's line."""

from answer_test import AnswerTest

SAVE = '    save("orders", orders_);'


class Slips(AnswerTest):
    def test_an_error_outside_the_readers_file_names_a_line_in_it(self):
        for edit, line, words in [
            ((SAVE, '    struct Job { int photo; };\n    save("job", std::vector<Job>());'), '"job"', r"is .*Job\.\n"),
            (("const std::string& /*sender*/, const Printed&", "const Printed&"), "const Printed&", "no matching"),
            (('<Printer>("printer");\n}', '<Printer>("printer");'), "lab::define", "missing }"),
        ]:
            with self.subTest(words):
                file = self.answer("relay", "c++", edit)
                report = self.check("relay", 3)
                self.assertIn(self.line_of(file, line).strip(), report)
                self.assertRegex(report, words)

    def test_an_ambiguous_queue_is_explained(self):
        using = ("namespace queue {", "#include <queue>\nusing namespace std;\nnamespace queue {")
        for old, new in [("= ::queue::Protocol", "= queue::Protocol"), ("std::deque<Task>", "queue<Task>")]:
            with self.subTest(new):
                header = self.answer("hand-out", "c++").with_name("queue.hpp")
                header.write_text(header.read_text().replace(*using, 1).replace(old, new))
                report = self.check("hand-out", 3)
                self.assertIn(self.line_of(header, new).strip(), report)
                self.assertRegex(report, "Write `std::queue<T>`.*`::queue::Name`")
                self.assertNotIn("missing }", report)

    def test_slips_that_compile_are_named(self):
        file = self.answer("relay", "c++", ('outbox_ = load("outbox"', 'load("outbox"'),
                           ("const std::string& /*name*/) override", "std::string)"),
                           ("variant<Printed>", "variant<Printed, Jammed>"), (SAVE, f"{SAVE} ++total;"),
                           ("class Shop", "struct Jammed : Printed {};\nint total = 0;\n"
                                          "const std::string constant(20, 'x');\nclass Shop"))
        report = self.run_tool("check", "relay", status=1)
        for words, line in [("result is ignored", 'load("outbox"'), ("overrides nothing", "void on_timer"),
                            ("Printed and Jammed have the same name", "add<Shop>")]:
            self.assertRegex(report, f"warning: .*{words}.*\n  at {self.line_of(file, line)}")
        self.assertIn(f"static variables:\n  {self.line_of(file, 'int total')}total\nIf", report)
        self.assertRegex(report, '(?s)the timer "relay" has no handler.*static variables')
