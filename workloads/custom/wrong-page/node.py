"""The club's web server. It fetches a member's page from the cache, over a pool of connections."""

from given import CACHE, Get, Page, Profile, Value
from node_support import UNAVAILABLE, Caller, Error, Node, run

TIMEOUT_MS = 300


class WebServer(Node):
    def on_start(self) -> None:
        self.opened = 0  # how many connections so far
        self.pool: list[int] = []  # the connections that no request is using
        self.waiting: dict[int, Caller] = {}  # the request that is using each of the others
        self.buffers: dict[int, list[str]] = {}  # each connection's input

    def on_request(self, caller: Caller, request: Profile) -> None:
        """A member wants to see their page."""
        connection = self.acquire()
        self.waiting[connection] = caller
        self.send(CACHE, Get(connection, request.member))
        self.set_timer(str(connection), TIMEOUT_MS)
        self.read(connection)

    def on_message(self, sender: str, message: Value) -> None:
        """The cache has sent a page."""
        # ANCHOR: exercise-wrong-page-on_message
        if message.connection not in self.buffers:  # it is closed
            return
        # ANCHOR_END: exercise-wrong-page-on_message
        self.buffers[message.connection].append(message.text)
        self.read(message.connection)

    # ANCHOR: exercise-wrong-page-on_timer
    def on_timer(self, name: str) -> None:
        """The cache is taking too long."""
        connection = int(name)
        self.reply(self.waiting[connection], Error(UNAVAILABLE))
        self.close(connection)  # its reply may still come

    def close(self, connection: int) -> None:
        del self.waiting[connection]
        del self.buffers[connection]
    # ANCHOR_END: exercise-wrong-page-on_timer

    def read(self, connection: int) -> None:
        if connection not in self.waiting or not self.buffers[connection]:
            return
        text = self.buffers[connection].pop(0)
        self.reply(self.waiting[connection], Page(text))
        self.cancel_timer(str(connection))
        self.release(connection)

    def acquire(self) -> int:
        if self.pool:
            return self.pool.pop()
        self.opened += 1
        self.buffers[self.opened] = []
        return self.opened

    def release(self, connection: int) -> None:
        del self.waiting[connection]
        self.pool.append(connection)


run({"web_server": WebServer})
