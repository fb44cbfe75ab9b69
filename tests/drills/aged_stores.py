"""Aged stores: recovery times that follow from RocketMQ's rules, the backlog, and import. Prints TAP."""

import json
import sys

from command_test import main
from serve import Broker, write_conf

COSTS = ("start", "file", "queue", "entry", "record", "kib", "dispatch", "cold_kib")
# A file of 1 GiB has room for this many records of 1 KiB, and for the blank record.
PER_FILE = (2**30 - 8) // 1024
MESSAGES = 10 * PER_FILE
# Each of 4 queues has 9 files of 300,000 entries, and recovery skips the first 6.
SCANNED_ENTRIES = MESSAGES - 4 * 6 * 300_000


def drill(fault="process.kill", costs=None, store=None, host=None, conf=None, **more):
    """Returns a drill on 10 GiB of log, in which only the given costs apply."""
    return {
        "timing": "instant",
        "store": {"log": "10 GiB", "queues": 4, "rate": "100000/s", **(store or {}),
                  "costs": {**dict.fromkeys(COSTS, "0 s"), **(costs or {})}},
        "topology": {"hosts": {"h": host or {}}, "brokers": {"a": {"host": "h"}}},
        "conf": {"a": conf or {}},
        "load": {"producers": {"p": {"rate": 5}}},
        "faults": {"f": [{"do": fault, "for": "1 s"}]},
        "allow": ["acked_loss"],
        **more,
    }


def written(session, scenario):
    (session.folder / "drill.json").write_text(json.dumps(scenario))
    return "drill.json"


def recovery_s(session, *arguments):
    done = session.run("run", *arguments, "--seed", 1, "--jobs", 1, "--out", "out")
    if done.returncode != 0:
        raise RuntimeError(done.stdout + done.stderr)
    run = json.loads((session.folder / "out/result.json").read_text())["cells"][0]["runs"][0]
    stages = run["rto"]["detailed_stages_ns"], run["rto"]["client_stages_ns"]
    return max(each["store_recovery"] for each in stages if each) / 1e9


def recovery(session):
    record = {"record": "1 us"}
    entry = {"entry": "1 us"}
    throttled = {"disk": {"throttle": {"read_bandwidth": "100 MB/s"}}}
    scanned_bytes = SCANNED_ENTRIES * 20 + 2 * PER_FILE * 1024
    for name, scenario, expected in (
        ("the last three files of each queue are read", drill(costs=entry), SCANNED_ENTRIES / 1e6),
        ("an idle queue has one entry", drill(costs=entry, store={"busy_queues": 1}),
         (MESSAGES - 32 * 300_000) / 1e6),
        ("recoverConcurrently is limited by the cores",
         drill(costs=entry, conf={"recoverConcurrently": True}, host={"cpu": {"cores": 2}}),
         SCANNED_ENTRIES / 2e6),
        ("10 log files, 36 queue files and an index file are opened", drill(costs={"file": "100 ms"}), 4.7),
        ("after a clean shutdown, the last file is checked and nothing is dispatched",
         drill("operator.restart", {**record, "dispatch": "1 us"}), PER_FILE / 1e6),
        ("RocketMQ 4.9 checks three files", drill("operator.restart", record, rocketmq="4.9.8"),
         3 * PER_FILE / 1e6),
        ("after a crash, 13 s of messages reach into a second file", drill(costs={"dispatch": "1 us"}),
         2 * PER_FILE / 1e6),
        ("with SYNC_FLUSH, 4 s of messages do not",
         drill(costs=record, conf={"flushDiskType": "SYNC_FLUSH"}), PER_FILE / 1e6),
        ("messageIndexSafe goes back to the last full index file",
         drill(costs=record, conf={"messageIndexSafe": True, "maxIndexNum": 6_000_001}), 5 * PER_FILE / 1e6),
        ("a kill leaves the page cache warm", drill(costs={"start": "1 s"}, host=throttled), 1),
        ("after a power loss, all of it is read", drill("host.power-loss", host=throttled),
         scanned_bytes / 100e6),
    ):
        seconds = recovery_s(session, written(session, scenario))
        session.check(name, abs(seconds - expected) < 0.02 * expected + 0.1, f"{seconds} s, not {expected}")
    small = {**throttled, "memory": {"size": "9 GiB"}}
    seconds = recovery_s(session, written(session, drill(host=small)))
    session.check("with 1 GiB of page cache, more than 1 GiB is read after a kill",
                  2**30 / 100e6 < seconds < scanned_bytes / 100e6, str(seconds))
    hang = drill("host.power-loss", {"start": "1 s"}, host=throttled)
    hang["faults"]["f"].append({"do": "disk.hang", "when": "10 s", "for": "20 s"})
    seconds = recovery_s(session, written(session, hang))
    session.check("a hung disk stalls recovery", seconds > scanned_bytes / 100e6 + 19, str(seconds))


def short_phases(session):
    heal = {"at_most": "5 s", "until": "writes-resume", "then": "1 s"}
    scenario = drill(costs={"start": "100 s"}, phases={"hold": "1 s", "heal": heal})
    seconds = recovery_s(session, written(session, scenario))
    session.check("a run waits for a recovery that outlasts its phases", 100 <= seconds < 101, str(seconds))


