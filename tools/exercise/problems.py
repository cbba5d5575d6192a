"""The process that runs an exercise's Problem and given nodes for a graded answer, without any of the answer's code."""

import commands
from answers import Answer
from exercises import Exercise
from stages import CPP, ROOT

# In place of the reader's file, so that the process has a class only for the given nodes.
NO_NODES = {
    CPP: '#include "node_support.hpp"\nvoid lab::define(lab::Protocol&) {}\n',
    "python": "from node_support import run\nrun({})\n",
    "typescript": 'import { run } from "./node_support.ts";\nrun({});\n',
}


def process_for(exercise: Exercise) -> Answer | None:
    """None if the simulator itself has the checks. Without given files, the Problem is the starter's."""
    if exercise.system != "custom":
        return None
    folder = ROOT / ".lab" / "problems" / exercise.language / f"{exercise.name}-problem"
    no_nodes = {exercise.files[0]: NO_NODES[exercise.language]} if exercise.given else {}
    commands.write_files(exercise.starter() | no_nodes, folder)
    return Answer(exercise, folder)
