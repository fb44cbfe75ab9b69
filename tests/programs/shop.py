"""Drills with the light order service of orders.py."""

import json
import shutil
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
import command_test
from command_test import ROOT, main
from one_judgement import check_outputs

__all__ = ["ROOT", "check_outputs", "main"]

command_test.HANG_LIMIT_S = 2500
ALLOW = "--allow-programs"
KILL = {"do": "process.kill", "on": "billing", "when": "2 s", "for": "1 s"}
BROKER_KILL = {"do": "process.kill", "on": "broker-a", "when": "2 s", "for": "1 s"}
EVERY = {"every": "accepted", "in": "charged"}
EXACTLY_ONCE = EVERY | {"once": True}


def service(action, *options, **keys):
    words = ["python3", "orders.py", action, "${broker-a.ip}", *options]
    return {"run": words, "files": ["orders.py"]} | keys


def customers(*options, **keys):
    return service("send", *options, role="client", facts={"accepted": r"^accepted (\d+)"}) | keys


def billing(*options, **keys):
    return service("consume", *options, ready={"line": "listening"}) | keys


def ledger(script="cat charges", **keys):
    return shell(script, role="verifier", host="billing", facts={"charged": "(.+)"}) | keys


def shell(script, **keys):
    return {"run": ["bash", "-c", script]} | keys


def drill(session, faults=(KILL,), checks=(EXACTLY_ONCE,), programs=None, **keys):
    """Writes drill.json. A program that is None is left out."""
    shutil.copy(Path(__file__).with_name("orders.py"), session.folder)
    usual = {"customers": customers(), "billing": billing("--idempotent"), "ledger": ledger()}
    scenario = {
        "timing": "instant",
        "conf": {"broker-a": {"flushDiskType": "SYNC_FLUSH"}},
        "topics": {"orders": {"queues": 1}},
        "programs": {name: each for name, each in (usual | (programs or {})).items() if each},
        "faults": {"plan": faults},
        "checks": checks,
    }
    scenario = {key: value for key, value in (scenario | keys).items() if value is not None}
    (session.folder / "drill.json").write_text(json.dumps(scenario))
    return "drill.json"


def run(session, name, words, status, out="out", **options):
    """Checks the exit status, and returns the first run of each cell by its values."""
    words = [words] if isinstance(words, str) else words
    session.expect(name, ["run", *words, ALLOW, "--out", out, "--timelines", 0], status, **options)
    result = json.loads((session.folder / out / "result.json").read_text())
    return {",".join(cell["values"].values()): cell["runs"][0] for cell in result["cells"]}


def check_of(run, kind):
    return next(check for check in run["application"]["checks"] if check["kind"] == kind)


def doubts_of(run):
    """Returns the kind and the subject of each decisive doubt."""
    return {(doubt["kind"], doubt.get("expectation")) for doubt in run["doubts"] if doubt["decisive"]}


def printed(session, cell, word):
    """Returns the virtual seconds and the key of each line "WORD KEY" in the log of a cell."""
    lines = (session.folder / f"out/program-logs/{cell}.seed-1.programs.log").read_text().splitlines()
    rows = [line.split() for line in lines]
    return [(float(row[0]), row[3]) for row in rows if len(row) == 4 and row[2] == word]
