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


def repeated(session, defect):
    """Returns the last fault and the repro of each repetition that has found this defect."""
    sql = f"SELECT repro FROM runs WHERE exploration LIKE '%.%' AND signature = 'known/{defect}'"
    return [(json.loads(repro)["scenario"]["faults"]["plan"][-1], repro) for (repro,) in query(session, sql)]


def swept_finding(session):
    """4.9.4 does not start with an empty last file (apache/rocketmq#6904)."""
    path = drill(
        session, conf={"a": {"mappedFileSizeCommitLog": 65536}}, load={"producers": {"p": {"rate": "20/s"}}}
    )
    counts = sweep(session, path, "--rocketmq", "4.9.4")
    session.check("some states do not start", "sweep suspicious: failed-start" in counts, str(counts))
    session.check("each example repeats", "sweep not repeated" not in counts, str(counts))
    kills = [found for found in repeated(session, "empty-last-file") if found[0]["do"] == "process.kill"]
    session.check("a kill is among them", bool(kills), str(query(session, "SELECT note FROM runs")))
    crash, repro = kills[0]
    session.check("before a resize", crash["when"]["crash_point"].startswith("file.resize:"), str(crash))
    (session.folder / "kill.json").write_text(repro)
    session.expect("it replays from a cold start", ["replay", "kill.json"], 1, EQUAL)
    trend = session.run("runs", "runs.db", "--trend").stdout
    session.check("the trend shows one exploration", len(trend.splitlines()) == 2, trend)


def intact_stores(session):
    """A check that misreads a kind of store would find most of its states suspicious."""
    (session.folder / "rocks.conf").write_text(
        "storeType=defaultRocksDB\nflushDiskType=SYNC_FLUSH\ntimerWheelEnable=false\n"
    )
    for words in (
        ["--conf", "rocks.conf", "--kinds", "transactional", "--rate", "10/s"],
        ["--mode", "single", "--kinds", "timed,delayed"],
        ["--mode", "controller", "--kinds", "ordinary"],
        ["--mode", "dledger", "--first-seed", 4],
    ):
        counts = sweep(session, "--rocketmq", "5.5.1", *words)
        found = query(session, "SELECT note FROM runs WHERE signature = 'new/not-in-queue'")
        session.check("no queue is misread", not found, str(found))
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
        load = {"producers": {"p": producer}, "consumers": {"c": {}}}
        path = drill(session, conf={"a": SYNC | conf}, load=load, **keys)
        counts = sweep(session, path, "--rocketmq", "5.5.1")
        session.check(f"it suspects {symptom}", f"sweep suspicious: {symptom}" in counts, str(counts))
        if symptom != "not-in-log":
            # The messages are only late, which the whole run shows.
            session.check("but that does not repeat", "sweep not repeated" in counts, str(counts))
            found = query(session, f"SELECT signature FROM runs WHERE signature LIKE '%{symptom}'")
            session.check("and is no finding", not found, str(found))


def past_defects(session):
    counts = sweep(session, "--rocketmq", "5.2.0", "--mode", "single")
    session.check(
        "consumers read unflushed messages", bool(repeated(session, "consumers-pass-flush")), str(counts)
    )
    crashes = [crash for crash, _ in repeated(session, "unflushed-tail")]
    is_second = bool(crashes) and all("incarnation" in crash["when"] for crash in crashes)
    session.check("a second crash loses flushed messages", is_second, str(crashes))
    sweep(session, "--rocketmq", "5.1.0", "--mode", "dledger", "--first-seed", 4)
    found = {name for (name,) in query(session, "SELECT signature FROM runs")}
    session.check("a DLedger broker loses queue entries", "known/dledger-queue-gaps" in found, str(found))
    session.check("its unflushed entries are excused", "new/not-in-log" not in found, str(found))


if __name__ == "__main__":
    sys.exit(main(swept_finding, intact_stores, seeded_damage, past_defects))
