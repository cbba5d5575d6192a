"""The cores in Python and TypeScript have the types that they say, and so have all stages of them: Python and
Node do not look at types; mypy and tsc do, as strict as they can be."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
QUEUE = ROOT / "examples/01-queue"
STORE = ROOT / "examples/02-store"
CHAT = ROOT / "examples/03-chat"
MYPY = ROOT / ".lab/tests/bin/mypy"
TSC = ROOT / "node_modules/.bin/tsc"
TYPES_OF_NODE = ROOT / "node_modules/@types"
AS_NODE_RUNS_IT = ("--target", "es2024", "--module", "nodenext", "--allowImportingTsExtensions")

sys.path[:0] = [str(ROOT / "tools/exercise"), str(ROOT / "tests")]
import commands  # noqa: E402
import editors  # noqa: E402
from chosen import is_chosen  # noqa: E402
from exercises import read_exercises  # noqa: E402


class Types(unittest.TestCase):
    def run_tool(self, tool, *arguments):
        """Gives what it says when it finds something, else nothing."""
        self.assertTrue(tool.exists(), f"{tool} is missing; ./lab test exercises installs it")
        done = subprocess.run([tool, *arguments], capture_output=True, text=True, check=False)
        return "" if done.returncode == 0 else done.stdout + done.stderr

    def mypy(self, file) -> str:
        return self.run_tool(MYPY, "--config-file=", "--strict", "--cache-dir", ROOT / ".lab/mypy-stages", file)

    def tsc(self, *files) -> str:
        types = ("--types", "node", "--typeRoots", TYPES_OF_NODE)
        return self.run_tool(TSC, "--ignoreConfig", "--strict", "--noEmit", *AS_NODE_RUNS_IT, *types, *files)

    def exercises(self, language):
        known = read_exercises(language).values()
        self.assertTrue(known)
        return [exercise for exercise in known if is_chosen(exercise.system)]

    def unpacked(self, language):
        """Every stage, and where each exercise begins, in a folder of its own, one at a time."""
        distinct = []
        for exercise in self.exercises(language):
            versions = [exercise.starter(), *(stage.files | exercise.support for stage in exercise.stages)]
            distinct += [files for files in versions if files not in distinct]
        for files in distinct:
            with tempfile.TemporaryDirectory(dir=ROOT / ".lab") as folder:
                for name, text in files.items():
                    (Path(folder) / name).write_text(text)
                yield Path(folder)

    def test_what_is_in_python_has_the_types_that_it_says(self):
        self.assertEqual(self.mypy(QUEUE / "queue.py"), "")
        for file in [STORE / "node.py", STORE / "client.py", CHAT / "server.py", CHAT / "client.py"]:
            self.assertEqual(self.mypy(file), "")
        for folder in self.unpacked("python"):
            self.assertEqual(self.mypy(folder), "")

    def test_what_is_in_typescript_has_the_types_that_it_says(self):
        files = [file for system in (QUEUE, STORE, CHAT) for file in system.glob("*.ts")]
        self.assertEqual(self.tsc(*files), "")
        for folder in self.unpacked("typescript"):
            self.assertEqual(self.tsc(*folder.glob("*.ts")), "")

    def test_an_editor_accepts_each_typescript_starter_with_nothing_installed(self):
        for exercise in self.exercises("typescript"):
            with tempfile.TemporaryDirectory() as folder:
                commands.write_files(exercise.starter(), Path(folder))
                editors.add_files(exercise, Path(folder))
                self.assertEqual(self.run_tool(TSC, "-p", folder), "", exercise.name)

    def test_the_live_pages_have_the_types_that_they_say(self):
        page = next(QUEUE.rglob("page/page.js")).parent
        options = {"allowJs": True, "checkJs": True, "strict": True, "noEmit": True, "types": []}
        options |= {"target": "es2024", "module": "esnext", "moduleResolution": "bundler"}
        # A page finds the parts beside itself, at page/.
        options |= {"rootDirs": [str(page), str(ROOT / "lib")]}
        files = [str(page / "page.js"), str(ROOT / "lib/page/samples.js")]
        with tempfile.TemporaryDirectory() as folder:
            project = Path(folder) / "tsconfig.json"
            project.write_text(json.dumps({"compilerOptions": options, "files": files}))
            self.assertEqual(self.run_tool(TSC, "-p", project), "")

    def test_what_has_another_type_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            python, typescript = Path(folder) / "wrong.py", Path(folder) / "wrong.ts"
            python.write_text("def lease() -> int:\n    return '1'\n")
            typescript.write_text("const lease: number = '1';\nexport { lease };\n")
            self.assertIn("Incompatible return value type", self.mypy(python))
            self.assertIn("is not assignable to type 'number'", self.tsc(typescript))


if __name__ == "__main__":
    unittest.main()
