"""tools/bench classic: explored runs per CPU hour, as a ratio to a build of commit 9c03889."""

import json
import sqlite3
import statistics
import subprocess
import tempfile
from contextlib import closing
from pathlib import Path

from main_job import cpu_seconds

RUNS = 200
TARGET_RATIO = 3.0
SCENARIO = "9c03889:scenarios/modes/classic.json"


def explore(drydock: Path, scenario: bytes) -> dict[str, float]:
    """Returns the speed of one exploration, and the mean size of its runs."""
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "classic.json").write_bytes(scenario)
        command = [str(drydock), "explore", "classic.json", "--runs", str(RUNS), "--jobs", "1",
                   "--store", "runs.db"]
        seconds, _ = cpu_seconds(command, folder)
        with closing(sqlite3.connect(Path(folder) / "runs.db")) as database:
            acked, virtual_ns = database.execute("select avg(acked), avg(virtual_ns) from runs").fetchone()
    return {"runs_per_cpu_hour": round(RUNS * 3600 / seconds), "acked_per_run": round(acked),
            "virtual_s_per_run": round(virtual_ns / 1e9)}


def measure(drydock: Path, other: Path, root: Path, repeats: int) -> int:
    """Prints one JSON line, and returns the exit status.

    Both programs explore the same file. They draw different faults, so the line has the size of their runs.
    """
    scenario = subprocess.check_output(["git", "show", SCENARIO], cwd=root)
    ratios = []
    for repeat in range(repeats):
        order = (drydock, other) if repeat % 2 == 0 else (other, drydock)
        measured = {program: explore(program, scenario) for program in order}
        ratios.append(measured[drydock]["runs_per_cpu_hour"] / measured[other]["runs_per_cpu_hour"])
    median = statistics.median(ratios)
    print(json.dumps({"name": "classic", "value": round(median, 2), "unit": "times the other's runs",
                      "target": TARGET_RATIO, "better": "higher", "met": round(median / TARGET_RATIO, 4),
                      "spread_pct": round((max(ratios) - min(ratios)) / median * 100, 1),
                      "repeats": repeats, "this": measured[drydock], "other": measured[other]}))
    return 0
