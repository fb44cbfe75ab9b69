"""A real Kubernetes control plane on loopback: etcd, kube-apiserver and kube-controller-manager.

There is no kubelet and no scheduler. The programs come from conda-forge, and micromamba installs them
into the user's cache. DRYDOCK_KUBERNETES_BIN can name a directory that already has them.
"""

import contextlib
import fcntl
import functools
import http.client
import json
import os
import secrets
import shutil
import socket
import ssl
import subprocess
import sys
import time
from pathlib import Path

VERSION = "1.34"
LOOPBACK = "127.0.0.1"
START_LIMIT_S = 300
CONTROLLERS = ("node-lifecycle-controller,taint-eviction-controller,pod-garbage-collector-controller,"
               "statefulset-controller,persistentvolume-attach-detach-controller,"
               "persistentvolume-binder-controller")


def programs():
    """Returns the directory of the three servers and kubectl."""
    if given := os.environ.get("DRYDOCK_KUBERNETES_BIN"):
        return Path(given)
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    prefix = cache / "drydock" / f"kubernetes-{VERSION}"
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # Two tests may start at the same time.
        if not all((prefix / "bin" / name).exists() for name in ("etcd", "kube-apiserver", "kubectl")):
            if shutil.which("micromamba") is None:
                sys.exit("this test needs Kubernetes; install micromamba, or set DRYDOCK_KUBERNETES_BIN")
            subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", prefix,
                            "--override-channels", "--channel", "conda-forge", f"kubernetes-server={VERSION}",
                            f"kubernetes-client={VERSION}", "etcd"], check=True, stdout=sys.stderr)
    return prefix / "bin"


def free_ports(count):
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(socket.create_server((LOOPBACK, 0))) for _ in range(count)]
        return [server.getsockname()[1] for server in servers]


class RealCluster(contextlib.ExitStack):
    """Runs the control plane inside a `with` block. Its files go into `folder`."""

    def __init__(self, folder, controllers=CONTROLLERS):
        super().__init__()
        self._controllers = controllers
        self._folder = folder
        self._token = secrets.token_hex()
        self._certificate = folder / "certificates" / "apiserver.crt"
        self._port = 0
        self._processes = {}

    def start(self):
        client, peer, self._port = free_ports(3)
        etcd, peers = f"http://{LOOPBACK}:{client}", f"http://{LOOPBACK}:{peer}"
        self._run("etcd", "--data-dir=etcd", "--unsafe-no-fsync", f"--listen-client-urls={etcd}",
                  f"--advertise-client-urls={etcd}", f"--listen-peer-urls={peers}",
                  f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}")
        subprocess.run(["openssl", "genrsa", "-out", self._folder / "accounts.key", "2048"], check=True,
                       capture_output=True)
        (self._folder / "tokens.csv").write_text(f"{self._token},test,test,system:masters\n")
        self._run("kube-apiserver", f"--etcd-servers={etcd}", f"--bind-address={LOOPBACK}",
                  f"--advertise-address={LOOPBACK}", f"--secure-port={self._port}", "--cert-dir=certificates",
                  "--endpoint-reconciler-type=none", "--token-auth-file=tokens.csv", "--anonymous-auth=false",
                  "--service-account-key-file=accounts.key", "--service-account-issuer=test",
                  "--service-account-signing-key-file=accounts.key", "--service-cluster-ip-range=10.0.0.0/24",
                  "--disable-admission-plugins=ServiceAccount")
        self.wait_for("the API server", self._is_up)
        server = {"server": f"https://{LOOPBACK}:{self._port}",
                  "certificate-authority": str(self._certificate)}
        (self._folder / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": self._token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))
        self._run("kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0",
                  "--leader-elect=false", f"--controllers={self._controllers}",
                  "--flex-volume-plugin-dir=plugins")

    def call(self, method, path, body=None):
        """Returns the API server's answer, or None if the object does not exist."""
        content = "application/merge-patch+json" if method == "PATCH" else "application/json"
        connection = http.client.HTTPSConnection(LOOPBACK, self._port, context=self._trust, timeout=60)
        with contextlib.closing(connection):
            connection.request(method, path, None if body is None else json.dumps(body),
                               {"Authorization": f"Bearer {self._token}", "Content-Type": content})
            response = connection.getresponse()
            text = response.read().decode()
        if response.status == 404 and method == "GET":
            return None
        if response.status >= 300:
            raise OSError(f"{method} {path}: {response.status} {text}")
        return json.loads(text)

    def wait_for(self, what, condition, limit_s=START_LIMIT_S):
        """Polls the condition, and exits if a server has ended or the limit is reached."""
        end = time.monotonic() + limit_s
        while not condition():
            for name, process in self._processes.items():
                if process.poll() is not None:
                    sys.exit(f"{name} has ended:\n{(self._folder / f'{name}.log').read_text()[-3000:]}")
            if time.monotonic() > end:
                sys.exit(f"waited {limit_s} s for {what}")
            time.sleep(0.5)

    @functools.cached_property
    def _trust(self):
        return ssl.create_default_context(cafile=self._certificate)

    def _is_up(self):
        try:
            return all(self.call("GET", f"/api/v1/namespaces/{name}")
                       for name in ("default", "kube-node-lease"))
        except OSError:
            return False

    def _run(self, name, *arguments):
        with open(self._folder / f"{name}.log", "wb") as log:
            process = subprocess.Popen([programs() / name, *arguments], cwd=self._folder, stdout=log,
                                       stderr=log, stdin=subprocess.DEVNULL, env={})
        self._processes[name] = process
        self.callback(process.wait)
        self.callback(process.kill)
