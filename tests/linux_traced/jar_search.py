"""drydock explore --world sim-rocketmq, and the replay of its findings."""

import json
import os
import shlex
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "remote"))
from jars import CASES, EQUAL, WORLD, copy_jars, drill, main, run
from mocked import KUBERNETES, mock
from shard_checks import DRYDOCK, local_shards, recorded

OLD = ["--rocketmq", "4.9.4"]
# The plan of this seed crashes the broker while it creates a file.
SEARCH = ["explore", *WORLD, *OLD, "--mode", "single", "--kinds", "ordinary", "--first-seed", 18]
# 4.9.4 does not start with an empty last file (apache/rocketmq#6904), and 5.3.3 does.
FINDING = "drydock-found/known-empty-last-file"
STORED = CASES / "formats/0.4.0/finding.json"


def kill_at(point):
    return {"do": "process.kill", "on": "a", "when": {"crash_point": point}, "for": "1 s"}


def bad_searches(session):
    for words, text in (
        (["explore", "--exclude", "known"], "need --world"),
        (["explore", "--kinds", "all"], "need --world"),
        ([*SEARCH, "--exclude", "known/nothing"], "names no finding"),
        ([*SEARCH, "--exclude", "new"], "names no finding"),
        ([*SEARCH, "--exclude", "harness"], "names no finding"),
        ([*SEARCH, "--plateau", 5], "--plateau"),
        (["explore", *WORLD, *OLD, "--kinds", "timed"], "lacks them"),
        (["explore", *WORLD, "--rocketmq", "5.1.0", "--mode", "controller"], "5.1.1"),
        (["replay", CASES / "formats/repro.json", "--seed", "1..2"], "sim-rocketmq"),
        (["run", drill(session, kill_at("file.fsync")), *WORLD], "file.sync"),
    ):
        session.expect(f"{words[0]} refuses {words[-2:]}", words, 2, text)
    session.check("nothing was written", not (session.folder / "drydock-found").exists())
    aimed = drill(session, kill_at("file.sync"), demands="safety")
    session.expect("the model cannot pass such a drill", ["run", aimed, "--seed", 1], 4)
    session.expect("Linux refuses it", ["run", aimed, "--world", "linux"], 2, "file.sync")


def finding(session):
    session.expect("a search finds it", [*SEARCH, "--runs", 1, "--shrink-for", "0s"], 1, FINDING)
    (found,) = json.loads((session.folder / FINDING / "repro.json").read_text())["runs"]
    session.check("as a failed start", found["symptom"] == "failed-start", found["symptom"])
    text = (session.folder / FINDING / "finding.txt").read_text()
    session.check("with the call and the log", "before file.resize of" in text and "WARN /store/" in text)
    session.expect("it replays", ["replay", f"{FINDING}/repro.json", "--out", "logs"], 1, EQUAL)
    session.check("with its log", "length not matched" in (session.folder / "logs/seed-18.log").read_text())


def patched(session):
    session.expect("a stored finding fails", ["replay", STORED, "--seed", 2], 1, "2 had the recorded")
    session.expect("a fixed release passes", ["replay", STORED, "--rocketmq", "5.3.3"], 0)
    home = copy_jars("5.3.3", session.folder / "home")
    session.expect("and so do its jars", ["replay", STORED, "--rocketmq-home", home], 0, "differs")
    repro = json.loads(STORED.read_text())
    repro["scenario"]["faults"]["plan"][0]["when"]["crash_point"] = "file.resize:no-such-file"
    (session.folder / "missed.json").write_text(json.dumps(repro))
    session.expect("a fault that misses proves nothing", ["replay", "missed.json"], 4, "no longer fires")


def shrunk_finding(session):
    session.expect("a search shrinks", [*SEARCH, "--runs", 1, "--shrink-for", "90s"], 1, "shrunk from")
    session.expect("the result replays", ["replay", f"{FINDING}/repro.json"], 1, EQUAL)


def shards(session):
    search = [*SEARCH, "--exclude", "known"]
    # The mock's pods have no environment, so this script stands for an image with a JDK and the jars.
    image = session.folder / "image"
    names = ("PATH", "HOME", "JAVA_HOME", "XDG_CACHE_HOME")
    variables = [f"{name}={os.environ[name]}" for name in names if name in os.environ]
    image.write_text(f'#!/bin/sh\nexec /usr/bin/env {shlex.join([*variables, DRYDOCK])} "$@"\n')
    image.chmod(0o755)
    environment = os.environ | mock(session, programs={"1": str(image), "2": str(image)})
    environment["PATH"] += ":" + os.environ["PATH"]
    words = [*search, "--runs", 2, "--shards", 2, *KUBERNETES, "--store", "runs.db"]
    session.expect("an excluded defect does not fail", words, 0, "1 had an excluded", env=environment)
    session.check("but it is saved", (session.folder / FINDING / "finding.txt").exists())
    expected = local_shards(session, search, (1, 1))
    session.check("the shards make the local runs", recorded(session.folder / "runs.db") == expected)


def found_defects(session):
    """docs/evidence/jar-search.md says which of these losses were also seen on Linux."""
    for name in ("zero-entry", "recovered-queues", "queue-flush-one-file"):
        runs = run(session, f"{name} meets its expectations", [f"rocketmq/{name}"], 0)
        session.check("it loses messages", runs[0]["metrics"]["acked_loss"] > 0)
    run(session, "retry-lost loses retries", ["rocketmq/retry-lost"], 0)


def late_request(session):
    """The stalled broker can serve a repeated ban after the request that ends it."""
    path = drill(
        session,
        {"do": "fs.lock", "on": "a", "directory": "/store/config", "when": "0 s", "for": "9 s"},
        {"do": "operator.wipe-write-permission", "on": "a", "when": "1 s", "for": "7 s"},
        rocketmq="5.5.1",
        topology={"name_servers": {"n": {}}, "brokers": {"a": {}}},
        load={"producers": {"p": {"rate": "2/s"}}},
        phases={"prepare": "30 s", "hold": "70 s"},
        expectations=["rto.client < 40 s"],
    )
    run(session, "the topic becomes writable again", [path], 0)


if __name__ == "__main__":
    sys.exit(main(bad_searches, finding, patched, shrunk_finding, shards, found_defects, late_request))
