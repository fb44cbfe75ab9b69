"""The Linux world with Apache RocketMQ: a failover, a JVM that cannot start, and the cleanup."""

import json
import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import DRYDOCK, main, wait_until

DISK = {"disk": {"profile": "local-nvme", "size": "8 GiB"}}
# The clients name their broker, so the run does not wait for a route poll.
CLIENT = {"host": "client-host", "topic": "t", "broker": "a"}
# The addresses and the path must be replaced. Small files make the log roll over.
CONF = """brokerIP1=127.0.0.77
namesrvAddr=127.0.0.77:1
storePathRootDir=/proc/no-such-directory
mappedFileSizeCommitLog=65536
waitTimeMillsInSendQueue=60000
osPageCacheBusyTimeOutMills=60000
"""
ACKED_BEFORE_FAULT = 200
KILL = [{"do": "process.kill", "on": "a", "when": {"at": "0 s"}}]


def start(session, faults, **master):
    """Starts one real run of a master and a slave, with its files below the session's folder."""
    drill = {
        "drill": "real", "seeds": "1",
        "topology": {"hosts": {"master-host": DISK, "slave-host": DISK, "client-host": {}},
                     "name_servers": {"names": {"host": "client-host"}},
                     "brokers": {"a": {"host": "master-host", "role": "master", **master},
                                 "b": {"host": "slave-host", "role": "slave"}}},
        "load": {"producers": {"p": {**CLIENT, "body": "1 KiB", "rate": "50/s"}}, "consumers": {"c": CLIENT}},
        "phases": {"prepare": "120 s",
                   "warm": {"at_most": "120 s",
                            "until": {"event": "send.acknowledged", "occurrence": ACKED_BEFORE_FAULT}},
                   "inject": "0 s",
                   "hold": {"at_most": "300 s", "until": {"event": "serving.started"}},
                   "heal": "0 s", "settle": "60 s", "judge": "60 s"},
        "faults": {"plan": faults},
    }
    (session.folder / "real.json").write_text(json.dumps(drill))
    (session.folder / "broker.conf").write_text(CONF)
    (session.folder / "tmp").mkdir()
    return subprocess.Popen([DRYDOCK, "confirm", "real.json", "--conf", "broker.conf", "--spread", "0s",
                             "--sim-seed", "1", "--out", "out"],
                            cwd=session.folder, env={**os.environ, "TMPDIR": str(session.folder / "tmp")},
                            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def jvms_of(session):
    """Returns the command lines of the processes that work in the run's directory."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cwd").readlink().is_relative_to(session.folder / "tmp"):
                found.append((process / "cmdline").read_text())
    return found


def nothing_left(session):
    return not jvms_of(session) and not any((session.folder / "tmp").iterdir())


def failover(session):
    if os.geteuid() != 0:
        session.skip("a failover", "needs root" if os.environ.get("CI") else "optional: needs root")
        return
    command = start(session, [
        {"do": "net.partition", "on": "a", "from": "b", "when": {"at": "0 s"}},
        {"do": "host.destroy", "on": "a", "when": {"event": "send.acknowledged", "occurrence": 50}},
        {"do": "operator.promote", "on": "b", "when": {"after": 1, "delay": "4 s"}}])
    output = command.communicate()[0]
    cell, = json.loads((session.folder / "out/confirm.json").read_text())["cells"]
    run, = cell["real"]
    session.check("the promoted slave is read back", run["answered"], output)
    session.check("it lacks the messages from the partition, and has the earlier ones",
                  0 < run["outcomes"].get("acked_loss", 0) < ACKED_BEFORE_FAULT, str(run))
    session.check("the Java client's bodies are intact", run["outcomes"].get("damaged") == 0, str(run))
    session.check("sends to the destroyed host time out", run["statuses"].get("timed-out", 0) > 0, str(run))
    session.check("a finished run leaves nothing", nothing_left(session))


def failed_start(session):
    command = start(session, KILL, jvm={"heap": "2 MiB"})
    output = " ".join(command.communicate()[0].split())
    session.check("a JVM that cannot start gives its reason",
                  command.returncode == 3 and "a (RocketMQ 5.3.3) did not start" in output
                  and "printed no error" not in output, output)
    session.check("a failed run leaves nothing", nothing_left(session))


def killed(session):
    command = start(session, KILL)
    started = wait_until(lambda: any("NamesrvStartup" in line for line in jvms_of(session)))
    command.kill()
    command.communicate()
    session.check("SIGKILL of drydock leaves nothing", started and wait_until(lambda: nothing_left(session)),
                  str(jvms_of(session)))


if __name__ == "__main__":
    sys.exit(main(failover, failed_start, killed))
