"""Each linter reports a mistake in a new file of a small repository, and leaves exempt files alone."""

import contextlib
import importlib
import io
import os
import shutil
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path[:0] = [str(Path(__file__).resolve().parents[2] / name) for name in ("lint", "test", "tidy")]
clang_tidy, files, linters = map(importlib.import_module, ("clang_tidy", "files", "linters"))

OLD = {
    ".gitignore": "/build/\n/.lab/\n",
    "old.py": "import os\ndef untyped(x): return x\n",
    "old.js": "export function untyped(x) { debugger; return x; }\n",
    "lib/old.cpp": "int OldName = 0;\n",
    "CMakeLists.txt": """
        cmake_minimum_required(VERSION 4.4)
        project(small LANGUAGES CXX)
        set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
        file(GLOB sources lib/*.cpp)
        add_library(small ${sources})
    """,
}


class Lint(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.printed = self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=self.enterContext(tempfile.TemporaryDirectory())))
        for name in (".clang-tidy", "CMakePresets.json"):
            shutil.copy(linters.ROOT / name, name)
        self.write(OLD)
        self.enterContext(mock.patch.object(files, "older_files", lambda: set(OLD)))
        files.git("init")
        files.git("add", ".")
        files.git("-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-m", "old")

    def write(self, texts):
        for name, text in texts.items():
            Path(name).parent.mkdir(exist_ok=True)
            Path(name).write_text(text)

    def findings(self, check, texts, *more):
        self.write(texts)
        return "".join(check(files.new(), *more))

    def test_each_tool_reports_a_mistake(self):
        for check, name, text, expected in [
            (linters.ruff, "tests/test_a.py", "import os\n", "F401"),
            (linters.biome, "tests/a.test.mjs", "debugger;\n", "noDebugger"),
            (linters.shellcheck, "run", "#!/bin/sh\nrm $1\n", "SC2086"),
            (linters.mypy, "tool", "#!/usr/bin/env python3\ndef f(x): return x\n", "no-untyped-def"),
            (linters.tsc, "a.ts", "export const a: number = '1';\n", "TS2322"),
            (linters.tsc, "b.js", "export const f = (x) => x;\n", "TS7006"),
        ]:
            with self.subTest(name):
                self.assertIn(expected, self.findings(check, {name: text}))

    def test_imported_old_files_are_exempt_and_tests_need_no_types(self):
        texts = {
            "new.py": "import old\n\nold.untyped(1)\n",
            "new.js": "import { untyped } from './old.js';\nuntyped(1);\n",
            "tests/helper.py": "def f(x):\n    return x\n",
            "tests/helper.mjs": "export const f = (x) => x;\n",
        }
        for check in linters.CHECKS_OF_NEW_FILES:
            with self.subTest(check.__name__):
                self.assertEqual(self.findings(check, texts), "")

    def test_without_the_history_a_listed_file_stays_exempt_and_a_copy_is_new(self):
        shutil.copy("old.js", "copy.js")
        self.assertEqual(files.written_in(files.changed_since(files.RELEASE), "javascript"), [Path("copy.js")])

    def test_every_older_file_exists(self):
        listed = importlib.import_module("older_files").older_files()
        self.assertEqual([name for name in listed if not (linters.ROOT / name).is_file()], [])

    def test_clang_tidy_reaches_new_sources_tests_and_headers(self):
        texts = {
            "lib/new.cpp": '#include "new.hpp"\nint SourceName = 0;\n',
            "lib/new.hpp": "extern int HeaderName;\n",
            "lib/new_test.cpp": "int TestName = 0;\n",
            "lib/orphan.hpp": "",
        }
        found = self.findings(clang_tidy.check, texts, set(map(Path, texts)))
        for expected in ("'SourceName'", "'HeaderName'", "'TestName'", "orphan.hpp: no CMake target"):
            self.assertIn(expected, found)
        self.assertNotIn("OldName", found)

    def test_clang_tidy_reaches_an_old_source_when_it_changes_and_in_the_sweep(self):
        self.assertIn("'OldName'", self.findings(clang_tidy.check, {}, files.present()))
        self.write({"lib/old.cpp": "int OldName = 1;\n"})
        self.assertIn("'OldName'", self.findings(clang_tidy.check, {}, files.changed_since("HEAD")))

    def test_clang_tidy_skips_a_pass_in_any_clone_until_a_header_or_the_configuration_changes(self):
        def findings(texts):
            return self.findings(clang_tidy.check, texts, {Path("lib/new.cpp")})

        clean = {"lib/new.cpp": '#include "new.hpp"\n', "lib/new.hpp": "extern int name;\n"}
        self.assertEqual(findings(clean), "")
        clone = Path(self.enterContext(tempfile.TemporaryDirectory()), "clone")
        shutil.copytree(".", clone, ignore=shutil.ignore_patterns("build"))
        self.enterContext(contextlib.chdir(clone))
        self.assertEqual(findings({}), "")
        self.assertEqual(self.printed.getvalue().count("[1/1] lib/new.cpp"), 1)
        for _ in range(2):  # a failure is not remembered
            self.assertIn("'Name'", findings({"lib/new.hpp": "extern int Name;\n"}))
        stricter = Path(".clang-tidy").read_text().replace("VariableCase: lower_case", "VariableCase: UPPER_CASE")
        self.assertIn("'name'", findings(clean | {".clang-tidy": stricter}))
