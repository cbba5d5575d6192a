"""Bob's side of the chat. The socket makes its first connection by itself."""

from web_socket import WebSocket


# ANCHOR: Client
class Client:
    # ANCHOR: exercise-reconnect-init
    def __init__(self, socket: WebSocket) -> None:
        self.socket = socket
        self.last = 0
        self.backoff_ms = 300
        self.pending: list[tuple[str, str]] = []  # ID and text, oldest first

    def on_open(self) -> None:
        self.socket.send_join(self.last)

    def on_joined(self) -> None:
        """The server has accepted the join."""
        self.backoff_ms = 300
        self.send_oldest()

    def on_message(self, number: int) -> None:
        """The server has delivered the room's next message."""
        self.last = number

    def post(self, id: str, text: str) -> None:
        """Bob has typed a message, whether or not there is a connection. Its ID is unique."""
        self.pending.append((id, text))
        if len(self.pending) == 1:
            self.send_oldest()

    def on_said(self, id: str) -> None:
        """The server has acknowledged this message."""
        if self.pending and self.pending[0][0] == id:  # otherwise it is a repeated acknowledgment
            self.pending.pop(0)
            self.send_oldest()

    def send_oldest(self) -> None:
        """One at a time, so that no message overtakes an older one."""
        if self.pending:
            id, text = self.pending[0]
            self.socket.send_say(id, text)

    def on_close(self) -> None:
        """The connection was lost, or an attempt to connect failed."""
        self.socket.reconnect_in(self.socket.random(self.backoff_ms / 2, self.backoff_ms))
        self.backoff_ms = min(2 * self.backoff_ms, 5000)
    # ANCHOR_END: exercise-reconnect-init
# ANCHOR_END: Client
