"""The support files accept valid output that our own cores never produce, and say where invalid output came from."""

import json
import shutil
import subprocess
import sys
import unittest

from realtest import ROOT, RealTest
from test_other_clients import find_node

CONFIG = {"self": 1, "members": [{"id": 1}, {"id": 2}], "machine": {}} | dict.fromkeys(
    ("default_attempts", "backoff_ms", "max_backoff_ms", "heartbeat_ms", "silence_ms", "request_timeout_ms",
     "shown_messages", "report_ms", "ask_again_ms", "election_timeout_ms", "max_message_bytes"), 100)
EMPTY = {"snapshot": [], "covered": "0", "log": [], "last_control": "0", "last_bulk": "0"}
LEASE = {"type": "lease", "queue": "mail", "worker": "ann", "max": 1, "visibility_ms": 1}
INPUTS = [{"type": "start", "incarnation": str(2**51 - 1), "recovered": EMPTY},  # a time, as with --in-memory
          {"type": "request", "session": "1", "request": "1", "command": LEASE}]
SYSTEMS = {"queue": ("01-queue", "Broker"), "store": ("02-store", "Node"), "chat": ("03-chat", "Node"),
           "raft": ("04-consensus", "Server")}


class SupportTests:
    suffix: str
    bad_fields: tuple  # each has a system, a statement for line 4 of the core, and the beginning of the error
    wrong_items: tuple  # the same, but with the expected type instead of the error

    def run_core(self, system, statement, handler=None):
        """Runs the statement at the start, or in the queue's handler of a lease."""
        folder, base = SYSTEMS[system]
        for file in (ROOT / "examples" / folder).glob(f"*_support{self.suffix}"):
            shutil.copy(file, self.folder)
        (self.folder / "package.json").write_text('{"type": "module"}')
        main = self.folder / f"mine{self.suffix}"
        main.write_text(self.program(system, base, handler or self.start_handler, statement))
        lines = [{"now": {"mono": "0", "wall": "0"}, "input": event} for event in INPUTS[: 2 if handler else 1]]
        lines[0] |= {"config": CONFIG, "seed": "1"}
        return subprocess.run([*self.interpreter(), main], input="".join(f"{json.dumps(line)}\n" for line in lines),
                              capture_output=True, text=True, check=False)

    def answer(self, system, statement):
        done = self.run_core(system, statement)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def message(self, system, statement):
        return self.answer(system, statement)["ready"]["messages"][0]["message"]

    def test_a_bad_field_is_reported_with_its_value_and_the_readers_line(self):
        for system, statement, error in self.bad_fields:
            with self.subTest(statement):
                done = self.run_core(system, statement)
                self.assertIn(f"Error: {error}, but must be ", done.stderr)
                self.assertRegex(done.stderr, r'mine\.(py", line |ts:)4\b')

    def test_an_item_of_the_wrong_type_is_reported_with_the_expected_type_and_the_readers_line(self):
        for system, statement, expected in self.wrong_items:
            with self.subTest(statement):
                done = self.run_core(system, statement)
                self.assertRegex(done.stderr, f"(?m)^\\w+Error: .*, but must be .*{expected}")
                self.assertRegex(done.stderr, r'mine\.(py", line |ts:)4\b')

    def test_a_bad_field_in_a_returned_result_names_the_handler(self):
        for statement, error in self.bad_results:
            with self.subTest(statement):
                done = self.run_core("queue", statement, self.lease_handler)
                place = f"See the result of {self.lease_handler}, at mine{self.suffix}:3"
                self.assertRegex(done.stderr, f"{error}, but must be .*{place}")


