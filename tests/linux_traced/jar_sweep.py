"""The sweeps of drydock explore --world sim-rocketmq. Seed 1 is swept."""

import contextlib
import json
import sqlite3
import sys

from jars import EQUAL, WORLD, drill, main

ONE_SWEEP = [*WORLD, "--runs", 1, "--shrink-for", "0s", "--store", "runs.db"]
SYNC = {"flushDiskType": "SYNC_FLUSH", "timerWheelEnable": "false"}


def query(session, sql):
    with contextlib.closing(sqlite3.connect(session.folder / "runs.db")) as connection:
        return connection.execute(sql).fetchall()


def sweep(session, *words):
    """Returns the counts of the search."""
    (session.folder / "runs.db").unlink(missing_ok=True)
    done = session.run("explore", *words, *ONE_SWEEP)
    counts = dict(query(session, "SELECT feature, runs FROM coverage"))
    is_whole = counts.get("sweep recovered", 0) > 0 and not any("incomplete" in name for name in counts)
    session.check(f"a sweep of {words} is complete", is_whole, f"{counts}\n{done.stdout}{done.stderr}")
    return counts


def swept_finding(session):
    """4.9.4 does not start with an empty last file (apache/rocketmq#6904)."""
    counts = sweep(session, "--rocketmq", "4.9.4", "--mode", "single", "--kinds", "ordinary")
    session.check("some states do not start", "sweep suspicious: failed-start" in counts, str(counts))
    session.check("each example repeats", "sweep not repeated" not in counts, str(counts))
    rows = query(
        session, "SELECT repro FROM runs WHERE exploration LIKE '%.%' AND signature = 'known/empty-last-file'"
    )
    crashes = [json.loads(repro)["scenario"]["faults"]["plan"][-1] for (repro,) in rows]
    session.check(
        "a kill before a resize is among them",
        any(
            crash["do"] == "process.kill" and crash["when"]["crash_point"].startswith("file.resize:")
            for crash in crashes
        ),
        str(crashes),
    )
    second = [repro for (repro,), crash in zip(rows, crashes, strict=True) if "incarnation" in crash["when"]]
    session.check("and so is a second crash", bool(second), str(crashes))
    (session.folder / "second.json").write_text(second[0])
    session.expect("it replays from a cold start", ["replay", "second.json"], 1, EQUAL)
    trend = session.run("runs", "runs.db", "--trend").stdout
    session.check("the trend shows one exploration", len(trend.splitlines()) == 2, trend)


def intact_stores(session):
    """A check that misreads a kind of store would find most of its states suspicious."""
    (session.folder / "rocks.conf").write_text("storeType=defaultRocksDB\ntimerWheelEnable=false\n")
    for words in (
        ["--conf", "rocks.conf", "--kinds", "ordinary"],
        ["--mode", "single", "--kinds", "timed,delayed"],
        ["--mode", "controller", "--kinds", "ordinary"],
        ["--mode", "dledger", "--first-seed", 4],
    ):
        counts = sweep(session, "--rocketmq", "5.5.1", *words)
        suspicious = sum(count for name, count in counts.items() if "suspicious" in name)
        session.check("some of its states are intact", suspicious < counts["sweep recovered"], str(counts))


def seeded_damage(session):
    """Each of these settings breaks what one check demands."""
    unflushed = {"h": {"disk": {"profile": "sata-ssd", "mount": {"barrier": False}}}}
    plain = {"rate": "10/s"}
    for symptom, conf, producer, keys in (
        ("not-in-log", {}, plain, {"topology": {"hosts": unflushed, "brokers": {"a": {"host": "h"}}}}),
        ("delayed-lost", {"messageDelayLevel": "1s 5s 1m"}, plain | {"delay_level": 3}, {}),
        ("timed-lost", {"timerWheelEnable": "true"}, plain | {"delay": "60 s"}, {}),
    ):
        path = drill(session, conf={"a": SYNC | conf}, load={"producers": {"p": producer}}, **keys)
        counts = sweep(session, path, "--rocketmq", "5.5.1")
        session.check(f"it suspects {symptom}", f"sweep suspicious: {symptom}" in counts, str(counts))
        if symptom != "not-in-log":
            # The messages are only late, which the whole run shows.
            session.check("but that does not repeat", "sweep not repeated" in counts, str(counts))
            found = query(session, f"SELECT signature FROM runs WHERE signature LIKE '%{symptom}'")
            session.check("and is no finding", not found, str(found))


def past_defects(session):
    """In 5.2.0, consumers read unflushed messages, and the checkpoint passes unflushed queues."""
    counts = sweep(session, "--rocketmq", "5.2.0", "--mode", "single", "--kinds", "ordinary")
    session.check("it suspects delivered-gone", "sweep suspicious: delivered-gone" in counts, str(counts))
    counts = sweep(session, "--rocketmq", "5.1.0", "--mode", "dledger", "--first-seed", 4)
    found = {name for (name,) in query(session, "SELECT signature FROM runs")}
    session.check("a DLedger broker loses queue entries", "known/dledger-queue-gaps" in found, str(found))
    session.check("its unflushed entries are excused", "new/not-in-log" not in found, str(found))


if __name__ == "__main__":
    sys.exit(main(swept_finding, intact_stores, seeded_damage, past_defects))
