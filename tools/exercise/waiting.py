"""Finds the lines that wait or schedule work outside the host, and says what an exercise offers instead."""

import re
from typing import NamedTuple

from exercises import Exercise
from stages import CPP

# The book's editor uses these patterns too, so they must also be valid in JavaScript.
WAITS = {
    "typescript": r"\b(async|await|new Promise|Atomics\.wait)\b|\.then\("
                  r"|(?<!this\.)\b(setTimeout|setInterval|setImmediate|queueMicrotask|nextTick)\(",
    "python": r"\b(async|await)\b|\b(asyncio|sched|multiprocessing)\.\w+\("
              r"|\b(sleep|Thread|Timer|\w+PoolExecutor|call_later|signal\.alarm)\(",
    CPP: r"\b(sleep_for|sleep_until|u?sleep|nanosleep|pthread_create)\(|\b(std::j?thread|std::async|co_await)\b",
}
STRINGS = r""""(\\.|[^"\\\n])*"|'(\\.|[^'\\\n])*'"""
NOT_CODE = {"python": rf'#.*|"""[\s\S]*?"""|{STRINGS}', "typescript": rf"//.*|/\*[\s\S]*?\*/|`[^`]*`|{STRINGS}",
            CPP: "//.*"}

RULE = "Your code must return without waiting, and runs only when the host calls it."
TIMER = "To act later, call set_timer() and continue in on_timeout()."
INSTEAD = {  # by harness
    "queue": "Store a deadline, and compare it with now() at the next request. A write ends in on_persisted().",
    "store": f"{TIMER} To wait for the disk, pass a callback to persist().",
    "chat": f"{TIMER} To wait for the disk, pass a callback to when_durable().",
    "consensus": f"{TIMER} Saving needs no wait: the host holds your messages until the save is durable.",
    "workloads": "To act later, call set_timer() and continue in on_timer(). A response arrives in on_message().",
    "reconnect": "To connect after a delay, call the socket's reconnect_in().",
    "presence": "Store the time of each heartbeat, and compare it with now_ms in online().",
}
IN_A_CPP_CORE = "Store a deadline, and compare it with now.mono in a later step. next_timeout() requests such a step."


class Rule(NamedTuple):
    pattern: str
    not_code: str  # comments and strings, in which `pattern` does not count
    advice: str

    def lines_in(self, text: str) -> list[tuple[int, str]]:
        code = re.sub(self.not_code, lambda match: "\n" * match[0].count("\n"), text).split("\n")
        return [(index + 1, line.strip()) for index, line in enumerate(text.split("\n"))
                if re.search(self.pattern, code[index])]


def rule_for(exercise: Exercise) -> Rule:
    instead = INSTEAD.get(exercise.harness, "Compute the result from the arguments, and return it.")
    if exercise.language == CPP and exercise.node and not exercise.step:  # only Raft's steps have set_timer() in C++
        instead = IN_A_CPP_CORE
    if exercise.language == "typescript":
        instead = re.sub(r"_(\w)", lambda match: match[1].upper(), instead)
    return Rule(WAITS[exercise.language], NOT_CODE[exercise.language], f"{RULE} {instead}")
