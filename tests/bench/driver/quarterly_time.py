"""tools/bench quarterly: the CPU time of drydock run quarterly --out, for each mode."""

import json
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

TARGET_CPU_S = 60.0
GROUPS = "docs/examples/two-groups"
MODES = {
    "single": ["docs/examples/broker.conf"],
    "classic": [f"{GROUPS}/orders-a.conf", f"{GROUPS}/orders-a-slave.conf"],
    "groups": [GROUPS],
    "controller": ["docs/examples/controller"],
    "dledger": ["docs/examples/dledger"],
    "default": [],
}


def children_cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(drydock: Path, root: Path) -> int:
    """Prints one JSON line for each mode, the slowest last, and returns the exit status."""
    seconds = {}
    for mode, files in MODES.items():
        with tempfile.TemporaryDirectory() as out:
            command = [str(drydock), "run", "quarterly", "--out", out, *(f"--conf={file}" for file in files)]
            command += ["--separate-hosts"] if mode == "dledger" else []
            before = children_cpu_s()
            done = subprocess.run(command, cwd=root, capture_output=True, text=True, check=False)
            seconds[mode] = children_cpu_s() - before
        # Some of the examples lack a protection, so a failed drill is a valid answer.
        if done.returncode not in (0, 1):
            print(
                f"tools/bench: {mode} gave no answer; no result\n{done.stdout}{done.stderr}", file=sys.stderr
            )
            return 1
    for mode, value in sorted(seconds.items(), key=lambda item: item[1]):
        print(
            json.dumps(
                {
                    "name": f"quarterly-{mode}",
                    "value": round(value, 2),
                    "unit": "CPU s",
                    "target": TARGET_CPU_S,
                    "better": "lower",
                    "met": round(TARGET_CPU_S / value, 4),
                    "repeats": 1,
                }
            )
        )
    return 0
