"""RocketMQ on a host with limited memory: its page cache counts, and the OOM killer is reported."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import main
from linux_world import results_of, run_of
from real_memory import DRILL, MEMORY, can_limit

REAL = [DRILL, "--world", "rocketmq", "--set", "topology/brokers/a/jvm/heap=128 MiB"]


def eviction(session):
    """The drill follows the log from outside the cgroup, which must not keep its pages in memory."""
    if not can_limit(session):
        return
    large = [
        "mappedFileSizeCommitLog=1073741824",
        "topology/hosts/a-host/disk/size=4 GiB",
        "phases/warm/until/occurrence=2048",
        MEMORY + "512 MiB",
    ]
    [(status, result)] = results_of(session, REAL + [word for each in large for word in ("--set", each)])
    mib = run_of(result)["disks"][0]["read_bytes"] >> 20
    session.check(
        "of a log as large as the memory, a recovery reads at least the size of the heap",
        status == 0 and mib >= 128,
        f"status {status}, {mib} MiB",
    )


def killed_at_start(session):
    if can_limit(session):
        session.expect(
            "a JVM that does not fit ends the run",
            ["run", *REAL, "--set", MEMORY + "148 MiB"],
            3,
            "the OOM killer ended a during its start",
        )


if __name__ == "__main__":
    sys.exit(main(eviction, killed_at_start))
