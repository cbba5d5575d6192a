"""The recipes on real servers. ./lab recipe NAME --seeds A..B runs more seeds."""

import runpy
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import ExitStack
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tools/postgres"), str(ROOT / "tools/recipe")]
from attack_consumer import Club  # noqa: E402
from attack_move import GATE_DDL, Site  # noqa: E402
from attack_outbox import Shop  # noqa: E402
from attacks import OBVIOUS_TIMEOUT_S, RECIPES, TIMEOUT_S, attacks_on, sql_for  # noqa: E402
from safeguards import NEEDS_POSTGRESQL_16, SAFEGUARDS  # noqa: E402
from servers import Postgres, Redis, Servers  # noqa: E402
from trial import CallFailed, Trial, attempt  # noqa: E402

COMMAND = ROOT / "tools/recipe/recipe"
LOSSY_SETTINGS = {"cleanup.policy": "compact", "unclean.leader.election.enable": "true"}
cleanup = ExitStack()
servers = Servers(cleanup)
unittest.addModuleCleanup(cleanup.close)


class Attacked:
    def new_trial(self):
        file = RECIPES / f"{self.recipe}.py"
        return Trial(self.enterContext(ExitStack()), servers, file, sql_for(self.recipe, file), TIMEOUT_S)

    def assert_fails(self, file, sql, attack, words):
        """A busy machine can cause some other timeout first, so a longer one gets a second try."""
        for timeout_s in (OBVIOUS_TIMEOUT_S, TIMEOUT_S):
            problem = attempt(attacks_on(self.recipe, range(0))[attack], servers, file, sql, timeout_s) or "it passed"
            if words in problem:
                return
        self.fail(f"{attack} should fail with '{words}', but: {problem}")

    def test_the_recipe_passes_every_attack(self):
        file = RECIPES / f"{self.recipe}.py"
        for name, attack in attacks_on(self.recipe, range(1, 3)).items():
            with self.subTest(name):
                self.assertIsNone(attempt(attack, servers, file, sql_for(self.recipe, file), TIMEOUT_S))

    def test_the_obvious_version_fails(self):
        file = RECIPES / f"obvious/{self.recipe}.py"
        self.assert_fails(file, sql_for(self.recipe, file), *self.obvious_failure)

    def test_each_safeguard_is_needed(self):
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "weakened.py"
        python, sql = ((RECIPES / f"{self.recipe}.{kind}").read_text() for kind in ("py", "sql"))
        for name, (present, removed, attack, words) in SAFEGUARDS[self.recipe].items():
            with self.subTest(name):
                self.assertEqual((python + sql).count(present), 1)
                if name in NEEDS_POSTGRESQL_16 and servers.postgres.version < "PostgreSQL 16":
                    continue
                file.write_text(python.replace(present, removed))
                self.assert_fails(file, sql.replace(present, removed), attack, words)


class Cache(Attacked, unittest.TestCase):
    recipe, obvious_failure = "cache", ("late-fill", "stale read: 'old'")

    def test_replicas_are_refused(self):
        own = self.enterContext(ExitStack())
        postgres, redis = Postgres(own), Redis(own)
        captions = runpy.run_path(str(RECIPES / "cache.py"))["Captions"]
        redis.client.replicaof("127.0.0.1", servers.redis.port)
        site = captions(postgres.url("postgres"), redis.url)
        with site.db, site.cache, self.assertRaisesRegex(Exception, "this is a replica"):
            site.read(1)
        (postgres.server.directory / "data/standby.signal").touch()
        postgres.crash_and_restart()
        with self.assertRaisesRegex(Exception, "hot standby"):
            captions(postgres.url("postgres"), redis.url)


