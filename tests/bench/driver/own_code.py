"""tools/bench own-code: speed and memory of the examples in docs/examples/own-code."""

import json
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

# The repaired variants, because a search stops at its first failure.
EXAMPLES = {"example-wal": "fixed", "example-lease": "fixed", "example-sqlite": "FULL"}
RUNS = 200
TARGET_MIB = 100.0


def usage_of(command: list[str], repeats: int) -> tuple[float, float]:
    """Returns the median CPU seconds and the peak MiB of a command and its children."""
    seconds, mib = [], []
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(repeats):
            # A direct child would report at least the memory of this interpreter.
            subprocess.run(["time", "-o", "usage", "-f", "%U %S %M", *command], cwd=folder,
                           stdout=subprocess.DEVNULL, check=True)
            user, system, kib = map(float, Path(folder, "usage").read_text().split())
            seconds.append(user + system)
            mib.append(kib / 1024)
    return statistics.median(seconds), max(mib)


def show(name: str, value: float, unit: str, at_most: float | None = None) -> None:
    line: dict[str, object] = {"name": name, "value": round(value, 2), "unit": unit}
    if at_most is not None:
        line |= {"target": at_most, "better": "lower", "met": round(at_most / value, 4)}
    print(json.dumps(line))


def measure(programs: dict[str, Path], root: Path, repeats: int) -> int:
    """Prints one JSON line for each figure, and returns the exit status."""
    # Without optimisation and without linking, this is the cheapest way to compile the example.
    compile_wal = ["g++", "-std=c++23", f"-I{root}", f"-I{root}/tools/library", "-c",
                   f"{root}/docs/examples/own-code/wal.cpp"]
    try:
        used = {name: usage_of([str(programs[name]), variant, str(RUNS)], repeats)
                for name, variant in EXAMPLES.items()}
        compile_seconds, _ = usage_of(compile_wal, repeats)
    except (subprocess.CalledProcessError, FileNotFoundError) as failure:
        print(f"tools/bench: {failure}; no result", file=sys.stderr)
        return 1
    for name, (seconds, mib) in used.items():
        show(name, RUNS / seconds, "runs per CPU s")
        show(f"{name}-memory", mib, "MiB", TARGET_MIB if name == "example-wal" else None)
    show("example-wal-cost", used["example-wal"][0] / compile_seconds, f"{RUNS} runs / compilation", 1.0)
    return 0
