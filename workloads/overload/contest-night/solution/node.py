"""The club's web server. It gets each thumbnail from the renderer, which can do ten a second."""

from dataclasses import dataclass

from node_support import UNAVAILABLE, Caller, Error, Node, run

RENDERER = "n2"
CLIENT_TIMEOUT_MS = 3000
ATTEMPT_TIMEOUT_MS = 800
MAX_ATTEMPTS = 3

# Since step 1: each request earns a token, and tokens pay for retries.
RETRY_COST = 10
MAX_TOKENS = 5 * RETRY_COST

# Since step 3: 600 ms of work, so that an admitted request is done before its first timeout.
MAX_PENDING = 6


@dataclass
class Thumbnail:  # a client's request; no two have the same photo
    photo: int


@dataclass
class ThumbnailOk:
    pass


@dataclass
class Render:  # to the renderer
    photo: int
    deadline: int | None  # on the renderer's wall clock


@dataclass
class Rendered:
    photo: int
    clock: int  # the renderer's wall clock when it sent this


@dataclass
class Skipped:  # the job could not have been finished by its deadline
    photo: int
    clock: int


@dataclass
class Pending:
    caller: Caller
    expires: int  # when the client gives up, by now()
    attempts: int = 0


class Web(Node):
    def on_start(self) -> None:
        self.pending: dict[int, Pending] = {}  # by photo

        # Since step 1: the retry budget.
        self.tokens = MAX_TOKENS

        # Since step 2: the renderer's clock is at least this far ahead of now().
        self.offset: int | None = None

    # ANCHOR: on_request
    def on_request(self, caller: Caller, request: Thumbnail) -> None:
        self.pending[request.photo] = Pending(caller, self.now() + CLIENT_TIMEOUT_MS)

        # Since step 3: shed what the renderer could not do soon.
        if len(self.pending) > MAX_PENDING:
            return self.finish(request.photo, Error(UNAVAILABLE))

        # Since step 1: the cap keeps a long calm from paying for a storm.
        self.tokens = min(self.tokens + 1, MAX_TOKENS)

        self.attempt(request.photo)
    # ANCHOR_END: on_request

    # ANCHOR: on_message
    def on_message(self, sender: str, message: Rendered | Skipped) -> None:
        if isinstance(message, Rendered) and message.photo in self.pending:
            self.finish(message.photo, ThumbnailOk())

        # Since step 2: a delayed message understates the offset, so the largest sample is the best.
        sample = message.clock - self.now()
        self.offset = sample if self.offset is None else max(self.offset, sample)
    # ANCHOR_END: on_message

    def on_timer(self, name: str) -> None:
        photo = int(name)
        pending = self.pending[photo]
        if self.now() >= pending.expires:
            return self.finish(photo, Error(UNAVAILABLE))
        if pending.attempts < MAX_ATTEMPTS and self.may_retry():
            return self.attempt(photo)
        self.set_timer(name, pending.expires - self.now())  # an earlier attempt may still succeed

    def may_retry(self) -> bool:
        # Step 1: decide whether the renderer can afford a retry.
        if self.tokens < RETRY_COST:
            return False
        self.tokens -= RETRY_COST

        return True

    # ANCHOR: attempt
    def attempt(self, photo: int) -> None:
        pending = self.pending[photo]
        job = Render(photo, deadline=None)

        # Step 2: give the job a deadline.
        job.deadline = None if self.offset is None else pending.expires + self.offset

        self.send(RENDERER, job)
        backoff_ms = self.random(100, 200) * 2**pending.attempts  # exponential, with jitter
        pending.attempts += 1
        self.set_timer(str(photo), min(ATTEMPT_TIMEOUT_MS + backoff_ms, pending.expires - self.now()))
    # ANCHOR_END: attempt

    def finish(self, photo: int, reply: ThumbnailOk | Error) -> None:
        self.reply(self.pending.pop(photo).caller, reply)
        self.cancel_timer(str(photo))

    def view(self) -> object:
        return {"pending": len(self.pending)}


run(Web)
