"""Runs services that start other programs, with kills and power losses. Prints TAP.

python3 tests/linux_traced/runtimes.py DRIVER NAME SEEDS
python3 tests/linux_traced/runtimes.py DRIVER --rocketmq-home DIR

A service prints "ack KEY" when it has stored a key, and its verifier prints "has KEY" for each key.
The second form needs an unpacked distribution of RocketMQ, which Maven Central does not have.
"""

import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "guards"))
import tap

NOBODY = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
SECONDS = 15
LIST_FILE = "sed 's/^/has /' /keys | tr -d '\\0'"

PYTHON = """
import multiprocessing, subprocess, sys, time, uuid
def store(key):
    subprocess.run(f"(echo; echo {key}) | cat >>/keys && {sys.argv[1]}", shell=True, check=True)
    return key
while time.monotonic() < 60:
    with multiprocessing.Pool(2) as pool:
        for key in pool.map(store, [uuid.uuid4().hex for _ in range(2)]):
            print("ack", key)
    time.sleep(0.3)
"""

NODE_SERVER = """
const {execFile} = require('child_process');
require('http').createServer((request, answer) => {
  require('fs').appendFileSync('/keys', `\\n${request.url.slice(1)}\\n`);
  execFile(process.argv[1], error => answer.end(error ? 'failed' : 'ok'));
}).listen(8080);
"""
NODE_CLIENT = """
(async () => {
  for (let key = 0; performance.now() < 17000; ++key) {
    const answer = await fetch(`http://h:8080/${key}`, {signal: AbortSignal.timeout(500)})
      .then(response => response.text(), () => 'failed');
    if (answer === 'ok') console.log('ack', key);
    await new Promise(resolve => setTimeout(resolve, 200));
  }
  process.exit(0);
})();
"""


def bash(script):
    return ["/bin/bash", "-c", script]


def client_of(store):
    """Returns a client that runs the command `store` for one $key after another."""
    return bash(
        f'for ((key = 0; SECONDS < {SECONDS + 2}; ++key)); do timeout 1 {store} && echo "ack $key"; '
        "sleep 0.2; done"
    )


def pipeline(durable):
    sync = "sync /keys /" if durable else "true"
    return {
        "server": bash(
            "set -o pipefail; while :; do key=$(head -c 8 /dev/urandom | od -An -tx8 | tr -d ' '); "
            f'(echo; echo $key) | sort | tee -a /keys >/dev/null && {sync} && echo "ack $key"; '
            "sleep 0.2 & wait; done"
        ),
        "verifier": bash(LIST_FILE),
    }


def python(durable):
    return {
        "server": ["/usr/bin/python3", "-I", "-c", PYTHON, "sync" if durable else "true"],
        "verifier": bash(LIST_FILE),
    }


def node(durable):
    program = str(Path(shutil.which("node")).resolve())
    return {
        "server": [program, "-e", NODE_SERVER, "sync" if durable else "true"],
        "client": [program, "-e", NODE_CLIENT],
        "verifier": bash(LIST_FILE),
    }


def etcd(durable):
    urls = "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://h:2379"
    return {
        "server": bash(f"exec etcd --data-dir /data {urls} --unsafe-no-fsync={str(not durable).lower()}"),
        "client": client_of("etcdctl --endpoints h:2379 put $key value >/dev/null 2>&1"),
        "verifier": bash("etcdctl get --prefix --keys-only '' | sed 's/^/has /'"),
        "environment": ["ETCDCTL_API=3"],
    }


def redis(durable):
    options = (
        f"--protected-mode no --save '' --appendonly yes --appendfsync {'always' if durable else 'no'} "
        "--auto-aof-rewrite-percentage 20 --auto-aof-rewrite-min-size 100 --unixsocket /tmp/redis"
    )
    return {
        "server": bash(f"redis-server --daemonize yes --logfile /log {options}; tail -n 0 -F /log"),
        "client": client_of("redis-cli -h h set $key value 2>&1 | grep -qx OK"),
        "verifier": bash("redis-cli -s /tmp/redis keys '*' | sed 's/^/has /'"),
        "signs": ["Background AOF rewrite finished successfully"],
    }


def postgres(durable):
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    create = (
        "rm -rf /new; initdb -A trust /new && echo 'host all all all trust' >>/new/pg_hba.conf && "
        "echo 'create table keys(key int)' | postgres --single -D /new postgres && sync && mv /new /data"
    )
    return {
        "server": bash(
            f"test -d /data || {{ {create} && sync; }}; "
            f"exec postgres -D /data -h '*' -k /tmp -c synchronous_commit={'on' if durable else 'off'} "
            "-c wal_writer_delay=10s"
        ),
        "client": client_of('psql -qh h postgres -c "insert into keys values($key)" 2>/dev/null'),
        "verifier": ["psql", "-Ath", "/tmp", "postgres", "-c", "select 'has ' || key from keys"],
        "environment": [f"PATH={programs}:/usr/bin:/bin"],
        "signs": ["automatic recovery in progress"],
    }


