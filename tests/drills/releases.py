"""`--rocketmq VERSION`: the keys, defaults and behaviour of other releases. Prints TAP. Run one part with:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/releases.py [PART ...]
"""

import json
import shlex
import sys

import command_test

SYNC = "brokerRole=SYNC_MASTER\nflushDiskType=SYNC_FLUSH\n"
DISK = {"disk": {"profile": "local-nvme", "size": "8 GiB"}, "boot": "1 s"}


def write(session, name, text):
    (session.folder / name).write_text(text)
    return name


def drill(session, conf, faults, slave=False, **more):
    """Writes a drill in which one producer sends 100 messages of 1 KiB a second to the broker `a`."""
    brokers = {"a": {"host": "a-host", "role": "master"}}
    if slave:
        brokers["b"] = {"host": "b-host", "role": "slave"}
    scenario = {
        "drill": "release", "title": "One release", "seeds": "1", "demands": "safety",
        "topology": {"hosts": {"a-host": DISK, "b-host": DISK, "other": {}}, "brokers": brokers,
                     "name_servers": {"names": {"host": "other"}}},
        "conf": {"a": conf},
        "load": {"producers": {"p": {"host": "other", "topic": "t", "queues": 4, "body": "1 KiB",
                                     "rate": "100/s", "in_flight": 1000, "timeout": "10 s", "retries": 0}}},
        "phases": {"prepare": "120 s", "warm": "4 s", "inject": "1 s", "hold": "12 s", "heal": "1 s",
                   "settle": "20 s", "judge": "60 s"},
        "faults": {"fault": faults},
        "expectations": [{"every_run": f"{metric} >= 0"}
                         for metric in ("acked_loss", "corruption", "order_violations")],
        **more}
    return write(session, "drill.json", json.dumps(scenario))


def run(session, *arguments):
    """Returns the summary on one line, and result.json."""
    path = session.folder / "out" / "result.json"
    path.unlink(missing_ok=True)
    done = session.run("run", *arguments, "--jobs", 1, "--out", "out")
    if not path.exists():
        raise RuntimeError(f"run {arguments}: {done.stdout}{done.stderr}")
    return " ".join(done.stdout.split()), json.loads(path.read_text())


def first_run(session, *arguments):
    return run(session, *arguments)[1]["cells"][0]["runs"][0]


def lost(result):
    """Returns how many acknowledged messages each cell lost, by the value of its only axis."""
    return {next(iter(cell["values"].values()), ""): cell["quantiles"]["lost"] for cell in result["cells"]}


def versions(session):
    conf = write(session, "broker.conf", SYNC)
    for command in (["run", "--conf", conf], ["run", "power-loss"], ["check", "power-loss"], ["explore"],
                    ["why", "power-loss"], ["lint-conf", conf], ["store", "recover", "."]):
        done = session.run(*command, "--rocketmq", "4.1.0")
        session.check(f"{' '.join(command)}: an unknown version gives one line with the supported ones",
                      done.returncode == 2 and done.stderr.count("\n") == 1
                      and "4.2.0 to 5.5.1" in done.stderr, done.stderr)
    for version in [*(f"4.9.{n}" for n in range(9)), *(f"5.3.{n}" for n in range(5)), "5.4.0", "5.5.1"]:
        session.expect(f"{version} is supported", ["lint-conf", conf, "--rocketmq", version], 0,
                       f"Guarantees of RocketMQ {version}")
    session.expect("4.9.x is the last 4.9 release", ["check", "power-loss", "--rocketmq", "4.9.x"], 0,
                   '"rocketmq": "4.9.8"')
    session.expect("a scenario's unknown version is refused",
                   ["check", drill(session, {}, [], rocketmq="3.5.8")], 2, "/rocketmq: unknown version")


def keys(session):
    def lint(version, text):
        done = session.run("lint-conf", write(session, "broker.conf", text), "--rocketmq", version)
        return " ".join(done.stdout.split())

    for version, text, wanted in [
            ("4.9.4", "inSyncReplicas=2", "RocketMQ 4.9.4 ignores this key, which exists in 5.0.0 to 5.5.1"),
            ("4.9.4", "enableControllerMode=true", "true ignored by this release"),
            ("4.9.4", "haSlaveFallbehindMax=1", "1 268435456 honoured"),
            ("4.9.4", "transactionCheckInterval=1000", "1000 60000 honoured"),
            ("4.9.4", SYNC, "answers SLAVE_NOT_AVAILABLE"),
            ("4.9.4", SYNC, "Consumers see messages before they are flushed"),
            ("5.3.3", "brokerRole=SLAVE\nbrokerId=1\nhaMasterAddress=127.0.0.1:1", "never replicates"),
            ("4.9.2", "slaveTimeout=1", "exists in 4.9.3 to 5.5.1"),
            ("5.3.3", "haSlaveFallbehindMax=1", "exists in 4.2.0 to 4.9.8"),
            ("5.3.3", "writeWithoutMmap=true", "ignored by this release"),
            ("5.3.4", "writeWithoutMmap=true", "true false not simulated"),
            ("4.9.4", "recheckReputOffsetFromCq=true", "ignored by this release"),
            ("5.3.4", "commitLogRecoverMaxNum=3", "exists in 5.4.0 to 5.5.1"),
            ("5.4.0", "commitLogRecoverMaxNum=3", "at most the last 3 CommitLog files"),
            ("5.4.0", "enableAcceleratedRecovery=true", "no effect in Drydock"),
            ("5.5.1", "enableAcceleratedRecovery=true", "not simulated")]:
        output = lint(version, text)
        session.check(f"{version}, {text.split()[0]}: {wanted}", wanted in output, output)
    session.expect("a key that is not simulated makes the drill inconclusive",
                   ["run", drill(session, {"writeWithoutMmap": True}, []), "--rocketmq", "5.5.1"], 4,
                   "writeWithoutMmap=true is not simulated")


