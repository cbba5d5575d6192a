# ANCHOR: all
"""Stage 1: one node. It keeps each key's value, and acknowledges a write once that is on its disk."""

from store_support import Entry, Found, Json, Missing, Node, Record, Request, Version, Written, serve


class Store(Node):
    def __init__(self, config: Json) -> None:
        super().__init__(config)
        self.entries: dict[str, Entry] = {}  # on disk
        self.last_number = 0  # of a version

    # ANCHOR: exercise-albums-on_put
    def on_put(self, request: Request, value: bytes) -> None:
        self.save(request, value)

    def on_delete(self, request: Request) -> None:
        self.save(request, None)

    def on_get(self, request: Request) -> None:
        entry = self.entries.get(request.key)
        if entry is None:
            self.reply(request, Missing())
        elif entry.value is None:
            self.reply(request, Missing(entry.version))
        else:
            self.reply(request, Found(entry.value, entry.version))
    # ANCHOR_END: exercise-albums-on_put

    # ANCHOR: save
    def save(self, request: Request, value: bytes | None) -> None:
        """Writes an entry for the request's key, and replies once it is durable."""
        self.last_number += 1
        entry = Entry(request.key, Version(1, self.last_number), value)

        def on_durable() -> None:
            self.entries[entry.key] = entry
            self.reply(request, Written(entry.version))

        self.persist(entry, on_durable)
    # ANCHOR_END: save

    def on_start(self, log: list[Record]) -> None:
        for record in log:
            if isinstance(record, Entry):
                self.entries[record.key] = record
                self.last_number = max(self.last_number, record.version.number)


if __name__ == "__main__":
    serve(Store)
# ANCHOR_END: all
