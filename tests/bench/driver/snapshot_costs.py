"""The parts of tools/bench jars that measure snapshots, as ratios to another build."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from own_code import show

PARTS = ("snapshot", "kill", "application", "shrink", "branches")
WORLD = ["--world", "sim-rocketmq"]
KILLS = 8
BRANCHES = 200
SAMPLE_PERIOD_S = 0.25
ONE_BROKER = {
    "timing": {"pre_touch": "instant"},
    "topology": {"name_servers": {"name-server": {}}, "brokers": {"broker": {}}},
    "conf": {"broker": {"flushDiskType": "SYNC_FLUSH", "timerWheelEnable": "false"}},
    "load": {"producers": {"producer": {"rate": "10/s"}}, "consumers": {"consumer": {}}},
    "phases": {
        "prepare": "60 s",
        "warm": "10 s",
        "inject": "1 s",
        "hold": {"until": "writes-resume", "then": "1 s", "at_most": "120 s"},
        "heal": "1 s",
    },
    "expectations": ["acked_loss = 0"],
}
# Only the power loss is needed for the failure.
FAILING = ONE_BROKER | {
    "conf": {"broker": {"flushDiskType": "ASYNC_FLUSH", "timerWheelEnable": "false"}},
    "phases": ONE_BROKER["phases"] | {"warm": "2 s", "inject": "8 s"},  # type: ignore[operator]
    "faults": {
        "plan": [
            {"do": "process.pause", "on": "name-server", "when": "730 ms", "for": "1400 ms"},
            {"do": "disk.hang", "on": "broker", "when": "1900 ms", "for": "650 ms"},
            {"do": "net.partition", "on": "consumer", "when": "3100 ms", "for": "2300 ms"},
            {"do": "process.pause", "on": "broker", "when": "4200 ms", "for": "300 ms"},
            {"do": "host.power-loss", "on": "broker", "when": "7350 ms", "for": "2700 ms"},
        ]
    },
}


class NoResult(Exception):
    pass


def family_of(pid: int) -> Iterator[Path]:
    yield Path(f"/proc/{pid}")
    for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
        yield from family_of(int(child))


def cpu_of(folder: Path, words: list[str | Path], status: int) -> tuple[float, str]:
    """Returns the CPU seconds of the command with all its processes, and its output."""
    before = os.times()
    done = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
    after = os.times()
    if done.returncode != status:
        raise NoResult(f"{' '.join(map(str, words))}: {done.stdout}{done.stderr}")
    return sum(after[2:4]) - sum(before[2:4]), done.stdout


def measure_snapshot(driver: Path) -> None:
    times = json.loads(cpu_of(Path.cwd(), [driver], 0)[1])
    show("start", times["start_ms"], "ms of CPU, four JVMs")
    show("snapshot", times["snapshot_ms"], "ms of CPU")
    show("snapshot-share", 100 * times["snapshot_ms"] / times["start_ms"], "% of the start", 1)


def cost_of_kill(program: Path, folder: Path, _root: Path) -> float:
    """Each run has one kill, at another time."""
    kill = {"do": "process.kill", "on": "broker", "for": "1 s"}
    faults = {f"f{i}": [kill | {"when": f"{100 * i} ms"}] for i in range(KILLS)}
    (folder / "drill.json").write_text(json.dumps(ONE_BROKER | {"faults": faults}))
    return cpu_of(folder, [program, "run", "drill.json", *WORLD, "--seed", "1"], 0)[0] / KILLS


def cost_of_application(program: Path, folder: Path, root: Path) -> float:
    shutil.copytree(root / "docs/examples/application", folder, dirs_exist_ok=True)
    cpu_of(folder, ["mvn", "-q", "-B", "package"], 0)
    job = [program, "run", "--conf", "broker.conf", "--conf", "programs.json", "--allow-programs"]
    # This fills the cache of class archives.
    subprocess.run([*job, "--faults", "no-faults"], cwd=folder, capture_output=True, check=False)
    return cpu_of(folder, [*job, "--faults", "all"], 0)[0]


def cost_of_shrink(program: Path, folder: Path, _root: Path) -> float:
    (folder / "drill.json").write_text(json.dumps(FAILING))
    cpu_of(folder, [program, "run", "drill.json", *WORLD, "--seed", "1", "--out", "out"], 1)
    seconds, output = cpu_of(folder, [program, "shrink", "out/repro.json", "-j", "1", "--for", "1h"], 0)
    show("shrink-runs", int(re.findall(r"in (\d+) runs", output)[0]), f"runs, {program}")
    return seconds


COSTS: dict[str, tuple[Callable[[Path, Path, Path], float], float]] = {
    "kill": (cost_of_kill, 50),
    "application": (cost_of_application, 50),
    "shrink": (cost_of_shrink, 60),
}


def measure_cost(part: str, program: Path, earlier: Path | None, root: Path) -> None:
    cost_of, target = COSTS[part]
    costs = []
    for side, each in (("this build", program), ("--against", earlier)):
        if each is None:
            return
        with tempfile.TemporaryDirectory() as folder:
            costs.append(cost_of(each, Path(folder), root))
        show(part, costs[-1], f"s of CPU, {side}")
    show(f"{part}-share", 100 * costs[0] / costs[1], "% of --against", target)


def memory_of(pid: int) -> int:
    """Returns the KiB of the process and its descendants, with each page counted once."""
    texts = [(process / "smaps_rollup").read_text() for process in family_of(pid)]
    return sum(map(int, re.findall(r"Pss_(?:Anon|Shmem):\s*(\d+)", "".join(texts))))


def measure_branches(program: Path) -> None:
    """All branches have the same snapshot. Its start is over when the first one has finished."""
    pause = {"do": "process.pause", "on": "broker", "for": "10 ms"}
    drill = ONE_BROKER | {
        "phases": {"prepare": "60 s", "warm": "1 s", "inject": "1 s", "hold": "1 ms", "heal": "1 s"},
        "faults": {f"f{i}": [pause | {"when": f"{i} ms"}] for i in range(BRANCHES)},
    }
    words = [str(program), "run", "drill.json", *WORLD, "--seed", "1", "-j", "1", "--out", "out"]
    peaks = [0, 0, 0, 0]
    with tempfile.TemporaryDirectory() as folder, open(Path(folder, "output"), "w") as output:
        Path(folder, "drill.json").write_text(json.dumps(drill))
        with subprocess.Popen(words, cwd=folder, stdout=output, stderr=output) as command:
            while command.poll() is None:
                time.sleep(SAMPLE_PERIOD_S)
                begun = len(list(Path(folder).glob("out/rocketmq-logs/*")))
                try:
                    if 1 < begun < BRANCHES:
                        quarter = 4 * begun // BRANCHES
                        peaks[quarter] = max(peaks[quarter], memory_of(command.pid))
                except OSError:
                    continue  # A process has just ended.
        if command.returncode != 0:
            raise NoResult(Path(output.name).read_text())
    show("first-branches", peaks[0] / 1024, f"MiB at the peak of the first {BRANCHES // 4}")
    show("last-branches", peaks[3] / 1024, f"MiB at the peak of the last {BRANCHES // 4}")
    show("branches-growth", peaks[3] / peaks[0], "times", 1.05)
