"""Checks what `run --hosts` refuses before it uses a node. Prints TAP.

A script that records its arguments and fails replaces ssh, so no host is contacted. The jobs
tests/kernel/jobs/hosts*.sh run the drills.
"""

import json
import os
import sys
from typing import Any

from command_test import ROOT, Session, main

DRILL = ROOT / "scenarios/linux/real-hosts.json"
EXAMPLE = ROOT / "docs/examples/hosts.json"
DESTROY = ["--world", "linux", "--destroy-data"]


def attempt(session: Session, edits: dict[str, dict[str, Any]], *arguments: object) -> tuple[str, list[str]]:
    """Runs with an edited example, and returns the one line of the refusal and the arguments of ssh."""
    hosts = json.loads(EXAMPLE.read_text().split("\n", 1)[1])["hosts"]
    hosts["client-host"]["address"] = "127.0.77.1"
    for name, keys in edits.items():
        hosts[name] = {key: value for key, value in (hosts.get(name, {}) | keys).items() if value is not None}
    (session.folder / "hosts.json").write_text(json.dumps({"hosts": {k: v for k, v in hosts.items() if v}}))
    log, ssh = session.folder / "ssh.log", session.folder / "ssh"
    log.write_text("")
    ssh.write_text(f"#!/bin/sh\nprintf '%s\\n' \"$@\" >>'{log}'\necho 'ssh: no route' >&2\nexit 255\n")
    ssh.chmod(0o755)
    environment = {**os.environ, "PATH": f"{session.folder}:{os.environ['PATH']}"}
    done = session.run("run", *arguments, "--hosts", "hosts.json", "--out", "out", env=environment)
    is_clean = done.returncode == 2 and done.stderr.count("\n") == 1 and not (session.folder / "out").exists()
    return done.stderr if is_clean else f"status {done.returncode}", log.read_text().splitlines()


def refused(session: Session, text: str, edits: dict[str, dict[str, Any]], *arguments: object) -> None:
    line, ssh = attempt(session, edits, *(arguments or (DRILL, *DESTROY)))
    session.check(f"refused without contact: {text}", text in line and not ssh, f"{line} {ssh}")


def mistakes_in_the_file(session: Session) -> None:
    for at in ("-oProxyCommand=x", "a; true", "$(true)", "root@-x"):
        refused(session, "/hosts/a/at: must be local, or an SSH destination", {"a": {"at": at}})
    refused(session, "/hosts/a/address: must be the host's IPv4", {"a": {"address": "node-a"}})
    refused(session, "a node needs its own", {"b": {"address": "192.0.2.1"}})
    refused(session, "/hosts/a/disks/d1", {"a": {"disks": {"d1": "/dev/nvme0n1"}}})
    refused(session, "must be a whole disk", {"a": {"disks": {"d1": "serial:S1,partition=1"}}})
    refused(session, 'add "disks"', {"b": {"disks": None}})
    refused(session, "power_on", {"a": {"power_on": None}})
    refused(session, "client-host is missing", {"client-host": {"at": None, "address": None}})
    refused(session, "must be local, because", {"client-host": {"at": "elsewhere"}})
    refused(session, "give an address of that host", {"client-host": {"address": "192.0.2.9"}})


def unsupported_drills(session: Session) -> None:
    refused(session, "format and reserve the disk nguid:d7f9", {}, DRILL, "--world", "linux")
    refused(session, "--hosts needs --world linux", {}, DRILL)
    refused(session, "needs a fenced broker", {}, "power-loss", *DESTROY)
    refused(session, "more than one broker", {}, "fenced/pairing", *DESTROY)
    refused(session, "other than ext4", {}, DRILL, *DESTROY,
            "--set", 'topology/disks/d1/mount={"type": "xfs"}')
    for text, fault in (
            ("the fault fence.forget", {"do": "fence.forget"}),
            ("with a key such as part", {"do": "disk.hang", "part": "journal"}),
            ("without the shared disk", {"do": "host.pause", "on": "client-host"}),
            ("needs the commands power_off", {"do": "host.power-loss", "on": "b"}),
            ("the crash point store.before-flush",
             {"do": "process.kill", "on": "broker-a", "when": {"crash_point": "store.before-flush"}})):
        plan = json.dumps([{"on": "a", "when": {"at": "0 s"}, **fault}])
        refused(session, text, {}, DRILL, *DESTROY, "--set", 'matrix/failure={"one": {}}',
                "--set", f"faults/plan={plan}")


def contact(session: Session) -> None:
    edits = {"a": {"disks": {"d1": "serial:$(true)"}}, "unused": {"at": "unused", "address": "192.0.2.7"}}
    line, ssh = attempt(session, edits, DRILL, *DESTROY)
    session.check("the message of ssh is passed on", "hosts.json: a: ssh: no route" in line, line)
    words = [word for word in ssh if not word.startswith("-")]
    session.check("ssh gets only its options, the destination and a fixed command",
                  words == ["root@node-a.example", "drydock serve host"], str(ssh))


if __name__ == "__main__":
    sys.exit(main(mistakes_in_the_file, unsupported_drills, contact))