class Python(SupportTests, RealTest):
    suffix, start_handler, lease_handler = ".py", "on_start", "on_lease"
    bad_fields = (
        ("raft", "self.send(2, AppendEntries(1, -1))", "AppendEntries.prev_log_index is -1"),
        ("raft", "self.send(2, AppendEntriesReply(1, True, 3 / 2))", "AppendEntriesReply.match_index is 1.5"),
        ("raft", "self.send(2, AppendEntriesReply(1, False, 0, -1))", "AppendEntriesReply.conflict_index is -1"),
        ("raft", "self.send(None, RequestVoteReply(1, True))", "the recipient is None"),
        ("raft", "self.save_term_and_vote(1, -1)", "voted_for is -1"),
        ("raft", "self.save_log(1, [Entry(1, None)])", "Entry.command is None"),
        ("raft", "self.save_snapshot(Snapshot(-1, 0), [])", "Snapshot.last_index is -1"),
        ("raft", "self.save_snapshot(Snapshot(1, 1, [], {1: Session(1, None)}), [])", "a write's result is None"),
        ("store", "self.send(2, Repair(1, Entry('a', Version(1, -1))))", "Version.number is -1"),
        ("store", "self.broadcast(Heartbeat(1, None))", "Heartbeat.leader is None"),
        ("store", "self.persist(Entry('a', Version(), 'lake'), print)", "Entry.value is 'lake'"),
        ("store", "self.reply(Request('a', 'one', Version(), {}), Found(None, Version()))", "Found.value is None"),
        ("chat", "self.reply(Request(1, 1), Joined('club', -1, 0))", "Joined.first is -1"),
        ("chat", "self.reply(Request(1, 1), Refused('club', '', 'full'))", "Refused.reason is 'full'"),
        ("chat", "self.save(Message('club', 1, 'a', None, 'hi', 0))", "Message.sender is None"),
        ("chat", "self.send(1, Presence('club', [7]))", "Presence.people is [7]"),
        ("queue", "self.write(1, [TaskReturned(1, 0, 'nacked', -1)])", "TaskReturned.delay_ms is -1"),
        ("queue", "self.write(1, [TaskFailed(1, 0, 'timeout')])", "TaskFailed.reason is 'timeout'"),
        ("queue", "self.reply(Caller('1', '1'), Enqueued([None]))", "Enqueued.tasks is [None]"),
    )
    wrong_items = (
        ("queue", "self.reply(Caller('1', '1'), DeadLetters([(1, b'')], False))", "DeadLetter"),
        ("queue", "self.reply(Caller('1', '1'), [Done()])", "Done"),
        ("queue", "self.write(1, [NewTask(b'', 0, 0)])", "TaskEnqueued"),
        ("store", "self.send(2, Repair(1, Request('a', 'one', Version(), {})))", "Entry"),
        ("store", "self.send(2, Compare({'a': Entry('a')}))", "Version"),
        ("store", "self.reply(Request('a', 'one', Version(), {}), Version())", "Written"),
        ("chat", "self.reply(Request(1, 1), Page([Say('club', 'a', 0, 'hi')]))", "Message"),
        ("chat", "self.send_to_peer(2, Report(['club']))", "Follow"),
        ("chat", "self.save(('club', 1))", "Message"),
        ("raft", "self.send(2, AppendEntries(1, 0, 0, [NO_OP]))", "Entry"),
        ("raft", "self.send(2, AppendEntries(1, 0, 0, Entry(1, NO_OP)))", "Entry"),
        ("raft", "self.send(2, Entry(1, NO_OP))", "AppendEntries"),
        ("raft", "self.send(2, InstallSnapshot(1, []))", "Snapshot"),
        ("raft", "self.save_snapshot(Snapshot(1, 1, [], {1: (1, {})}), [])", "Session"),
    )
    bad_results = (("return Leased([LeasedTask(1, b'', 0, -1)])", "LeasedTask.attempt is -1"),
                   ("return Leased([LeasedTask(1, b'', 0, token=LeaseToken(1, -1))])", "LeaseToken.number is -1"),
                   ("return Leased([NewTask(b'', 0, 0)])", r"an item of Leased.tasks is NewTask\(.*\)"),
                   ("return Refused('empty')", "Refused.reason is 'empty'"))

    def interpreter(self):
        return [sys.executable, "-B"]

    def program(self, system, base, handler, statement):
        return (f"from {system}_support import *\nclass Mine({base}):\n"
                f"    def {handler}(self, _):\n        {statement}\n"
                f"Mine.__abstractmethods__ = ()\n{'run' if system == 'chat' else 'serve'}(Mine)\n")

    def test_a_subclass_with_more_fields_is_sent_as_its_base_class(self):
        def extended(base, arguments):
            return f"one = type('Mine', ({base},), {{}})({arguments}); vars(one)['note'] = 1"

        message = self.message("store", f"{extended('Stand', '7')}; self.send(2, one)")
        self.assertEqual(message, {"type": "stand", "epoch": "7"})
        message = self.message("chat", extended("Presence", "'club', []") + "; self.send_to_peer(2, one)")
        self.assertEqual(message, {"type": "presence", "room": "club", "people": [], "others": 0})
        [write] = self.answer("queue", f"{extended('TaskDropped', '7')}; self.write(1, [one])")["ready"]["writes"]
        self.assertEqual(write["records"], [{"type": "task_dropped", "task": "7"}])

    def test_a_list_is_sent_as_it_was_and_a_delay_may_have_a_fraction(self):
        statement = "self.send_to_peer(2, Presence('club', people := ['Ann'])); people.clear()"
        self.assertEqual(self.message("chat", statement)["people"], ["Ann"])
        self.assertEqual(self.answer("chat", "self.set_timer(1.5)")["next_timeout"], "2000")
        [write] = self.answer("queue", "self.write(1, [TaskReturned(1, 0, 'nacked', 3 / 2)])")["ready"]["writes"]
        self.assertEqual(write["records"][0]["delay_ms"], 2)


