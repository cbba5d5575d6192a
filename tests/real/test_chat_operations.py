"""What operators do to the chat: wipe a disk, restore a backup, delete a room, stop the broker."""

import json
import shutil
import unittest

import documented
from realtest import wait_for
from test_chat import ChatTest, Member, Talking

BACKUP, RESTORE = documented.blocks("examples/03-chat/README.md", "Backup and restore")


def was_reset(member: Member) -> bool:
    return any(told.get("anew") for told in list(member.told))


class Disks(ChatTest):
    def back_up(self):
        self.broker.stop()
        documented.succeed(BACKUP, self.folder, {"node-1": "data/chat-1-4303"})
        self.broker = self.node(1)

    def restore(self, *flags):
        self.broker.stop()
        documented.succeed(RESTORE, self.folder, {"node-1": "data/chat-1-4303"})
        self.broker = self.node(1, *flags)

    def test_a_server_works_after_its_disk_is_wiped(self):
        self.one.stop()
        self.one = self.node(2)
        Member(self, [self.one], "Ann").say("before")
        self.one.kill()
        shutil.rmtree(self.folder / "node-2")
        self.one = self.node(2)
        Member(self, [self.one], "Bob").wait_to_hear("before")

    def test_clients_continue_after_the_brokers_disk_is_wiped(self):
        ann = Member(self, [self.one], "Ann")
        ann.say("lost")
        self.broker.kill()
        shutil.rmtree(self.folder / "node-1")
        self.broker = self.node(1)
        ann.say("new")
        ann.wait_to_hear("new")
        self.assertTrue(was_reset(ann))
        self.one.wait_for_line('room "alps" was reset')

    def test_running_servers_reveal_a_restored_broker(self):
        ann = Member(self, [self.one], "Ann")
        ann.say("saved")
        self.back_up()
        ann.say("lost")
        ann.wait_to_hear("lost")
        self.restore()
        ann.say("new")
        ann.wait_to_hear("saved", "new")
        self.assertTrue(was_reset(ann))
        self.broker.wait_for_line("rolled back")

    def test_the_restore_procedure_resets_a_client_that_returns_late(self):
        ann = Member(self, [self.one], "Ann")
        ann.say("saved")
        self.back_up()
        ann.say("lost")
        ann.wait_to_hear("lost")
        self.one.kill()
        self.restore("--restored")
        Member(self, [self.two], "Bob").say("new", "newer")
        self.one = self.node(2)
        ann.wait_to_hear("saved", "new", "newer")
        self.assertTrue(was_reset(ann))


class Deletion(ChatTest):
    flags = ("--max-rooms", 2)

    def test_frees_a_slot_durably_and_leaves_other_rooms_alone(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.one], "Bob", "lakes")
        ann.say("deleted")
        bob.say("kept")
        self.assertEqual(self.one.ask("DELETE", "/rooms/alps")[0], 403)
        self.assertEqual(self.broker.ask("DELETE", "/rooms/alps", headers={"If-Match": '"1"'})[0], 400)
        self.assertEqual(self.broker.ask("DELETE", "/rooms/alps")[0], 204)
        self.broker.kill()
        self.broker = self.node(1)
        self.assertEqual(self.broker.ask("DELETE", "/rooms/alps")[0], 404)
        wait_for(lambda: was_reset(ann), "Ann's room to be reset")
        Member(self, [self.two], "Pat", "birds").say("a wren")
        bob.say("still here")
        bob.wait_to_hear("kept", "still here")
        self.assertFalse(was_reset(bob))
        self.assertEqual([room["room"] for room in self.broker.state()["rooms"]], ["birds", "lakes"])


class WithoutTheBroker(Talking):
    flags = ("--request-timeout-ms", 1000)

    def test_every_request_ends_and_the_server_says_why(self):
        ann = Member(self, [self.one], "Ann")
        self.broker.pause()
        ann.room.say("pending")
        wait_for(lambda: self.one.ask("GET", "/ready")[0] == 503, "the server to notice")
        for path in ("/ready", "/rooms/alps/messages"):
            status, _, body = self.one.ask("GET", path)
            self.assertEqual((status, json.loads(body)["reason"]), (503, "no_broker"))
        self.assertEqual(self.one.ask("GET", "/health")[0], 200)
        connection = self.connect()
        self.assertEqual(self.ask(connection, type="read", room="lakes")["reason"], "no_broker")
        self.assertEqual(self.ask(connection, type="join", room="lakes", name="Bob")["reason"], "no_broker")
        wait_for(lambda: any(told["type"] == "cut" for told in list(ann.told)), "the message to time out")
        self.one.wait_for_line("broker is not responding")
        self.broker.resume()
        ann.say("next")
        ann.wait_to_hear("next")
        self.assertEqual(ann.texts(), ["pending", "next"])
        wait_for(lambda: self.two.ask("GET", "/ready")[0] == 200, "an idle server to be ready")


if __name__ == "__main__":
    unittest.main()
