"""Temporary servers on 127.0.0.1 that can be killed, paused and restarted."""

import hashlib
import os
import secrets
import signal
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import ExitStack, contextmanager, suppress
from functools import cached_property
from pathlib import Path
from typing import Any

import psycopg
import redis
from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource  # type: ignore
from confluent_kafka.cimpl import NewTopic
from server import TIMEOUT_S, Failure, Server, free_port, signal_when_we_die

ROOT = Path(__file__).resolve().parents[2]
MAVEN_CENTRAL = "https://repo.maven.apache.org/maven2/"


class Process:
    process: subprocess.Popen[bytes]
    crash_signal = signal.SIGKILL

    def start(self) -> None:
        raise NotImplementedError

    def spawn(self, *command: str | Path, **options: Any) -> None:
        self.process = subprocess.Popen(command, start_new_session=True, **options,
                                        preexec_fn=signal_when_we_die(signal.SIGKILL))

    def kill(self) -> None:
        self.process.send_signal(self.crash_signal)
        self.process.wait()

    def crash_and_restart(self) -> None:
        self.kill()
        self.start()

    @contextmanager
    def paused(self) -> Iterator[None]:
        with ExitStack() as resume:
            pid = self.process.pid
            resume.enter_context(stopped(pid))
            for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
                resume.enter_context(stopped(int(child)))
            yield


@contextmanager
def stopped(pid: int) -> Iterator[None]:
    try:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGCONT)


class Postgres(Process):
    crash_signal = signal.SIGQUIT  # ends all its processes without a checkpoint, so a restart recovers from the log
    FLAGS = ("--wal_level=logical", "--wal_retrieve_retry_interval=200ms", "--shared_buffers=16MB")

    def __init__(self, cleanup: ExitStack) -> None:
        self.server = Server(cleanup)
        self.process = self.server.start(*self.FLAGS)
        with psycopg.connect(self.url("postgres"), autocommit=True) as db:
            db.execute("CREATE ROLE web")
            self.version = f"PostgreSQL {db.info.server_version // 10000}.{db.info.server_version % 100}"

    def url(self, database: str) -> str:
        return "postgresql://lab:{PGPASSWORD}@127.0.0.1:{PGPORT}/".format(**self.server.environment) + database

    def start(self) -> None:
        self.process = self.server.serve(*self.FLAGS)


class Service(Process):
    """A server that is one process, with a directory of its own."""

    def __init__(self, cleanup: ExitStack) -> None:
        self.directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="lab-recipe-")))
        self.log = cleanup.enter_context((self.directory / "log").open("ab"))
        self.port = free_port()
        self.cleanup = cleanup

    def is_ready(self) -> bool:
        raise NotImplementedError

    def launch(self, *command: str) -> None:
        self.spawn(*command, cwd=self.directory, stdin=subprocess.DEVNULL, stdout=self.log, stderr=self.log)
        self.cleanup.callback(self.kill)

    def wait_until_ready(self) -> None:
        deadline = time.monotonic() + TIMEOUT_S
        while not self.is_ready():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.kill()  # or it would compete with the next test's server
                log = (self.directory / "log").read_text()[-600:].strip()
                raise Failure(f"{type(self).__name__} did not start. Its log ends with:\n{log}")
            time.sleep(0.05)


class Redis(Service):
    def __init__(self, cleanup: ExitStack) -> None:
        super().__init__(cleanup)
        password = secrets.token_hex(16)
        (self.directory / "redis.conf").write_text(f"bind 127.0.0.1\nport {self.port}\nrequirepass {password}\n")
        self.url = f"redis://:{password}@127.0.0.1:{self.port}"
        self.client: Any = cleanup.enter_context(redis.Redis.from_url(self.url))
        self.start()
        self.version = f"Redis {self.client.info()['redis_version']}"

    def start(self) -> None:
        self.launch("redis-server", "./redis.conf")
        self.wait_until_ready()

    def is_ready(self) -> bool:
        with suppress(redis.ConnectionError):
            return bool(self.client.ping())
        return False


