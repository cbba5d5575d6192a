"""Three servers share one photo disk. They elect a leader as Raft does, and only the leader writes."""

from dataclasses import dataclass

from given import Write, Written
from node_support import UNAVAILABLE, Caller, Error, Node, run

HEARTBEAT_MS = 100
MIN_TIMEOUT_MS = 300
MAX_TIMEOUT_MS = 600
TAKEOVER_MS = 1200  # until the previous leader has stopped, and its writes have reached the disk


@dataclass
class AskVote:
    term: int


@dataclass
class Vote:
    term: int


@dataclass
class Heartbeat:
    term: int


@dataclass
class Ack:
    term: int


# ANCHOR: exercise-writes-fail-AskPreVote
@dataclass
class AskPreVote:
    term: int


@dataclass
class PreVote:
    term: int


Message = AskVote | Vote | Heartbeat | Ack | AskPreVote | PreVote
# ANCHOR_END: exercise-writes-fail-AskPreVote


class Server(Node):
    def on_start(self) -> None:
        self.term = self.load("term", int, 0)
        self.voted_for = self.load("voted_for", str, "")
        self.state = "follower"
        self.is_writable = False
        # ANCHOR: exercise-writes-fail-on_start
        self._heartbeat_at = self.now()
        # ANCHOR_END: exercise-writes-fail-on_start
        self.reset_election_timer()

    def on_request(self, caller: Caller, request: Write) -> None:
        self.reply(caller, Written() if self.is_writable else Error(UNAVAILABLE))

    def on_timer(self, name: str) -> None:
        if name == "election":
            # ANCHOR: exercise-writes-fail-on_timer
            self.start_pre_vote()
            # ANCHOR_END: exercise-writes-fail-on_timer
        elif name == "heartbeat":
            self.send_heartbeats()
        elif name == "takeover":
            self.is_writable = True

    def on_message(self, sender: str, message: Message) -> None:
        if message.term > self.term:
            self.record(message.term, "")
            self.become("follower")
        is_current = message.term == self.term
        match message:
            case AskVote() if is_current and self.voted_for in ("", sender):
                self.record(self.term, sender)
                self.reset_election_timer()
                self.send(sender, Vote(self.term))
            case Vote() if is_current and self.state == "candidate":
                self.become("leader")  # with its own vote, it has two of three
                self.set_timer("takeover", TAKEOVER_MS)
                self.send_heartbeats()
            case Heartbeat():
                if is_current:
                    self.become("follower")
                    self.reset_election_timer()
                    # ANCHOR: exercise-writes-fail-on_message
                    self._heartbeat_at = self.now()
                    # ANCHOR_END: exercise-writes-fail-on_message
                self.send(sender, Ack(self.term))
            case Ack() if is_current and self.state == "leader":
                self.reset_election_timer()  # a leader that no follower answers gives up
            # ANCHOR: exercise-writes-fail-on_message_2
            case AskPreVote() if not self.has_leader():
                self.send(sender, PreVote(self.term))
            case PreVote() if is_current and self.state == "pre-candidate":
                self.start_election()
            # ANCHOR_END: exercise-writes-fail-on_message_2

    # ANCHOR: exercise-writes-fail-start_pre_vote
    # ANCHOR: start_pre_vote-to-has_leader
    def start_pre_vote(self) -> None:
        self.become("pre-candidate")
        self.reset_election_timer()
        self.broadcast(AskPreVote(self.term))

    def has_leader(self) -> bool:
        silence_ms = self.now() - self._heartbeat_at
        return self.state == "leader" or silence_ms < MIN_TIMEOUT_MS
    # ANCHOR_END: start_pre_vote-to-has_leader

    # ANCHOR_END: exercise-writes-fail-start_pre_vote
    def start_election(self) -> None:
        self.record(self.term + 1, self.id)
        self.become("candidate")
        self.reset_election_timer()
        self.broadcast(AskVote(self.term))

    def send_heartbeats(self) -> None:
        self.broadcast(Heartbeat(self.term))
        self.set_timer("heartbeat", HEARTBEAT_MS)

    def become(self, state: str) -> None:
        self.state = state
        self.is_writable = False
        self.cancel_timer("heartbeat")
        self.cancel_timer("takeover")

    def record(self, term: int, voted_for: str) -> None:
        self.term = term
        self.voted_for = voted_for
        self.save("term", term)
        self.save("voted_for", voted_for)

    def reset_election_timer(self) -> None:
        self.set_timer("election", self.random(MIN_TIMEOUT_MS, MAX_TIMEOUT_MS))

    def broadcast(self, message: Message) -> None:
        for peer in self.peers:
            self.send(peer, message)


run({"server": Server})
