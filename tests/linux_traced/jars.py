"""RocketMQ's own jars in the simulator: run --world sim-rocketmq, and replay."""

import json
import os
import re
import shutil
import sys
import zipfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
import command_test
from command_test import CASES, DRYDOCK, ROOT, main

command_test.HANG_LIMIT_S = 3000
CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "drydock"
WORLD = ["--world", "sim-rocketmq"]
NOBODY = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
POWER_LOSS = {"do": "host.power-loss", "on": "a", "when": "300 ms", "for": "1 s"}
EQUAL = "the same failure, bit for bit"


def drill(session, *faults, conf=None, **keys):
    scenario = {
        "timing": {"pre_touch": "instant", "host_boot": "1 s"},
        "topology": {"brokers": {"a": {}}},
        "conf": conf or {},
        "load": {"producers": {"p": {"rate": "50/s"}}},
        "phases": {"warm": "1 s", "inject": "1 s", "heal": "1 s"},
        "expectations": ["acked_loss = 0"],
    }
    scenario |= {"faults": {"plan": faults}} if faults else {}
    (session.folder / "drill.json").write_text(json.dumps(scenario | keys))
    return "drill.json"


def run(session, name, words, status, **options):
    """Checks the exit status, and returns the run of each cell."""
    session.expect(name, ["run", *words, *WORLD, "--seed", 1, "--out", "out"], status, **options)
    result = json.loads((session.folder / "out/result.json").read_text())
    return [cell["runs"][0] for cell in result["cells"]]


def copy_jars(version, home):
    (home / "lib").mkdir(parents=True)
    for jar in (CACHE / f"rocketmq-{version}/class-path").read_text().split(":"):
        shutil.copy(jar, home / "lib")
    return home


def replay_elsewhere(session):
    """Replays as another user, on one core, with another environment and copies of the JDK and the jars."""
    place = session.folder / "another place"
    home = copy_jars("5.3.3", place / "home")
    jdk = Path(os.environ.get("JAVA_HOME") or Path(shutil.which("javac")).resolve().parents[1])
    # Some of a packaged JDK's links dangle, so the status is not checked.
    session.command("cp", "-rL", jdk, place / "jdk")
    program = shutil.copy(DRYDOCK, place)
    session.command("chmod", "-R", "a+rwX", session.folder)
    environment = {"JAVA_HOME": place / "jdk", "HOME": place, "TZ": "Asia/Shanghai", "NAMESRV_ADDR": "wrong"}
    pinned = ["taskset", "-c", max(os.sched_getaffinity(0)), program]
    done = session.command(
        *pinned, "replay", "out/repro.json", "--rocketmq-home", home, env=environment, **NOBODY
    )
    session.check(
        "the loss replays elsewhere",
        done.returncode == 1 and EQUAL in done.stdout and "differs" not in done.stdout,
        done.stdout + done.stderr,
    )


def loss(session):
    """docs/reference/sync-flush-loss.md has this loss and its remedy on Linux."""
    job = ["--conf", ROOT / "docs/examples/broker.conf", "--faults", "new-log-file"]
    (lost,) = run(session, "5.3.3 fails after a new CommitLog file", job, 1)
    session.check("it loses messages", lost["metrics"]["acked_loss"] > 0, lost["note"])
    log = (session.folder / "out/rocketmq-logs/new-log-file.seed-1.log").read_text()
    recovery_s = float(re.search(r"([\d.]+) master#2 INFO last shutdown abnormally", log)[1])
    session.check(
        "the log has virtual times", lost["faults"][0]["ended_ns"] < recovery_s * 1e9 < lost["virtual_ns"]
    )
    platform = json.loads((session.folder / "out/repro.json").read_text())["runs"][0]["platform"]
    parts = {"JDK", "processor", "classes.jsa", "libjvm.so", "libc.so.6", "rocketmq-store-5.3.3.jar"}
    session.check("repro.json has the platform", parts <= {Path(name).name for name in platform})
    replay_elsewhere(session)
    (kept,) = run(session, "fix A passes", [*job, "--set", "flushConsumeQueueLeastPages=0"], 0)
    session.check("it loses nothing", kept["metrics"]["acked_loss"] == 0 < kept["loss"]["acked"])


