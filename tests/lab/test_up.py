"""./lab up, status, logs, kill, pause, resume, restart, down on small systems."""

import fcntl
import json
import os
import signal
import socket
import subprocess
import time

from labtest import LAB, ROOT, LabTest, alive, client, free_port, server, system, wait_for


class Up(LabTest):
    def setUp(self):
        super().setUp()
        self.port = free_port()
        doomed = self.state.parent / "doomed.sh"  # a shell is quick to start, and so to die
        doomed.write_text("echo the reason why it died; exit 3")
        self.use_systems(
            system(
                "web",
                server("front", "FAKE serve {port}"),
                client("one", "FAKE talk"),
                client("two", "FAKE talk"),
                port=self.port,
            ),
            system("doomed", client("steady", "FAKE talk"), client("doomed", f"sh {doomed}")),
            system("stubborn", client("stubborn", "FAKE stubborn")),
            system("flood", client("flood", "FAKE flood 20000")),
            system("talkers", client("first", "FAKE hello"), client("second", "FAKE hello")),
            system("hostile", client("hostile", "FAKE hostile")),
            system("prices", client("prices", "FAKE prices 3000")),
        )

    def test_starts_what_is_named_and_tells_where_it_runs(self):
        shown = self.lab_ok("up", "web", "-d")
        self.assertIn(f"http://127.0.0.1:{self.port}", shown)
        processes = self.processes()
        self.assertEqual(
            {name: process["state"] for name, process in processes.items()},
            {"front": "running", "one": "running", "two": "running"},
        )
        self.assertTrue(all(alive(process["pid"]) for process in processes.values()))
        self.assertEqual(processes["front"]["address"], f"http://127.0.0.1:{self.port}")

    def test_down_ends_every_process(self):
        self.lab_ok("up", "web", "-d")
        pids = [process["pid"] for process in self.processes().values()] + [self.supervisor_pid()]
        self.lab_ok("down")
        self.assertEqual([pid for pid in pids if alive(pid)], [])
        self.assertIn("Nothing is running", self.lab_ok("status"))

    def test_a_command_is_read_in_full_although_children_end_meanwhile(self):
        self.lab_ok("up", "web", "-d")
        supervisor = self.supervisor_pid()
        with socket.socket(socket.AF_UNIX) as caller:
            caller.connect(str(self.state / "run/control"))
            for _ in range(5):
                time.sleep(0.05)
                os.kill(supervisor, signal.SIGCHLD)
            caller.sendall(b"kill\tone\n")
            self.assertTrue(caller.recv(100).startswith(b"ok"))

    def test_port_moves_a_system(self):
        moved = free_port()
        self.lab_ok("up", "web", "-d", "--port", f"web={moved}")
        self.assertEqual(self.processes()["front"]["address"], f"http://127.0.0.1:{moved}")

    def pids(self) -> dict:
        return {name: process["pid"] for name, process in self.processes().items()}

    def test_a_second_up_says_what_runs_already_and_leaves_it(self):
        self.lab_ok("up", "web", "-d")
        before = self.pids()
        self.assertIn("web is already running.", self.lab_ok("up", "web", "-d"))
        self.assertEqual(self.pids(), before)

    def test_a_second_up_names_what_is_paused(self):
        self.lab_ok("up", "web", "-d")
        self.lab_ok("pause", "one")
        self.assertIn("one is paused: ./lab resume one", self.lab_ok("up", "web", "-d"))

    def test_up_starts_what_is_missing_of_a_system(self):
        self.lab_ok("up", "web", "-d")
        before = self.pids()
        self.lab_ok("kill", "one")
        wait_for(lambda: self.processes()["one"]["state"] == "died", "the death of one")
        self.assertIn("web is already running, without one", self.lab_ok("up", "web", "-d"))
        after = self.pids()
        self.assertNotEqual(after.pop("one"), before.pop("one"))
        self.assertEqual(after, before)
        self.assertEqual(self.processes()["one"]["state"], "running")

    def test_up_adds_a_system_and_down_ends_one(self):
        self.lab_ok("up", "talkers", "-d")
        before = self.pids()
        shown = self.lab_ok("up", "web", "-d")
        self.assertIn("  web ", shown)
        self.assertNotIn("  talkers ", shown)
        self.assertEqual(list(self.pids()), ["front", "one", "two", "first", "second"])
        self.assertIn("web is stopped", self.lab_ok("down", "web"))
        self.assertEqual(self.pids(), before)
        self.assertIn("web is not running", self.lab_ok("down", "web"))
        self.assertEqual(self.lab("down", "nonsense").returncode, 2)
        self.lab_ok("down", "talkers")
        self.assertIn("Nothing is running", self.lab_ok("status"))

    def test_a_system_that_is_added_finds_a_tool_that_was_installed_meanwhile(self):
        tool = self.state.parent / "bin/new-tool"
        self.use_systems(system("early", client("one", "FAKE talk")), system("late", client("two", tool.name)))
        self.lab_ok("up", "early", "-d")
        tool.parent.mkdir()
        tool.write_text("#!/bin/sh\nexec sleep 600\n")
        tool.chmod(0o755)
        self.environment["PATH"] += f":{tool.parent}"
        self.lab_ok("up", "late", "-d")
        self.assertEqual(list(self.pids()), ["one", "two"])

    def test_what_runs_in_another_way_is_not_taken_for_what_is_asked(self):
        self.lab_ok("up", "web", "-d")
        for flags, words in [
            ([f"--port=web={free_port()}"], f"at http://127.0.0.1:{self.port}"),
            (["--fresh"], "its data is in use"),
        ]:
            refused = self.lab("up", "web", "-d", *flags)
            self.assertEqual(refused.returncode, 1)
            self.assertIn(words, refused.stderr)
            self.assertIn("./lab down web", refused.stderr)

    def test_a_system_that_fails_leaves_the_others_alone(self):
        failed = self.lab("up", "web", "doomed", "-d")
        self.assertEqual(failed.returncode, 1)
        self.assertIn("doomed exited during startup", failed.stderr)
        self.assertEqual(list(self.pids()), ["front", "one", "two"])

    def test_an_extra_system_is_started_only_by_its_name(self):
        self.use_systems(
            system("talker", client("usual", "FAKE hello")),
            system("more", client("unusual", "FAKE hello"), only_by_name=True),
        )
        self.lab_ok("up", "-d")
        self.assertEqual(list(self.pids()), ["usual"])
        self.lab_ok("up", "more", "-d")
        self.assertEqual(list(self.pids()), ["usual", "unusual"])

    def test_fresh_moves_old_data_aside_and_says_where(self):
        self.use_systems(
            system("keeper", client("keeper", "FAKE keep {data}")),
            system("other", client("other", "FAKE keep {data}")),
        )
        kept = self.state / "data/keeper/keeper/kept"
        for starts in (1, 2):
            self.lab_ok("up", "-d")
            wait_for(lambda: kept.exists() and len(kept.read_text()) == starts, "what is kept")
            self.lab_ok("down")
        shown = self.lab_ok("up", "keeper", "-d", "--fresh")
        old = self.state / "data/old-1"
        self.assertIn(f"The old data is in {old}.", shown)
        self.assertEqual((old / "keeper/keeper/kept").read_text(), "..")
        wait_for(lambda: kept.exists() and kept.read_text() == ".", "a new beginning")
        self.assertTrue((self.state / "data/other/other/kept").exists())

    def test_a_port_in_use_is_named_with_its_holder(self):
        holder = subprocess.Popen(
            ["python3", "-m", "http.server", "--bind", "127.0.0.1", str(self.port)],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        self.addCleanup(holder.wait)
        self.addCleanup(holder.kill)

        def listens():
            with socket.socket() as caller:
                return caller.connect_ex(("127.0.0.1", self.port)) == 0

        wait_for(listens, "the holder of the port")
        refused = self.lab("up", "web", "-d")
        self.assertIn(f"port {self.port} is in use", refused.stderr)
        self.assertIn(str(holder.pid), refused.stderr)
        self.assertIn("--port web=", refused.stderr)

    def test_the_proposed_ports_are_free_and_belong_to_no_other_system(self):
        holders = [self.enterContext(socket.create_server(("127.0.0.1", free_port()))) for _ in range(2)]
        one, two = (holder.getsockname()[1] for holder in holders)
        self.use_systems(*(
            system(name, server(name, "FAKE serve {port}"), port=port)
            for name, port in [("one", one), ("two", two), ("later", (one + 100) % 32_000)]
        ))
        refused = self.lab("up", "one", "two", "-d")
        advice = refused.stderr.partition("end of your command:")[2].split()
        self.assertEqual(len(advice), 4, refused.stderr)
        self.assertNotIn(f"one={(one + 100) % 32_000}", advice)
        self.lab_ok("up", "one", "two", "-d", "--port", f"one={one}", *advice)

    def test_a_child_that_dies_at_start_shows_its_last_words_and_stops_the_rest(self):
        failed = self.lab("up", "doomed", "-d")
        self.assertEqual(failed.returncode, 1)
        self.assertIn("doomed exited during startup: exit status 3", failed.stderr)
        self.assertIn("the reason why it died", failed.stderr)
        self.assertEqual(
            subprocess.run(
                ["pgrep", "-f", str(self.state)], check=False, capture_output=True
            ).stdout,
            b"",
        )
        self.assertIn("Nothing is running", self.lab_ok("status"))

    def test_kill_pause_resume_and_restart_change_one_process(self):
        self.lab_ok("up", "web", "-d")
        first = self.processes()["one"]["pid"]
        self.lab_ok("pause", "one")
        self.assertEqual(self.processes()["one"]["state"], "paused")
        self.lab_ok("resume", "one")
        self.assertEqual(self.processes()["one"]["state"], "running")
        self.lab_ok("kill", "one")
        wait_for(lambda: self.processes()["one"]["state"] == "died", "the death of one")
        self.assertFalse(alive(first))
        self.assertEqual(self.processes()["two"]["state"], "running")
        self.lab_ok("restart", "one")
        self.assertEqual(self.processes()["one"]["state"], "running")
        self.assertNotEqual(self.processes()["one"]["pid"], first)

    def test_several_names_and_a_system_are_accepted_and_an_unknown_name_changes_nothing(self):
        self.lab_ok("up", "web", "talkers", "-d")
        before = self.processes()
        self.assertIn("no process 'nobody', so nothing was changed", self.lab("kill", "one", "nobody").stderr)
        self.assertEqual(self.processes(), before)
        self.assertEqual(self.lab_ok("kill", "one", "two", "one"), "one is killed\ntwo is killed\n")
        self.lab_ok("restart", "web")
        restarted = {name for name, process in self.processes().items() if process["pid"] != before[name]["pid"]}
        self.assertEqual(restarted, {"front", "one", "two"})
        names = {line.split()[0] for line in self.lab_ok("logs", "talkers", "-n", "2").splitlines()}
        self.assertEqual(names, {"first", "second"})

    def test_restart_ends_a_paused_process_and_starts_it_again(self):
        self.lab_ok("up", "web", "-d")
        before = self.processes()["front"]["pid"]
        self.lab_ok("pause", "front")
        self.lab_ok("restart", "front")
        after = self.processes()["front"]
        self.assertEqual(after["state"], "running")
        self.assertNotEqual(after["pid"], before)
        self.assertFalse(alive(before))

    def test_what_cannot_be_done_to_a_process_is_said(self):
        self.lab_ok("up", "web", "-d")
        for arguments, words in [
            (("kill", "nobody"), "no process 'nobody'"),
            (("resume", "one"), "not paused"),
        ]:
            done = self.lab(*arguments)
            self.assertEqual(done.returncode, 1)
            self.assertIn(words, done.stderr)

    def test_a_stubborn_process_is_ended_all_the_same(self):
        self.lab_ok("up", "stubborn", "-d")
        first = self.processes()["stubborn"]["pid"]
        self.lab_ok("restart", "stubborn")
        pid = self.processes()["stubborn"]["pid"]
        self.assertNotEqual(pid, first)
        self.assertFalse(alive(first))
        self.lab_ok("down")
        self.assertFalse(alive(pid))

    def test_logs_of_all_stand_in_the_order_in_which_they_came(self):
        self.lab_ok("up", "talkers", "-d")
        wait_for(lambda: len(self.greetings()) == 2, "a greeting of each")
        begun = self.greetings()
        for name in ("second", "first", "second"):
            self.lab_ok("restart", name)
            begun.append(name)
            wait_for(lambda: self.greetings() == begun, "the next greeting at the end")

    def greetings(self) -> list:
        lines = self.lab_ok("logs").splitlines()
        return [line.split()[0] for line in lines if line.endswith("| hello")]

    def test_logs_are_bounded(self):
        self.lab_ok("up", "flood", "-d")
        log = self.state / "log" / "flood.log"
        # Between two files there is for a moment none.
        wait_for(
            lambda: log.exists() and "flood over" in self.lab("logs", "flood").stdout,
            "the end of the flood",
        )
        sizes = [file.stat().st_size for file in (self.state / "log").glob("flood.log*")]
        self.assertGreater(sum(sizes), 1_000_000)
        self.assertLess(sum(sizes), 9_000_000)

    def test_the_last_lines_of_a_log_are_shown_as_many_as_are_asked_for(self):
        self.lab_ok("up", "flood", "-d")
        wait_for(
            lambda: "flood over" in self.lab("logs", "flood").stdout, "the end of the flood"
        )
        self.assertEqual(len(self.lab_ok("logs", "flood").splitlines()), 50)
        self.assertEqual(len(self.lab_ok("logs", "flood", "-n", "120").splitlines()), 120)
        self.assertEqual(self.lab("logs", "flood", "-n", "0").returncode, 2)

    def test_a_log_cannot_disturb_the_terminal(self):
        self.lab_ok("up", "hostile", "-d")
        shown = wait_for(lambda: self.lab_ok("logs", "hostile"), "a line of the log")
        self.assertIn("?[2Jcleared?", shown)
        self.assertNotIn("\x1b", shown)

    def test_a_long_line_is_cut_between_characters(self):
        self.lab_ok("up", "prices", "-d")
        shown = wait_for(lambda: self.lab_ok("logs", "prices"), "the long line")
        self.assertEqual(set(shown), {"€", "\n"})

    def test_an_unknown_system_is_a_usage_error(self):
        self.assertEqual(self.lab("up", "nonsense").returncode, 2)


class Cluster(LabTest):
    """A system whose servers have a port each, and one that leads."""

    def setUp(self):
        super().setUp()
        self.port = free_port()
        folder = self.state.parent
        for name in ("a", "b", "c"):
            self.tell(name, "leader" if name == "a" else "follower", 1, 7)
        self.use_systems(
            system(
                "trio",
                server("a", f"FAKE serve {{port}} {folder}/a"),
                server("b", f"FAKE serve {{port+1}} {folder}/b", port_offset=1),
                server("c", f"FAKE serve {{port+2}} {folder}/c", port_offset=2),
                client("guest", "FAKE talk {port+11}"),
                port=self.port,
                leader="/cluster",
                tries=["{port+2} is the last"],
            ),
        )

    def tell(self, name: str, role: str, term: int, commit_index: int):
        members = [{"id": 1, "role": "voter", "address": "127.0.0.1:1"}]
        view = {"id": 1, "role": role, "term": term, "commit_index": commit_index}
        if role == "follower":
            view["leader"] = 1
        text = json.dumps({"members": members, **view}, indent=1)  # a nested "role" comes first
        (self.state.parent / name).write_text(text)

    def test_each_server_has_its_port(self):
        shown = self.lab_ok("up", "-d")
        self.assertIn(f"{self.port + 2} is the last", shown)
        addresses = {name: process["address"] for name, process in self.processes().items()}
        expected = {name: f"http://127.0.0.1:{self.port + i}" for i, name in enumerate("abc")}
        self.assertEqual(addresses, {**expected, "guest": ""})

    def test_every_port_of_the_system_must_be_free(self):
        for more in (2, 11):
            with socket.socket() as holder:
                holder.bind(("127.0.0.1", self.port + more))
                holder.listen()
                refused = self.lab("up", "-d")
                self.assertEqual(refused.returncode, 1)
                self.assertIn(f"port {self.port + more} is in use", refused.stderr)

    def test_ports_that_cannot_be_are_refused(self):
        for wrong in ("{port+}", "{port-1}", "{port+1", "{port+70000}", "{port+x}", "{ports}"):
            self.use_systems(system("one", client("a", f"FAKE talk {wrong}")))
            refused = self.lab("up", "-d")
            self.assertEqual(refused.returncode, 1, wrong)
            self.assertIn("invalid port", refused.stderr)

    def test_status_tells_who_leads_and_who_is_behind(self):
        self.lab_ok("up", "-d")
        self.tell("b", "leader", 3, 12)
        self.tell("c", "follower", 3, 10)
        nodes = {name: process.get("node") for name, process in self.processes().items()}
        self.assertEqual(nodes["b"], {"role": "leader", "term": 3, "commit_index": 12, "lag": 0})
        self.assertEqual(nodes["c"], {"role": "follower", "term": 3, "commit_index": 10, "lag": 2})
        self.assertIsNone(nodes["guest"])
        self.assertRegex(self.lab_ok("status"), r"c .* running  follower +term 3  commit 10  lag 2")
        self.lab_ok("pause", "b")
        self.assertNotIn("node", self.processes()["b"])

    def test_the_leader_is_the_one_of_the_latest_term(self):
        self.lab_ok("up", "-d")
        self.tell("a", "follower", 2, 7)
        nobody = self.lab("kill", "leader")
        self.assertEqual(nobody.returncode, 1)
        self.assertIn("no leader right now", nobody.stderr)
        self.tell("a", "leader", 3, 7)
        self.tell("c", "leader", 4, 7)
        self.lab_ok("kill", "leader")
        wait_for(lambda: self.processes()["c"]["state"] == "died", "the death of c")
        self.assertEqual(self.processes()["a"]["state"], "running")
        self.assertIn("a runs again", self.lab_ok("restart", "leader"))

    def test_it_is_ready_when_all_know_who_leads(self):
        self.tell("a", "candidate", 1, 7)
        running = subprocess.Popen(
            [LAB, "up", "-d"], env=self.environment, cwd=ROOT, stdout=subprocess.DEVNULL
        )
        self.addCleanup(running.wait)
        self.addCleanup(running.kill)

        def all_run():
            self.assertIsNone(running.poll(), "./lab up has ended")
            states = [process["state"] for process in self.processes().values()]
            return states == ["running"] * 4

        wait_for(all_run, "the processes")
        self.assertIn("trio is starting", self.lab_ok("status"))
        self.assertIsNone(running.poll())
        self.tell("a", "leader", 2, 7)
        self.assertEqual(running.wait(), 0)

    def test_it_starts_although_a_slow_status_command_is_reading_the_lock(self):
        (self.state / "run").mkdir(parents=True)
        with (self.state / "run/lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH)
            running = subprocess.Popen([LAB, "up", "-d"], env=self.environment, cwd=ROOT, stdout=subprocess.DEVNULL)
            self.addCleanup(running.wait)
            self.addCleanup(running.kill)
            wait_for((self.state / "log").exists, "the start of the program")
            time.sleep(2)
        self.assertEqual(running.wait(), 0)

    def test_a_leader_may_be_counted_by_epochs_and_have_no_log(self):
        for name in "abc":
            told = {"id": 1, "role": "leader" if name == "b" else "follower", "leader": 2, "epoch": 4}
            (self.state.parent / name).write_text(json.dumps(told, separators=(",", ":")))
        self.lab_ok("up", "-d")
        self.assertEqual(self.processes()["b"]["node"], {"role": "leader", "epoch": 4})
        self.assertRegex(self.lab_ok("status"), r"(?m)a .* running  follower +epoch 4$")
        self.assertIn("b is paused", self.lab_ok("pause", "trio-leader"))

    def test_each_of_two_clusters_has_its_leader(self):
        folder = self.state.parent
        self.use_systems(
            system(
                "store",
                server("s-1", f"FAKE serve {{port}} {folder}/a"),
                server("s-2", f"FAKE serve {{port+1}} {folder}/b", port_offset=1),
                port=self.port,
                leader="/cluster",
            ),
            system("votes", server("v", f"FAKE serve {{port}} {folder}/c"), leader="/cluster"),
        )
        self.tell("c", "leader", 1, 1)
        self.lab_ok("up", "-d")
        self.assertIn("v is paused", self.lab_ok("pause", "leader"))
        self.assertIn("s-1 is paused", self.lab_ok("pause", "store-leader"))
        self.assertIn("no process 'web-leader'", self.lab("pause", "web-leader").stderr)
        self.lab_ok("down", "votes")
        self.lab_ok("resume", "s-1")
        self.assertIn("s-1 is killed", self.lab_ok("kill", "leader"))

    def test_a_process_that_is_called_leader_is_meant_by_its_name(self):
        self.use_systems(
            system(
                "web",
                server("front", f"FAKE serve {{port}} {self.state.parent}/a"),
                client("leader", "FAKE talk"),
                port=self.port,
                leader="/cluster",
            ),
        )
        self.tell("a", "leader", 3, 7)
        self.lab_ok("up", "-d")
        self.lab_ok("kill", "leader")
        wait_for(lambda: self.processes()["leader"]["state"] == "died", "the death of the client")
        self.assertEqual(self.processes()["front"]["state"], "running")


class Deaths(LabTest):
    """Nothing outlives the ./lab that started it, however that ends."""

    def setUp(self):
        super().setUp()
        self.use_systems(
            system("web", server("front", "FAKE serve {port}"), client("one", "FAKE talk")),
        )

    def test_only_named_systems_show_their_logs(self):
        self.use_systems(system("web", client("one", "FAKE hello")))
        for names in (["web"], []):
            running = self.in_foreground(*names)
            wait_for(lambda: self.lab_ok("logs").count("hello") == 1, "the first greeting")
            self.lab_ok("restart", "one")
            wait_for(lambda: self.lab_ok("logs").count("hello") == 2, "the second greeting")
            running.send_signal(signal.SIGINT)
            wait_for(lambda: "Everything is stopped.\n" in self.shown, "the last line of up")
            self.assertEqual(any("hello" in line for line in self.shown), bool(names))

    def test_ctrl_c_stops_everything_cleanly(self):
        running = self.in_foreground("web")
        pids = [process["pid"] for process in self.processes().values()]
        running.send_signal(signal.SIGINT)
        self.assertEqual(running.wait(), 0)
        self.assertEqual([pid for pid in pids if alive(pid)], [])

    def test_no_orphan_when_the_foreground_is_killed(self):
        running = self.in_foreground("web")
        pids = [process["pid"] for process in self.processes().values()]
        running.kill()
        running.wait()
        wait_for(lambda: not any(alive(pid) for pid in pids), "the end of the children")
        wait_for(lambda: "Nothing is running" in self.lab_ok("status"), "the end of all")

    def test_no_orphan_when_the_background_is_killed_and_up_works_again(self):
        self.lab_ok("up", "web", "-d")
        pids = [process["pid"] for process in self.processes().values()]
        os.kill(self.supervisor_pid(), signal.SIGKILL)
        wait_for(lambda: not any(alive(pid) for pid in pids), "the end of the children")
        self.assertIn("was killed", self.lab_ok("status"))
        self.lab_ok("up", "web", "-d")
        self.assertEqual({process["state"] for process in self.processes().values()}, {"running"})

    def test_down_ends_a_supervisor_that_does_not_answer(self):
        self.lab_ok("up", "web", "-d")
        pids = [process["pid"] for process in self.processes().values()]
        os.kill(self.supervisor_pid(), signal.SIGSTOP)
        self.lab_ok("down")
        wait_for(lambda: not any(alive(pid) for pid in pids), "the end of the children")

    def test_status_tells_of_a_child_killed_from_outside(self):
        self.lab_ok("up", "web", "-d")
        os.kill(self.processes()["one"]["pid"], signal.SIGKILL)
        seen = wait_for(
            lambda: (
                (one := self.processes()["one"])["state"] == "died"
                and "signal 9" in one["detail"]
                and one
            ),
            "the death in the status",
        )
        self.assertEqual(seen["state"], "died")