def main_job(session):
    conf = write(session, "broker.conf", "brokerRole=SYNC_MASTER\ninSyncReplicas=3\n")
    summary, result = run(session, "--conf", conf, "--rocketmq", "4.9.4", "--seed", 1)
    session.check("the summary and result.json name the release",
                  "RocketMQ 4.9.4, 1 master" in summary and result["rocketmq"] == "4.9.4", summary)
    session.check("inSyncReplicas is reported as ignored, and adds no slave",
                  "RocketMQ 4.9.4 ignores this key" in summary and "1 master, 1 slave," in summary, summary)
    session.check("a SYNC_MASTER of 4.9 loses nothing with its host", lost(result)["destroyed"] == 0, summary)
    changes = [change["settings"] for change in result["changes_tried"]]
    session.check("no change sets inSyncReplicas", changes and "inSyncReplicas" not in str(changes), changes)
    session.check("the replay command keeps the release",
                  shlex.split(result["replay"])[-2:] == ["--rocketmq", "4.9.4"], result["replay"])


def sync_master(session):
    def statuses(version, conf, fault):
        scenario = drill(session, {"brokerRole": "SYNC_MASTER", **conf},
                         [{"do": fault, "on": "b", "when": {"at": "0 s"}, "for": "4 s"}], slave=True)
        return set(first_run(session, scenario, "--rocketmq", version)["statuses"]) - {"acked"}

    for name, version, conf, fault, wanted in [
            ("5.3.3 waits for no slave", "5.3.3", {}, "process.kill", set()),
            ("4.9 reports a missing slave", "4.9.4", {}, "process.kill", {"slave-not-available"}),
            ("4.9.4 waits 3 s for a paused slave", "4.9.4", {}, "process.pause", {"flush-slave-timeout"}),
            ("4.9.2 waits 5 s, as for a flush", "4.9.2", {}, "process.pause", set()),
            ("4.9 does not wait for a slave that is too far behind", "4.9.4",
             {"haSlaveFallbehindMax": 50_000, "slaveTimeout": 8000}, "process.pause",
             {"slave-not-available"})]:
        found = statuses(version, conf, fault)
        if fault == "process.kill":  # A send may be in flight when the slave dies.
            found -= {"flush-slave-timeout"}
        session.check(name, found == wanted, found)


def checkpoint(session):
    """The log grows by about a file a second, and the power fails before the queues are flushed again."""
    conf = {"flushDiskType": "SYNC_FLUSH", "mappedFileSizeCommitLog": 131072, "commitLogRecoverMaxNum": 100,
            "flushConsumeQueueLeastPages": 100}
    fault = [{"do": "host.power-loss", "on": "a", "when": {"at": "900 ms"}, "for": "1 s"}]
    presets = [f"rocketmq-{version}" for version in ("4.9.4", "5.3.3", "5.4.0", "5.5.1")]
    scenario = drill(session, conf, fault, behaviour={"preset": presets[1]},
                     matrix={"behaviour/preset": presets})
    summary, result = run(session, scenario, "--set", "phases/warm=9s")
    session.check("only 4.9 and 5.5.1 rebuild every entry that a power loss takes from the queues",
                  [name for name, count in lost(result).items() if count == 0] == presets[::3], lost(result))
    session.check("a drill names the releases of its cells", "RocketMQ 4.9.4, 5.3.3, 5.4.0, 5.5.1" in summary,
                  summary)

    scenario = drill(session, {**conf, "commitLogRecoverMaxNum": 2}, fault)
    summary, result = run(session, scenario, "--rocketmq", "5.5.1", "--set", "phases/warm=9s",
                          "--expect", "acked_loss = 0")
    session.check("commitLogRecoverMaxNum limits that", all(lost(result).values()), summary)
    repro = json.loads((session.folder / "out" / "repro.json").read_text())
    session.check("repro.json keeps the release", repro["scenario"]["rocketmq"] == "5.5.1", repro["scenario"])
    session.expect("the repro fails again", ["replay", "out/repro.json", "--jobs", 1], 1)


def recheck(session):
    """Recovery skips the first record after the end of the queues, and dispatches the others."""
    scenario = json.loads((command_test.ROOT / "scenarios/windows/lost-abort-file.json").read_text())
    scenario |= {"seeds": "1", "matrix": {"recheckReputOffsetFromCq": [False, True]}, "expectations": []}
    for records, wanted in ((1, {"false": 1, "true": 0}), (5, {"false": 1, "true": 1})):
        scenario["faults"]["plan"][1]["when"]["occurrence"] = records
        found = lost(run(session, write(session, "drill.json", json.dumps(scenario)))[1])
        session.check(f"recheckReputOffsetFromCq restores only the last record ({records} after the queues)",
                      found == wanted, found)


def explore(session):
    for options, subject in [(["--rocketmq", "5.5.1"], "hardened-5.5.1"),
                             (["--rocketmq", "4.9.4", "--preset", "hardened"], "hardened-4.9.4")]:
        session.expect(f"explore {' '.join(options)}",
                       ["explore", "--mode", "classic", "--runs", 3, "--jobs", 1, *options], 0, subject)


if __name__ == "__main__":
    sys.exit(command_test.main(versions, keys, main_job, sync_master, checkpoint, recheck, explore))
