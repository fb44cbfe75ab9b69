"""The parts of tools/bench jars that measure the comparison of a build with its release."""

import contextlib
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

from own_code import show
from snapshot_costs import WORLD, NoResult

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "linux_traced"))
import jar_mutations

PARTS = ("mutations", "harmless")
HARMLESS = "harmless"
MUTATION_BUDGET_S = 15 * 60
HARMLESS_BUDGET_S = 10 * 60
FIRST_SEEDS = (1001, 2001, 3001, 4001, 5001)


def search(program: Path, home: Path, budget_s: int, first_seed: int) -> tuple[int, float, str]:
    """Searches on one core, up to the first regression. Returns the status, CPU seconds and output."""
    words = ["explore", *WORLD, "--rocketmq-home", str(home), "--exclude", "known", "--jobs", "1"]
    words += ["--for", f"{budget_s}s", "--first-seed", str(first_seed), "--shrink-for", "0s"]
    words += ["--store", f"{first_seed}.db"]
    output = ""
    with subprocess.Popen(
        [program, *words], cwd=home, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        assert process.stdout is not None
        for line in process.stdout:
            if line.startswith("drydock: ") and ": new/" in line and ": new/" not in output:
                process.send_signal(signal.SIGINT)
            output += line
    if process.returncode in (2, 3):
        raise NoResult(f"{program}: {output}")
    print(output, file=sys.stderr)
    with contextlib.closing(sqlite3.connect(home / f"{first_seed}.db")) as connection:
        (cpu_ns,) = connection.execute("SELECT sum(cpu_ns) FROM runs").fetchone()
    return process.returncode, cpu_ns / 1e9, output


def measure_mutations(program: Path, folder: Path, names: Iterable[str]) -> None:
    found = 0
    for name in names:
        shutil.rmtree(jar_mutations.CACHE / f"rocketmq-{jar_mutations.VERSION}/results", ignore_errors=True)
        _, cpu_s, output = search(program, jar_mutations.build(name, folder / name), MUTATION_BUDGET_S, 1)
        is_found = ": new/" in output
        show(name, cpu_s, "CPU s " + ("until" if is_found else "without") + " a regression")
        found += is_found and cpu_s <= MUTATION_BUDGET_S
    show("mutation-score", found, f"regressions found within {MUTATION_BUDGET_S} CPU s each")


def measure_harmless(program: Path, folder: Path, first_seeds: Iterable[int]) -> None:
    home = jar_mutations.build(HARMLESS, folder / HARMLESS)
    statuses = [search(program, home, HARMLESS_BUDGET_S, seed)[0] for seed in first_seeds]
    show("harmless-passes", statuses.count(0), f"searches that pass; the statuses are {statuses}")


def measure(part: str, program: Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        if part == HARMLESS:
            measure_harmless(program, Path(folder), FIRST_SEEDS)
        else:
            measure_mutations(program, Path(folder), jar_mutations.SCORED)