class TypeScript(SupportTests, RealTest):
    suffix, start_handler, lease_handler = ".ts", "onStart", "onLease"
    bad_fields = (
        ("raft", 'this.send(2, { type: "AppendEntries", term: 1, prevLogIndex: -1, entries: [] })',
         "AppendEntries.prevLogIndex is -1"),
        ("raft", 'this.send(2, { type: "RequestVoteReply", term: 1, granted: true })',
         "RequestVoteReply.voteGranted is undefined"),
        ("raft", 'this.send(2, { type: "Vote", term: 1 })', 'a message\'s type is "Vote"'),
        ("raft", "this.saveTermAndVote(1, -1)", "votedFor is -1"),
        ("raft", "this.saveLog(1, [{ term: 1 }])", "Entry.command is undefined"),
        ("raft", "this.saveSnapshot({ lastIndex: 1, lastTerm: NaN, state: [] }, [])", "Snapshot.lastTerm is NaN"),
        ("raft", "this.setTimer(this.timeout)", "the timer's delay is undefined"),
        ("store", 'this.broadcast({ type: "ask", number: 1, key: "a", known: { epoch: 1, number: -1 } })',
         "known.number is -1"),
        ("store", 'this.broadcast({ type: "heartbeat", epoch: 1 })', "heartbeat.leader is undefined"),
        ("store", 'this.reply({}, { type: "found", value: "lake", version: support.NEVER })', 'found.value is "lake"'),
        ("store", 'this.reply({}, { type: "stored" })', 'type is "stored"'),
        ("chat", 'this.reply({}, { type: "joined", room: "club", first: -1, last: 0 })', "joined.first is -1"),
        ("chat", 'this.save({ room: "club", number: 1, id: "a", text: "hi", at: 0 })', "Message.from is undefined"),
        ("chat", 'this.send(1, { type: "presence", room: "club", people: [7] })', "presence.people is [7]"),
        ("queue", 'this.write(1, [{ type: "task_returned", task: 1, at: 0, reason: "nacked", delayMs: -1 }])',
         "task_returned.delayMs is -1"),
        ("queue", 'this.write(1, [{ type: "task_completed", task: 1 }])', "task_completed.at is undefined"),
        ("queue", 'this.reply({}, { type: "enqueued", tasks: [1.5] })', "enqueued.tasks is [1.5]"),
    )
    wrong_items = (
        ("queue", 'this.reply({}, { type: "leased", tasks: [undefined] })', "LeasedTask"),
        ("queue", 'this.reply({}, { type: "dead_letters", tasks: [7], more: false })', "DeadLetter"),
        ("store", 'this.broadcast({ type: "compare", versions: [["a", support.NEVER]] })', "key, version"),
        ("chat", 'this.reply({}, { type: "page", messages: [undefined] })', "Message"),
        ("chat", 'this.sendToPeer(2, { type: "report", rooms: ["club"] })', "Follow"),
        ("raft", "this.saveLog(1, [undefined])", "Entry"),
    )
    bad_results = (('return { type: "leased", tasks: [{ task: 1, payload: "", expiresAt: 0, attempt: -1 }] }',
                    "LeasedTask.attempt is -1"),
                   ('return { type: "leased", tasks: [{ id: 1, payload: "" }] }', "LeasedTask.task is undefined"),
                   ('return { type: "refused", reason: "empty" }', 'refused.reason is "empty"'))

    def interpreter(self):
        return [find_node()]

    def program(self, system, base, handler, statement):
        start = "run((config) => new Mine(config))" if system == "chat" else "serve(Mine)"
        return (f'import * as support from "./{system}_support.ts";\nclass Mine extends support.{base} {{\n'
                f"  {handler}() {{\n    {statement};\n  }}\n}}\nsupport.{start};\n")

    def test_a_list_is_sent_as_it_was_and_a_delay_may_have_a_fraction(self):
        statement = 'const people = ["Ann"]; this.sendToPeer(2, { type: "presence", room: "", people }); people.pop()'
        self.assertEqual(self.message("chat", statement)["people"], ["Ann"])
        self.assertEqual(self.answer("chat", "this.setTimer(1.0005)")["next_timeout"], "2000")

    def test_a_forwarded_say_needs_only_its_declared_fields(self):
        command = {"type": "say", "room": "club", "id": "a", "text": "hi"}
        statement = f'this.sendToPeer(2, {{ type: "forward", question: 1n, name: "", command: {json.dumps(command)} }})'
        self.assertEqual(self.message("chat", statement)["command"], command | {"seen": 0})

    def test_a_long_log_can_be_saved_in_one_call(self):
        statement = "this.saveLog(1, Array(150_000).fill({ term: 1, command: support.NO_OP }))"
        [write] = self.answer("raft", statement)["ready"]["writes"]
        self.assertEqual(len(write["records"][0]["entries"]), 150_000)


if __name__ == "__main__":
    unittest.main()
