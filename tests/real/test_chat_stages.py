"""The chat's stages in Python and TypeScript, in the simulator and on real nodes."""

import shlex
import subprocess
import sys
import unittest

from realtest import BUILD, ROOT, wait_for
from test_chat import ChatTest, Member
from test_other_clients import find_node

STAGES = ROOT / "examples/03-chat/stages"


def cores(stage):
    file = STAGES / stage / "chat"
    return [[sys.executable, "-B", f"{file}.py"], [str(find_node()), f"{file}.ts"]]


class Simulated(unittest.TestCase):
    def expect(self, stage, words, *arguments):
        for core in cores(stage):
            with self.subTest(core[-1]):
                command = [BUILD / "examples/03-chat/chat_promises", *arguments, "--core", shlex.join(core)]
                done = subprocess.run(command, capture_output=True, text=True, check=False)
                self.assertRegex(done.stdout, words, done.stderr)

    def test_a_late_close_cuts_ann_off_in_stage_1(self):
        missed = r"Ann \(connection 3\) on server 1 was never sent message 2"
        self.expect("1-broadcast", missed, "sim", "--seeds", "0..0")

    def test_stage_2_loses_a_message_between_history_and_broadcast(self):
        self.expect("2-rooms-and-order", "broken: nothing-missed: Gapless", "replay", "--seed", "3", "--explain")

    def test_stage_3_gets_one_server_and_fails_on_two(self):
        self.expect("3-history", "promises kept: 6 of 6", "sim", "--seeds", "0..11")
        self.expect("3-history", "broken  same-for-all", "sim", "--seeds", "0..0", "--set", "servers=2")

    def test_stage_4_gets_several_servers(self):
        self.expect("4-two-servers", "promises kept: 6 of 6", "sim", "--seeds", "0..11")
        self.expect("4-two-servers", "node 3 +pushes", "replay", "--seed", "1")

    def test_a_core_that_a_person_starts_prints_how_to_run_it(self):
        for core in cores("3-history"):
            self.assertIn("./lab up chat --core", subprocess.check_output([*core, "--help"], text=True))


class InPython(ChatTest):
    flags = ("--core", shlex.join(cores("4-two-servers")[0]))

    def test_two_servers_share_a_room_across_a_broker_restart(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.two], "Bob")
        ann.say("one")
        self.broker.kill()
        self.broker = self.node(1)
        bob.say("two")
        for member in (ann, bob):
            member.wait_to_hear("one", "two")
        wait_for(lambda: ann.people() == ["Ann", "Bob"], "the user list")
        self.assertEqual(self.one.state(), {"role": "server"})
        self.assertEqual(self.broker.ask("DELETE", "/rooms/alps")[0], 403)


class InTypeScript(InPython):
    flags = ("--core", shlex.join(cores("4-two-servers")[1]))


if __name__ == "__main__":
    unittest.main()