SERVICES = {service.__name__: service for service in (pipeline, python, node, etcd, redis, postgres)}


def faults_of(seed):
    """Returns a kill and a later power loss, at times that the seed draws."""
    draw = random.Random(seed)
    return [
        {"do": "process.kill", "on": "server", "when": f"{draw.randint(5500, 6500)} ms", "for": "200 ms"},
        {"do": "host.power-loss", "on": "h", "when": f"{draw.randint(11000, 12000)} ms", "for": "200 ms"},
    ]


def replay(driver, service, seed, **user):
    given = {"environment": [], "real_paths": [], "seconds": SECONDS, "faults": faults_of(seed), "seed": seed}
    given |= service
    for role in {"server", "client", "verifier"} & set(given):
        given[role] = ["/usr/bin/env", *given[role]]
    output = subprocess.check_output([driver], input=json.dumps(given), text=True, cwd="/", **user)
    return json.loads(output)


def keys_in(result, word):
    """Returns the time of each key that follows the word."""
    return {text[4:]: at for at, _, text in result["log"] if text.startswith(word + " ")}


def acks_in(result):
    """A server still runs during the verifier, which need not see the keys of that time."""
    end = min((at for at, source, _ in result["log"] if source.startswith("verifier")), default=float("inf"))
    return {key: at for key, at in keys_in(result, "ack").items() if at < end}


def details_of(result):
    return "\n".join([result["message"], *(" ".join(map(str, line)) for line in result["log"][-60:])])


def check_service(report, driver, name, seeds):
    service = SERVICES[name](durable=True)
    fingerprints = []
    for seed in range(1, seeds + 1):
        result = replay(driver, service, seed, **NOBODY)
        fingerprints.append(result["fingerprint"])
        details = details_of(result)
        report.check(f"seed {seed} passes, with equal fingerprints", result["verdict"] == "PASS", details)
        acks = acks_in(result)
        kill, power = (int(fault["when"].split()[0]) for fault in faults_of(seed))
        phases = {(at > kill) + (at > power) for at in acks.values()}
        report.check("it works before, between and after the faults", phases == {0, 1, 2}, details)
        report.check("no acknowledged key is lost", acks.keys() <= keys_in(result, "has").keys(), details)
        for sign in service.get("signs", []):
            report.check(f"its log has '{sign}'", any(sign in line[2] for line in result["log"]), details)
    if seeds == 1:
        return
    report.check("the seeds differ", len(set(fingerprints)) == seeds)
    again = replay(driver, service, 1)["fingerprint"]
    report.check("another process and user get the same fingerprint", again == fingerprints[0])
    control = replay(driver, SERVICES[name](durable=False), 1)
    lost = acks_in(control).keys() - keys_in(control, "has").keys()
    report.check(
        "without syncs, the power loss loses acknowledged keys",
        control["verdict"] == "PASS" and bool(lost),
        details_of(control),
    )


def check_distribution(report, driver, home):
    """Starts a name server and a broker with their scripts, and sends a message with mqadmin."""
    admin = f"sh {home}/bin/mqadmin"
    service = {
        "server": bash(f"sh {home}/bin/mqnamesrv & sleep 2; sh {home}/bin/mqbroker & wait"),
        "verifier": bash(
            f"{admin} updateTopic -c DefaultCluster -t orders && sleep 1 && "
            f"{admin} sendMessage -t orders -p first-order && {admin} printMsg -t orders"
        ),
        "environment": [
            "NAMESRV_ADDR=h:9876",
            "JAVA_TOOL_OPTIONS=-Xbatch -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=4",
            "JAVA_OPT_EXT=-Xms256m -Xmx256m -Xmn64m",
        ],
        "real_paths": [str(home)],
        "faults": [],
        "seconds": 20,
    }
    result = replay(driver, service, 1, **NOBODY)
    details = details_of(result)
    report.check("the run passes, with equal fingerprints", result["verdict"] == "PASS", details)
    for sign in ("SEND_OK", "BODY: first-order"):
        report.check(f"mqadmin prints {sign}", any(sign in line[2] for line in result["log"]), details)


def main():
    report = tap.Report()
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)
        driver = shutil.copy(sys.argv[1], folder)
        if sys.argv[2] == "--rocketmq-home":
            check_distribution(report, driver, Path(sys.argv[3]).resolve())
        else:
            check_service(report, driver, sys.argv[2], int(sys.argv[3]))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
