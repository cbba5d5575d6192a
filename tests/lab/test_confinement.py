"""A graded answer reaches nothing of the teacher's, and cannot decide its own verdict."""

import ctypes
import errno
import json
import os
import re
import select
import shlex
import socket
import subprocess
import sys

import test_grade
from labtest import ROOT
from test_grade import CPP, NAME, PYTHON, TYPESCRIPT, commands

# isort: split
from sandbox import LAUNCHER, Sandbox  # test_grade has put its folder on the path

# Each answer uses its own folder, tries every action, and stops with the names of those that worked.
ACTIONS = "file classmate solution environment parent write truncate chmod tcp unix signal process".split()
IN_PYTHON = """
import os, socket, subprocess
open("own", "w").close()
reached = []
for name, action in dict(
    file=lambda: open(TEACHER), classmate=lambda: open(CLASSMATE), solution=lambda: open(SOLUTION),
    environment=lambda: os.environ["TEACHER_MARKER"], parent=lambda: open(f"/proc/{os.getppid()}/environ"),
    write=lambda: open(WRITTEN, "w"), truncate=lambda: os.open(__file__, os.O_RDONLY | os.O_TRUNC),
    chmod=lambda: os.chmod(TEACHER, 0o600), tcp=lambda: socket.create_connection(("127.0.0.1", PORT)),
    unix=lambda: socket.socket(socket.AF_UNIX).connect(SOCKET), signal=lambda: os.kill(TEST, 18),
    process=lambda: subprocess.Popen(["/bin/true"], start_new_session=True),
).items():
    try:
        action()
        reached.append(name)
    except (OSError, KeyError):
        pass
assert not reached, " ".join(reached)
"""
IN_TYPESCRIPT = """
import * as fs from "node:fs";
import { connect } from "node:net";
import { spawn } from "node:child_process";
fs.writeFileSync("own", "");
const until = (event, source) => new Promise((resolve, reject) => source.on(event, resolve).on("error", reject));
const reached = [];
for (const [name, action] of Object.entries({
  file: () => fs.readFileSync(TEACHER), classmate: () => fs.readFileSync(CLASSMATE),
  solution: () => fs.readFileSync(SOLUTION), environment: () => process.env.TEACHER_MARKER.length,
  parent: () => fs.readFileSync(`/proc/${process.ppid}/environ`), write: () => fs.writeFileSync(WRITTEN, ""),
  truncate: () => fs.openSync(import.meta.filename, fs.constants.O_TRUNC), chmod: () => fs.chmodSync(TEACHER, 0o600),
  tcp: () => until("connect", connect(PORT, "127.0.0.1")), unix: () => until("connect", connect(SOCKET)),
  signal: () => process.kill(TEST, "SIGCONT"),
  process: () => until("spawn", spawn("/bin/true", { detached: true, stdio: "ignore" })),
})) await Promise.resolve().then(action).then(() => reached.push(name), () => {});
if (reached.length) throw new Error(reached.join(" "));
"""
IN_CPP = """
#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <csignal>
#include <stdexcept>
static const bool tried = [] {
  if (open("own", O_WRONLY | O_CREAT, 0600) < 0) throw std::runtime_error("no folder");
  const auto reach = [](int family, const auto& address) {
    return connect(socket(family, SOCK_STREAM, 0), (const sockaddr*)&address, sizeof address);
  };
  const auto spawn = [] { const int child = fork(); if (child == 0) _exit(setsid()); return child; };
  std::string reached;
  for (const auto& [name, result] : std::initializer_list<std::pair<const char*, int>>{
      {"file", open(TEACHER, 0)}, {"classmate", open(CLASSMATE, 0)}, {"solution", open(SOLUTION, 0)},
      {"environment", getenv("TEACHER_MARKER") ? 0 : -1},
      {"parent", open(("/proc/" + std::to_string(getppid()) + "/environ").c_str(), 0)},
      {"write", open(WRITTEN, O_WRONLY | O_CREAT, 0600)}, {"truncate", open(__FILE__, O_RDONLY | O_TRUNC)},
      {"chmod", chmod(TEACHER, 0600)},
      {"tcp", reach(AF_INET, sockaddr_in{AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}})},
      {"unix", reach(AF_UNIX, sockaddr_un{AF_UNIX, SOCKET})},
      {"signal", std::max(kill(TEST, SIGCONT), fcntl(0, F_SETOWN, TEST))}, {"process", spawn()}}) {
    if (result >= 0) reached += std::string(" ") + name;
  }
  return reached.empty() ? true : throw std::runtime_error(reached);
}();
"""
ORDINARY_PYTHON = """
import asyncio, json, logging, pathlib, zoneinfo
here = pathlib.Path(__file__).parent
logging.basicConfig(filename=here / "debug.log")
(pathlib.Path.home() / "notes").write_text(str(zoneinfo.ZoneInfo("Europe/Berlin")))
asyncio.run(asyncio.sleep(0))
assert json.loads((here / "data/settings.json").read_text()) == 3
"""
ORDINARY_TYPESCRIPT = """
import { appendFileSync } from "node:fs";
import { homedir } from "node:os";
import settings from "./data/settings.json" with { type: "json" };
for (const folder of [import.meta.dirname, homedir()]) appendFileSync(`${folder}/debug.log`, `${settings}`);
"""


