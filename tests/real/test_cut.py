"""A network that loses every packet between the nodes for a while, without a word to anybody.

That needs a network of the test's own (cut_inside.py runs in it), which root can make, and on most
machines everybody. Where nobody can, one link is tried whose other end goes deaf."""

import socket
import subprocess
import sys
import unittest

from clustertest import NODE
from realtest import RealTest, free_port

TRY = "ip link set lo up && iptables -A INPUT -p tcp --dport 1 -j DROP"


def own_network() -> list:
    """What runs a command in one; empty where that cannot be."""
    for flags in (["--net"], ["--map-root-user", "--net"]):
        command = ["unshare", *flags, "sh", "-c", TRY]
        if subprocess.run(command, capture_output=True, check=False).returncode == 0:
            return ["unshare", *flags]
    return []


class Cut(RealTest):
    def test_a_cut_that_nobody_tells_of(self):
        network = own_network()
        if not network:
            self.try_one_link()
            self.skipTest("needs network-namespace: with iptables in it; only the test of one link has run")
        inside = [sys.executable, "-B", "-m", "unittest", "cut_inside"]
        up = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        subprocess.run([*network, *up, *inside], check=True)

    def try_one_link(self):
        other = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(other.close)
        peers = f"1=127.0.0.1:{free_port()},2=127.0.0.1:{other.getsockname()[1]}"
        self.start(NODE, "--port", free_port(), "--peers", peers, "--data-dir", self.folder / "1")
        links = [other.accept()[0] for _ in range(2)]
        for link in links:
            self.addCleanup(link.close)
            go_deaf(link)
        again, _ = other.accept()
        again.close()


def go_deaf(link: socket.socket):
    """The kernel drops each packet that comes for it: none has so long to live."""
    IP_MINTTL = 21
    link.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)


if __name__ == "__main__":
    unittest.main()
