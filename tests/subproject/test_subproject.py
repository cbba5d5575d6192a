"""A project outside the checkout builds and runs the C++ client that the queue's API page shows."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "small_host"))
from cluster import EXAMPLES, ROOT, Node, free_port

PAGE = (EXAMPLES / "01-queue/programs/README.md").read_text()
SEVERAL_CLIENTS = """
#include <iostream>
#include "examples/01-queue/core/client_wire.hpp"
#include "examples/01-queue/programs/http.hpp"
#include "examples/02-store/core/client_wire.hpp"
#include "examples/02-store/programs/http_client.hpp"
#include "examples/04-consensus/core/client_wire.hpp"
#include "examples/04-consensus/programs/http_client.hpp"
int main() {
  std::cout << queue::ClientApi().request(queue::ListQueues{}).path
            << raft::ClientApi().request(raft::OpenSession{}).path;
}
"""
BOTH_LINK_ORDERS = """
add_executable(queue_first several.cpp)
target_link_libraries(queue_first PRIVATE queue_http raft_http)
add_executable(raft_first several.cpp)
target_link_libraries(raft_first PRIVATE raft_http queue_http)
"""


def block(language):
    return re.search(rf"(?ms)^```{language}\n(.*?)^```", PAGE)[1]


def output_of(*command, cwd=ROOT):
    return subprocess.check_output(command, cwd=cwd, text=True)


class Subproject(unittest.TestCase):
    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.build = self.project / "build"
        (self.project / "app.cpp").write_text(block("cpp"))

    def configure(self, text):
        (self.project / "CMakeLists.txt").write_text(text)
        unity = ("-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_UNITY_BUILD_BATCH_SIZE=0")  # takes a third of the time
        output_of("cmake", "-Bbuild", "-GNinja", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *unity, cwd=self.project)

    def compile(self):
        subprocess.run(["cmake", "--build", self.build, "-j", str(os.cpu_count())], check=True)

    def commit_working_tree(self):
        """A clone of the checkout itself would lack its uncommitted changes."""
        repository = self.project / "repository"
        for name in output_of("git", "ls-files", "--cached", "--others", "--exclude-standard").splitlines():
            if (ROOT / name).is_file():
                (repository / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(ROOT / name, repository / name, follow_symlinks=False)
        git = ("git", "-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false")
        for command in ("init --initial-branch=main", "add --all", "commit --message=Course"):
            output_of(*git, *command.split(), cwd=repository)
        return repository.as_uri()

    def test_fetch_content_builds_the_example_and_several_clients_in_one_file(self):
        text = block("cmake").replace("/path/to/course", self.commit_working_tree())
        self.configure(text)
        self.compile()
        broker = Node(self, [sys.executable, "-B", EXAMPLES / "01-queue/queue.py"], free_port()).start()
        self.assertEqual(output_of(self.build / "app", f"127.0.0.1:{broker.port}"), "stored task 1\n")
        [task] = broker.ask("POST", "/queues/mail/leases", {"worker": "me"}).json["tasks"]
        self.assertEqual(task["payload"], {"to": "ann"})

        (self.project / "several.cpp").write_text(SEVERAL_CLIENTS)
        self.configure(text + BOTH_LINK_ORDERS)
        self.compile()
        for program in ("queue_first", "raft_first"):
            self.assertEqual(output_of(self.build / program), "/queues/sessions")

    def test_the_parent_gets_cpp23_but_no_warnings_tests_or_unused_targets(self):
        added = f'enable_testing()\nadd_subdirectory("{ROOT}" course)\n'
        self.configure(re.sub(r"(?:.*FetchContent.*\n)+", added, block("cmake")))
        entries = json.loads((self.build / "compile_commands.json").read_text())
        [command] = (entry["command"] for entry in entries if "/app.dir/" in entry["command"])
        self.assertRegex(command, r" -std=\w+\+\+(23|2b) ")
        self.assertNotIn(" -W", command)
        everything, linked = (output_of("ninja", "-t", "commands", name, cwd=self.build) for name in ("all", "app"))
        self.assertEqual(set(everything.splitlines()), set(linked.splitlines()))
        self.assertNotIn("-Werror", everything)
        self.assertIn("Total Tests: 0", output_of("ctest", "--show-only", cwd=self.build))
