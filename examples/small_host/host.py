"""Gives a core its inputs, one at a time, and carries out the writes, messages and replies that the core asks for.

Everything runs on one event loop, so nothing needs a lock. Inputs and answers are the JSON of the line protocol, in
which 64-bit integers are strings and times are in microseconds.
"""

import asyncio
import io
import random
import signal
import sys
import time
import traceback
from collections.abc import Callable

from .api import Request, Response, Route, json_response
from .http_server import HttpServer
from .log import Json, Log, stop
from .options import NOTICE, Options
from .peers import Peers

Core = Callable[[Json], Json]  # from an input to its answer
MakeCore = Callable[[Json, int], Core]  # from a configuration and a random seed to a new core


def monotonic_us() -> int:
    return time.monotonic_ns() // 1000


class Host:
    """An adapter extends this class with the routes of its system."""

    def __init__(self, options: Options, make_core: MakeCore, config: Json) -> None:
        cluster = {"self": options.id, "members": [{"id": node} for node in options.members]}
        self.options = options
        self.core = make_core(config | cluster, random.getrandbits(48))
        self.peers = Peers(options, self.receive)
        self.timer: asyncio.TimerHandle | None = None
        self.deadline_us: str | None = None  # of the timer
        self.waiting: dict[str, asyncio.Future[Json]] = {}  # by session: the clients that wait for a reply
        self.last_session = 0

    def routes(self) -> list[Route]:
        raise NotImplementedError

    def observe(self, sender: int, receiver: int, message: Json) -> None:
        """Called with every message that this node sends or receives."""

    def start_core(self, recovered: Json, incarnation: int) -> None:
        self.step({"type": "start", "recovered": recovered, "incarnation": str(incarnation)})

    def run(self) -> None:
        # Ctrl-C may kill the process at any point, because everything acknowledged is already on disk.
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        if isinstance(sys.stdout, io.TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)  # or Docker would show the output late
        try:
            asyncio.run(self.serve())
        except OSError as error:
            stop(f"Cannot start: {error}. Check the ports, the addresses and --data-dir.")

    async def serve(self) -> None:
        options = self.options
        self.log = Log(options.data_dir)
        recovered, incarnation = self.log.start(options)
        self.start_core(recovered, incarnation)
        server = await HttpServer(options, [*self.routes(), ("GET", "/health", self.health)]).start()
        await self.peers.start(self.log)
        print(f"Listening on http://{options.listen}:{options.port}, "
              f"with data in {options.data_dir} (incarnation {incarnation})")
        if recovered["log"] or recovered["snapshot"]:
            print(f"Recovered the log up to write {recovered['last_control']}")
        else:
            print("Started empty: the log has no writes")
        print(NOTICE)
        if notice := self.log.waiting_notice():
            print(notice)
        await server.serve_forever()

    async def health(self, request: Request) -> Response:
        return json_response(200, {"status": "ok"})

    # ANCHOR: step
    def step(self, event: Json) -> None:
        try:
            while writes := self.run_core(event):
                # The core holds back whatever depends on these writes until it gets "persisted".
                self.log.store(writes)
                event = {"type": "persisted", "lane": writes[-1]["lane"], "seq": writes[-1]["seq"]}
        except Exception:
            stop(f"{traceback.format_exc()}Stopping, because the core's state may be half changed.")

    def run_core(self, event: Json) -> list[Json]:
        """Sends the core's messages and replies, and returns its writes."""
        now = {"mono": str(monotonic_us()), "wall": str(time.time_ns() // 1000)}
        answer = self.core({"now": now, "input": event})
        self.set_timer(answer.get("next_timeout"))
        ready = answer["ready"]
        for send in ready["messages"]:
            self.observe(self.options.id, send["to"], send["message"])
            self.peers.send(send["to"], send["message"])
        for reply in ready["replies"]:
            client = self.waiting.pop(reply["session"], None)
            if client and not client.cancelled():
                client.set_result(reply["result"])
        return list(ready["writes"])
    # ANCHOR_END: step

    def set_timer(self, deadline_us: str | None) -> None:
        if deadline_us == self.deadline_us:
            return  # if every step restarted the timer, a busy node might never time out
        self.deadline_us = deadline_us
        if self.timer:
            self.timer.cancel()
        if deadline_us is not None:
            delay_s = (int(deadline_us) - monotonic_us()) / 1e6
            self.timer = asyncio.get_running_loop().call_later(delay_s, self.time_out)

    def time_out(self) -> None:
        self.deadline_us = None
        self.step({"type": "timeout"})

    def receive(self, sender: int, message: Json) -> None:
        self.observe(sender, self.options.id, message)
        self.step({"type": "receive", "from": sender, "message": message})

    # ANCHOR: ask
    async def ask(self, command: Json) -> Json:
        """Gives a client's command to the core, and waits for the result."""
        self.last_session += 1
        session = str(self.last_session)
        result = self.waiting[session] = asyncio.Future[Json]()
        self.step({"type": "request", "session": session, "request": session, "command": command})
        try:
            return await result
        finally:  # also if the client disconnects first, which cancels the wait
            self.waiting.pop(session, None)
            self.step({"type": "closed", "session": session})
    # ANCHOR_END: ask