def refusals(session):
    def refused(name, *words):
        session.expect(f"{name} is refused by name", ["run", *words, *WORLD], 2, name)

    refused("index-chain-loops", drill(session, behaviour={"bugs": ["index-chain-loops"]}))
    switch = "route.last-master-wins"
    refused(switch, drill(session, behaviour={"set": {switch: "hardened"}}))
    for kind, name in (("crash_point", "store.before-flush"), ("event", "store.dispatched")):
        refused(name, drill(session, POWER_LOSS | {"when": {kind: name, "occurrence": 1}}))
    presets = {"behaviour/preset": ["rocketmq-4.9.4", "rocketmq-5.3.3"]}
    refused("different releases", drill(session, behaviour={}, matrix=presets), "--rocketmq", "4.9.4")
    refused("--rocketmq 5.3.77", drill(session, rocketmq="5.3.77"))
    (session.folder / "lib").mkdir()
    for jar in ("broker-5.3.3", "namesrv-5.3.3", "store-5.3.3", "store-5.3.4-FIX"):
        zipfile.ZipFile(session.folder / f"lib/rocketmq-{jar}.jar", "w").close()
    refused("rocketmq-store-5.3.4-FIX.jar", drill(session), "--rocketmq-home", ".")
    refused(
        "in bursts", drill(session, clients="rocketmq", load={"producers": {"p": {"rate": 5, "burst": 2}}})
    )
    refused("--fix-out", "--conf", ROOT / "docs/examples/broker.conf", "--fix-out", "fixed")
    for command in (["explain"], ["replay", "--trace"]):
        words = [*command, CASES / "formats/0.4.0/repro.json"]
        session.expect(f"{command[0]} does not take the model for the jars", words, 2, "replayed as a whole")


def pair(session):
    runs = run(session, "a pair survives six faults", [Path(__file__).with_name("pair.json"), "--verify"], 0)
    session.check("each run repeats", [each["divergence"] for each in runs] == [""] * 6)
    for each in runs:
        session.check(f"{each['faults'][0]['kind']} stops writes", each["metrics"]["rto.fault"] > 1e9)


def releases(session):
    jdk_8 = os.environ | {"JAVA_HOME": str(CACHE / "openjdk-8")}
    for version, environment in (("4.9.4", None), ("5.5.1", None), ("4.9.4", jdk_8), ("5.3.3", jdk_8)):
        name = version + (" on JDK 8" if environment else "")
        if environment and not (CACHE / "openjdk-8").exists():
            session.skip(name, "install micromamba, and run tools/install-packages test")
            continue
        # A fixed time can fall between a periodic flush and the next send.
        fault = POWER_LOSS | {"when": {"event": "send.acknowledged", "occurrence": 15}}
        file = drill(session, fault, matrix={"flushDiskType": ["ASYNC_FLUSH", "SYNC_FLUSH"]})
        runs = run(session, f"{name} runs", [file, "--rocketmq", version], 1, env=environment)
        verdicts = [(each["metrics"]["acked_loss"] > 0, each["verdict"]) for each in runs]
        session.check(f"{name}: only ASYNC_FLUSH loses", verdicts == [(True, "safety"), (False, "pass")])
        session.expect(f"{name} replays", ["replay", "out/repro.json"], 1, EQUAL, env=environment)


def other_cluster(session):
    file = drill(session, {"do": "host.destroy", "on": "a", "when": "0 s"},
                 {"do": "operator.promote", "on": "b", "when": {"after": 0}},
                 conf={"a": {"brokerName": "g"}, "b": {"brokerName": "g", "brokerClusterName": "other"}},
                 topology={"name_servers": {"names": {}}, "brokers": {"a": {}, "b": {"role": "slave"}}},
                 phases={"prepare": "120 s", "warm": "5 s", "inject": "2 s", "hold": "120 s"},
                 demands="safety", expectations=[{"allow": ["acked_loss"]}, "acked_loss < 20"])
    for version, status in (("4.9.4", 0), ("5.3.3", 1)):
        runs = run(session, f"{version} runs", [file, "--rocketmq", version], status)
        lost = runs[0]["metrics"]["acked_loss"]
        session.check(f"a slave of another cluster has copies only in RocketMQ 4: {version}",
                      (lost > 200) == (status == 1), str(lost))