def kafka_jars() -> list[Path]:
    """Downloads those that .lab/kafka lacks."""
    lines = Path(__file__).with_name("kafka-jars.txt").read_text().splitlines()
    jars = {ROOT / ".lab/kafka" / Path(line).name: line.split() for line in lines if not line.startswith("#")}
    for jar, (checksum, path) in jars.items():
        if jar.exists() and hashlib.sha256(jar.read_bytes()).hexdigest() == checksum:
            continue
        print(f"Downloading {jar.name} ...", flush=True)
        try:
            with urllib.request.urlopen(MAVEN_CENTRAL + path, timeout=TIMEOUT_S) as response:
                content = response.read()
        except OSError as error:
            raise Failure(f"{jar.name} could not be downloaded: {error}. Check the network, and try again.") from None
        if hashlib.sha256(content).hexdigest() != checksum:
            raise Failure(f"{jar.name} has the wrong checksum, and was not saved. Check for a proxy, and try again.")
        jar.parent.mkdir(parents=True, exist_ok=True)
        jar.write_bytes(content)
    return list(jars)


class Kafka(Service):
    def __init__(self, cleanup: ExitStack) -> None:
        super().__init__(cleanup)
        jars = kafka_jars()
        self.version = "Kafka " + next(jar.stem.split("-")[1] for jar in jars if jar.name.startswith("kafka_"))
        self.address = f"127.0.0.1:{self.port}"
        self.java = ("java", "-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData",
                     f"-Djava.io.tmpdir={self.directory}", "-cp", os.pathsep.join(map(str, jars)))
        settings = Path(__file__).with_name("kafka.properties").read_text()
        (self.directory / "settings").write_text(settings.format(broker=self.port, controller=free_port()))
        self.launch(*self.java, "kafka.tools.StorageTool", "format", "-c", "settings", "-t", "lab-recipe-cluster-idA")
        self.process.wait(TIMEOUT_S)
        self.start()

    def settings(self, **more: object) -> dict[str, Any]:
        """For our own clients, which would otherwise report each of our faults. A _ stands for a dot."""
        return {"bootstrap.servers": self.address, "log_level": 0, "reconnect.backoff.max.ms": 500,
                **{name.replace("_", "."): value for name, value in more.items()}}

    def start(self) -> None:
        self.launch(*self.java, "kafka.Kafka", "settings")
        self.admin = AdminClient(self.settings())
        self.wait_until_ready()

    def is_ready(self) -> bool:
        with suppress(KafkaException):
            return bool(self.admin.list_topics(timeout=1).brokers)
        return False

    def create_topic(self, name: str, partitions: int, max_bytes: int = 1_000_000) -> None:
        complete(self.admin.create_topics([NewTopic(name, partitions, config={"max.message.bytes": str(max_bytes)})]))

    def delete_topic(self, name: str) -> None:
        complete(self.admin.delete_topics([name]))

    def configure(self, topic: str, setting: str, value: object) -> None:
        entry = ConfigEntry(setting, str(value), incremental_operation=AlterConfigOpType.SET)
        complete(self.admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=[entry])]))


def complete(requests: dict[Any, Future[Any]]) -> None:
    for request in requests.values():
        request.result(TIMEOUT_S)


class Servers:
    """Each starts when it is first used, and all stop with `cleanup`."""

    def __init__(self, cleanup: ExitStack) -> None:
        self.cleanup = cleanup

    @cached_property
    def postgres(self) -> Postgres:
        return Postgres(self.cleanup)

    @cached_property
    def second_postgres(self) -> Postgres:
        return Postgres(self.cleanup)

    @cached_property
    def redis(self) -> Redis:
        return Redis(self.cleanup)

    @cached_property
    def kafka(self) -> Kafka:
        return Kafka(self.cleanup)
