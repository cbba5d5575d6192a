"""The documented commands that move data or work lose nothing when they are repeated or fail.

The test_*_operations.py modules run the same backup commands between real nodes."""

import shutil

import documented
from realtest import RealTest

DIRECTORIES = {"01-queue": ["data/queue-1-4100"], "02-store": ["n1", "n2"], "03-chat": ["data/chat-1-4303"],
               "04-consensus": ["n1"]}
NO_NODE = "node() { :; }\n"


class Procedures(RealTest):
    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def everything(self):
        files = [file for file in self.folder.rglob("*") if file.is_file()]
        return {str(file.relative_to(self.folder)): file.read_text() for file in files}

    def each_system(self):
        for system, directories in DIRECTORIES.items():
            self.setUp()
            backup, restore = documented.blocks(f"examples/{system}/README.md", "Backup and restore")[:2]
            yield system, directories, backup, NO_NODE + restore

    def test_the_newest_backup_is_restored_and_nothing_is_deleted(self):
        for system, directories, backup, restore in self.each_system():
            with self.subTest(system):
                texts = set()
                for number, script in enumerate([backup, backup, backup, restore, restore, restore]):
                    for directory in directories:
                        shutil.rmtree(self.folder / directory, ignore_errors=True)
                        self.write(f"{directory}/segment-{number}", f"{directory} {number}")
                        texts.add(f"{directory} {number}")
                    documented.succeed(script, self.folder)
                    for directory in directories:
                        files = [file.name for file in (self.folder / directory).iterdir()]
                        self.assertEqual(files, [f"segment-{min(number, 2)}"])
                self.assertEqual(set(self.everything().values()), texts)

    def test_without_its_source_a_procedure_fails_and_changes_nothing(self):
        for system, directories, backup, restore in self.each_system():
            with self.subTest(system):
                for directory in directories:
                    self.write(f"{directory}/segment", "live")
                before = self.everything()
                self.assertNotEqual(documented.run(restore, self.folder).returncode, 0)
                self.assertEqual(self.everything(), before)
                documented.succeed(backup, self.folder)
                for directory in directories:
                    shutil.rmtree(self.folder / directory)
                before = self.everything()
                self.assertNotEqual(documented.run(backup, self.folder).returncode, 0)
                self.assertEqual(self.everything(), before)

    def test_the_queue_starts_empty_and_keeps_the_old_data(self):
        script = documented.blocks("examples/01-queue/README.md", "Backup and restore")[2]
        self.write("data/store-1-4201/segment", "another server's")
        for text in ("first", "second"):
            self.write("data/queue-1-4100/segment", text)
            documented.succeed(script, self.folder)
            self.assertEqual([folder.name for folder in (self.folder / "data").iterdir()], ["store-1-4201"])
        self.assertEqual(sorted(self.everything().values()), ["another server's", "first", "second"])

    def test_an_upgrade_brings_answers_and_data_into_the_new_package(self):
        [script] = documented.blocks("docs/packaging.md", "Upgrade a package")
        self.write("old/lab", "script")
        self.write("old/my/retry/queue.py", "answer")
        self.write("old/.lab/data/queue/segment", "tasks")
        self.write("new/.lab/data/queue/segment", "a first try")
        for _ in range(2):
            documented.succeed("OLD=../old\n" + script, self.folder / "new")
            self.assertEqual([file.name for file in (self.folder / "new/my").iterdir()], ["retry"])
            self.assertEqual(self.everything()["new/.lab/data/queue/segment"], "tasks")
        self.assertIn("a first try", self.everything().values())
        self.assertIn("old/my/retry/queue.py", self.everything())
        self.assertNotEqual(documented.run("OLD=../typo\n" + script, self.folder / "new").returncode, 0)

    def test_copying_a_stage_again_keeps_the_readers_changes(self):
        text = (documented.ROOT / "examples/01-queue/stages/README.md").read_text()
        [script] = [line for line in text.splitlines() if "cp -r" in line]
        self.write("examples/01-queue/stages/4-log/queue.cpp", "shipped")
        documented.succeed(script, self.folder)
        self.assertEqual(self.everything()["my/4-log/queue.cpp"], "shipped")
        self.write("my/4-log/queue.cpp", "edited")
        documented.succeed(script, self.folder)
        self.assertEqual(sorted(self.everything().values()), ["edited", "shipped"])
