"""Which toolchain ./lab chooses on systems other than Debian, and what it advises when there is none."""

import re
import shutil
import socket
import subprocess
import sys

from labtest import ROOT, free_port
from machine import Machine

CONDA = """echo "${0##*/} $*" >>"$CALLS"
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && ln -sf "$HOME/cmake" "$2/bin/cmake"
"""
# Records its call. The first build then ends the run.
CMAKE = """case $1 in
  --version) echo "cmake version ${CMAKE:-3.28.3}" ;;
  *) echo "cmake $* with $CXX" >>"$CALLS"; exit 1 ;;
esac"""
# Finds every header except $LACKS.
COMPILER = """grep '^"' | grep -vF "${LACKS:-nothing}" """


class OtherLinux(Machine):
    """No root, no apt, no Docker, and no compiler."""

    def setUp(self):
        super().setUp()
        self.root = self.root.rename(self.root.parent.parent / "course")
        self.stub("id", "echo 1000")
        self.stub("cmake", CMAKE)
        (self.bin / "cmake").rename(self.root.parent / "cmake")
        # The book's tools cannot be fetched in these tests.
        with (self.root / "tools/setup/tools.sh").open("a") as tools:
            tools.write('ensure_python_tools() { say "fetching the book"; exit 0; }\n')

    def install_compiler(self):
        for name, script in {"c++": COMPILER, "cmake": CMAKE, "ninja": "", "patch": "", "curl": ""}.items():
            self.stub(name, script)
        (self.bin / "python3").symlink_to(sys.executable)

    def called(self, program):
        return [line for line in self.calls.read_text().splitlines() if line.startswith(program + " ")]


class Probing(OtherLinux):
    def test_a_toolchain_that_is_good_enough_is_used(self):
        self.install_compiler()
        self.stub("micromamba", CONDA)
        self.lab("sim", "queue")
        presets = sorted(call.split()[2] for call in self.called("cmake"))
        self.assertEqual((presets, self.called("micromamba")), (["debug", "release"], []))

    def test_exactly_what_is_missing_or_too_old_is_named(self):
        self.install_compiler()
        for setting, name in [
            ({"LACKS": "<boost/url.hpp>"}, "libboost-dev (1.81 or newer)"),
            ({"LACKS": "<expected>"}, "g++ (12 or newer)"),
            ({"LACKS": "", "CMAKE": "3.22.1"}, "cmake (3.25 or newer)"),
        ]:
            self.environment.update(setting)
            self.assertRegex(self.lab("sim", "queue").stderr, rf"Debian names:\n +{re.escape(name)}\n +Do one")

    def test_the_probes_pass_with_the_compiler_that_built_the_course(self):
        script = ". tools/setup/packages.sh; have_apt() { false; }; LAB_ROOT=.; missing_rows build"
        self.assertEqual(subprocess.check_output(["bash", "-c", script], cwd=ROOT, text=True), "")

    def test_listing_the_exercises_needs_only_python(self):
        (self.bin / "python3").symlink_to(sys.executable)
        self.stub("micromamba", CONDA)
        (self.root / "tools/exercise").mkdir()
        (self.root / "tools/exercise/exercise").symlink_to(shutil.which("echo"))
        self.assertEqual(self.lab("exercise", "list").stdout, "list\n")
        self.assertEqual(self.called("micromamba"), [])


class Conda(OtherLinux):
    def test_each_of_the_three_programs_creates_the_toolchain_that_then_builds(self):
        for program in ("conda", "mamba", "micromamba"):
            shutil.rmtree(self.root / ".lab", ignore_errors=True)
            self.stub(program, CONDA)
            self.lab("sim", "queue")
            [call] = self.called(program)
            self.assertIn(f"create --yes --prefix {self.root}/.lab/toolchain ", call)
            self.assertIn(" --override-channels --channel conda-forge ", call)
            self.assertIn(" gxx=", call)
            self.assertNotIn("clang", call)
            self.assertTrue(self.called("cmake")[-1].endswith(f"with {self.root}/.lab/toolchain/bin/g++"))

    def test_it_is_found_where_its_installer_puts_it(self):
        self.stub("micromamba", CONDA)
        (self.root.parent / ".local/bin").mkdir(parents=True)
        (self.bin / "micromamba").rename(self.root.parent / ".local/bin/micromamba")
        self.lab("sim", "queue")
        self.assertEqual(len(self.called("micromamba")), 1)

    def test_it_is_created_once_and_gains_what_the_tests_need(self):
        self.stub("micromamba", CONDA)
        for command in (["sim", "queue"], ["up", "queue"], ["fmt"], ["test", "unit"]):
            self.lab(*command)
        create, install = self.called("micromamba")
        self.assertIn(" create ", create)
        self.assertRegex(install, " install .*clangxx=22")

    def test_the_book_brings_the_playgrounds_compiler(self):
        self.stub("micromamba", CONDA)
        self.lab("up")
        self.assertIn(" lld=22", self.called("micromamba")[0])

    def test_it_is_created_again_after_a_move_or_a_failure(self):
        self.stub("micromamba", CONDA + "exit 1")
        self.assertIn("could not be installed from conda-forge", self.lab("sim", "queue").stderr)
        self.stub("micromamba", CONDA)
        self.lab("sim", "queue")
        self.root = self.root.rename(self.root.with_name("moved"))
        self.lab("sim", "queue")
        self.assertEqual([call.split()[1] for call in self.called("micromamba")], ["create"] * 3)

    def test_no_means_that_nothing_is_installed(self):
        self.stub("micromamba", CONDA)
        status, shown = self.at_terminal("n\n", "up")
        self.assertEqual((status, shown.count("[Y/n]"), self.called("micromamba")), (1, 1, []))

    def test_a_release_that_is_too_old_for_apt_gets_it_too(self):
        self.be_debian(known=False)
        self.stub("id", "echo 0")
        self.stub("micromamba", CONDA)
        self.lab("sim", "queue")
        self.assertEqual((len(self.called("micromamba")), self.installs()), (1, []))

    def test_it_is_not_offered_for_what_it_cannot_supply(self):
        self.stub("micromamba", CONDA)
        said = self.lab("test", "browser").stderr
        self.assertIn("chromium", said)
        self.assertNotIn("conda-forge", said)
        self.assertEqual(self.called("micromamba"), [])


