"""The set-up on machines that lack something: one clear error with the mend, one question."""

import json
import os
import re
import shutil
import subprocess
import sys

from labtest import ROOT
from machine import CURRENT, Machine


class Missing(Machine):
    def test_without_apt_the_missing_programs_are_named(self):
        done = self.lab("up", "--native")
        self.assertEqual(done.returncode, 1)
        for words in ["cannot run here", "python3", "Debian"]:
            self.assertIn(words, done.stderr)

    def test_without_root_the_command_for_an_administrator_is_told(self):
        self.be_debian()
        self.stub("id", "echo 1000")
        done = self.lab("up", "--native")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"apt-get update && apt-get install .*python3-venv")
        self.assertEqual(self.calls.read_text(), "")

    def test_without_a_network_for_the_lists(self):
        self.be_debian(
            install="update", words="Temporary failure resolving", status=100, known=False
        )
        done = self.lab("up")
        self.assertEqual(done.returncode, 1)
        self.assertIn("Temporary failure resolving", done.stderr)
        self.assertIn("Check the network", done.stderr)

    def test_without_a_network_for_the_packages(self):
        self.be_debian(install="install -y", words="Unable to fetch some archives", status=100)
        done = self.lab("up")
        self.assertEqual(done.returncode, 1)
        self.assertIn("Unable to fetch some archives", done.stderr)
        self.assertIn("run the command again", done.stderr)

    def test_without_a_network_for_the_installer(self):
        shutil.copy(ROOT / "tools/setup/conda.sh", self.root / "tools/setup")
        (self.bin / "python3").symlink_to(sys.executable)
        self.environment.update(PIP_INDEX_URL="http://127.0.0.1:9/", PIP_RETRIES="0", PIP_NO_CACHE_DIR="1")
        done = self.lab("book", "build")
        self.assertEqual(done.returncode, 1)
        self.assertIn("the Python packages of the installer could not be fetched", done.stderr)

    def test_what_a_step_says_is_cut_between_characters(self):
        log = self.root / "log"
        for before in ["", "a", "ab"]:
            log.write_text(f"first\n{before}{'€' * 30}\n")
            script = f". '{self.root}/tools/setup/say.sh'; last_words '{log}'"
            shown = subprocess.run(["bash", "-c", script], capture_output=True, check=True).stdout
            self.assertRegex(shown.decode(), f"^{before}€{{18,20}}\n$")

    def test_a_step_shows_the_last_line_that_has_text_and_no_colors(self):
        log = self.root / "log"
        log.write_text("first\n\033[91mStep 3 of 9\n\033[0m")
        script = f". '{self.root}/tools/setup/say.sh'; last_words '{log}'"
        self.assertEqual(subprocess.check_output(["bash", "-c", script], text=True), "Step 3 of 9\n")

    def test_a_forwarder_binds_to_the_ipv4_address_of_a_container_that_has_two(self):
        self.stub("hostname", "echo fd00::2 172.17.0.2")
        self.stub("socat", 'echo "$1"')
        script = f""". '{self.root}/tools/setup/container_ports.sh'; bash -c "$forward" 127.0.0.1 4100"""
        shown = subprocess.check_output(["bash", "-c", script], text=True, env=self.environment)
        self.assertEqual(shown, "TCP-LISTEN:4100,bind=172.17.0.2,fork,reuseaddr\n")

    def test_help_and_doctor_install_nothing(self):
        self.be_debian()
        self.assertIn("./lab up", self.lab("--help").stdout)
        self.assertIn("Usage", self.lab("up", "--help").stdout)
        doctor = self.lab("doctor")
        self.assertEqual(doctor.returncode, 1)
        self.assertRegex(doctor.stdout, r"missing +cmake")
        self.assertEqual(self.calls.read_text(), "")

    def test_to_list_the_exercises_no_compiler_is_installed(self):
        self.be_debian(install="install -y", status=1)
        self.assertRegex(self.lab("exercise", "list").stderr, r"From conda-forge.*\n  python=3.15 .*\n(?!  )")

    def test_only_a_confined_grading_installs_libseccomp(self):
        self.be_debian()
        for command, wanted in [("sim queue", False), ("exercise check log", False), ("exercise grade . log", True),
                                ("exercise grade . log --unconfined", False), ("package", True)]:
            self.assertEqual("libseccomp" in self.at_terminal("n\n", *command.split())[1], wanted, command)

    def test_a_core_in_typescript_brings_the_node_that_runs_it(self):
        self.be_debian(install="install -y", words="that is far enough", status=1)
        mine = self.bin / "mine"
        (mine / "retry").mkdir(parents=True)
        (mine / "retry/queue.ts").write_text("")
        self.environment["LAB_MINE"] = str(mine)
        for arguments, wanted in [
            (["sim", "queue", "--core", "node examples/01-queue/queue.ts"], True),
            (["sim", "queue", "--core", "python3 examples/01-queue/queue.py"], False),
            (["replay", "queue", "--mine", "retry", "--seed", "0"], True),
            (["exercise", "check", "retry"], True),
            (["exercise", "check", str(mine / "retry")], True),
            (["exercise", "check", "log"], False),
        ]:
            self.assertEqual(" nodejs=26 " in self.lab(*arguments).stderr, wanted, arguments)

    def test_a_folder_of_another_user_is_rejected(self):
        (self.root / ".lab/run").mkdir(parents=True, mode=0o555)
        for name in ("log", "stamp"):
            (self.root / ".lab" / name).mkdir()
        # Root may write anywhere, unless it gives that up.
        as_user = [shutil.which("setpriv"), "--bounding-set=-dac_override"] if os.geteuid() == 0 else []
        for command in ("status", "down", "up"):
            done = subprocess.run([*as_user, self.root / "lab", command], env=self.environment, text=True,
                                  capture_output=True, check=False)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, r"cannot be written to: .*/\.lab/run\n")

    def test_a_companys_certificates_are_kept_for_the_images(self):
        (self.bin / "company.pem").write_text("the company's own\n")
        self.environment["SSL_CERT_FILE"] = str(self.bin / "company.pem")
        self.lab("book", "build")
        self.assertIn("the company's own\n", (self.root / ".lab/certificates.pem").read_text())

    def test_status_and_down_before_the_first_up_need_nothing(self):
        for command in ["status", "down"]:
            done = self.lab(command)
            self.assertEqual(done.returncode, 0)
            self.assertIn("Nothing is running", done.stderr)
        told = json.loads(self.lab("status", "--json").stdout)
        self.assertEqual((told["up"], told["processes"]), (False, []))

    def have_all_but_npms_packages(self):
        self.be_debian()
        self.stub("dpkg-query", 'shift 2; for name; do printf "ii |%s|99.1\\n" "$name"; done')
        for name in CURRENT:
            self.install(name)
        self.stub("npm", 'echo "npm $*" >>"$CALLS"')

    def test_to_check_the_book_its_tests_are_fetched_from_npm_too(self):
        self.have_all_but_npms_packages()
        for what, omits in [("check", False), ("build", True)]:
            self.calls.write_text("")
            self.lab("book", what)
            [call] = [line for line in self.calls.read_text().splitlines() if "npm install" in line]
            self.assertEqual("--omit=dev" in call, omits, what)

    def test_up_fetches_the_tests_packages_once_the_book_is_open(self):
        self.have_all_but_npms_packages()
        with open(self.root / "tools/setup/early.sh", "a") as script:
            script.write('serve_book_early() { echo book >>"$CALLS"; }\nhas_mermaid() { :; }\n')
        self.lab("up")
        self.assertRegex(self.calls.read_text(), r"npm install .* --omit=dev\nbook\nnpm install (?!.*--omit)")

    def test_a_failed_download_keeps_the_installed_packages(self):
        shutil.copytree(ROOT / "node_modules/sucrase", self.root / "node_modules/sucrase")
        for file in ("package.json", "package-lock.json"):
            shutil.copy(ROOT / file, self.root)
        script = ". tools/setup/tools.sh; npm_install --offline --cache=empty"
        done = subprocess.run(["bash", "-c", script], cwd=self.root, capture_output=True, text=True, check=False,
                              env={"LAB_ROOT": str(self.root), "PATH": os.environ["PATH"]})
        self.assertIn("ENOTCACHED", done.stderr)
        self.assertTrue((self.root / "node_modules/sucrase/package.json").exists())


