"""Who is in a chat room. Each connection gets a new number, even when the same person reconnects."""


# ANCHOR: Room
class Room:
    # ANCHOR: exercise-comes-back-init
    def __init__(self) -> None:
        self.members: dict[int, str] = {}

    def join(self, connection: int, name: str) -> None:
        self.members[connection] = name

    def closed(self, connection: int, name: str) -> None:
        """The server may notice this long after the connection was lost."""
        del self.members[connection]

    def listeners(self) -> list[int]:
        """The connections that receive each message."""
        return list(self.members)

    def people(self) -> list[str]:
        """The user list, in alphabetical order."""
        return sorted(set(self.members.values()))
    # ANCHOR_END: exercise-comes-back-init
# ANCHOR_END: Room
