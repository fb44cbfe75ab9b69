"""Compares incidents/cold-read-busy in the model, on RocketMQ's jars and on Linux.

It prints the tables of docs/evidence/cold-reads.md. Results are kept in the directory, and a second call
makes only the runs that are missing. The runs on Linux need root.
"""

import argparse
import itertools
import json
import re
import statistics
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

DRILL = Path(__file__).resolve().parents[2] / "scenarios/incidents/cold-read-busy.json"
REMEDIES = json.loads(re.sub(r"(?m)^\s*//.*", "", DRILL.read_text()))["matrix"]["remedy"]
# The memory in MiB and the disk's bandwidth in MB/s. The model was fitted only on the last of these.
SETTINGS = ((704, 24), (608, 90), (640, 30))
SEEDS = {"rocketmq": 3, "sim": 5, "sim-rocketmq": 1}


def run(options, setting, remedy, world, seed):
    """Returns one run. The stores are not read back, because that takes longer than the load."""
    memory, bandwidth = setting
    file = options.directory / f"{memory}-{bandwidth}-{remedy}-{world}-{seed}.json"
    if not file.exists():
        changes = {"matrix/remedy": json.dumps({remedy: REMEDIES[remedy]}), "phases/judge": "2 s"}
        changes["/expectations"] = "[]"
        for host in ("broker-host", "slave-host"):
            changes[f"topology/hosts/{host}/memory/group_limit"] = f"{memory} MiB"
            changes[f"topology/hosts/{host}/disk/size"] = f"{bandwidth} GiB"
        words = [options.drydock, "run", DRILL, "--world", world, "--seed", str(seed), "--json"]
        words += [word for path, value in changes.items() for word in ("--set", f"{path}={value}")]
        done = subprocess.run(words, capture_output=True, text=True, check=False)
        if done.returncode not in (0, 1, 4):
            raise RuntimeError(f"{file.stem}: {done.stderr}")
        file.write_text(done.stdout)
    return json.loads(file.read_text())["cells"][0]["runs"][0]


def failed(result, remark=""):
    return sum(sends["count"] for sends in result["health"]["failed_sends"] if remark in sends["remark"])


def per_second(result, counter):
    disk = next(disk for disk in result["disks"] if disk["host"] == "broker-host")
    return disk[counter] * 1e9 / (disk["ended_ns"] - disk["began_ns"])


def columns(runs, without_remedy):
    """A remedy helps if it removes nine tenths of the failed sends, as in Drydock's advice."""
    count, before = (statistics.median(map(failed, each)) for each in (runs, without_remedy))
    mark = "**" if before > 0 and count <= before / 10 else ""
    return (
        f"{mark}{count:,.0f}{mark}",
        str(sum(failed(each, "PCBUSY") > 0 for each in runs)),
        f"{statistics.median(per_second(each, 'reads') for each in runs):,.0f}",
        f"{statistics.median(per_second(each, 'read_bytes') for each in runs) / 1e6:.0f}",
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("drydock")
    parser.add_argument("directory", type=Path)
    parser.add_argument("--worlds", nargs="+", choices=SEEDS, default=list(SEEDS))
    parser.add_argument("--jobs", type=int, default=1)
    options = parser.parse_args()
    options.directory.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(options.jobs) as pool:
        started = {
            cell: [pool.submit(run, options, *cell, seed + 1) for seed in range(SEEDS[cell[2]])]
            for cell in itertools.product(SETTINGS, REMEDIES, options.worlds)
        }
    runs = {cell: [each.result() for each in seeds] for cell, seeds in started.items()}
    for setting in SETTINGS:
        print(
            "\n| {} MiB, {} MB/s | failed sends | runs with PCBUSY | reads/s | MB/s read |".format(*setting)
        )
        print("|---|--:|--:|--:|--:|")
        for remedy in REMEDIES:
            rows = [columns(runs[setting, remedy, one], runs[setting, "none", one]) for one in options.worlds]
            print(f"| `{remedy}` | {' | '.join(' / '.join(each) for each in zip(*rows, strict=True))} |")


if __name__ == "__main__":
    main()
