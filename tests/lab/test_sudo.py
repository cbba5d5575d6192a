"""The setup for an ordinary user with sudo, on a machine of stubs. tests/debian/run uses the real sudo."""

from machine import Machine

PROXY = "http://ann:secret@proxy.invalid:3128"
SUDO = """kept=(PATH="$PATH" CALLS="$CALLS")
while [ "${1#-}" != "$1" ]; do
  case $1 in
    -v) echo "password for ann"; exit 1 ;;
    --preserve-env=*) [ -z "$REFUSES" ] || exit 1; kept+=(http_proxy="$http_proxy") ;;
  esac
  shift
done
exec env -i "${kept[@]}" "$@"
"""
APT_GET = """case "$*" in
  *'install -y'*) echo "apt-get $* through [$http_proxy]" >>"$CALLS"; echo "cannot reach $http_proxy"; exit 1 ;;
  *NoLocking*) echo 'Need to get 5 MB of archives.' ;;
esac"""


class Sudo(Machine):
    def setUp(self):
        super().setUp()
        self.be_debian()
        for name, script in {"id": "echo 1000", "true": "", "sudo": SUDO, "apt-get": APT_GET}.items():
            self.stub(name, script)

    def test_the_question_has_a_size_and_no_password_is_asked_for(self):
        _, shown = self.at_terminal("y\n", "up")
        self.assertIn("(5 MB to download)", shown)
        self.assertNotIn("password", shown)

    def test_apt_gets_the_proxy_and_its_password_is_not_shown_or_logged(self):
        self.environment["http_proxy"] = PROXY
        shown = self.lab("up").stderr
        self.assertIn(f"[{PROXY}]", self.installs()[0])
        self.assertIn("cannot reach http://ann:***@proxy.invalid", shown)
        self.assertNotIn("secret", shown + "".join(log.read_text() for log in self.root.glob(".lab/log/*")))

    def test_a_sudo_that_refuses_to_keep_the_proxy_still_installs(self):
        self.environment.update(http_proxy=PROXY, REFUSES="1")
        self.assertIn("sudo does not pass on http_proxy", self.lab("up").stderr)
        self.assertIn("through []", self.installs()[0])
