"""The broker's list of who is online in one room."""

TIMEOUT_MS = 5000


# ANCHOR: UserList
class UserList:
    # ANCHOR: exercise-presence-init
    def __init__(self) -> None:
        self.latest: dict[str, tuple[list[str], int]] = {}  # by server

    def on_heartbeat(self, server: str, people: list[str], now_ms: int) -> None:
        """`people` is everybody whom this server has in the room now."""
        self.latest[server] = (people, now_ms)

    def online(self, now_ms: int) -> list[str]:
        """In alphabetical order, without duplicates."""
        names: set[str] = set()
        for people, at_ms in self.latest.values():
            if now_ms - at_ms < TIMEOUT_MS:
                names.update(people)
        return sorted(names)
    # ANCHOR_END: exercise-presence-init
# ANCHOR_END: UserList
