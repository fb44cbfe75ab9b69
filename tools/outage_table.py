"""Checks simulated outages against real ones, and prints the tables of docs/evidence/fidelity.md.

    python3 tools/outage_table.py CONFIRM_JSON...

The files come from `drydock confirm --out`. Their runs are merged by cell, so real and simulated runs can
be made by separate commands. Exit status: 0 if every criterion holds; 1 if one does not; 2 if the input is
wrong; 4 if a cell has too few runs.
"""

import json
import math
import statistics
import sys
from dataclasses import dataclass, field
from pathlib import Path

REAL_RUNS_MIN = 10
SIMULATED_RUNS_MIN = 200
SECOND = 1_000_000_000
# This stage is mostly the phase of a timer, so the median of a few runs says little.
ROUTE_REFRESH = "route_refresh"
SHORTEST_SHOWN_STAGE = SECOND // 20


@dataclass
class Run:
    outage: int | None  # None if writes never resumed.
    stages: dict[str, int]


@dataclass
class Situation:
    real: list[Run] = field(default_factory=list)
    simulated: dict[int, Run] = field(default_factory=dict)  # By seed.
    unanswered: int = 0


def read_situations(paths: list[Path]) -> dict[str, Situation]:
    situations: dict[str, Situation] = {}
    subjects = set()
    for path in dict.fromkeys(path.resolve() for path in paths):
        try:
            result = json.loads(path.read_text("utf-8"))
            subjects.add((result["drill"], result["rocketmq"]))
            for cell in result["cells"]:
                if cell["obstacle"] is not None:
                    continue
                name = ", ".join(cell["id"].values()) or result["drill"]
                situation = situations.setdefault(name, Situation())
                for side in ("real", "simulated"):
                    for entry in cell[side]:
                        run = Run(entry["outage_ns"], entry["stages_ns"])
                        if not entry["answered"]:
                            situation.unanswered += 1
                        elif side == "real":
                            situation.real.append(run)
                        elif situation.simulated.setdefault(entry["seed"], run) != run:
                            raise ValueError(f"another file has another result for seed {entry['seed']}")
        except (OSError, ValueError, KeyError, TypeError) as error:
            raise ValueError(f"{path}: cannot be merged as a confirm.json: {error}") from error
    if len(subjects) > 1:
        raise ValueError("the files are from different drills or versions of RocketMQ")
    return situations


def percentile(values: list[int], percent: int) -> int:
    """Uses the nearest rank, as Drydock's expectations do."""
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1]


def seconds(*times: float) -> str:
    return " to ".join(f"{time / SECOND:.2f}" for time in times)


def stage_medians(runs: list[Run]) -> dict[str, float]:
    names = {name for run in runs for name in run.stages}
    return {name: statistics.median(run.stages[name] for run in runs if run.stages) for name in names}


def check(name: str, situation: Situation, outages: list[list[str]], stages: list[list[str]]) -> bool:
    """Appends the situation's rows to the two tables. Returns true if the three criteria hold."""
    simulated_runs = list(situation.simulated.values())
    real = [run.outage for run in situation.real if run.outage is not None]
    simulated = [run.outage for run in simulated_runs if run.outage is not None]
    if not real or not simulated:
        outages.append([name, "writes never resumed on one side or on both", *["-"] * 5])
        return False
    inside = sum(9 * min(simulated) <= 10 * outage <= 11 * max(simulated) for outage in real)
    low, high = percentile(simulated, 5), percentile(simulated, 95)
    narrow = high - low <= 2 * (max(real) - min(real)) + SECOND

    stages_agree = True
    real_medians, simulated_medians = stage_medians(situation.real), stage_medians(simulated_runs)
    for stage in sorted(real_medians.keys() | simulated_medians.keys()):
        there, here = real_medians.get(stage, 0), simulated_medians.get(stage, 0)
        agrees = stage == ROUTE_REFRESH or abs(here - there) <= max(there / 4, SECOND)
        stages_agree &= agrees
        if max(there, here) >= SHORTEST_SHOWN_STAGE:
            verdict = "not compared" if stage == ROUTE_REFRESH else yes_or_no(agrees)
            stages.append([name, f"`{stage}`", seconds(there), seconds(here), verdict])

    outages.append([name, seconds(min(real), max(real)), seconds(min(simulated), max(simulated)),
                    seconds(low, high), f"{inside} of {len(situation.real)}", yes_or_no(narrow),
                    yes_or_no(stages_agree)])
    return inside == len(situation.real) and narrow and stages_agree


def yes_or_no(holds: bool) -> str:
    return "yes" if holds else "**no**"


def print_table(rows: list[list[str]]) -> None:
    lines = [f"| {' | '.join(row)} |" for row in rows]
    print(lines[0], "|---" * len(rows[0]) + "|", *lines[1:], "", sep="\n")


def main(arguments: list[str]) -> int:
    try:
        situations = read_situations([Path(argument) for argument in arguments])
    except ValueError as error:
        print(f"tools/outage_table.py: {error}", file=sys.stderr)
        return 2
    if not situations:
        print("tools/outage_table.py: give the confirm.json files of at least one cell", file=sys.stderr)
        return 2
    outages = [["situation", "real (s)", "simulated (s)", "simulated, 5 % to 95 % (s)", "1: inside",
                "2: narrow", "3: stages"]]
    stages = [["situation", "stage", "real median (s)", "simulated median (s)", "agree"]]
    failed = [name for name, situation in situations.items()
              if situation.real and situation.simulated and not check(name, situation, outages, stages)]
    print_table(outages)
    print_table(stages)
    too_few = False
    for name, situation in situations.items():
        if situation.unanswered:
            print(f"{name}: runs that gave no answer and were left out: {situation.unanswered}.")
        if len(situation.real) < REAL_RUNS_MIN or len(situation.simulated) < SIMULATED_RUNS_MIN:
            too_few = True
            print(f"{name}: has {len(situation.real)} of {REAL_RUNS_MIN} real runs and "
                  f"{len(situation.simulated)} of {SIMULATED_RUNS_MIN} simulated runs.")
    if failed:
        print(f"FAIL: a criterion does not hold for {'; '.join(failed)}.")
        return 1
    print("INCONCLUSIVE: there are too few runs." if too_few else "PASS: all three criteria hold.")
    return 4 if too_few else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