class Outbox(Attacked, unittest.TestCase):
    recipe, obvious_failure = "outbox", ("late-commit", "1 of 2 missing")

    def test_events_for_a_topic_that_can_lose_them_stay_in_the_outbox(self):
        trial = self.new_trial()
        shop = Shop(trial)
        for setting, value in LOSSY_SETTINGS.items():
            shop.kafka.create_topic(f"with-{setting}", 1)
            shop.kafka.configure(f"with-{setting}", setting, value)
            shop.add("pat", 1, topic=f"with-{setting}")
        shop.relay()
        for number in (1, 2):
            shop.add("ann", number)
            shop.expect_events({"ann": number})
        self.assertEqual(shop.db.sql("SELECT count(*) FROM outbox WHERE key = 'pat' AND due <= now()"), [(2,)])
        for setting in LOSSY_SETTINGS:
            self.assertEqual(trial.log.read_text().count(f"needs {setting}="), 1)

    def test_a_topic_is_checked_although_kafka_was_down_at_first(self):
        trial = self.new_trial()
        shop = Shop(trial)
        shop.kafka.configure(shop.topic, "cleanup.policy", "compact")
        check_now = shop.recipe["is_supported"].__wrapped__
        with self.assertLogs():
            trial.eventually(lambda: not check_now(shop.kafka.admin, shop.topic), "Kafka did not apply the setting")
        shop.add("pat", 1)
        with shop.kafka.paused():
            shop.relay()
            trial.eventually(lambda: "unchecked" in trial.log.read_text(), "the first check did not fail")
        trial.eventually(lambda: "needs cleanup.policy=" in trial.log.read_text(), "the topic was not checked again")
        self.assertEqual(shop.db.sql("SELECT count(*) FROM outbox WHERE due <= now()"), [(1,)])

    def test_the_events_of_a_missing_topic_wait_until_it_can_be_checked(self):
        trial = self.new_trial()
        shop = Shop(trial)
        shop.add("pat", 1, topic="created-later")
        shop.add("ann", 1)
        shop.relay()
        shop.expect_events({"ann": 1})
        self.assertRegex(trial.log.read_text(), "the events of created-later wait.*must exist.*DescribeConfigs")
        self.assertEqual(shop.db.sql("SELECT due <= now() FROM outbox WHERE key = 'pat'"), [(True,)])
        shop.kafka.create_topic("created-later", 1)
        shop.wait_until_empty()


class Consumer(Attacked, unittest.TestCase):
    recipe, obvious_failure = "consumer", ("crashes", "but the total")

    def test_a_topic_that_can_lose_records_is_refused(self):
        for setting, value in LOSSY_SETTINGS.items():
            trial = self.new_trial()
            club = Club(trial)
            club.kafka.configure(club.topic, setting, value)
            club.view("owl")
            club.consumer("first")
            trial.eventually(trial.errors, "the consumer did not refuse")
            self.assertIn(f"needs {setting}=", trial.errors()[0])
            self.assertEqual(club.db.sql("SELECT FROM offsets"), [])

    def test_it_waits_for_kafka_and_then_checks_the_topic(self):
        trial = self.new_trial()
        club = Club(trial)
        club.kafka.configure(club.topic, "cleanup.policy", "compact")
        club.view("owl")
        with club.kafka.paused():
            club.consumer("first")
            trial.eventually(lambda: "waiting for Kafka" in trial.log.read_text(), "the first check did not fail")
        trial.eventually(trial.errors, "the consumer did not refuse")
        self.assertIn("needs cleanup.policy=", trial.errors()[0])
        self.assertEqual(club.db.sql("SELECT FROM offsets"), [])

    def test_a_missing_topic_is_named(self):
        consume = runpy.run_path(str(RECIPES / "consumer.py"))["consume"]
        with self.assertRaisesRegex(ValueError, "settings of no-such-topic can't be read.*exist.*DescribeConfigs"):
            consume(servers.postgres.url("postgres"), servers.kafka.address, "no-such-topic")


