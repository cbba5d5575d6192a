"""Runs a chat client that posts one message, and prints its attempts as JSON. Run by test_chat_retries.py.

    chat_scripted_server.py '[[LOG, LAST], ...]' CLIENT...

Each connection joins a room with the next log and last number. Only the final one gets an acknowledgment; the
others are closed as soon as the message arrives.
"""

import asyncio
import json
import sys

from websockets.asyncio.server import serve


async def main():
    joins, attempts = json.loads(sys.argv[1]), []

    async def handle(connection):
        log, last = joins[len(attempts)]
        async for text in connection:
            request = json.loads(text)
            if request["type"] == "join":
                await connection.send(
                    json.dumps({"type": "joined", "room": "alps", "log": log, "first": last + 1, "last": last})
                )
            elif request["type"] == "say":
                attempts.append(request)
                if len(attempts) < len(joins):
                    return
                stored = {"room": "alps", "id": request["id"], "number": last + 1}
                await connection.send(json.dumps({"type": "said", **stored}))
                await connection.send(json.dumps({"type": "message", "from": "Pat", "text": "Hi", "at": 0, **stored}))

    async with serve(handle, "127.0.0.1", 0, subprotocols=["chat.1"]) as server:
        flags = ("--name", "Pat", "--room", "alps", "--server", f"127.0.0.1:{server.sockets[0].getsockname()[1]}")
        client = await asyncio.create_subprocess_exec(
            *sys.argv[2:], *flags, stdin=asyncio.subprocess.PIPE, stdout=sys.stderr
        )
        await client.communicate(b"Hi\n")
    print(json.dumps(attempts))
    return client.returncode


if __name__ == "__main__":
    sys.exit(asyncio.run(main()))
