"""tools/bench jars: the cost of RocketMQ's jars in the simulator, beside the same jars on Linux."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import gate_score
import snapshot_costs
import sweep_rate
from own_code import show
from snapshot_costs import NoResult, family_of

OURS, LINUX, EARLIER = "this build", "Linux", "--against"
SAMPLE_PERIOD_S = 0.25
SHORT_S, LONG_S = 10, 100
LIGHT_RATE, HEAVY_RATE = 100, 600
BASIC_FAULTS = ["--faults", "basic", "--boot-time", "45s", "--operator-delay", "2m"]
# The arguments of each drill, and its target as a share of the wall time on Linux.
DRILLS = {
    "broker": (["--conf", "docs/examples/broker.conf", *BASIC_FAULTS], 1 / 10),
    "dledger": (["--conf", "docs/examples/dledger", "--separate-hosts", *BASIC_FAULTS], 1 / 3),
    "pair": (["linux/kill-pause-partition"], None),
}
USUAL_PARTS = ("units", "growth", *DRILLS, *snapshot_costs.PARTS, "sweep")
PARTS = (*USUAL_PARTS, *gate_score.PARTS)

Scenario = dict[str, Any]


@dataclass
class Cost:
    wall_s: float
    cpu_s: float  # On Linux, only the servers count. In the simulator, everything does.
    memory_mib: float  # The peak of all processes together, without mapped real files.
    stops: int
    acked: int


def watch(command: subprocess.Popen[bytes]) -> tuple[float, float]:
    """Waits for the command. Returns the CPU seconds of its servers, and its peak MiB."""
    ticks: dict[Path, int] = {}
    peak_kib = 0
    while command.poll() is None:
        time.sleep(SAMPLE_PERIOD_S)
        kib = 0
        try:
            for process in family_of(command.pid):
                status = (process / "status").read_text()
                kib += sum(map(int, re.findall(r"Rss(?:Anon|Shmem):\s*(\d+)", status)))
                if b"Startup\0" in (process / "cmdline").read_bytes():
                    fields = (process / "stat").read_text().rpartition(")")[2].split()
                    ticks[process] = int(fields[11]) + int(fields[12])
        except OSError:
            continue  # A process has just ended.
        peak_kib = max(peak_kib, kib)
    return sum(ticks.values()) / os.sysconf("SC_CLK_TCK"), peak_kib / 1024


def cost_of(program: Path, side: str, scenario: Scenario) -> Cost:
    world = "rocketmq" if side == LINUX else "sim-rocketmq"
    with tempfile.TemporaryDirectory() as folder, open(Path(folder, "output"), "w") as output:
        Path(folder, "drill.json").write_text(json.dumps(scenario))
        words = [
            str(program),
            "run",
            "drill.json",
            "--world",
            world,
            "--seed",
            "1",
            "--out",
            "out",
            "--quiet",
        ]
        before = os.times()
        with subprocess.Popen(words, cwd=folder, stdout=output, stderr=output) as command:
            servers_s, memory_mib = watch(command)
        after = os.times()
        if command.returncode != 0:
            raise NoResult(f"{side}: {Path(output.name).read_text().strip()}")
        all_s = after.children_user + after.children_system - before.children_user - before.children_system
        logs = b"".join(log.read_bytes() for log in Path(folder).glob("out/rocketmq-logs/*"))
        cells = json.loads(Path(folder, "out/result.json").read_text())["cells"]
    return Cost(
        after.elapsed - before.elapsed,
        servers_s if side == LINUX else all_s,
        memory_mib,
        sum(map(int, re.findall(rb"has ended, after (\d+) stops", logs))),
        sum(cell["runs"][0]["loss"]["acked"] for cell in cells),
    )


def one_broker(seconds: int, rate: int) -> Scenario:
    """The broker has RocketMQ's defaults. With the rate 0, the producer is killed after its first message."""
    kill = {"faults": {"plan": [{"do": "process.kill", "on": "p", "when": "0 s"}]}}
    first_ack = {"until": {"event": "send.acknowledged", "occurrence": 1}, "at_most": "60 s"}
    return {
        "timing": {"pre_touch": "instant"},
        "topology": {"brokers": {"a": {}}},
        "load": {"producers": {"p": {"rate": f"{rate or 10}/s", "in_flight": 256, "body": "1000 B"}}},
        "phases": {"warm": first_ack, "inject": f"{seconds} s", "hold": "1 ms", "heal": "1 ms"},
        "demands": "safety",
    } | ({} if rate else kill)


