"""Programs that really crash, and the line of the reader's file that is named for each."""

import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import TestCase

import sample  # noqa: F401 (sets the import path)

# isort: split
import crashes
from stages import ROOT

PROGRAM = """#include <vector>
int* volatile nowhere = nullptr;
[[gnu::noinline]] int fail(char how) {
  std::vector<int> log(1);
  if (how == 't') return log.at(how);
  if (how == 'i') return log[how];
  if (how == 'n') *nowhere = 1;
  return 0;
}
int main(int, char** argv) noexcept { return fail(argv[1][0]) * 2; }
"""


class Places(TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(TemporaryDirectory())) / "with space" / "answer"
        self.folder.mkdir(parents=True)

    def test_cpp_names_the_line_of_a_throw_a_bad_index_and_a_null_pointer(self):
        source, program = self.folder / "node.cpp", str(self.folder / "sim")
        source.write_text(PROGRAM)
        subprocess.run(["g++", "-std=c++20", "-O2", "-g1", "-D_GLIBCXX_ASSERTIONS", source,
                        ROOT / "exercises/harness/crash_trace.cpp", "-o", program], check=True)
        for how, line in [("throw", 5), ("index", 6), ("null", 7)]:
            with self.subTest(how):
                at, caller = crashes.places(crashes.native_stack([program, how]), self.folder)
                self.assertEqual(at, f"  at my/answer/node.cpp:{line}: {PROGRAM.splitlines()[line - 1].strip()}")
                self.assertIn("called from my/answer/node.cpp:10", caller)
        self.assertEqual(crashes.places(crashes.native_stack([program, "fine"]), self.folder), [])

    def test_a_frame_has_its_line_in_the_formats_of_old_and_new_glibc(self):
        source, program = self.folder / "node.cpp", str(self.folder / "sim")
        source.write_text('int main() { __builtin_printf("%p", main); }\n')
        subprocess.run(["g++", "-g", "-no-pie", source, "-o", program], check=True)
        address = subprocess.check_output([program], text=True)
        for frame in (f"{program}[{address}]", f"{program}() [{address}]"):
            self.assertIn("node.cpp:1", crashes.source_lines(program, frame))

    def test_python_names_the_readers_line_and_not_the_librarys(self):
        source = self.folder / "node.py"
        source.write_bytes(b"\xef\xbb\xbfimport json\r\ndef step():\r\n    json.loads('{')\r\nstep()\r\n")
        stack = subprocess.run([sys.executable, source], capture_output=True, text=True, check=False).stderr
        self.assertEqual(crashes.places(stack, self.folder),
                         ["  at my/answer/node.py:3: json.loads('{')", "  called from my/answer/node.py:4: step()"])

    def test_a_stack_from_node_has_the_innermost_frame_first(self):
        source = self.folder / "node.ts"
        source.write_text("const step = () => log[0].term;\nstep();\n")
        stack = f"TypeError: no\n    at step ({source.as_uri()}:1:27)\n    at {source.as_uri()}:2:1\n"
        self.assertEqual(crashes.places(stack, self.folder),
                         ["  at my/answer/node.ts:1: const step = () => log[0].term;",
                          "  called from my/answer/node.ts:2: step();"])
