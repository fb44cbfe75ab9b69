"""Support for tests that compare the branches of snapshots with cold runs."""

import json
import os
from pathlib import Path

COLD = os.environ | {"DRYDOCK_SNAPSHOTS": "off"}
BRANCH_MARK = " This run is a branch of a snapshot."


def outputs(folder):
    """Returns the cells of result.json, the logs by their names, and the number of logs of branches."""
    cells = json.loads((folder / "result.json").read_text())["cells"]
    logs = {log.name: log.read_text(errors="replace") for log in folder.glob("*-logs/*.log")}
    branches = sum(BRANCH_MARK in text for text in logs.values())
    return cells, {name: text.replace(BRANCH_MARK, "") for name, text in logs.items()}, branches


def runs_in(cells):
    return [run for cell in cells for run in cell["runs"]]


def differences(cells, others):
    """Names the fields in which equal runs differ."""
    return [
        (cell["values"], run["seed"], [key for key in run | other if run.get(key) != other.get(key)])
        for cell, other_cell in zip(cells, others, strict=True)
        for run, other in zip(cell["runs"], other_cell["runs"], strict=True)
        if run != other
    ]


def compare_with_cold(session, name, words, **options):
    """Runs the command with and without snapshots. Returns the first's process, runs and branches."""
    done = session.run(*words, "--out", "out", "--timelines", 0, **options)
    cold = session.run(*words, "--out", "cold", "--timelines", 0, env=COLD)
    session.check(f"{name}: the status is equal", done.returncode == cold.returncode != 2, done.stderr)
    cells, logs, branches = outputs(session.folder / "out")
    cold_cells, cold_logs, cold_branches = outputs(session.folder / "cold")
    session.check(f"{name}: the results are equal", cells == cold_cells, str(differences(cells, cold_cells)))
    session.check(f"{name}: the logs are equal", logs == cold_logs and cold_branches == 0)
    return done, runs_in(cells), branches


def family_of(pid):
    """Returns the name of the process and of each descendant, by their ids."""
    try:
        family = {pid: Path(f"/proc/{pid}/comm").read_text().strip()}
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            family |= family_of(int(child))
    except OSError:
        return {}
    return family


def is_running(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] not in "ZX"
    except OSError:
        return False
