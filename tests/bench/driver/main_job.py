"""tools/bench main-job: the CPU time of the main job, as a ratio to a build of commit 32a9eb1."""

import collections
import json
import os
import resource
import select
import statistics
import subprocess
from pathlib import Path

SINGLE, TWO_GROUPS = "broker.conf", "two-groups"
# Each figure has an example, this program's options, the other program's example, and a target ratio.
FIGURES = [(example, ["--faults", "basic"], example, 0.5) for example in (SINGLE, TWO_GROUPS)]
FIGURES += [(example, [], TWO_GROUPS, 1.0) for example in (SINGLE, TWO_GROUPS, "controller", "dledger")]
FIGURES += [(SINGLE, ["--ha", mode], TWO_GROUPS, 1.0) for mode in ("fenced", "shared-fs", "k8s-pv")]
TABLE_TARGET = 1 / 3


def cpu_seconds(command: list[str], root: Path | str) -> tuple[float, str]:
    """Runs the command once. Returns its CPU time and its output."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=root, capture_output=True, text=True, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, done.stdout


def time_job(program: Path, example: str, options: list[str], root: Path) -> tuple[float, float]:
    """Runs a main job with one worker. Returns its CPU time, and the real time until its first output."""
    command = [str(program), "run", "--conf", f"docs/examples/{example}", "-j", "1", *options]
    before = os.times()
    with subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE) as process:
        select.select([process.stdout], [], [])
        table = os.times().elapsed - before.elapsed
        process.communicate()
    if process.returncode not in (0, 1):
        raise subprocess.CalledProcessError(process.returncode, command)
    after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system, table


def measure(drydock: Path, other: Path, root: Path, repeats: int) -> int:
    """Prints one JSON line for each figure, and returns the exit status."""
    ratios: dict[tuple[str, str, float], list[float]] = collections.defaultdict(list)
    for _ in range(repeats):
        earlier = {example: time_job(other, example, [], root)[0] for example in (SINGLE, TWO_GROUPS)}
        for example, options, base, target in FIGURES:
            name = " ".join(["main-job", example, *options])
            whole, table = time_job(drydock, example, options, root)
            ratios[name, base, target].append(whole / earlier[base])
            if "--faults" not in options:
                ratios[f"{name}: table", base, TABLE_TARGET].append(table / earlier[base])
    for (name, base, target), measured in ratios.items():
        median = statistics.median(measured)
        print(json.dumps({"name": name, "value": round(median, 2),
                          "unit": f"times the other's CPU time for {base}", "target": round(target, 2),
                          "better": "lower", "met": round(target / median, 4), "repeats": repeats,
                          "spread_pct": round((max(measured) - min(measured)) / median * 100, 1)}))
    return 0
