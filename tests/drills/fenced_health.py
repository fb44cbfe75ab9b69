"""Checks what a run reports about the health checks of a fenced broker. Prints TAP."""

import json
import re
import sys
from typing import Any

from command_test import ROOT, Session, main

HEALTH = "topology/brokers/broker-a/fencing/health"


def drill(session: Session, *faults: dict[str, Any]) -> list[str]:
    text = (ROOT / "scenarios/fenced/health.json").read_text()
    scenario = json.loads(re.sub(r"(?m)^\s*//.*", "", text))
    del scenario["matrix"]
    scenario |= {"faults": {"plan": faults}, "expectations": [{"every_run": "rto.service <= 60 s"}]}
    (session.folder / "drill.json").write_text(json.dumps(scenario))
    return ["run", "drill.json", "--seed", "1"]


def partition(host: str, when: str) -> dict[str, Any]:
    return {"do": "net.partition", "on": host, "when": when}


def expect(session: Session, fact: str, arguments: list[str], status: int, *parts: str) -> None:
    done = session.run(*arguments)
    text = " ".join((done.stdout + done.stderr).split())
    session.check(fact, done.returncode == status and all(part in text for part in parts), text[-2000:])


def reports(session: Session) -> None:
    run = drill(session, partition("a", "0 s"))
    expect(session, "a handover is explained", run, 0, "gave the disk to its shadow")
    expect(session, "a restart on the isolated host is no recovery",
           [*run, "--set", "topology/disks/d1/target=spdk-25.09", "--out", "out"], 1,
           "rto.service", "'claim' was refused", "the fault itself")
    trace = session.run("replay", next(session.folder.glob("out/**/repro.json")), "--trace")
    session.check("the trace names the handover", "finding=cut-off" in trace.stdout, trace.stderr)
    local = [*run, "--set", "topology/name_servers/name-server/host=b"]
    expect(session, "a window needs a third host", local, 2, "needs a name server on a host other")
    expect(session, "auto says that it is off", [*local, "--set", f"{HEALTH}=auto"], 1, "checks are off")
    run = drill(session, partition("a", "0 s"), partition("b", "50 s"))
    expect(session, "one handover does not hide a missing one", run, 1, "rto.service", "could not take over")


def refusals(session: Session) -> None:
    run = drill(session, partition("a", "0 s"))
    for setting, text in [("target=spdk-24.01", "spdk-25.09 for SPDK up to"),
                          ('variations=["short-host-id", "either-host-id"]', "exclude each other"),
                          ('variations=["no-persistance"]', "did you mean")]:
        expect(session, f"{setting} is refused", [*run, "--set", f"topology/disks/d1/{setting}"], 2, text)


if __name__ == "__main__":
    sys.exit(main(reports, refusals))
