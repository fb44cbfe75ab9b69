"""Runs the main job with its whole catalogue."""

import json
import os
import re
import shlex
import subprocess

from command_test import ROOT, Session

# The test setup of the gate selects the basic faults.
os.environ.pop("DRYDOCK_FAULTS", None)

CONTROLLED = ("brokerName=a", "enableControllerMode=true", "controllerAddr=c1:9878;c2:9878;c3:9878",
              "allAckInSyncStateSet=true")
DLEDGER = ("brokerName=a", "enableDLegerCommitLog=true", "dLegerGroup=a", "dLegerSelfId=n0",
           "dLegerPeers=n0-a:40911;n1-b:40911;n2-c:40911")


def catalogue() -> dict:
    """Returns the entries of each tier."""
    return json.loads(re.sub(r"(?m)^\s*//.*", "", (ROOT / "scenarios/jobs/catalogue.json").read_text()))


class Answer:
    """One main job, with its summary and its result.json."""

    def __init__(self, session: Session, out: str, *arguments: object) -> None:
        done = session.run("run", *arguments, "--out", out)
        self.status, self.text = done.returncode, done.stdout
        self.shown = f"status {done.returncode}\n{done.stdout}{done.stderr}"
        self.words = " ".join(done.stdout.split())
        self.out = session.folder / out
        path = self.out / "result.json"
        self.result = json.loads(path.read_text()) if path.exists() else {}
        self.risks = self.result.get("risks", [])
        self.losses = {risk["name"]: risk for risk in self.risks if risk["harm"] == "loss"}


def fits_a_screen(text: str) -> bool:
    lines = text.splitlines()
    return len(lines) <= 32 and len(text.split()) <= 320 and max(map(len, lines[:-1])) <= 100


def write(session: Session, name: str, *lines: str) -> str:
    path = session.folder / name
    path.parent.mkdir(exist_ok=True)
    path.write_text("".join(f"{line}\n" for line in lines))
    return name


def pasted(session: Session, command: str, *more: str) -> subprocess.CompletedProcess:
    """Runs a command that Drydock has printed."""
    return session.run(*shlex.split(command)[1:], *more)