class Asking(Machine):
    """What is installed is said and asked once at a terminal; the stubbed install ends the run."""

    def setUp(self):
        super().setUp()
        self.be_debian(install="install -y", words="that is far enough", status=1)

    def test_no_means_that_nothing_is_installed(self):
        status, shown = self.at_terminal("n\n", "up")
        self.assertEqual(status, 1)
        self.assertIn("gxx=16", shown)
        self.assertIn("compiles the systems", shown)
        self.assertEqual(shown.count("[Y/n]"), 1)
        self.assertIn("nothing was installed", shown)
        self.assertEqual(self.installs(), [])

    def test_apt_is_asked_for_its_versions_once(self):
        self.lab("up")
        self.assertIn("python3-venv", self.installs()[0])
        self.assertEqual((self.calls.parent / "apt-cache-calls").read_text(), "policy\n")

    def test_yes_goes_on(self):
        _, shown = self.at_terminal("y\n", "up")
        self.assertEqual(shown.count("[Y/n]"), 1)
        self.assertEqual(len(self.installs()), 1)

    def test_with_the_flag_nothing_is_asked(self):
        _, shown = self.at_terminal("", "up", "--yes")
        self.assertNotIn("[Y/n]", shown)
        self.assertEqual(len(self.installs()), 1)

    def test_without_a_terminal_nothing_is_asked(self):
        self.lab("up")
        self.assertEqual(len(self.installs()), 1)

    def test_up_installs_the_playgrounds_compiler_with_the_book_and_nothing_for_tests(self):
        asked = self.lab("up").stderr
        self.assertIn("clang-22", asked)
        for package in ["chromium", "rapidcheck"]:
            self.assertNotIn(package, asked)
        self.assertNotIn("clang-22", self.lab("up", "queue").stderr)

    def planned_for(self, *arguments) -> set[str]:
        return set(re.findall(r"^  (\S+) {2,}\S", self.lab("test", *arguments).stderr, re.MULTILINE))

    def test_every_way_to_choose_parts_installs_what_they_need(self):
        names = subprocess.check_output([ROOT / "tools/test/run", "--all", "--names"], text=True).split()
        self.assertEqual(self.planned_for("--all", "--resume"), self.planned_for(*names))
        required = subprocess.check_output([ROOT / "tools/test/run", "--required", "--names"], text=True).split()
        self.assertEqual(self.planned_for("--required"), self.planned_for(*required))
        self.assertLess(self.planned_for("--required"), self.planned_for("--all"))

    def test_changed_installs_only_what_it_needs_to_select_parts(self):
        planned = self.planned_for("--changed", "main")
        self.assertIn("rapidcheck=2023.4.13", planned)
        self.assertNotIn("chromium", planned)
        self.assertEqual(self.planned_for("--all", "--resume", "--within", "5"), planned)

    def test_a_list_of_the_parts_installs_nothing(self):
        self.install("python3")
        self.assertEqual(self.planned_for("--changed", "--list"), set())

    def test_the_quick_parts_need_no_linter_no_browser_and_no_webassembly(self):
        asked = self.lab("test").stderr
        self.assertIn("gtest=", asked)
        for package in ["clang", "shellcheck", "ruff", "chromium", "debootstrap"]:
            self.assertNotIn(package, asked)

    def test_only_the_bench_of_the_queue_installs_its_rivals(self):
        for part in ["net", "consensus"]:
            self.assertNotIn("redis-server", self.lab("bench", part).stderr)
        shown = self.lab("bench", "queue", "--rounds", "1").stderr
        for package in ["beanstalkd", "rabbitmq-server", "librabbitmq-dev"]:
            self.assertIn(package, self.installs()[-1])
        self.assertRegex(shown, r"(?s)From conda-forge.*redis-server=8")
        self.assertIn("systemctl disable --now beanstalkd rabbitmq-server", shown)

    def test_only_the_benchmarks_against_etcd_build_it(self):
        for command, builds in [("bench consensus", True), ("bench store", True), ("bench queue", False),
                                ("torture consensus --engine etcd", False), ("test --all", False)]:
            self.assertEqual("the source of etcd" in self.lab(*command.split()).stderr, builds, command)

    def test_every_service_that_debian_starts_is_announced(self):
        shown = self.lab("test", "engines", "real").stderr
        self.assertIn("systemctl disable --now etcd nginx\n", shown)

    def test_prometheus_is_installed_on_request_and_its_service_is_disabled(self):
        for program in ("update-rc.d", "invoke-rc.d"):
            self.stub(program, f'echo {program} "$@" >>"$CALLS"')
        self.lab("up")
        self.assertNotIn("prometheus", self.calls.read_text())
        self.be_debian()
        self.lab("prometheus")
        self.assertRegex(self.calls.read_text(), r"install -y .* prometheus\n.* prometheus disable\n.* prometheus stop")

    def test_the_book_is_installed_first(self):
        self.lab("up")
        self.assertIn("python3-venv", self.installs()[0])
        self.assertNotIn("clang", self.installs()[0])
