"""tools/bench aged: CPU time and memory of the drill on a store of 2 TiB, with all of its cells."""

import json
import os
import statistics
import subprocess
import sys
from pathlib import Path

TARGET_CPU_S = 30.0
TARGET_MIB = 1024.0


def measure(drydock: Path, root: Path, repeats: int) -> int:
    """Prints one JSON line for the CPU time and one for the memory, and returns the exit status."""
    command = [str(drydock), "run", "tuning/aged-store", "--jobs", "1", "--quiet"]
    seconds, mib = [], []
    for _ in range(repeats):
        with subprocess.Popen(command, cwd=root, stdout=subprocess.DEVNULL) as process:
            _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            print("tools/bench: the drill tuning/aged-store failed; no result", file=sys.stderr)
            return 1
        seconds.append(usage.ru_utime + usage.ru_stime)
        mib.append(usage.ru_maxrss / 1024)
    for name, values, unit, target in (("aged", seconds, "CPU s", TARGET_CPU_S),
                                       ("aged-memory", mib, "MiB", TARGET_MIB)):
        median = statistics.median(values)
        print(json.dumps({"name": name, "value": round(median, 2), "unit": unit, "target": target,
                          "better": "lower", "met": round(target / median, 4),
                          "spread_pct": round((max(values) - min(values)) / median * 100, 1),
                          "repeats": repeats}))
    return 0
