"""Runs a command and adopts its orphans, so that the caller's wait4() also counts their processor time.

An example is an interpreter whose simulator was killed. Descendants that outlive the command are not counted.
"""

import contextlib
import ctypes
import os
import signal
import subprocess
import sys

PR_SET_CHILD_SUBREAPER = 36


def run(words: list[str]) -> int:
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    signal.signal(signal.SIGINT, lambda *_: None)  # the command gets the signal too, and may need time to clean up
    try:
        command = subprocess.Popen(words)
    except OSError as error:
        print(f"cannot run {words[0]}: {error.strerror}")
        return 127
    pid = status = 0
    while pid != command.pid:
        pid, status = os.wait()
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    code = os.waitstatus_to_exitcode(status)
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(run(sys.argv[1:]))
