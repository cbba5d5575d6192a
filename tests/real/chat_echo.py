"""The cases of the Autobahn suite, which most WebSocket servers are tried with, on the route /echo. Run by
test_chat_clients.py; prints one line of JSON for each case: its number, and what the suite makes of the answers and of
the end."""

import asyncio
import json
import os
import sys

from kosoku import FailureError, run_fuzzingclient

AT_A_TIME = 4


async def main() -> None:
    try:
        results = await run_fuzzingclient(f"ws://{sys.argv[1]}/echo", concurrency=AT_A_TIME)
    except FailureError as failure:
        results = failure.results
    for case in results:
        print(json.dumps([case.case_id, case.behavior.value, case.behavior_close.value]))


if __name__ == "__main__":
    asyncio.run(main())
    sys.stdout.flush()
    os._exit(0)  # kosoku's native threads are still running, and can abort the interpreter while it shuts down
