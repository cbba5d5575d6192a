"""A real Kubernetes control plane without nodes: it validates manifests and creates their pods, but runs none."""

import json
import secrets
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "real"))
from realtest import Program, wait_for

NAMESPACE = "club"


def run(*command) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command}: {done.stderr}")
    return done.stdout


class ControlPlane:
    def __init__(self, folder: Path, add_cleanup):
        def start(name, *flags):
            program = Program(shutil.which(name), *flags)
            add_cleanup(program.clean_up)
            return program

        self.folder = folder
        key, token = folder / "key.pem", secrets.token_hex()
        run("openssl", "genrsa", "-out", key, "2048")
        (folder / "tokens.csv").write_text(f"{token},test,test,system:masters\n")
        cluster = {"server": "https://127.0.0.1:6443", "certificate-authority": f"{folder}/apiserver.crt"}
        config = {
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}],
            "current-context": "test",
        }
        (folder / "config").write_text(json.dumps(config))
        etcd = "http://127.0.0.1:2379"
        start("etcd", f"--data-dir={folder}/etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}")
        start(
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/24",
            f"--cert-dir={folder}",
            f"--token-auth-file={folder}/tokens.csv",
            "--service-account-issuer=test",
            f"--service-account-key-file={key}",
            f"--service-account-signing-key-file={key}",
        ).wait_for_line("Serving securely")
        wait_for(self.is_ready, "kube-apiserver")
        start(
            "kube-controller-manager",
            f"--kubeconfig={folder}/config",
            "--secure-port=0",
            "--leader-elect=false",
            "--controllers=statefulset,deployment,replicaset,serviceaccount,disruption",
        )
        self.kubectl("create", "namespace", NAMESPACE)
        self.kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")

    def is_ready(self) -> bool:
        try:
            return self.kubectl("get", "--raw=/readyz") == "ok"
        except AssertionError:
            return False

    def kubectl(self, *arguments) -> str:
        return run("kubectl", f"--kubeconfig={self.folder}/config", f"--cache-dir={self.folder}/cache", *arguments)

    def get(self, *what) -> list:
        return json.loads(self.kubectl("get", *what, "--output=json"))["items"]
