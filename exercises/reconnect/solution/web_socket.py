"""The checker's stand-in for a WebSocket and a timer. You do not need to change this file."""


class WebSocket:
    def __init__(self, permille: int) -> None:
        self.calls: list[dict[str, object]] = []
        self._permille = permille

    def send_join(self, after: int) -> None:
        """Joins the room, and asks for the messages after this number."""
        self._record("join", after)

    def send_say(self, id: str, text: str) -> None:
        """Like anything sent, it is lost if the connection is closed or closes too soon."""
        self._record("say", 0, id, text)

    def reconnect_in(self, ms: float) -> None:
        """Tries to connect after this delay, which ends in on_open() or on_close()."""
        self._record("reconnect", round(ms))

    def random(self, low: float, high: float) -> int:
        """A random number from `low` to `high`, inclusive."""
        return round(low + (high - low) * self._permille / 1000)

    def _record(self, name: str, number: int, id: str = "", text: str = "") -> None:
        self.calls.append({"name": name, "number": number, "id": id, "text": text})