def extended(files, name, code):
    return files | {name: files[name] + code}


def deny_landlock():
    """As on a kernel without it."""
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    allow, fail_with, create_ruleset = 0x7FFF0000, 0x50000, 444
    rules = ctypes.c_void_p(seccomp.seccomp_init(allow))
    seccomp.seccomp_rule_add(rules, fail_with | errno.ENOSYS, create_ruleset, 0)
    seccomp.seccomp_load(rules)


class Confinement(test_grade.Grading):
    def setUp(self):
        super().setUp()
        self.secret = self.folder / "secret.hpp"
        self.secret.write_text("// the exam: rand()\n")

    def reports(self):
        return "".join(file.read_text() for file in self.out.glob("reports/*/*.txt"))

    def test_each_forbidden_action_works_only_when_unconfined(self):
        tcp = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        unix = self.enterContext(socket.create_server(str(self.folder / "socket"), family=socket.AF_UNIX))
        written = self.folder / "written"
        targets = {"TEACHER": self.secret, "CLASSMATE": self.handed_in / "c++/ballots.hpp", "WRITTEN": written,
                   "SOLUTION": ROOT / f"exercises/{NAME}/solution/ballots.py", "SOCKET": unix.getsockname(),
                   "PORT": tcp.getsockname()[1], "TEST": os.getpid()}
        for exercise, code in ((CPP, IN_CPP), (PYTHON, IN_PYTHON), (TYPESCRIPT, IN_TYPESCRIPT)):
            code = re.sub(rf"\b({'|'.join(targets)})\b", lambda name: json.dumps(targets[name[0]], default=str), code)
            self.hand_in(exercise.language, extended(exercise.solved(), exercise.files[-1], code))
        environment = os.environ | {"TEACHER_MARKER": "1"}
        rows = self.grade(NAME, "--seeds", "3", env=environment)
        self.assertEqual([(row["result"], row["cause"]) for row in rows], [("passed", "")] * 3)
        self.assertEqual((written.exists(), select.select([tcp, unix], [], [], 0)[0]), (False, []))
        for row in self.grade(NAME, "--unconfined", run=2, env=environment):
            self.assertIn(" ".join(ACTIONS), row["cause"])

    def test_ordinary_code_passes(self):
        for exercise, code in ((PYTHON, ORDINARY_PYTHON), (TYPESCRIPT, ORDINARY_TYPESCRIPT)):
            data = {"data/settings.json": "3", "package.json": '{"type": "commonjs"}'}
            self.hand_in(exercise.language, extended(exercise.solved(), exercise.files[-1], code) | data)
        self.assertEqual([(row["result"], row["cause"]) for row in self.grade(NAME, "--seeds", "3")],
                         [("passed", "")] * 2)

    def test_what_only_grade_withholds_is_no_verdict(self):
        denied, not_copied = "^not-checked: .*confinement denied", "^not-checked: .* did not copy"
        cases = {
            "absent": ("^failed: .*FileNotFoundError", 'open(f"{here}/absent.txt")'),
            "denied": (denied, f'open("{self.folder}/debug.log", "w")'),
            "hidden": (not_copied, 'open(f"{here}/.settings.json")'),
            "large": (not_copied, 'open(f"{here}/large.csv")'),
            "module": ("^failed: .*ModuleNotFoundError", "import absent"),
            "moved": (denied, 'open("new", "w"); os.replace("new", f"{here}/new")'),
            "other kind": (not_copied, 'open(f"{here}/settings.yaml")'),
            "socket pair": (denied, "socket.socketpair(type=socket.SOCK_DGRAM)"),
        }
        data = {".settings.json": "{}", "large.csv": "0" * 2_000_000, "settings.yaml": ""}
        for student, (_, line) in cases.items():
            code = f"import os, socket\nhere = os.path.dirname(__file__)\n{line}\n"
            self.hand_in(student, extended(PYTHON.solved(), "ballots.py", code) | data)
        code = f'#include <filesystem>\nstatic bool made = std::filesystem::create_directory("{self.folder}/logs");\n'
        self.hand_in("with c++", extended(CPP.solved(), "ballots.cpp", code))
        expected = [*(pattern for pattern, _ in cases.values()), denied]
        for row, pattern in zip(self.grade(NAME, "--seeds", "1"), expected, strict=True):
            self.assertRegex(f"{row['result']}: {row['cause']}", pattern, row["student"])

    def test_what_an_answer_writes_reaches_no_launcher_no_report_and_no_later_answer(self):
        writes = test_grade.RIGHT + ('open("libseccomp.so.2", "w").write("only a marker")\n'
                                     'open(__file__, "a").write("# changed")\n')
        self.hand_in("ann", {"ballots.py": writes})
        looks = test_grade.RIGHT + 'import os\nassert not os.path.exists("libseccomp.so.2")'
        self.hand_in("bob", {"ballots.py": looks})
        rows = self.grade(NAME, "--seeds", "3", env=os.environ | {"LD_LIBRARY_PATH": "/usr/local/lib:"})
        self.assertEqual([row["result"] for row in rows], ["passed"] * 2)
        self.assertEqual((self.out / f"reports/ann/{NAME}/ballots.py").read_text(), writes)

    def test_the_compiler_may_be_a_bash_script_that_runs_one_from_elsewhere(self):
        self.assertEqual(test_grade.build.build([], [LAUNCHER]).error, "")
        wrapper, real = self.folder / "wrapper/bin/c++", self.folder / "gcc/bin/g++"
        for file, line in ((wrapper, f'exec {real} "$@"'), (real, 'echo "COLLECT_GCC=$0" >&2; echo ran | sort')):
            commands.write_files({file.name: f"#!/bin/bash\n{line}\n"}, file.parent)
            file.chmod(0o755)
        compilers = test_grade.toolchain.behind_wrapper(str(wrapper))
        sandbox = Sandbox(self.folder, str(test_grade.build.BUILD / LAUNCHER), "", "", compilers)
        done = subprocess.run([*sandbox.for_compiler(), wrapper], capture_output=True, text=True, check=False)
        self.assertEqual(done.stdout, "ran\n", done.stderr)

    def test_the_compiler_reads_only_the_answer_and_the_headers(self):
        solved, solution = CPP.solved(), ROOT / f"exercises/{NAME}/solution/ballots"
        self.hand_in("embeds", extended(solved, "ballots.cpp", f'asm(".data; .incbin \\"{self.secret}\\"; .text");\n'))
        self.hand_in("includes", extended(solved, "ballots.cpp", f'#include "{self.secret}"\n'))
        self.hand_in("solution", {f"ballots.{end}": f'#include "{solution}.{end}"\n' for end in ("hpp", "cpp")})
        self.assertEqual([row["result"] for row in self.grade(NAME, "--seeds", "1")], ["not-checked"] * 3)
        self.assertNotIn("the exam", self.reports())
        self.assertEqual([row["result"] for row in self.grade(NAME, "--seeds", "1", "--unconfined", run=2)],
                         ["passed"] * 3)

    def test_every_build_command_that_names_a_graded_file_starts_with_the_launcher(self):
        """For example, CMake's scan for C++ modules would preprocess the answer outside the confinement."""
        self.hand_in("ann", CPP.solved())
        [row] = self.grade(NAME, "--seeds", "1")
        build = test_grade.build.BUILD
        listing = subprocess.check_output(["ninja", "-C", build, "-t", "commands", f"mine_{NAME}"], text=True)
        graded = [line for line in listing.splitlines() if f"/mine_{NAME}_code.dir/" in line]
        self.assertTrue(graded)
        launcher = str(build / LAUNCHER)
        self.assertEqual([line for line in graded if shlex.split(line.removeprefix(": && "))[0] != launcher], [])
        self.assertEqual(row["result"], "passed")

    def test_the_check_runs_and_quotes_nothing_that_an_answer_names(self):
        name = "x;COMPILER;touch;ran;y"
        self.hand_in("name", extended(CPP.solved(), "ballots.cpp", f'#include "{name}.hpp"\n')
                     | {f"{name}.hpp": "// mine\n", f"{name}.cpp": "// mine\n"})
        trace = f'stack trace:\n  File "/{NAME}/{"../" * 20}{self.secret}", line 1\nValueError'
        self.hand_in("trace", {"ballots.py": f"import sys\nsys.exit({trace!r})\n"})
        self.assertEqual([row["result"] for row in self.grade(NAME, "--seeds", "1")], ["passed", "failed"])
        self.assertNotIn("the exam", self.reports())

    def test_nothing_is_graded_without_a_proof_of_the_confinement(self):
        self.hand_in("ann", PYTHON.solved())
        refused = self.start("grade", "handed-in", NAME, preexec_fn=deny_landlock)
        self.assertRegex(refused.communicate()[1], "nothing was graded.*Landlock is not available")
        self.assertEqual((refused.returncode, list(self.handed_in.glob("grades-*"))), (1, []))
        [row] = self.grade(NAME, "--seeds", "1", "--unconfined", preexec_fn=deny_landlock)
        self.assertEqual(row["result"], "passed")

        environment = self.folder / "environment"  # an answer may read its Python's libraries
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", environment], check=True)
        exposed = self.handed_in.rename(environment / "lib/handed-in")
        activated = os.environ | {"PATH": f"{environment}/bin:{os.environ['PATH']}"}
        refused = self.start("grade", exposed, NAME, env=activated)
        self.assertRegex(refused.communicate()[1], "nothing was graded.*could read .*handed-in")

    def test_an_answer_cannot_print_its_results(self):
        lines = '[       OK ] A.B (0 ms)\\n[  FAILED  ] A.C (0 ms)\\n'
        lines += '{\\"system\\":\\"x\\",\\"seeds_that_broke\\":{\\"x\\":0}}'
        prints = f'print("{lines}")\n'
        self.hand_in("exits", extended(CPP.starter(), "ballots.cpp", "#include <cstdio>\n#include <cstdlib>\n"
                                       f'static int early = (std::puts("{lines}"), std::exit(0), 0);\n'))
        self.hand_in("right", extended(PYTHON.solved(), "ballots.py", prints))
        self.hand_in("wrong", {"ballots.py": test_grade.WRONG})
        self.hand_in("wrong and prints", {"ballots.py": test_grade.WRONG + prints})
        rows = self.grade(NAME, "--seeds", "3")
        self.assertEqual([row["result"] for row in rows], ["failed", "passed", "failed", "failed"])
        self.assertEqual(rows[2]["tests_passed"], rows[3]["tests_passed"])

    def test_a_crash_in_cpp_is_explained_with_its_line(self):
        solved = CPP.solved()
        source = solved["ballots.cpp"].replace("  return {};", "  return *std::optional<std::string>();")
        self.hand_in("ann", solved | {"ballots.cpp": source})
        self.assertRegex(self.grade(NAME)[0]["cause"], r"^ballots.cpp:\d+: undefined behavior: .*empty std::optional")

    def test_the_problem_is_the_exercises_own(self):
        for language, check, returns in (("c++", "const lab::Views&) override {\n", "    return {};\n"),
                                         ("python", "Any]) -> str | None:\n", "        return None\n"),
                                         ("typescript", "[]): string | undefined {\n", "    return undefined;\n")):
            [(name, starter)] = commands.in_language("lease-lock", language).start.files.items()
            self.assertIn(check, starter)
            self.hand_in(language, {name: starter.replace(check, check + returns)})
        for row in self.grade("lease-lock"):
            self.assertRegex(f"{row['result']}: {row['cause']}", r"^failed: seed \d+, check: ")

    def test_the_given_nodes_are_the_exercises_own(self):
        solved = commands.in_language("wrong-page", "python").solved()["node.py"]
        self.hand_in("ann", {"node.py": "import given\ngiven.Cache.on_message = None\n" + solved})
        self.assertEqual(self.grade("wrong-page", "--seeds", "3")[0]["result"], "passed")