class Move(Attacked, unittest.TestCase):
    recipe, obvious_failure = "move", ("failing-copy", "has 1 of 1001 rows")

    def setUp(self):
        self.file = RECIPES / "move.py"
        self.trial = self.new_trial()

    def step(self, site, name, exit_status=0):
        done = subprocess.run([sys.executable, self.file, name, *site.forward], capture_output=True, text=True)
        self.assertEqual(done.returncode, exit_status, done.stderr)
        return done.stdout

    def test_the_steps_report_progress_and_finish_leaves_only_the_old_tables_closed(self):
        site = Site(self.trial)
        site.new.sql("ALTER TABLE captions ADD CONSTRAINT obstacle CHECK (caption <> '500')")
        self.assertRegex(self.step(site, "start"), r"source: open, .* of log.*\ntarget: closed, .*captions not copied")
        self.trial.eventually(lambda: " 0 errors" not in self.step(site, "status"), "no error was shown")
        self.assertIn("source: open", self.step(site, "switch", exit_status=1))
        site.new.sql("ALTER TABLE captions DROP CONSTRAINT obstacle")
        self.trial.eventually(lambda: "not copied" not in self.step(site, "status"), "the copy did not finish")
        self.assertEqual(self.step(site, "switch"), "source: closed\ntarget: open\n")
        for _ in range(2):
            self.assertEqual(self.step(site, "finish").count("not installed"), 2)
        site.expect_one_server_with_everything(site.new)
        self.assertEqual(site.new.sql("SELECT FROM pg_trigger WHERE tgname = 'closed' "
                                      "UNION SELECT FROM pg_proc WHERE proname = 'reject_closed'"), [])

    def held_switch(self, site, db, gate):
        site.start()
        db.sql(gate)
        db.hold("script")
        urls = [url + "?application_name=script" for url in site.forward]
        script = self.enterContext(subprocess.Popen([sys.executable, self.file, "switch", *urls],
                                                    stderr=subprocess.DEVNULL, stdout=subprocess.DEVNULL))
        self.addCleanup(script.kill)
        self.trial.eventually(db.passes, "the gap did not begin")
        return script

    def test_a_hangup_in_the_gap_reopens_the_source(self):
        site = Site(self.trial)
        script = self.held_switch(site, site.new, GATE_DDL)
        script.send_signal(signal.SIGHUP)
        script.wait(TIMEOUT_S)
        site.expect_one_server_with_everything(site.old)

    def test_hangups_do_not_prevent_the_reopening_after_a_refusal(self):
        site = Site(self.trial)
        site.old.connect().execute("BEGIN; SELECT FROM photos")
        script = self.held_switch(site, site.old, "CREATE EVENT TRIGGER gate ON ddl_command_start "
                                                  "WHEN TAG IN ('GRANT') EXECUTE FUNCTION gate_ddl()")
        for _ in range(5):
            script.send_signal(signal.SIGHUP)
            time.sleep(0.2)
        site.old.release("script")
        script.wait(TIMEOUT_S)
        site.expect_one_server_with_everything(site.old)

    def test_finish_changes_nothing_beside_a_long_reader(self):
        site = Site(self.trial)
        site.start()
        self.step(site, "switch")
        (reader := site.new.connect()).execute("BEGIN; SELECT pg_sleep(1) FROM photos")
        self.assertRaisesRegex(CallFailed, f"process {reader.info.backend_pid} ", site.mover.call, "finish",
                               *site.forward)
        self.assertEqual(self.step(site, "status"), "source: closed\ntarget: open\n")

    def test_start_names_an_unmet_assumption_and_changes_nothing(self):
        site = Site(self.trial)
        site.new.sql("CREATE ROLE owner; ALTER TABLE photos OWNER TO owner")

        def assert_refused(words, target=site.new.url):
            self.assertRaisesRegex(CallFailed, words, site.mover.call, "start", site.old.url, target)
            self.assertEqual(site.new.sql("SELECT move.is_closed()"), [(False,)])

        assert_refused("same server", site.old.server.url("postgres"))
        assert_refused("as a superuser", site.new.url + "?options=-c%20role%3Downer")
        assert_refused("statement_timeout", site.new.url + "?options=-c%20statement_timeout%3D1h")
        with site.old.connect(site.old.server.url("postgres")) as other:
            other.execute("SELECT pg_create_logical_replication_slot('move', 'pgoutput', true)")
            assert_refused("another move")
            other.execute("SELECT pg_drop_replication_slot('move')")
        site.old.sql("ALTER TABLE photos ADD original oid DEFAULT lo_create(0)")
        assert_refused("large objects")
        site.old.sql("CREATE FUNCTION tenant() RETURNS int RETURN 1;"
                     "ALTER TABLE photos DROP original, ALTER id SET DEFAULT tenant()")
        assert_refused("safe_functions")
        site.old.sql("CREATE OR REPLACE VIEW move.safe_functions AS SELECT unnest(ARRAY['tenant'])")
        site.old.sql("CREATE PUBLICATION feed FOR TABLE photos")
        site.new.sql(f"CREATE SUBSCRIPTION feed CONNECTION '{site.old.url}' PUBLICATION feed WITH (enabled = false)")
        assert_refused("subscription feed")
        site.new.sql("DROP SUBSCRIPTION feed")
        site.new.sql("ALTER TABLE photos ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
        if site.new.server.version >= "PostgreSQL 16":
            assert_refused("FORCE ROW LEVEL SECURITY")
            site.new.sql("ALTER ROLE owner BYPASSRLS")
        site.old.sql("GRANT SELECT (caption) ON short_captions TO public")
        assert_refused("web could read old rows through the view short_captions")
        site.old.sql("ALTER VIEW short_captions SET (security_invoker = true)")
        site.start()
        self.step(site, "switch")
        with self.assertRaisesRegex(Exception, "permission denied"):
            site.old.connect(site.old.web_url).execute("SELECT caption FROM short_captions")


def run(*arguments):
    done = subprocess.run([COMMAND, *arguments], capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


class Command(unittest.TestCase):
    def file_with(self, content):
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "my cache.py"
        file.write_bytes(content)
        return file

    def test_it_shows_the_obvious_version_and_then_the_recipe(self):
        status, output = run("cache", "--attack", "late-fill")
        self.assertRegex(output, r"(?s)obvious/cache.py\n.*expect failures.*FAILED: stale.*/cache.py\n +late-fill +ok")
        self.assertEqual(output.count("(Ann selects the old caption"), 2)
        self.assertEqual(status, 0)

    def test_a_readers_file_decides_the_exit_status(self):
        for source, expected in (("cache.py", 0), ("obvious/cache.py", 1)):
            from_windows = b"\xef\xbb\xbf" + (RECIPES / source).read_bytes().replace(b"\n", b"\r\n")
            self.assertEqual(run("cache", self.file_with(from_windows), "--attack", "late-fill")[0], expected)

    def test_bad_input_is_explained(self):
        for arguments, words in (
            (["missing.py"], "there is no file"),
            ([self.file_with(b"")], "does not define Captions"),
            ([self.file_with(b"def (")], "SyntaxError"),
            ([self.file_with("pass".encode("utf-16"))], "could not be loaded"),
            (["--seeds", "9..1"], "A..B"),
            (["--attack", "nothing"], "late-fill, slow-commit"),
        ):
            with self.subTest(words):
                status, output = run("cache", *arguments)
                self.assertIn(words, output)
                self.assertEqual(status, 2)

    def test_nothing_is_left_after_ctrl_c(self):
        with subprocess.Popen([COMMAND, "cache"], stdout=subprocess.PIPE, text=True) as tool:
            next(line for line in tool.stdout if "late-fill" in line)
            children = Path(f"/proc/{tool.pid}/task/{tool.pid}/children")
            servers_first = [Path("/proc", pid) for pid in children.read_text().split()]
            directories = [(process / "cwd").resolve() for process in servers_first[:2]]
            tool.send_signal(signal.SIGINT)
            self.assertEqual(tool.wait(), 130)
        self.assertEqual(len(directories), 2)
        self.assertEqual([path for path in servers_first + directories if path.exists()], [])
