"""The part of tools/bench jars that compares the recoveries of sweeps with those of whole runs."""

import contextlib
import sqlite3
import subprocess
import tempfile
from pathlib import Path

from own_code import show
from snapshot_costs import WORLD, NoResult

SEEDS = 20  # So many give each built-in cluster at least one sweep.
NS_PER_HOUR = 3600e9
SWEPT = "seed % 4 < 2"


def show_rates(database: Path) -> None:
    """The seeds without a sweep make the runs of the earlier search, so they are the comparison."""
    with contextlib.closing(sqlite3.connect(database)) as connection:
        counts = dict(connection.execute("SELECT feature, runs FROM coverage"))
        hours = dict(connection.execute(f"SELECT {SWEPT}, sum(cpu_ns) / {NS_PER_HOUR} FROM runs GROUP BY 1"))
    swept = counts["sweep recovered"] / hours[1]
    unswept = counts["crashes in runs without a sweep"] / hours[0]
    show("sweep", swept, "recoveries per CPU hour of the swept seeds, with their runs and repetitions")
    show("sweep-in-search", counts["sweep recovered"] / sum(hours.values()), "per CPU hour of the search")
    show("no-sweep", unswept, "crashes per CPU hour of the other seeds")
    show("no-sweep-share", 100 * unswept / swept, "% of the sweeps' rate", 10)


def measure(program: Path) -> None:
    search = ["explore", *WORLD, "--runs", str(SEEDS), "--shrink-for", "0s", "--store", "runs.db"]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([program, *search], cwd=folder, capture_output=True, text=True, check=False)
        if done.returncode not in (0, 1):
            raise NoResult(f"{program}: {done.stdout}{done.stderr}")
        show_rates(Path(folder, "runs.db"))
