"""Cold reads in the model: the symptom, its diagnosis and its remedy. See docs/evidence/cold-reads.md."""

import json
import sys

from command_test import ROOT, main

STORM = [
    "run",
    "incidents/cold-read-busy",
    "--set",
    'matrix/remedy={"none": {}}',
    "--set",
    "/expectations=[]",
]


def result_of(session, *words):
    done = session.run(*words, "--json")
    assert done.stdout, done.stderr
    result = json.loads(done.stdout)
    return {finding["cause"] for finding in result["findings"]}, result["cells"][0]["runs"][0]


def symptom(session):
    done = session.run(*STORM, "--out", "out")
    result = json.loads((session.folder / "out/result.json").read_text())
    run = result["cells"][0]["runs"][0]
    busy = sum(sends["count"] for sends in run["health"]["failed_sends"] if "PCBUSY" in sends["remark"])
    session.check("the broker answers PCBUSY_CLEAN_QUEUE", run["metrics"]["send.page_cache_busy"] == busy > 0)
    # RocketMQ 4.9.4 on Linux made about 110 reads a second, with 24 MB.
    disk = run["disks"][0]
    session.check(
        "the disk is read as on Linux, within a factor of two",
        55 < disk["reads"] / 30 < 220 and 12e6 < disk["read_bytes"] / 30 < 48e6,
        str(disk),
    )
    causes = {finding["cause"] for finding in result["findings"]}
    session.check(
        "the cause is cold reads, and the simulated remedy is a small read-ahead",
        "cold-reads" in causes and "read_ahead_kb=16" in done.stdout,
        done.stdout,
    )


def other_causes(session):
    warm = [*STORM, "--set", "topology/hosts/broker-host/memory/group_limit=8 GiB"]
    causes, _ = result_of(session, *warm, "--set", "topology/hosts/broker-host/disk/size=9 GiB")
    session.check(
        "a disk that writes saturate is no case of cold reads", causes == {"slow-disk"}, str(causes)
    )
    hang = {"hang": [{"do": "disk.hang", "on": "broker-a", "when": "1 s", "for": "10 s"}]}
    causes, run = result_of(
        session,
        *STORM,
        "--set",
        f"/faults={json.dumps(hang)}",
        "--set",
        "topology/hosts/broker-host/disk/read_ahead=16 KiB",
    )
    session.check(
        "neither is a disk that hangs while it is read",
        run["metrics"]["send.failed"] > 0 and "cold-reads" not in causes,
        str(causes),
    )


def damaged_log(session):
    """After a damaged record, the read-back takes the rest of the file in one read."""
    error = [{"do": "disk.error", "on": "a", "when": "0 s", "part": "data-writes", "for": "1 s"}]
    _, run = result_of(
        session,
        "run",
        ROOT / "tests/cases/drills/small-memory.json",
        "--set",
        f"faults/plan={json.dumps(error)}",
        "--set",
        "phases/warm=100 ms",
        "--set",
        "phases/hold=3 s",
    )
    session.check(
        "a damaged log that exceeds the memory is read back, and its loss is found",
        run["metrics"].get("acked_loss", 0) > 0,
        run["note"],
    )


def native_memory(session):
    drill = ["run", ROOT / "tests/cases/drills/small-memory.json"]
    session.expect("a host without room for a real JVM gets a note", drill, 0, "jvm/native")
    native = ["--set", "topology/brokers/a/jvm/native=225 MiB"]
    session.expect("with the key, that host is refused", [*drill, *native], 2, "native memory")


if __name__ == "__main__":
    sys.exit(main(symptom, other_causes, damaged_log, native_memory))
