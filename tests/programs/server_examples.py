"""The drills of docs/examples/servers, each with its safe setting and its controls."""

import json
import socket
import subprocess
import sys
from os import environ

import shop
from command_test import wait_until
from services import build
from shop import ALLOW, ROOT, check_of, run

EXAMPLES = ROOT / "docs/examples/servers"
# For each control, its settings and the faults under which it must lose keys.
CONTROLS = {
    "redis": [(["redis/environment/APPENDFSYNC=everysec"], {"power-loss"})],
    "postgresql": [(["postgresql/environment/SYNCHRONOUS_COMMIT=off"], {"power-loss"})],
    "etcd": [([f"etcd-{n}/environment/ETCD_UNSAFE_NO_FSYNC=true" for n in (1, 2, 3)], {"power-loss-of-all"})],
    "kafka": [
        (["writer/environment/ACKS=1"], {"leader-cut-off"}),
        (["topic/environment/FLUSH_MESSAGES=9223372036854775807"], {"power-loss-of-all"}),
    ],
}


def options_of(settings):
    return [f"--set=programs/{each}" for each in settings]


def prepare(session, name):
    build(session, EXAMPLES / name, *(["mvn -q -B package"] if name == "kafka" else []))


def example(session, name):
    prepare(session, name)
    run(session, "the safe setting passes", "drill.json", 0)
    for settings, faults in CONTROLS[name]:
        runs = run(session, f"{settings[0]} fails", ["drill.json", *options_of(settings)], 1)
        losing = {cell for cell, each in runs.items() if each["signature"] == "safety/every-acknowledged"}
        session.check(
            "it loses keys, but not without a fault",
            faults <= losing and "no-faults" not in losing,
            str(losing),
        )


def redis(session):
    example(session, "redis")
    search = ["explore", "drill.json", ALLOW, "--runs", 20, "--shrink-for", "0s", "--out", "found"]
    session.expect("a search finds the loss", [*search, *options_of(CONTROLS["redis"][0][0])], 1)
    session.expect(
        "it replays", ["replay", "found/safety-every-acknowledged/repro.json", ALLOW], 1, "bit for bit"
    )


def postgresql(session):
    example(session, "postgresql")


def etcd(session):
    example(session, "etcd")


def kafka(session):
    example(session, "kafka")


def fenced_postgresql(session):
    prepare(session, "postgresql")
    runs = run(session, "PostgreSQL keeps its commits", "fenced.json", 0)
    for fault in ["power-loss", "partition", "io-hang"]:
        moves = [(each["from"], each["to"]) for each in runs[fault]["application"]["takeovers"]]
        session.check(f"{fault} moves it", moves == [("a", "b")] and check_of(runs[fault], "every")["tested"])
    for bugs, checker in [
        (["no-fence"], "unfenced-takeover"),
        (["no-first-purge", "no-second-purge"], "stale-read"),
    ]:
        option = "--set=/behaviour=" + json.dumps({"bugs": bugs})
        runs = run(session, f"{bugs[0]} fails", ["fenced.json", option], 1)
        session.check(f"that is a {checker}", runs["power-loss"]["signature"] == f"safety/{checker}")


class RealRedis:
    """The example's server and writer on a real faulty disk. Their addresses are replaced with loopback."""

    def __init__(self, session, holder, appendfsync):
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.holder = holder
        self.session = session
        script = json.loads(session.run("check", "drill.json").stdout)["programs"]["redis"]["run"][-1]
        script = script.replace("0.0.0.0", f"127.0.0.1 --port {self.port}")
        folder = f"{session.folder}/real/disk/{self.port}"
        script = (
            f"export APPENDFSYNC={appendfsync}; mkdir -p {folder}; sync -f {folder}; cd {folder}; {script}"
        )
        self.command = ["nsenter", f"--target={holder.pid}", "--mount", "sh", "-c", script]

    def ask(self, *words):
        return self.session.command("redis-cli", "-h", "127.0.0.1", "-p", self.port, *words).stdout.split()

    def start(self):
        server = subprocess.Popen(self.command, stdout=subprocess.DEVNULL)
        wait_until(lambda: server.poll() is not None or self.ask("PING") == ["PONG"])
        return server

    def order(self, step):
        print(step, file=self.holder.stdin, flush=True)
        if self.holder.stdout.readline() != "done\n":
            raise RuntimeError(f"the disk did not complete '{step}'")

    def lost_in_power_loss(self, writes):
        source = (
            (EXAMPLES / "redis/writer.py").read_text().replace('"redis", 6379', f'"127.0.0.1", {self.port}')
        )
        if "6379" in source.replace(str(self.port), ""):
            raise RuntimeError("the writer's address was not replaced")
        acknowledged = set()
        server = self.start()
        with subprocess.Popen(
            [sys.executable, "-u", "-c", source], stdout=subprocess.PIPE, text=True
        ) as writer:
            while len(acknowledged) < writes and server.poll() is None:
                outcome, key = writer.stdout.readline().split()[:2]
                acknowledged |= {key} if outcome == "acknowledged" else set()
            server.kill()
            self.order("cut")
            writer.kill()
        server.wait()
        self.order("mount")
        server = self.start()
        stored = set(self.ask("KEYS", "*"))
        self.session.check(
            "Redis has written, and starts again", len(acknowledged) == writes and server.poll() is None
        )
        server.kill()
        server.wait()
        return len(acknowledged - stored)


def real_disk(session):
    prepare(session, "redis")
    (session.folder / "real").mkdir()
    command = [environ["DISK_HOLDER"], session.folder / "real"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        if (first := holder.stdout.readline()).startswith("unavailable"):
            session.skip("Redis on a real disk", first.strip())
            return
        for appendfsync, status in [("always", 0), ("everysec", 1)]:
            option = f"--set=programs/redis/environment/APPENDFSYNC={appendfsync}"
            run(session, f"the simulated outcome of {appendfsync}", ["drill.json", option], status)
            lost = [
                RealRedis(session, holder, appendfsync).lost_in_power_loss(writes) for writes in range(23, 28)
            ]
            session.check(f"the real disk agrees, and loses {lost} keys", any(lost) == bool(status))


if __name__ == "__main__":
    sys.exit(shop.main(redis, postgresql, etcd, kafka, fenced_postgresql, real_disk))