class Advice(OtherLinux):
    def test_the_book_is_served_and_every_route_is_named_once(self):
        said = self.lab("up").stderr
        for words in ("libboost-dev", "Install micromamba", "package manager", "Install Docker", "fetching the book"):
            self.assertEqual(said.count(words), 1, said)
        self.assertNotIn("releases", said)

    def test_down_does_not_claim_that_nothing_runs_while_the_book_is_served(self):
        with (self.root / "tools/setup/tools.sh").open("a") as tools:
            tools.write("ensure_python_tools() { :; }\nensure_npm() { :; }\nfetch_npm() { :; }\n")
        self.stub("mdbook", "echo serving; exec cat")
        command = [self.root / "lab", "up", "--port", f"book={free_port()}"]
        with subprocess.Popen(command, env=self.environment, text=True, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as book:
            self.assertEqual(book.stdout.readline(), "serving\n")
            done = self.lab("down")
            self.assertEqual(done.returncode, 1)
            self.assertIn(f"Only the book is running (pid {book.pid})", done.stderr)
        self.assertEqual(self.lab("down").returncode, 0)

    def test_an_old_release_gets_the_book_and_the_network_is_not_blamed(self):
        self.be_debian(known=False)
        self.stub("id", "echo 0")
        said = self.lab("up").stderr
        self.assertIn("fetching the book", said)
        self.assertNotRegex(said, "network|apt-get")

    def test_the_tarball_is_offered_where_there_is_one_that_runs(self):
        (self.root / "book.toml").write_text('[output.html]\ngit-repository-url = "https://example.org/course/"\n')
        for machine, offered in [("x86_64", True), ("aarch64", True), ("riscv64", False)]:
            self.stub("uname", f'case $1 in -m) echo {machine} ;; *) echo Linux ;; esac')
            self.assertEqual("https://example.org/course/releases" in self.lab("up").stderr, offered)

    def test_macos_is_sent_to_the_container(self):
        self.stub("uname", "echo Darwin")
        self.stub("micromamba", CONDA)
        said = self.lab("up").stderr
        self.assertRegex(said, r"use the container:\n +- Install Docker")
        self.assertEqual(self.called("micromamba"), [])

    def test_a_path_with_spaces_is_named_as_the_obstacle(self):
        self.root = self.root.rename(self.root.with_name("the course"))
        self.stub("micromamba", CONDA)
        self.assertIn("path without spaces", self.lab("sim", "queue").stderr)
        self.assertEqual(self.called("micromamba"), [])

    def test_the_proposed_port_for_the_book_is_free(self):
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        script = ". tools/setup/say.sh; . tools/setup/early.sh; refuse_used_port book "

        def advice(port):
            command = ["bash", "-c", script + str(port)]
            return subprocess.run(command, cwd=ROOT, text=True, capture_output=True, check=False)

        proposed = int(re.search(r"--port book=(\d+)", advice(taken).stderr)[1])
        self.enterContext(socket.create_server(("127.0.0.1", proposed)))
        other = int(re.search(r"--port book=(\d+)", advice(taken).stderr)[1])
        self.assertEqual(advice(other).returncode, 0)


class Jobs(Machine):
    def test_there_is_one_compiler_for_each_core_and_gigabyte(self):
        self.stub("nproc", "echo 16")
        self.stub("ninja", 'echo "$* $CMAKE_BUILD_PARALLEL_LEVEL" >>"$CALLS"')
        (self.root / "build/release").mkdir(parents=True)
        sed, cat = shutil.which("sed"), shutil.which("cat")
        for name in ("sed", "cat"):
            (self.bin / name).unlink()
        self.stub("sed", f'exec {sed} "${{@/#\\/proc\\/meminfo/$HOME/meminfo}}"')
        self.stub("cat", f'case $1 in /sys/fs/cgroup/*) echo "$LIMIT" ;; *) exec {cat} "$@" ;; esac')
        for available_kb, limit, jobs in [(64e6, "max", 16), (4.2e6, "max", 4), (3e5, "max", 1), (64e6, 2 << 30, 2)]:
            (self.bin.parent / "meminfo").write_text(f"MemTotal: 99000000 kB\nMemAvailable:  {int(available_kb)} kB\n")
            subprocess.run([self.root / "tools/setup/alone", "--build", "one"], check=True,
                           env=self.environment | {"LIMIT": str(limit)})
            self.assertEqual(self.calls.read_text().splitlines()[-1], f"-j {jobs} one {jobs}")
