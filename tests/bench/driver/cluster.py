"""tools/bench cluster: three brokers and three controllers at 200 messages a second, with faults."""

import json
import os
import statistics
import subprocess
from pathlib import Path

from main_job import cpu_seconds

TARGET_SPEED = 500.0
TARGET_MIB = 128.0


def measure(drydock: Path, root: Path, repeats: int) -> int:
    """Prints one JSON line for the speed and one for the memory, and returns the exit status."""
    speeds = []
    for _ in range(repeats):
        command = [str(drydock), "run", "tests/bench/cluster.json", "--jobs", "1", "--json"]
        seconds, output = cpu_seconds(command, root)
        result = json.loads(output)
        simulated_ns = sum(run["virtual_ns"] for cell in result["cells"] for run in cell["runs"])
        speeds.append(simulated_ns / 1e9 / seconds)
    speed = statistics.median(speeds)
    print(json.dumps({"name": "cluster", "value": round(speed), "unit": "times real time",
                      "target": TARGET_SPEED, "better": "higher", "met": round(speed / TARGET_SPEED, 4),
                      "spread_pct": round((max(speeds) - min(speeds)) / speed * 100, 1), "repeats": repeats}))
    mib = peak_mib(drydock, root)
    print(json.dumps({"name": "cluster-memory", "value": round(mib), "unit": "MiB", "target": TARGET_MIB,
                      "better": "lower", "met": round(TARGET_MIB / mib, 4), "repeats": 1}))
    return 0


def peak_mib(drydock: Path, root: Path) -> float:
    """Returns the resident size of the drill's largest process."""
    command = [str(drydock), "run", "tests/bench/cluster.json", "--jobs", "1", "--quiet"]
    with subprocess.Popen(command, cwd=root, stdout=subprocess.DEVNULL) as process:
        return os.wait4(process.pid, 0)[2].ru_maxrss / 1024
