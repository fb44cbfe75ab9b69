"""On RocketMQ's jars, each branch of a snapshot has the result of its cold start."""

import json
import shutil
import sys

from jars import CASES, EQUAL, POWER_LOSS, ROOT, WORLD, drill, main

# isort: split
from branching import compare_with_cold, outputs, runs_in

FAST = ["--set", "timing/pre_touch=instant", "--boot-time", "1s", "--rate", "5/s", "--kinds", "ordinary"]
ONE_START = ["--set", "/start_seed=1", "--seed", "1..4"]
NO_WHEEL = {"timerWheelEnable": False}
SHORT = {"prepare": "60 s", "warm": "1 s", "inject": "1 s", "hold": "8 s", "heal": "1 s", "settle": "3 s"}
FAULTS = {
    "kill": [{"do": "process.kill", "on": "a", "when": "300 ms", "for": "1 s"}],
    "power-loss": [{"do": "host.power-loss", "on": "a", "when": "300 ms", "for": "1 s"}],
    "hang": [{"do": "disk.hang", "on": "a", "when": "300 ms", "for": "5 s"}],
}


def all_branch(session, name, words, count):
    _, runs, branches = compare_with_cold(session, name, ["run", *words])
    session.check(f"{name}: {count} runs are branches", branches == count, str(branches))
    fingerprints = {run["fingerprint"] for run in runs if run["fingerprint"]}
    session.check(f"{name}: each has another fingerprint", len(fingerprints) == len(runs))


def cluster(session, slaves, conf=NO_WHEEL, **mode):
    brokers = {"a": {}} | {name: {"role": "slave"} for name in slaves}
    file = drill(
        session,
        conf=dict.fromkeys(brokers, conf),
        topology={"brokers": brokers, "name_servers": {"n": {}}} | mode,
        phases=SHORT,
        demands="safety",
        load={"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {}}},
        faults=FAULTS,
        start_seed=1,
    )
    return [file, *WORLD]


def two_branches(session):
    hang = FAULTS["hang"][0] | {"for": "1 s"}
    load = {"producers": {"p": {"rate": "5/s"}}}
    file = drill(session, hang, conf={"a": NO_WHEEL}, load=load, start_seed=1)
    all_branch(session, "one broker", [file, *WORLD, "--seed", "1..2"], 2)


def native_branches(session):
    all_branch(session, "single", [*cluster(session, "", {}), "--seed", "1..8"], 24)
    for name, slaves, mode in (
        ("classic", "b", {}),
        ("controller", "b", {"controllers": {"in_name_servers": True}}),
        ("dledger", "bc", {"dledger": {}}),
    ):
        all_branch(session, name, [*cluster(session, slaves, **mode), "--seed", "1..4"], 12)


def moved_branches(session):
    for mode in ("fenced", "k8s-pv", "shared-fs"):
        job = ["--conf", ROOT / "docs/examples/broker.conf", "--ha", mode, "--set", "timerWheelEnable=false"]
        words = [*job, "--faults", "process-kill,destroyed", *FAST, *WORLD, *ONE_START]
        all_branch(session, mode, words, 8)


def application_branches(session):
    shutil.copytree(ROOT / "docs/examples/application", session.folder, dirs_exist_ok=True)
    session.check("it builds", session.command("mvn", "-q", "-B", "package").returncode == 0)
    job = ["--conf", "broker.conf", "--conf", "programs.json", "--allow-programs", "--faults", "all"]
    _, runs, branches = compare_with_cold(session, "the main job", ["run", *job])
    session.check(f"its {len(runs)} runs are branches", branches == len(runs) > 10, str(branches))
    # Each run has a log of the servers and one of the programs.
    all_branch(session, "on the jars", ["drill.json", "--allow-programs", *WORLD, "--seed", 1], 2 * 3)
    all_branch(session, "PostgreSQL", ["postgres.json", "--allow-programs", "--seed", 1], 2)


def released_repro(session):
    """A file of an earlier release names no shortcuts, and must be replayed without them."""
    file = drill(session, POWER_LOSS, rocketmq="4.9.4", expectations=["send.acked = 0"], shortcuts=False)
    session.expect("a run without shortcuts fails", ["run", file, *WORLD, "--seed", 2, "--out", "out"], 1)
    repro = json.loads((session.folder / "out/repro.json").read_text())
    del repro["scenario"]["shortcuts"]
    for version, words in ((3, EQUAL), (4, "on another way")):
        (session.folder / "repro.json").write_text(json.dumps(repro | {"format": f"drydock-repro-{version}"}))
        session.expect(f"version {version} says '{words}'", ["replay", "repro.json"], 1, words)
    stored = CASES / "formats/0.5.0/repro.json"
    session.expect("a stored file of version 4 still fails", ["replay", stored], 1, "the same failure")


def decided_run(session):
    """4.9.4 does not start with an empty last file (apache/rocketmq#6904)."""
    kill = {"do": "process.kill", "on": "a", "when": {"crash_point": "file.resize:commitlog"}, "for": "1 s"}
    phases = {
        "warm": "1 s",
        "inject": "5 s",
        "hold": "20 s",
        "heal": {"until": "writes-resume", "at_most": "200 s"},
    }
    ends = {}
    for shortcuts in (True, False):
        conf = {"a": {"mappedFileSizeCommitLog": 65536}}
        file = drill(session, kill, conf=conf, phases=phases, rocketmq="4.9.4", shortcuts=shortcuts)
        session.expect("the broker stays down", ["run", file, *WORLD, "--seed", 1, "--out", "out"], 1)
        (ends[shortcuts],) = runs_in(outputs(session.folder / "out")[0])
    early, late = ends[True], ends[False]
    session.check("the failure is the same", early["signature"] == late["signature"], early["note"])
    session.check("the run does not wait for it", early["virtual_ns"] < late["virtual_ns"] - 150e9)

    for keys in (
        {"expectations": ["failed_starts > 0"]},
        {"demands": "safety"},
        {"expectations": ["rto = never"]},
    ):
        file = drill(session, kill, conf=conf, phases=phases, rocketmq="4.9.4", **keys)
        session.run("run", file, *WORLD, "--seed", 1, "--out", "out")
        (whole,) = runs_in(outputs(session.folder / "out")[0])
        session.check(f"a run with {keys} could pass, so it waits", whole["virtual_ns"] > 200e9)

    # Each of these faults makes a start fail, and its end resets the host.
    read_only = {"do": "fs.read-only", "on": "a", "when": "1500 ms"}
    kill = {"do": "process.kill", "on": "a", "when": "1 s", "for": "2 s"}
    faults = {
        "until-heal": [kill, read_only],
        "just-before": [kill, read_only | {"for": "8499 ms"}],
        "twice": [kill, read_only, kill | {"when": "9 s", "for": "999 ms"}],
    }
    phases |= {"inject": "9500 ms", "hold": "500 ms"}
    file = drill(session, faults=faults, phases=phases, rocketmq="4.9.4", demands="safety-and-progress")
    session.run("run", file, *WORLD, "--seed", 1, "--out", "out", "--set", "flushDiskType=SYNC_FLUSH")
    for run in runs_in(outputs(session.folder / "out")[0]):
        resumes = run["metrics"]["failed_starts"] > 0 and run["metrics"]["rto.fault"] is not None
        session.check("a run waits for a broker that starts later", resumes, run["note"])


if __name__ == "__main__":
    sys.exit(
        main(two_branches, native_branches, moved_branches, application_branches, released_repro, decided_run)
    )
