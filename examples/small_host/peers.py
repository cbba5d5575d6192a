"""TCP connections to the other nodes. A node sends on the connections that it opens, and receives on those it accepts.

Each message is one line of JSON. Cores expect messages to be lost, so nothing here retries a message.
The first message on a connection is a hello, with the IDs of the logs that its sender knows. A node that still
waits for an ID closes the connection after the hello, so its peer reconnects and says what it has learned since.
"""

import asyncio
import json
import os
import socket
import sys
from collections.abc import Callable
from contextlib import closing, suppress

from .http_server import disconnected
from .log import Json, Log
from .options import Options

MAX_LINE_BYTES = 16 * 2**20
MAX_UNSENT_BYTES = 4 * 2**20
MAX_CONNECTIONS = 64
CONNECT_TIMEOUT_S = 2
RECONNECT_DELAY_S = 0.1
SILENCE_TIMEOUT_MS = 3000
IF_TOO_LARGE = "The sender must split its data into smaller messages. In Raft, use batch."


def close_when_silent(writer: asyncio.StreamWriter) -> None:
    """TCP doubles its delay between retransmissions, so after a partition, a new connection works much sooner."""
    if sys.platform == "linux":
        connection = writer.get_extra_info("socket")
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, SILENCE_TIMEOUT_MS)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)  # probe an idle connection every second
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 1)


def cause_of(error: OSError) -> str:
    if isinstance(error, socket.gaierror):
        return "Host not found"
    return os.strerror(error.errno) if error.errno else "Connection timed out"


def warn_unless_listening(name: str, listening: list[str]) -> None:
    with suppress(OSError):  # the name is unknown
        if "0.0.0.0" in listening or socket.gethostbyname(name) in listening:
            return
    print(f"Warning: --peers lists this node at {name}, but it listens on {listening[0]}. "
          "Set --peer-listen to an IP address that the other nodes can reach.")


class Peers:
    def __init__(self, options: Options, deliver: Callable[[int, Json], None]) -> None:
        self.options = options
        self.deliver = deliver
        self.others = [node for node in options.members if node != options.id]
        self.outgoing: dict[int, asyncio.StreamWriter] = {}
        self.incoming = 0

    async def start(self, log: Log) -> None:
        self.log = log
        if self.others:
            name, port = self.options.addresses[self.options.id]
            server = await asyncio.start_server(self.accept, self.options.peer_listen, port, limit=MAX_LINE_BYTES)
            warn_unless_listening(name, [listener.getsockname()[0] for listener in server.sockets])
        self.tasks = [asyncio.create_task(self.stay_connected(peer)) for peer in self.others]

    async def stay_connected(self, peer: int) -> None:
        name, port = self.options.addresses[peer]
        in_outage = False
        while True:
            try:
                # Look up the name each time, because a restarted container may have a new address.
                address = await asyncio.to_thread(socket.gethostbyname, name)
                reader, writer = await asyncio.wait_for(asyncio.open_connection(address, port), CONNECT_TIMEOUT_S)
            except OSError as error:
                if not in_outage:
                    print(f"Cannot reach node {peer} at {name}:{port}: {cause_of(error)}. Retrying.")
                in_outage = True
            else:
                if in_outage:
                    print(f"Connected to node {peer} at {name}:{port}")
                in_outage = False
                self.outgoing[peer] = writer
                self.log.stop_if_deleted()  # or a new log would save the ID of one that never returns
                self.send(peer, {"type": "hello", "log_ids": self.log.ids})
                with closing(writer), suppress(OSError):
                    close_when_silent(writer)
                    await disconnected(reader)
            await asyncio.sleep(RECONNECT_DELAY_S)

    # ANCHOR: send
    def send(self, peer: int, message: Json) -> None:
        writer = self.outgoing.get(peer)
        if writer is None or writer.is_closing():
            return
        # A peer that has stopped reading must neither block this node nor fill its memory.
        if writer.transport.get_write_buffer_size() > MAX_UNSENT_BYTES:
            return
        envelope = {"system": self.options.system, "from": self.options.id, "to": peer, "message": message}
        writer.write(json.dumps(envelope).encode() + b"\n")
    # ANCHOR_END: send

    async def accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.incoming += 1
        try:
            if self.incoming <= MAX_CONNECTIONS:
                close_when_silent(writer)
                if not self.admit(*self.unwrap(await reader.readuntil(b"\n"))):
                    await disconnected(reader)  # if this node closed the connection, the peer would only reconnect
                elif not self.log.waiting_notice():
                    await self.receive(reader)
        except asyncio.LimitOverrunError:
            sender = writer.get_extra_info("peername")[0]
            print(f"Dropped a message from {sender}, because it exceeds {MAX_LINE_BYTES >> 20} MiB. {IF_TOO_LARGE}")
        except (ValueError, RecursionError):
            sender = writer.get_extra_info("peername")[0]
            print(f"Closed a connection from {sender} that sent no valid message. Do all nodes have the same --peers?")
        except (OSError, asyncio.IncompleteReadError):
            pass  # the peer has stopped, perhaps in the middle of a message
        finally:
            self.incoming -= 1
            writer.close()

    def admit(self, sender: int, hello: Json) -> bool:
        match hello:
            case {"log_ids": list(ids)} if len(ids) == len(self.log.ids) and all(isinstance(id, str) for id in ids):
                return self.log.admit(sender, ids)
        raise ValueError("not a hello from a cluster of this size")

    # ANCHOR: receive
    async def receive(self, reader: asyncio.StreamReader) -> None:
        while True:
            # TCP delivers bytes, so one read may return half a message, or three messages.
            # readuntil() buffers them, up to MAX_LINE_BYTES, and returns one complete line.
            line = await reader.readuntil(b"\n")
            self.deliver(*self.unwrap(line))
    # ANCHOR_END: receive

    def unwrap(self, line: bytes) -> tuple[int, Json]:
        """Returns the sender and the message. This catches mixed-up ports; it does not authenticate anyone."""
        match json.loads(line):
            case {"system": self.options.system, "from": sender, "to": self.options.id, "message": dict(message)}:
                if sender in self.others:
                    return sender, message
        raise ValueError("not a message from a peer to this node")
