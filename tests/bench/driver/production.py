"""tools/bench production: the CPU time and memory of a drill at 80,000 messages a second."""

import json
import os
import subprocess
import sys
from pathlib import Path

DRILL = "tests/bench/production.json"
TARGET_CPU_S = 60.0
TARGET_MIB = 1024.0
TARGET_LONG_CPU_RATIO = 11.0
TARGET_LONG_MIB = 3072.0


def cost(drydock: Path, root: Path, *arguments: str, may_fail: bool = False) -> tuple[float, float]:
    """Runs a drill once. Returns its CPU seconds, and the resident MiB of its largest process."""
    command = [str(drydock), "run", *arguments, "--jobs", "1", "--limit", "2h"]
    with subprocess.Popen(command, cwd=root, stdout=sys.stderr) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in ((0, 1) if may_fail else (0,)):
        sys.exit("tools/bench: the drill did not pass; no result")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def show(name: str, value: float, unit: str, target: float | None) -> None:
    met = None if target is None else round(target / value, 4)
    print(json.dumps({"name": name, "value": round(value, 1), "unit": unit, "target": target,
                      "better": "lower", "met": met, "repeats": 1}), flush=True)


def measure(drydock: Path, root: Path, long: bool) -> int:
    """Prints one JSON line for each target, and returns the exit status."""
    seconds, mib = cost(drydock, root, DRILL, "--quiet")
    show("production", seconds, "CPU s", TARGET_CPU_S)
    show("production-memory", mib, "MiB", TARGET_MIB)
    if long:
        long_seconds, long_mib = cost(drydock, root, DRILL, "--quiet", "--set", "phases/warm=597 s")
        show("production-long", long_seconds / seconds, "times the CPU time", TARGET_LONG_CPU_RATIO)
        show("production-long-memory", long_mib, "MiB", TARGET_LONG_MIB)
    return 0
