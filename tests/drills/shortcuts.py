"""An entry of the catalogue may change the user's cluster to reach a loss sooner, but not to create one.

Each entry that loses messages is run again without its changes, under the release's unchanged preset. In
place of small CommitLog files, another producer fills the first file of 1 GiB before the plan begins.
"""

import json
import sys

from command_test import main, sizes
from whole_job import catalogue, write
from window_causes import CLUSTERS, NO_WATCHDOG

PRODUCER = "load/producers/producer/"
# No flush or writeback of the queues may fall between the new file and the power loss.
FILL_S = 28
RECORD_EXTRA_BYTES = 230

# The cluster, its further options, and the seconds of full load after which the new file must begin.
CASES = [
    ("new-log-file", "single", [], 8),
    ("new-log-file", "controlled", [], 8),
    ("new-log-file", "dledger", [], 8),
    ("unflushed-tail", "single", [], 3.3),
    ("empty-slave", "classic", [], 1.5),
    ("no-free-block", "single", ["--set=warmMapedFileEnable=true", "--set=messageIndexEnable=false"], None),
    ("no-free-block", "single", [], None),
    ("disk-full", "single", [], None),
    ("failed-flush", "single", [], None),
    ("scale-out", "single", [], None),
    ("all-flushes-fail", "controlled", [], None),
    ("slow-disk", "controlled", [], None),
    ("slow-disk", "single", NO_WATCHDOG, None),
    ("prober-paused", "single", NO_WATCHDOG, None),
    ("site-between-sends", "controlled", ["--set=flushDiskType=ASYNC_FLUSH"], None),
    ("site-power-loss", "controlled", [], None),
    ("dead-candidate", "controlled", [], None),
    ("lone-master", "controlled", ["--set=minInSyncReplicas=2"], None),
    ("every-broker-killed", "dledger", [], None),
    ("topic-attributes", "controlled", [], None),
]
ENTRIES = {name: entry for tier in catalogue().values() for name, entry in tier.items()}


def kinds_of_loss(done):
    assert done.returncode in (0, 1, 4), done.stdout + done.stderr
    return {"not in its queue" if message["in_log_at"] >= 0 else "not in the log"
            for run in json.loads(done.stdout)["cells"][0]["runs"] for message in run["loss"]["lost"] or []}


def run_entry(session, name, *options):
    """Returns the kinds of the entry's losses. If there are any, it also returns the entry as a scenario."""
    kinds = kinds_of_loss(session.run("run", *options, "--faults", name, "--seed=1..3",
                                      "--expect=acked_loss=0", "--json", "--out=short"))
    return kinds, json.loads((session.folder / "short/repro.json").read_text())["scenario"] if kinds else None


def fill_first_file(cell, roll_s, header_bytes):
    """Leaves room in the first file for the thin load, and for `roll_s` seconds of the full load."""
    def later(time):
        return f"{int(time.split()[0]) + FILL_S} s"

    extra = RECORD_EXTRA_BYTES + header_bytes
    room = (4 * FILL_S + 100 * roll_s) * (1024 * int(cell[PRODUCER + "body"].split()[0]) + extra)
    cell["load/producers/filler"] = {"host": "client-host", "topic": "other", "rate": "25/s", "messages": 512,
                                     "body": f"{int((1 << 30) - room) // 512 - extra} B"}
    cell["load/consumers"] = {"consumer": {"topic": "drill"}}
    cell["phases/warm"] = later(cell["phases/warm"])
    thin = cell[PRODUCER + "thin"]
    thin.update(full_from=later(thin["full_from"]), full_to=later(thin["full_to"]))


def loses_unchanged(session, name, kinds, scenario, roll_s, header_bytes=0):
    """The entry keeps its load, because no setting of a cluster excludes a rate or a message size."""
    (axis, own), = scenario["matrix"]["fault"].items()
    cell = {key: value for key, value in own.items() if key.startswith(("load/", "phases/", "faults/"))}
    # Filling a disk of 512 GiB would take too much memory.
    cell.update({key: "32 GiB" for key in own if key.endswith("/size")})
    if name != "slow-disk":
        cell[f"faults/{name}"] = [fault for fault in cell[f"faults/{name}"] if fault["do"] != "disk.slow"]
    if roll_s:
        fill_first_file(cell, roll_s, header_bytes)
    scenario["matrix"]["fault"][axis] = cell
    file = write(session, "unchanged.json", json.dumps(scenario))
    if name == "lone-master":  # Without the forced election, the messages are gone and no broker serves.
        return "no broker accepts writes" in session.run("run", file, "--seed=1", "--json").stdout
    for seeds in ("1", "2", "3", *(() if roll_s else ("4..20", "21..200"))):
        kinds = kinds - kinds_of_loss(session.run("run", file, "--seed", seeds, "--json"))
        if not kinds:
            return True
    return False


def entries(session):
    changing = {name for name, entry in ENTRIES.items()
                if "set" in entry or "disk.slow" in str(entry["plan"])}
    session.check("every entry that changes the cluster has a case", changing == {case[0] for case in CASES})
    for release in sizes.size(["5.5.1"], ["4.9.8", "5.3.3", "5.5.1"]):
        for name, cluster, options, roll_s in CASES:
            if release == "4.9.8" and cluster == "controlled":
                continue
            conf = write(session, "broker.conf", *CLUSTERS[cluster])
            kinds, scenario = run_entry(session, name, "--conf", conf, "--rocketmq", release, *options)
            session.check(f"{name} on {release}, {' '.join([cluster, *options])}: "
                          + ("the loss needs no change" if scenario else "no loss is reported"),
                          not scenario or loses_unchanged(session, name, kinds, scenario, roll_s,
                                                          48 if cluster == "dledger" else 0))


def created_loss(session):
    """With files of 64 KiB, real 5.3.3 and 5.5.1 both lose messages. With 1 GiB, only 5.3.3 does."""
    conf = write(session, "broker.conf", *CLUSTERS["single"])
    for release, loses in (("5.3.3", True), ("5.5.1", False)):
        kinds, scenario = run_entry(session, "new-log-file", "--conf", conf, "--rocketmq", release,
                                    "--set=mappedFileSizeCommitLog=65536")
        del scenario["conf"]["master"]["mappedFileSizeCommitLog"]
        session.check(f"on {release}, small files {'only hasten' if loses else 'create'} the loss",
                      loses_unchanged(session, "new-log-file", kinds, scenario, 8) == loses)


if __name__ == "__main__":
    sys.exit(main(entries, created_loss))