def shared_disks(session):
    for mode, section in (("fenced", {"fencing": {"disk": "d"}}), ("k8s-pv", {"pod": {"volume": "d"}})):
        scenario = drill(costs={"start": "7 s"}, store={"log": "8 MiB"}, topology={
            "hosts": {"h": {}, "other": {}}, "disks": {"d": {"attached_to": ["h", "other"]}},
            "name_servers": {"ns": {}}, "brokers": {"a": {"host": "h", **section}}})
        scenario["faults"] = {"f": [{"do": "host.power-loss", "on": "h", "for": "10 s"}]}
        seconds = recovery_s(session, written(session, scenario))
        session.check(f"{mode}: the store on a shared disk is recovered", 7 <= seconds < 7.5, str(seconds))


def disk_use(session):
    def expect(name, store, *conditions):
        conditions = [{"every_run": each, "of": "a" if "used" in each else "h"} for each in conditions]
        scenario = drill(store={"log": "100 GiB", "rate": "10000/s", **store}, faults={},
                         host={"disk": {"size": "200 GiB"}}, expectations=conditions)
        session.expect(name, ["run", written(session, scenario)], 0, "Aged store: 100 GiB of log, 4 queues")

    # The inode tables take a 64th of the disk, and the queues and the index add 4 % to the log.
    expect("the store takes space", {}, "disk.used >= 52", "disk.used <= 54", "disk.read_bytes_per_s = 0")
    expect("a backlog is read at twice the write rate", {"backlog": "2 h"},
           "disk.read_bytes_per_s >= 20000000", "disk.read_bytes_per_s <= 21000000")
    expect("a backlog within the page cache needs no reads", {"backlog": "1 m"}, "disk.read_bytes_per_s = 0")


def refusals(session):
    for scenario, options, text in (
        (drill(store={"log": "1 KiB"}), [], "/store/log: must be from 1 MiB"),
        (drill(store={"busy_queues": 5}), [], "/store/busy_queues: must be at most"),
        (drill(store={"backlog": "1 h"}), [], "the log holds only 104 s"),
        (drill(store={"backlog_rate": 5}), [], "no effect without a backlog"),
        (drill(store={"log": "1 MiB", "queues": 2000}), [], "fewer messages than queues"),
        (drill(store={"message": "1 MiB"}, conf={"mappedFileSizeCommitLog": 65536}), [], "fewer messages"),
        (drill(host={"disk": {"size": "12 GiB"}}), [], "more than 85% of this disk"),
        (drill("disk.wipe"), [], "disk.wipe is not simulated on an aged store"),
        (drill(), ["--world", "linux"], "does not support an aged store"),
    ):
        session.expect(text, ["run", written(session, scenario), *options], 2, text)
    session.expect("DLedger", ["run", "modes/dledger", "--set", '/store={"log": "1 MiB"}'], 2, "DLedger mode")
    session.expect("explore", ["explore", written(session, drill(faults={})), "--runs", 1], 2, "aged store")


def imported(session):
    store = session.folder / "store"
    conf = write_conf(session.folder, store, mappedFileSizeConsumeQueue=2000, maxHashSlotNum=50,
                      maxIndexNum=5000)
    arguments = ["import", "--conf", conf, "--store", store, "--out", "cluster.json"]
    broker = Broker(conf)
    session.expect("an empty store is refused", arguments, 2, "consumequeue")
    for topic, queues, count in (("busy", 2, 1500), ("idle", 4, 1)):
        for queue in range(queues):
            session.run("send", "--to", broker.at, "--topic", topic, "--queue", queue, "--count", count)
    broker.stop()

    def shape():
        session.expect("the store is imported", arguments, 0, "consumer offsets are not read")
        values = json.loads((session.folder / "cluster.json").read_text())["values"]
        return {name.removeprefix("store/"): int(str(each["value"]).split()[0].removesuffix("/s"))
                for name, each in values.items()}

    whole = shape()
    session.check("it has 3,004 messages in 6 queues, of which 2 are busy",
                  (whole["message"], whole["queues"], whole["busy_queues"]) == (whole["log"] // 3004, 6, 2),
                  str(whole))
    min((store / "commitlog").iterdir()).unlink()
    rest = shape()
    session.check("expired entries do not count", rest["log"] == whole["log"] - 2**20
                  and abs(rest["message"] - whole["message"]) <= 1, str(rest))
    cluster = ["--cluster", "cluster.json", "--seed", 1]
    session.expect("the default faults use it", ["run", *cluster], 0, "6 queues")
    session.expect("a drill keeps its own store", ["run", written(session, drill()), *cluster], 0,
                   "the drill has its own")
    (store / "commitlog" / f"{2**20:020}").write_bytes(bytes(2**20))
    session.expect("a damaged log is refused", arguments, 2, f"no record at offset {2**20}")


if __name__ == "__main__":
    sys.exit(main(recovery, short_phases, shared_disks, disk_use, refusals, imported))
