"""On Ubuntu, the versions that apt offers decide between its packages, conda and Docker. All three are stubs."""

import shutil

from test_container import ContainerMachine
from test_toolchain import CONDA

NOBLE = "g++=4:13.2.0-7ubuntu1 cmake=3.28.3-1build7 python3=3.12.3-0ubuntu2 libboost-dev=1.83.0.1ubuntu2"
JAMMY = "g++=4:11.2.0-1ubuntu1 cmake=3.22.1-1ubuntu1 python3=3.10.6-1~22.04 libboost-dev=1.74.0.3ubuntu7"
APT_GET = """echo "apt-get $*" >>"$CALLS"
case $1 in update) : >"$HOME/lists" ;; *) exit 1 ;; esac"""
APT_CACHE = """[ -e "$HOME/lists" ] || exit 0
for name in "${@:2}"; do
  case $name in libboost1.*) version='(none)' ;; *) version=1 ;; esac
  for one in $VERSIONS; do [ "${one%=*}" != "$name" ] || version=${one#*=}; done
  echo "$name:"
  echo "  Candidate: $version"
done
"""


class Ubuntu(ContainerMachine):
    """The reader has sudo, micromamba and Docker."""

    def setUp(self):
        super().setUp()
        self.root = self.root.rename(self.root.parent.parent / "course")
        self.lists = self.root.parent / "lists"
        self.lists.touch()
        for name in ("sed", "dpkg"):
            (self.bin / name).unlink()
        (self.bin / "dpkg").symlink_to(shutil.which("dpkg") or self.skipTest("needs dpkg: it compares the versions"))
        self.stub("sed", f'case "$*" in *os-release*) echo ubuntu ;; *) exec {shutil.which("sed")} "$@" ;; esac')
        self.stub("sudo", '[ "$1" = -n ] || exec "$@"')
        for name, script in {"apt-get": APT_GET, "apt-cache": APT_CACHE, "micromamba": CONDA}.items():
            self.stub(name, script)

    def route(self, versions, *flags):
        self.environment["VERSIONS"] = versions
        self.calls.write_text("")
        self.lab("sim", "queue", *flags)
        marks = {"update": "apt-get update", "apt": "apt-get install -y", "conda": "micromamba ", "docker": "exec -i"}
        return [name for name, mark in marks.items() if mark in self.calls.read_text()]

    def test_packages_that_are_new_enough_come_first(self):
        self.assertEqual(self.route(NOBLE), ["update", "apt"])
        self.assertRegex(self.lab("doctor").stdout, "on this machine +this is Ubuntu")

    def test_one_old_package_leads_to_conda_without_using_sudo(self):
        for old in ("g++=4:11.2.0", "cmake=3.22.1", "libboost-dev=1.74.0"):
            shutil.rmtree(self.root / ".lab", ignore_errors=True)
            self.assertEqual(self.route(f"{NOBLE} {old}"), ["conda"], old)

    def test_an_old_release_without_conda_uses_docker(self):
        (self.bin / "micromamba").unlink()
        self.environment["VERSIONS"] = JAMMY
        self.assertRegex(self.lab("doctor").stdout, r"through a container +this release has no package for .*g\+\+")
        self.assertEqual(self.route(JAMMY), ["docker"])

    def test_a_new_installation_reads_the_lists_before_it_decides(self):
        for versions, route in [(NOBLE, "apt"), (JAMMY, "conda")]:
            self.lists.unlink()
            self.assertEqual(self.route(versions), ["update", route])

    def test_a_folder_keeps_its_container(self):
        self.route(NOBLE, "--container")
        self.assertEqual(self.route(NOBLE), ["docker"])

    def test_a_folder_keeps_its_toolchain(self):
        self.route(JAMMY)
        self.assertEqual(self.route(NOBLE), [])

    def test_without_sudo_the_command_for_an_administrator_is_given_only_if_it_helps(self):
        for name in ("sudo", "micromamba", "docker"):
            (self.bin / name).unlink()
        for versions, helps in [(NOBLE, True), (JAMMY, False)]:
            self.environment["VERSIONS"] = versions
            self.assertEqual("apt-get install" in self.lab("sim", "queue").stderr, helps)
