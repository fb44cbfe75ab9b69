"""tools/bench main-job: the CPU time of the main job, as a ratio to a build of commit a46719f3."""

import collections
import json
import os
import resource
import select
import statistics
import subprocess
from pathlib import Path

# The target of the default answer for each example. The other two targets hold for all of them.
ANSWER_TARGETS = {"broker.conf": 0.3, "pair": 0.5}
LOSSES_TARGET = 0.12
ALL_FIXES_TARGET = 0.75


def cpu_seconds(command: list[str], root: Path | str) -> tuple[float, str]:
    """Runs the command once. Returns its CPU time and its output."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=root, capture_output=True, text=True, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, done.stdout


def cpu_seconds_so_far(pid: int) -> float:
    """Returns the CPU time of a running process and of its children that have ended."""
    fields = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def time_job(program: Path, example: str, options: list[str], root: Path) -> tuple[float, float]:
    """Runs a main job with one worker. Returns its whole CPU time, and that until its first output."""
    command = [str(program), "run", "--conf", f"docs/examples/{example}", "-j", "1", *options]
    before = os.times()
    with subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE) as process:
        select.select([process.stdout], [], [])
        first = cpu_seconds_so_far(process.pid)
        process.communicate()
    if process.returncode != 0:
        raise subprocess.CalledProcessError(process.returncode, command)
    after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system, first


def measure(drydock: Path, other: Path, root: Path, repeats: int) -> int:
    """Prints one JSON line for each figure, and returns the exit status."""
    times: dict[tuple[str, float], list[tuple[float, float]]] = collections.defaultdict(list)
    for _ in range(repeats):
        for example, target in ANSWER_TARGETS.items():
            earlier = time_job(other, example, [], root)[0]
            answer, losses = time_job(drydock, example, [], root)
            times[f"{example}: losses", LOSSES_TARGET].append((losses, earlier))
            times[f"{example}: answer", target].append((answer, earlier))
            all_fixes = time_job(drydock, example, ["--verbose"], root)[0]
            times[f"{example}: all fixes", ALL_FIXES_TARGET].append((all_fixes, earlier))
    for (name, target), pairs in times.items():
        ratios = [own / earlier for own, earlier in pairs]
        median = statistics.median(ratios)
        print(json.dumps({"name": f"main-job {name}", "value": round(median, 3),
                          "unit": "times the other's CPU time", "target": target, "better": "lower",
                          "met": round(target / median, 4), "repeats": repeats,
                          "cpu_s": round(statistics.median(own for own, _ in pairs), 1),
                          "spread_pct": round((max(ratios) - min(ratios)) / median * 100, 1)}))
    return 0