def units_of(runs: list[Cost], figure: Callable[[Cost], float]) -> dict[str, float]:
    """Each unit is the difference between two runs."""
    short, long, light, heavy = runs
    idle = (figure(long) - figure(short)) / (LONG_S - SHORT_S)
    message = (figure(heavy) - figure(light)) / (heavy.acked - light.acked)
    return {"boot": figure(short) - SHORT_S * idle, "idle-second": idle, "message": message}


def show_sides(name: str, values: dict[str, float], unit: str, target: float | None) -> None:
    for side, value in values.items():
        show(name, value, f"{unit}, {side}")
        if side != OURS:
            limit = round(100 * target, 1) if target and side == LINUX else None
            show(f"{name}-share", 100 * values[OURS] / value, f"% of {side}", limit)


def measure_units(sides: dict[str, Path]) -> None:
    runs: dict[str, list[Cost]] = {side: [] for side in sides}
    for load in ((SHORT_S, 0), (LONG_S, 0), (SHORT_S, LIGHT_RATE), (SHORT_S, HEAVY_RATE)):
        for side, program in sides.items():
            runs[side].append(cost_of(program, side, one_broker(*load)))
    for side, costs in runs.items():
        show("heavy-run", costs[-1].acked, f"acked messages of about {SHORT_S * HEAVY_RATE}, {side}")
    for name, target in {"boot": None, "idle-second": 1.0, "message": 1.5}.items():
        times = {side: units_of(runs[side], lambda run: 1000 * run.cpu_s)[name] for side in sides}
        show_sides(name, times, "ms of CPU", target)
        show(f"{name}-stops", units_of(runs[OURS], lambda run: run.stops)[name], "stops")


def measure_growth(program: Path) -> None:
    short, long = (cost_of(program, OURS, one_broker(seconds, LIGHT_RATE)) for seconds in (30, 300))
    show("tenfold-cpu", long.cpu_s / short.cpu_s, f"times {short.cpu_s:.1f} s", 12)
    show("tenfold-memory", long.memory_mib / short.memory_mib, f"times {short.memory_mib:.0f} MiB", 1.5)


def measure_drill(name: str, sides: dict[str, Path], root: Path) -> None:
    """The main job does not run with --world rocketmq, so all sides get its scenario as a file."""
    words, target = DRILLS[name]
    command = [str(sides[OURS]), "run", *words, "--seed", "1", "--json"]
    modelled = subprocess.run(command, cwd=root, capture_output=True, check=False)
    costs = {}
    for side, program in sides.items():
        try:
            costs[side] = cost_of(program, side, json.loads(modelled.stdout)["scenario"])
        except NoResult as failure:
            if side != EARLIER:
                raise
            print(f"tools/bench: {name} is left out for {failure}", file=sys.stderr)
    show_sides(name, {side: cost.wall_s for side, cost in costs.items()}, "s of wall time", target)
    show(f"{name}-cpu", costs[OURS].cpu_s, f"s of CPU, {OURS}")
    show(f"{name}-stops", costs[OURS].stops, "stops")


def measure(
    drydock: Path, against: Path | None, root: Path, parts: list[str] | None, driver: Callable[[], Path]
) -> int:
    """Prints one JSON line for each figure, and returns the exit status. `driver` builds bench-snapshot."""
    status = 0
    parts = parts or list(USUAL_PARTS)
    with tempfile.TemporaryDirectory() as folder:
        program = Path(shutil.copy(drydock, folder))  # A build may replace the original meanwhile.
        sides = {OURS: program, LINUX: program} | ({EARLIER: against.resolve()} if against else {})
        if set(parts) <= {*snapshot_costs.PARTS, "sweep", *gate_score.PARTS}:
            del sides[LINUX]
        for part in ["caches", *parts]:
            print(f"tools/bench: {part}", file=sys.stderr)
            try:
                if part == "caches":
                    for side in sides:
                        cost_of(sides[side], side, one_broker(2, LIGHT_RATE))
                elif part == "units":
                    measure_units(sides)
                elif part == "growth":
                    measure_growth(program)
                elif part == "snapshot":
                    snapshot_costs.measure_snapshot(driver())
                elif part == "branches":
                    snapshot_costs.measure_branches(program)
                elif part == "sweep":
                    sweep_rate.measure(program)
                elif part in gate_score.PARTS:
                    gate_score.measure(part, program)
                elif part in snapshot_costs.COSTS:
                    snapshot_costs.measure_cost(part, program, sides.get(EARLIER), root)
                else:
                    measure_drill(part, sides, root)
            except NoResult as failure:
                print(f"tools/bench: no result for {part} with {failure}", file=sys.stderr)
                status = 1
            sys.stdout.flush()
    return status