def changed_jar(session):
    stored = CASES / "formats/0.4.0/repro.json"
    session.expect("a stored run still fails", ["replay", stored], 1, "the same failure")
    home = copy_jars("4.9.4", session.folder / "home")
    with zipfile.ZipFile(home / "lib/rocketmq-store-4.9.4.jar", "a") as jar:
        jar.writestr("patched", "")
    changed = "rocketmq-store-4.9.4.jar has changed"
    session.expect("replay names a changed jar", ["replay", stored, "--rocketmq-home", home], 1, changed)


def outcomes(session):
    def on_small_broker(name, file, status):
        return run(session, name, [file, "--rocketmq", "4.9.4"], status)[0]

    kill = POWER_LOSS | {"do": "process.kill"}
    pair = {"brokers": {"a": {}, "b": {"role": "slave"}}}
    file = drill(session, topology=pair, conf={"b": {"adminBrokerThreadPoolNums": 0}})
    failed = on_small_broker("a slave that never starts fails", file, 1)
    session.check("with its exception", "IllegalArgumentException" in failed["note"], failed["note"])

    on_small_broker("another JDK", drill(session, topology={"brokers": {"a": {"jvm": {"jdk": 11}}}}), 4)

    conditions = ["wait.safepoint.count = 0", "properties_broken = 0"]
    unseen = on_small_broker("the model's metrics", drill(session, kill, expectations=conditions), 4)
    kinds = [doubt["kind"] for doubt in unseen["doubts"]]
    session.check("are not checked", kinds == ["missing-probe"] * 2, str(kinds))

    step = {"do": "clock.step", "on": "a", "by": "-5 s", "when": "0 s"}
    appended = kill | {"when": {"event": "store.appended", "occurrence": 20}}
    on_small_broker("appends are seen after the clock has stepped back", drill(session, step, appended), 0)

    for kind, name, lost in (("event", "store.flushed", 0), ("crash_point", "store.after-append", 1)):
        fault = POWER_LOSS | {"when": {kind: name, "occurrence": 1}}
        file = drill(session, fault, allow=["acked_loss"], expectations=["flushed_loss = 0"])
        aimed = on_small_broker(f"a power loss at {name} keeps what was flushed", file, 0)
        store = aimed["replicas"][0]["store"]
        session.check("the flush is seen", 0 < store["flushed_to"] <= store["appended_to"] - lost, str(store))

    fill = {"do": "disk.fill", "on": "a", "used": 95, "when": "0 s", "for": "15 s"}
    full = on_small_broker("a full disk", drill(session, fill, phases={"inject": "15 s"}), 0)
    session.check(
        "is noticed within 15 s", "service-not-available" in full["statuses"], str(full["statuses"])
    )

    change = {"do": "operator.reconfigure", "on": "a", "when": "0 s", "for": "0 s"}
    change["set"] = {"maxMessageSize": 500}
    refused = on_small_broker("a reconfigured broker", drill(session, change, demands="safety"), 0)
    session.check("has the new setting", "message-illegal" in refused["statuses"], str(refused["statuses"]))


def settings(session):
    for conf in (
        {"useEpollNativeSelector": True},
        {"storeType": "defaultRocksDB"},
        {"warmMapedFileEnable": True, "transientStorePoolEnable": True, "mappedFileSizeCommitLog": 1 << 20},
    ):
        restart = POWER_LOSS | {"do": "operator.restart"}
        run(session, f"a restart loses nothing with {conf}", [drill(session, restart, conf={"a": conf})], 0)


if __name__ == "__main__":
    sys.exit(main(loss, refusals, pair, releases, other_cluster, changed_jar, outcomes, settings))
