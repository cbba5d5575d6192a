"""./lab linearize: what is said of a file, and the exit codes."""

import json
import subprocess
import tempfile
from pathlib import Path
from xml.etree import ElementTree

from labtest import LAB, LabTest


def line(process, kind, f, value, time, **more) -> dict:
    return {"process": process, "type": kind, "f": f, "value": value, "time": time * 1_000_000, **more}


def call(process, f, asked, answered, called, returned, kind="ok", **more) -> list[dict]:
    return [line(process, "invoke", f, asked, called, **more), line(process, kind, f, answered, returned, **more)]


def in_turn(*operations, **more) -> list[dict]:
    """One after another. Each is its process, its f, its value and optionally its outcome."""
    lines = []
    for process, f, value, *kind in operations:
        asked = None if f in ("get", "read") else value
        lines += call(process, f, asked, value, len(lines), len(lines) + 1, *kind, **more)
    return lines


class Linearize(LabTest):
    def judge(self, lines, model, *more):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        file = Path(folder.name) / "history.jsonl"
        texts = [json.dumps(one) if isinstance(one, dict) else one for one in lines]
        file.write_bytes(b"".join((text.encode() if isinstance(text, str) else text) + b"\n" for text in texts))
        return self.lab("linearize", str(file), "--model", model, *more)

    def assert_judged(self, status, words, lines, model, *more):
        done = self.judge(lines, model, *more)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertIn(words, done.stdout + done.stderr)

    def test_what_has_an_order_exits_with_0(self):
        lines = [
            *call(1, "write", 1, None, 0, 5),
            *call(2, "read", None, 1, 1, 2),
            *call(1, "write", 2, None, 6, 7, "fail"),
            *call(2, "read", None, 1, 8, 9),
        ]
        self.assert_judged(0, "linearizable: 3 operations", lines, "register")
        lines = [*call(1, "write", 1, None, 0, 1), *call(1, "cas", [1, "a"], None, 2, 3)]
        self.assert_judged(0, "linearizable", [*lines, *call(2, "read", None, "a", 4, 5)], "cas")
        lines = [*call(1, "put", "a", None, 0, 1, key="x"), *call(1, "append", "b", None, 2, 3, key="x")]
        lines += [*call(2, "get", None, "ab", 4, 5, key="x"), *call(2, "get", None, None, 6, 7, key="y")]
        lines += [*call(1, "cas", ["ab", "c"], None, 8, 9, key="x"), *call(2, "get", None, "c", 10, 11, key="x")]
        lines += [*call(1, "put", None, None, 12, 13, key="x"), *call(2, "get", None, None, 14, 15, key="x")]
        self.assert_judged(0, "linearizable", lines, "kv")
        lines += call(1, "cas", ["c", "d"], None, 16, 17, key="x")
        self.assert_judged(1, 'changed "c" to "d"', lines, "kv")

    def test_both_checkers_explain_a_file_that_does_not_fit_in_memory(self):
        file = self.enterContext(tempfile.NamedTemporaryFile())
        for command in (["linearize", "--model", "kv"], ["isolation"]):
            self.lab(*command, "/dev/null")  # builds it without the limit
            for mib, status, words in ((1100, 3, "is larger than"), (500, 2, "not enough memory")):
                file.truncate(mib << 20)
                done = subprocess.run(["prlimit", f"--as={400 << 20}", LAB, *command, file.name, "--json"],
                                      env=self.environment, capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, status, done.stderr)
                self.assertIn(words, json.loads(done.stdout)["text"])

    def test_a_history_without_evidence_does_not_pass(self):
        written = call(1, "write", 1, None, 0, 1)
        for ending in ("fail", "info"):
            self.assert_judged(2, "no operation succeeded", call(1, "write", 1, None, 0, 1, ending), "register")
            self.assert_judged(2, "no read or cas", [*written, *call(2, "read", None, None, 2, 3, ending)], "register")
        self.assert_judged(2, "no operation succeeded", written[:1], "register")
        self.assert_judged(0, "nothing was checked", written, "register")
        self.assertTrue(json.loads(self.judge(written, "register", "--json").stdout)["nothing_checked"])
        self.assert_judged(2, "the history has no operations", [], "kv")
        self.assert_judged(2, "the history has no operations", ["[]"], "kv")

    def test_a_pass_needs_a_write_that_succeeded_or_was_read(self):
        cases = [("info", None, 2), ("fail", None, 2), ("info", 1, 0), ("fail", 1, 1), ("info", 7, 1)]
        for ending, found, status in cases:
            done = self.judge(in_turn((1, "write", 1, ending), (2, "read", found)), "register")
            self.assertEqual(done.returncode, status, done.stdout)
        lines = in_turn((1, "write", 1, "info"), (2, "read", 0))
        self.assert_judged(2, "no write succeeded or was read", lines, "register", "--initial", "0")

    def assert_problem(self, words, rows, lines, model, *more):
        """`rows` are the processes of the counterexample's operations."""
        done = self.judge(lines, model, "--json", *more)
        report = json.loads(done.stdout)
        self.assertEqual((done.returncode, report["verdict"], report["problem"]), (1, "violated", words))
        self.assertIn(f"Problem: {words}.", report["text"])
        self.assertEqual([row.get("process") for row in report["counterexample"]], rows)

    def test_a_wrong_list_is_explained_with_only_the_operations_that_matter(self):
        appends = [(1, "append", "1;"), (2, "append", "11;"), (3, "append", "3;", "info"), (4, "append", "4;", "fail")]
        for reads, words, rows in [
            (["1;11;11;"], '"11;" appears twice, but was appended once', [2, 9]),
            (["11;3;"], '"1;" is missing: client 1 had already appended it', [1, 9]),
            (["11;1;"], '"11;" comes before "1;", but was appended after it', [1, 2, 9]),
            (["1;11;4;"], '"4;" appears, although its write failed', [4, 9]),
            (["1;11;x;"], 'nobody appended the part "x;"', [9]),
            (["1;11;3;", "1;11;"], '"3;" is missing: client 9 had already read it', [9, 9]),
        ]:
            with self.subTest(words):
                self.assert_problem(words, rows, in_turn(*appends, *[(9, "get", one) for one in reads], key="x"), "kv")
        lines = in_turn((1, "append", "+"), (2, "append", "+"), (9, "get", "+"), key="x")
        self.assert_problem('"+" appears once, but was appended twice', [1, 2, 9], lines, "kv")
        lines = in_turn((1, "append", "a"), (2, "put", "b"), (3, "append", "c"), (9, "get", "b"), key="x")
        self.assert_problem('"c" is missing: client 3 had already appended it', [3, 9], lines, "kv")
        lines = in_turn((1, "append", "1"), (2, "append", "11"), (9, "get", "11"), key="x")  # 11, or 1 twice?
        self.assert_problem("the last operation below contradicts the others", [1, 9], lines, "kv")

    def test_a_wrong_value_is_explained_with_only_the_operations_that_matter(self):
        writes = [(1, "write", 1), (2, "write", 2), (3, "write", 3), (4, "write", 4, "info")]
        for more, words, rows in [
            ([(9, "read", 1)], "1 is stale: client 3 had already written 3", [1, 3, 9]),
            ([(8, "read", 4), (9, "read", 3)], "3 is stale: client 8 had already read 4", [3, 4, 8, 9]),
            ([(9, "read", None)], "3 is missing: client 3 had already written it", [3, 9]),
            ([(9, "read", 5)], "5 was never written", [9]),
            ([(9, "read", 5), (5, "write", 5)], "5 appears before it was written", [5, 9]),
        ]:
            with self.subTest(words):
                self.assert_problem(words, rows, in_turn(*writes, *more), "register")

    def test_keys_may_start_with_a_value(self):
        lines = in_turn((1, "read", -1), (2, "write", 2), (3, "read", -1))
        self.assert_judged(0, "linearizable: 2 operations", lines[:4], "register", "--initial", "-1")
        self.assert_problem("-1 is stale: client 2 had already written 2", [None, 2, 3], lines, "cas", "--initial=-1")
        lines = [*in_turn((1, "append", "b"), (1, "get", "ab"), key="x"), *call(2, "get", None, "a", 0, 1, key="y")]
        self.assert_judged(0, "linearizable: 3 operations", lines, "kv", "--initial", '"a"')
        for model, value, words in [("kv", "a", "must be JSON"), ("kv", "0", "a string"), ("lock", "0", "starts free")]:
            self.assert_judged(3, words, lines, model, "--initial", value)

    def test_a_lock_has_one_holder_who_alone_releases_it(self):
        def locking(*steps):
            return in_turn(*[(process, f, None, *kind) for process, f, *kind in steps])

        start = [(1, "acquire"), (2, "acquire", "fail"), (1, "release"), (2, "acquire")]
        self.assert_judged(0, "linearizable", locking(*start, (2, "release", "info"), (3, "acquire")), "lock")
        lines = locking(*start, (3, "acquire"))
        self.assert_problem("clients 2 and 3 held the lock at the same time", [2, 3], lines, "lock")
        self.assert_problem("client 1 did not hold the lock", [1, 2, 1], locking(*start, (1, "release")), "lock")
        self.assert_judged(2, "no operation succeeded", locking((1, "acquire", "fail")), "lock")
        self.assert_judged(3, "needs --model lock", locking(*start), "cas")

    def draw(self, lines, model, *more) -> tuple[str, dict]:
        """The picture's text, and the left and right edges of the last bar of each style."""
        picture = self.state.parent / "picture.svg"
        self.assert_judged(1, "not linearizable", lines, model, "--svg", picture, *more)
        svg = ElementTree.parse(picture).getroot()
        bars = {bar.get("class"): (int(bar.get("x")), int(bar.get("x")) + int(bar.get("width")))
                for bar in svg.iterfind("{*}rect[@x]")}
        return " ".join(text.text.strip() for text in svg.iterfind("{*}text")), bars

    def test_the_evidence_has_the_failed_attempt_that_would_have_explained_it(self):
        lines = in_turn((4, "write", 1, "fail"), (1, "write", 1), (2, "write", 2), (3, "write", 1, "fail"),
                        (5, "write", 5, "fail"), (9, "read", 1), (6, "write", 1, "fail"))
        self.assert_problem("1 is stale: client 2 had already written 2", [1, 2, 3, 9], lines, "register")
        lines = in_turn((1, "append", "a;", "fail"), (2, "append", "a;"), (9, "get", "a;a;"), key="x")
        self.assert_problem('"a;" appears twice, but was appended once', [1, 2, 9], lines, "kv")
        self.assert_judged(1, "from 3 operations", lines, "kv")

    def test_a_lock_is_drawn_as_held_until_a_release_that_failed_or_came_too_late(self):
        both = [*call(0, "acquire", None, None, 0, 1), *call(1, "acquire", None, None, 4, 5)]
        both += call(2, "release", None, None, 3, 4, "fail")  # not the holder's
        for release, words, edge in [((2, 6, "fail"), "tried to release the lock from 2 ms to 6 ms, but failed", 1),
                                     ((7, 8, "ok"), "released the lock from 7 ms to 8 ms", 0)]:
            lines = both + call(0, "release", None, None, *release)
            self.assert_problem("clients 0 and 1 held the lock at the same time", [0, 0, 1], lines, "lock")
            text, bars = self.draw(lines, "lock")
            self.assertIn(f"client 0 held the lock client 0 {words}", text)
            self.assertLess(bars["held"][0], bars["bad"][0])
            self.assertEqual(bars["held"][1], bars["open" if edge else "box"][edge])

    def test_the_picture_says_where_each_operation_is_in_the_file(self):
        events = [line(1, "invoke", "write", 1, 0), *call(2, "read", None, 1, 1, 2), *call(2, "read", None, 0, 3, 4)]
        edn = [f"{{:process 0 :type :{kind} :f :read\n :value 7 :index {index}}}"
               for kind, index in (("invoke", 40), ("ok", 41))]
        for lines, places in [(["", *events], ["(line 2)", "(lines 3 and 4)", "(lines 5 and 6)"]),
                              ([json.dumps(events)], ["(event 1)", "(events 4 and 5)"]),
                              (["; a comment", *edn], ["(lines 2 and 4, index 40 and 41)"])]:
            text, _ = self.draw(lines, "register", "--initial", "0")
            self.assertIn("the register history.jsonl, checked with --model register --initial 0", text)
            for place in places:
                self.assertIn(place, text)
            self.assert_judged(1, places[-1], lines, "register", "--initial", "0")

    def test_times_have_only_the_digits_that_tell_them_apart(self):
        for called, returned, words in [(15_496_369, 54_259_644, "from 15 ms to 54 ms"),
                                        (15_496_369, 15_499_000, "from 15.496 ms to 15.499 ms"),
                                        (103_080_135_315, 103_581_900_000, "from 103.080 s to 103.581 s"),
                                        (10**18, 10**18 + 1, "to 1000000000.000000001 s")]:
            lines = call(1, "read", None, 7, 0, 0)
            lines[0]["time"], lines[1]["time"] = called, returned
            self.assert_judged(1, words, lines, "register")

    def test_the_picture_keeps_values_as_text_and_operations_in_their_order(self):
        picture, hostile = self.state.parent / "picture.svg", "<a>&\x01" + "\u00e9" * 70
        lines = in_turn((1, "put", "<script>"), (2, "put", hostile), (3, "get", "<script>"), key=hostile)
        self.assert_judged(1, "is stale", lines, "kv", "--svg", picture)
        svg = ElementTree.parse(picture).getroot()
        self.assertIn('client 3 read "<script>"', list(svg.itertext()))
        bars = [(int(bar.get("x")), int(bar.get("width"))) for bar in svg if bar.get("class") in ("box", "bad")]
        edges = [edge for x, width in bars for edge in (x, x + width)]
        self.assertEqual((len(edges), edges), (6, sorted(set(edges))))
        self.assert_judged(0, "was not written", lines[:4], "kv", "--svg", picture)
        self.assert_judged(3, "cannot write", in_turn((1, "read", 1)), "register", "--svg", picture / "below")
        self.assertIn("would overwrite", self.lab("linearize", picture, "--model", "kv", "--svg", picture).stderr)

    def test_json_has_every_verdict_whatever_bytes_the_file_holds(self):
        latin = [b'{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value "\xe9"}']
        cases = {"holds": in_turn((1, "read", None)), "violated": latin, "undecided": [], "invalid": ["{"]}
        for verdict, lines in cases.items():
            self.assertEqual(json.loads(self.judge(lines, "register", "--json").stdout)["verdict"], verdict)

    def test_json_follows_jepsens_conventions_as_lines_and_as_an_array(self):
        events = [{"process": 0, "type": kind, "f": f, "value": value} for kind, f, value in [
            ("invoke", "write", [5, 1]), ("ok", "write", [5, 1]), ("invoke", "read", [6, None]),
            ("ok", "read", [6, None]), ("invoke", "read", [5, None]), ("ok", "read", [5, None])]]
        for layout in (list, lambda some: [json.dumps(some, indent=1)]):
            self.assert_judged(0, "linearizable: 2 operations", layout(events[:4]), "cas")
            self.assert_judged(1, "key 5: client 0 read null (from event 5 to event 6)", layout(events), "cas")
        self.assert_judged(3, "event 1: process 0 completes", [json.dumps(events[1:])], "cas")
        pairs = [*call(1, "write", [1, 2], None, 0, 1), *call(1, "write", [3, 4], None, 2, 3)]
        self.assert_judged(1, "[1,2] is stale", [*pairs, *call(1, "read", [1, 2], [1, 2], 4, 5)], "register")

    def test_an_operation_without_an_answer_may_take_effect_later_or_never(self):
        for ending in ([], [line(1, "info", "write", None, 3)]):
            for found in (None, 1):
                lines = [line(1, "invoke", "write", 1, 0), *ending, *call(2, "read", None, found, 8, 9)]
                self.assert_judged(0, "linearizable", [*lines, *call(2, "write", 2, None, 10, 11)], "register")
        lines = [line(1, "invoke", "write", 1, 0), line(1, "info", "write", 1, 1)]
        lines += [*call(1, "write", 2, None, 2, 3), *call(1, "read", None, 1, 4, 5)]
        self.assert_judged(0, "linearizable", lines, "register")

    def test_what_has_no_order_exits_with_1_and_is_told_in_words(self):
        lines = [
            *call(1, "write", 7, None, 0, 1, key="x"),
            *call(1, "write", 1, None, 2, 3, key="x"),
            *call(1, "write", 2, None, 4, 5, key="x"),
            *call(3, "read", None, 1, 12, 14, key="x"),
            *call(3, "read", None, 2, 15, 16, key="x"),
            *call(3, "read", None, None, 15, 17, key="y"),
        ]
        lines[-2]["process"] = lines[-1]["process"] = 4
        done = self.judge(lines, "register")
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn('key "x": client 3 read 1 (from 12 ms to 14 ms)', done.stdout)
        self.assertIn("it could only have found 2", done.stdout)
        self.assertRegex(done.stdout, r"client 1 +wrote 1 +from 2 ms to 3 ms")
        self.assertNotIn("wrote 7", done.stdout)

    def test_it_is_told_what_a_wrong_read_could_have_found(self):
        write = call(1, "write", 1, None, 0, 1)
        late = line(3, "invoke", "write", 3, 2)  # may have happened
        for lines, model, found, shown in [
            ([*write, *call(2, "read", None, 2, 2, 3)], "register", "1", "read 2"),
            ([*write, late, *call(2, "read", None, 2, 2, 3)], "register", "1 or 3", "read 2"),
            ([*write, *call(1, "cas", [1, 4], None, 2, 3), *call(2, "read", None, 1, 4, 5)], "cas", "4", "1 to 4"),
            ([*call(2, "read", None, 2, 0, 1), *call(1, "write", 2, None, 2, 3)], "register", "null", "read 2"),
        ]:
            with self.subTest(found):
                done = self.judge(lines, model)
                self.assertIn(f"it could only have found {found}.", done.stdout)
                self.assertIn(shown, done.stdout)
        lines = [*call(1, "put", "a", None, 0, 1, key="x"), *call(1, "append", "b", None, 2, 3, key="x")]
        done = self.judge([*lines, *call(2, "get", None, "a", 4, 5, key="x")], "kv")
        self.assertIn("no order of what ran until then allows it.", done.stdout)

    def test_a_history_of_jepsen_may_name_its_nemesis(self):
        lines = [*call(1, "write", 1, None, 0, 1), line("nemesis", "info", "start-partition", None, 1)]
        self.assert_judged(0, "linearizable: 2 operations", [*lines, *call(2, "read", None, 1, 2, 3)], "register")

    def test_a_file_may_come_from_any_editor(self):
        texts = [json.dumps(one) for one in call(1, "write", 1, None, 0, 1)]
        self.assert_judged(0, "linearizable: 1 operations", ["\ufeff" + texts[0] + "\r", "\r", texts[1]], "register")
        self.assert_judged(3, "this is UTF-16; save the file as UTF-8", ["\ufeff{}".encode("utf-16-le")], "register")

    def test_a_write_with_an_unknown_outcome_has_no_end_time(self):
        lines = [*call(1, "write", 1, 1, 1, 2), *call(2, "write", 2, 2, 3, 4, "info")]
        lines += [*call(3, "read", None, 2, 5, 6), *call(3, "read", None, 1, 7, 8)]
        self.assert_judged(1, "wrote 2  from 3 ms, outcome unknown", lines, "register")

    def test_jepsens_edn_is_read_in_each_of_its_layouts(self):
        def events(found):
            return [
                "{:process 0, :type :invoke, :f :write, :value #{:a 2N}, :time 1000000} ; a comment",
                '{:process :nemesis, :type :info, :f :start, :value [:isolated {"n1" #{"n2"}, 3 1.5}]}',
                '#jepsen.history.Op{:process 0 :type :ok :f :write :value nil :time 2000000 :note "a \\"}\\""}',
                "#_{:process 9} {:process 1, :type :invoke, :f :read,\r\n :value nil, :time 3000000}",
                f"{{:process 1, :type :ok, :f :read, :value {found}, :time 4000000}}",
            ]

        for before, after in [("", ""), ("\ufeff[", "]"), ("; made by hand\n(", ")")]:
            self.assert_judged(0, "linearizable: 2 operations", [before, *events("#{2 :a}"), after], "register")
            self.assert_judged(1, "read 7 (from 3 ms to 4 ms)", [before, *events(7), after], "register")

    def test_edn_may_have_keys_in_its_values_and_no_times(self):
        lines = [f"{{:process 0, :type :{kind}, :f :{f}, :value {value}}}" for kind, f, value in [
            ("invoke", "write", "[5 1]"), ("ok", "write", "[5 1]"), ("invoke", "cas", "[5 [1 2]]"),
            ("ok", "cas", "[5 [1 2]]"), ("invoke", "read", "[6 nil]"), ("ok", "read", "[6 nil]"),
            ("invoke", "read", "[5 nil]"), ("ok", "read", "[5 1]")]]
        self.assert_judged(0, "linearizable: 3 operations", lines[:6], "cas")
        self.assert_judged(1, "key 5: client 0 read 1 (from event 7 to event 8)", lines, "cas")

    def test_broken_edn_is_named_with_its_line(self):
        good = "{:process 0, :type :invoke, :f :read}"
        for lines, words in [
            (["[" + good], "line 2: the EDN ends before its last bracket is closed"),
            ([good, "{:process 0 :type}"], "line 2: an EDN map has a key without a value"),
            ([good, '{:a "open}'], "line 2: an EDN string is never closed"),
            ([good, "{:a [1}}"], "line 2: unexpected '}' in EDN"),
            ([good, "17"], "line 2: an event in EDN is a map"),
            ([good, "#_" * 100_000], "line 2: this EDN is nested more than 64 deep"),
            ([good, "", good], "line 3: process 0 has an operation open"),
        ]:
            with self.subTest(words):
                self.assert_judged(3, words, lines, "register")

    def test_a_violation_in_a_long_history_is_explained_briefly(self):
        writes = [(1, "write", number) for number in range(20_000)]
        self.assert_problem("7 is stale: client 1 had already written 19999", [1, 1, 2],
                            in_turn(*writes, (2, "read", 7), *writes[:9]), "register")
        appends = [(1, "append", "1"), *[(2, "append", "11")] * 50]  # the result has no simple explanation
        done = self.judge(in_turn(*appends, (9, "get", "1" * 99), key="x"), "kv")
        self.assertRegex(done.stdout, r"the others.\n.*\n.*\n  Earlier operations left out: \d+\n(.*\n){20}$")

    def test_what_takes_too_long_is_undecided_and_exits_with_2(self):
        lines = []
        for process in range(90):
            lines += [line(process, "invoke", "cas", [process % 5, (process * 3 + 1) % 7], 0)]
        lines += [line(process, "ok", "cas", None, 100) for process in range(90)]
        lines += call(99, "write", 0, None, 0, 50)
        lines += call(99, "read", None, 6, 101, 102)
        self.assert_judged(2, "undecided: the register: 1 s", lines, "cas", "--timeout", "1")

    def test_what_is_wrong_is_named_with_its_line_and_exits_with_3(self):
        good = call(1, "write", 1, None, 0, 1)
        for lines, model, words in [
            ([*good, "{"], "register", "line 3: JSON"),
            ([*good, "[]"], "register", "line 3: this is no JSON object"),
            ([line("p", "invoke", "write", 1, 0)], "register", 'line 1: "process"'),
            ([line(1, "invoke", "write", 1, -1)], "register", 'line 1: "time"'),
            ([line(1, "begin", "write", 1, 0)], "register", 'line 1: "type"'),
            ([line(1, "invoke", "cas", [1, 2], 0)], "register", "that needs --model cas"),
            ([line(1, "invoke", "cas", 1, 0)], "cas", "[from, to]"),
            ([line(1, "invoke", "get", None, 0)], "kv", '"key" is missing'),
            ([line(1, "invoke", "put", 1, 0, key="x")], "kv", "must be a string"),
            ([line(1, "invoke", "write", 0.5, 0)], "register", "not a 64-bit integer"),
            ([good[0], good[0]], "register", "line 2: process 1 has an operation open"),
            ([good[1]], "register", "line 1: process 1 completes what it did not invoke"),
            ([good[0], line(1, "ok", "read", 1, 1)], "register", "not that of the invocation"),
            ([*call(1, "write", 1, None, 5, 4)], "register", "before the invocation"),
        ]:
            with self.subTest(words):
                self.assert_judged(3, words, lines, model)
        for arguments in [(), ("/nonexistent", "--model", "kv"), ("/dev/null",), ("/dev/null", "--model", "list")]:
            self.assertEqual(self.lab("linearize", *arguments).returncode, 3, arguments)
