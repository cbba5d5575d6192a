"""A replica of the album. It fetches the log's entries one by one, and makes a thumbnail of each photo."""

from given import LOG, Entry, Fetch, Show, Shown
from node_support import Caller, Node, run

POLL_MS = 200
THUMBNAIL_MS = 60
FLUSH_MS = 250  # a write for each photo would keep the disk too busy


class Replica(Node):
    def on_start(self) -> None:
        self.index = self.load("index", int, 0)
        self.photos = self.load("photos", list[int], list[int]())
        self.rendering: Entry | None = None
        self.set_timer("flush", FLUSH_MS)
        self.fetch()

    def on_request(self, caller: Caller, request: Show) -> None:
        self.reply(caller, Shown(self.photos))

    def on_message(self, sender: str, entry: Entry) -> None:
        if self.rendering or entry.index != self.index + 1:
            return  # a duplicate
        # ANCHOR: exercise-missing-photo-on_message
        # ANCHOR_END: exercise-missing-photo-on_message
        self.rendering = entry
        self.cancel_timer("poll")
        self.set_timer("thumbnail", THUMBNAIL_MS)

    def on_timer(self, name: str) -> None:
        if name == "poll":
            self.fetch()
        elif name == "thumbnail" and self.rendering:
            self.publish(self.rendering)
        elif name == "flush":
            self.flush()

    def fetch(self) -> None:
        self.send(LOG, Fetch(self.index + 1))
        self.set_timer("poll", POLL_MS)

    # ANCHOR: publish
    def publish(self, entry: Entry) -> None:
        # ANCHOR: exercise-missing-photo-publish
        self.index = entry.index
        # ANCHOR_END: exercise-missing-photo-publish
        self.photos.append(entry.photo)
        self.rendering = None
        self.fetch()
    # ANCHOR_END: publish

    def flush(self) -> None:
        self.save("index", self.index)
        self.save("photos", self.photos)
        self.set_timer("flush", FLUSH_MS)


run({"replica": Replica})
