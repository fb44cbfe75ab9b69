"""The servers of `drydock serve` with clients that stall, and without free descriptors. Prints TAP. By hand:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/serve_pressure.py

Each server is started here, on a loopback address of its own.
"""

import contextlib
import os
import re
import resource
import socket
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from serve import ADDRESSES, DRYDOCK, LIMIT_S, drydock, memory_kb, tap, wait_until, write_conf

MIB = 1 << 20
UNFINISHED_MAX = 256 * MIB  # docs/reference/linux.md
STALLED_BYTES = 15 * MIB
STALLED_CLIENTS = 100 if os.environ.get("DRYDOCK_LONG") else 32
WARNING_EVERY_S = 10
UNKNOWN_REQUEST = 9999
NOT_SUPPORTED = 3  # RemotingSysResponseCode.REQUEST_CODE_NOT_SUPPORTED
PORTS = {"broker": 10911, "nameserver": 9876, "controller": 9878}


class Server:
    def __init__(self, kind, folder):
        self.kind = kind
        self.address = next(ADDRESSES)
        self.log = folder / "errors"
        arguments = []
        if kind == "broker":
            conf = write_conf(folder, folder / "store", mappedFileSizeCommitLog=16 * MIB)
            arguments = ["--conf", conf, "--metrics", f"{self.address}:5557"]
        if kind == "controller":
            conf = folder / "controller.conf"
            conf.write_text("controllerDLegerGroup=g\ncontrollerDLegerSelfId=n0\n"
                            f"controllerDLegerPeers=n0-{self.address}:{PORTS[kind]}\n")
            arguments = ["--conf", conf, "--store", folder / "store"]
        self.started = time.monotonic()
        with self.log.open("w") as errors:
            self.process = subprocess.Popen([DRYDOCK, "serve", kind, "--listen", self.address, *arguments],
                                            stdout=subprocess.PIPE, stderr=errors, text=True)

    def connect(self, port=None):
        return socket.create_connection((self.address, port or PORTS[self.kind]), timeout=LIMIT_S)

    def warnings(self, text):
        return [line for line in self.log.read_text().splitlines() if text in line]

    def warns_sparingly(self, text):
        return 1 <= len(self.warnings(text)) <= 1 + (time.monotonic() - self.started) // WARNING_EVERY_S


@contextlib.contextmanager
def serving(report, kind):
    with tempfile.TemporaryDirectory() as folder:
        server = Server(kind, Path(folder))
        try:
            if not any(line.startswith("serving ") for line in server.process.stdout):
                raise RuntimeError(server.log.read_text())
            yield server
            server.process.terminate()
            server.process.communicate(timeout=LIMIT_S)
            report.check(f"{kind}: it then stops cleanly", server.process.returncode == 0,
                         server.log.read_text())
        finally:
            server.process.kill()
            server.process.wait()


def request(body_bytes):
    header = struct.pack(">hBhiiii", UNKNOWN_REQUEST, 0, 479, 7, 0, 0, 0)
    lengths = struct.pack(">ii", 4 + len(header) + body_bytes, 1 << 24 | len(header))
    return lengths + header + bytes(body_bytes)


def is_answered(client):
    with client.makefile("rb") as stream:
        frame = stream.read(struct.unpack(">i", stream.read(4))[0])
    return struct.unpack_from(">h", frame, 4)[0] == NOT_SUPPORTED


def stall(server, stack):
    """Sends all but the last byte of a large request on each of many connections, in turns."""
    frame = memoryview(request(STALLED_BYTES))[:-1]
    clients = [stack.enter_context(server.connect()) for _ in range(STALLED_CLIENTS)]
    for at in range(0, len(frame), MIB):
        for client in clients:
            with contextlib.suppress(ConnectionError):
                client.sendall(frame[at:at + MIB])


def stalled_clients(report, kind):
    with contextlib.ExitStack() as stack, serving(report, kind) as server:
        idle = stack.enter_context(server.connect())
        before_kb = memory_kb(server.process)
        stall(server, stack)
        wait_until(lambda: server.warnings("unfinished requests hold"), "the warning")
        idle.sendall(request(0))
        report.check(f"{kind}: a connection without an unfinished request is still served", is_answered(idle))
        grown = (memory_kb(server.process) - before_kb) * 1024
        report.check(f"{kind}: {STALLED_CLIENTS} stalled requests of 15 MiB take at most 256 MiB and a tenth",
                     grown <= UNFINISHED_MAX * 1.1, f"{grown // MIB} MiB")
        report.check(f"{kind}: it warns that it closes connections, at most once in 10 s",
                     server.warns_sparingly("unfinished requests hold"), server.log.read_text())
        idle.sendall(request(STALLED_BYTES))
        report.check(f"{kind}: a complete request of 15 MiB is served meanwhile", is_answered(idle))
        if kind == "broker":
            done = drydock("send", "--to", f"{server.address}:{PORTS[kind]}", "--topic", "t", "--count", 100)
            report.check("broker: it stores messages meanwhile", "100 acked" in done.stdout, done.stdout)


def sleeps(process):
    """Returns true if the thread that accepts connections is waiting in the kernel."""
    return re.search(r"^State:\s+S", Path(f"/proc/{process.pid}/status").read_text(), re.MULTILINE)


def no_descriptors(report, kind, port):
    with serving(report, kind) as server:
        limits = resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE)
        most = len(list(Path(f"/proc/{server.process.pid}/fd").iterdir())) + 4
        resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (most, limits[1]))
        with contextlib.ExitStack() as stack:
            early = stack.enter_context(server.connect())
            early.sendall(request(0))
            answers = [is_answered(early)]
            for _ in range(20):
                stack.enter_context(server.connect(port))
            warning = f"cannot accept connections: all {most} file descriptors are in use"
            wait_until(lambda: server.warnings(warning), "the warning")
            wait_until(lambda: sleeps(server.process), "a pause between attempts to accept")
            early.sendall(request(0))
            answers.append(is_answered(early))
            late = server.connect()
        with late:
            late.sendall(request(0))
            answers.append(is_answered(late))
        report.check(f"{kind}, port {port}: without descriptors it serves its clients, and later new ones",
                     all(answers), str(answers))
        report.check(f"{kind}, port {port}: it warns at most once in 10 s",
                     server.warns_sparingly("file descriptors are in use"), server.log.read_text())


def main():
    report = tap.Report()
    for kind, port in PORTS.items():
        stalled_clients(report, kind)
        no_descriptors(report, kind, port)
    for port in (10912, 5557):  # Replication and metrics.
        no_descriptors(report, "broker", port)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
