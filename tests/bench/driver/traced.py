"""tools/bench traced: speed and memory of unmodified programs in the simulator."""

import json
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from own_code import show

# The options under which each search passes, because a search stops at its first failure.
STORES = {
    "store-leveldb": "synced",
    "store-rocksdb": "synced",
    "store-lmdb": "synced+renew",
    "store-sqlite3": "synced",
}
PROGRAMS = ("traced-driver", *STORES)
SEEDS = 20
JAVA = [
    "java",
    "-Xbatch",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
    "-Xms64m",
    "-Xmx64m",
]


def cost_of(command: list[str], folder: str, core: int) -> tuple[float, float]:
    """Returns the CPU seconds of one run, with its programs, and the peak MiB of its largest process."""
    output = subprocess.check_output(
        ["taskset", "-c", str(core), "time", "-o", "usage", "-f", "%U %S %M", *command], cwd=folder
    )
    user, system, kib = map(float, Path(folder, "usage").read_text().split())
    return (user + system) / json.loads(output.splitlines()[-1])["executions"], kib / 1024


def show_costs(name: str, turns: list[list[tuple[float, float]]]) -> None:
    """Each turn has the cost of this build, and then that of the other one if there is one."""
    show(name, 1 / statistics.median(turn[0][0] for turn in turns), "runs per CPU s")
    show(f"{name}-memory", statistics.median(turn[0][1] for turn in turns), "MiB")
    if len(turns[0]) == 1:
        return
    for index, figure in enumerate(("cpu", "memory")):
        ratio = statistics.median(ours[index] / theirs[index] for ours, theirs in turns)
        show(f"{name}-{figure}-ratio", ratio, "this build / --against", 1.0)


def measure(programs: dict[str, Path], against: Path | None, root: Path, repeats: int, core: int) -> int:
    """Prints one JSON line for each figure, and returns the exit status."""
    drivers = [programs["traced-driver"], *([against.resolve()] if against else [])]
    with tempfile.TemporaryDirectory() as folder:
        workloads = {
            name: ["store", str(SEEDS), str(programs[name]), options] for name, options in STORES.items()
        }
        workloads["java"] = ["run", "1", *JAVA, "-cp", folder, "Threads"]
        try:
            subprocess.run(["javac", "-d", folder, str(root / "tests/linux_traced/Threads.java")], check=True)
            for name, arguments in workloads.items():
                show_costs(
                    name,
                    [
                        [cost_of([str(driver), *arguments], folder, core) for driver in drivers]
                        for _ in range(repeats)
                    ],
                )
        except (subprocess.CalledProcessError, FileNotFoundError) as failure:
            print(f"tools/bench: {failure}; no result", file=sys.stderr)
            return 1
    return 0
