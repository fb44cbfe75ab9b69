"""Slow file systems, new settings, one-in-N triggers, state files and second disks. Prints TAP."""

import json
import re
import sys

from command_test import ROOT, main

SECOND = 10**9
TOPICS = "/store/config/topics.json"
# A flip of this byte leaves valid JSON without the load's topic. The run with RocketMQ's preset checks that.
TOPIC_NAME_OFFSET = 2557


def shipped(name, *faults):
    """Returns a shipped drill. With faults, it has only those, no matrix and no expectation of an outage."""
    drill = json.loads(re.sub(r"^\s*//.*", "", (ROOT / "scenarios" / name).read_text(), flags=re.M))
    if faults:
        del drill["matrix"]
        drill |= {"faults": {"f": list(faults)}, "expectations": ["acked_loss = 0"]}
    return drill


def saved(session, drill):
    (session.folder / "d.json").write_text(json.dumps(drill))
    return "d.json"


def runs(session, what, drill, *options, seeds="1"):
    """Checks that the drill passes, and returns the runs of all its cells."""
    done = session.run("run", saved(session, drill), "--seed", seeds, "--json", *options)
    session.check(what, done.returncode == 0, done.stderr + done.stdout[-3000:])
    return [run for cell in json.loads(done.stdout)["cells"] for run in cell["runs"]]


def drills(session):
    for path in sorted((ROOT / "scenarios" / "faults").glob("*.json")):
        seeds = [] if '"total"' in path.read_text() else ["--seed", "1"]  # A total needs all seeds.
        session.expect(f"{path.name} holds", ["run", path, *seeds], 0)
    session.expect("a broker on JDK 11 crashes before it acknowledges an unwritten record",
                   ["run", "faults/unwritten-records", "--set", "topology/brokers/a/jvm/jdk=11",
                    "--set", 'expectations/0=acked_loss = 0'], 0, "SIGBUS")


def crash_points(session):
    points = re.findall(r"  (config\.(?:before|during|after)-\w+)", session.run("list").stdout)
    session.check("a save has five crash points", len(points) == 5, str(points))
    for preset, kind in (
        ("rocketmq-5.3.3", "process.kill"),
        ("rocketmq-5.3.4", "process.kill"),
        ("hardened", "host.power-loss"),
    ):
        drill = shipped("faults/state-files.json")
        drill["behaviour"] = {"preset": preset}
        drill["faults"] = {
            point[len("config.") :]: [
                {"do": kind, "on": "broker-a", "for": "1 s", "when": {"crash_point": point}}
            ]
            for point in points
        }
        drill["matrix"] = {"fault": list(drill["faults"])}
        drill["expectations"] = ["acked_loss = 0", "rto.fault <= 60 s"]
        runs(session, f"{preset}: each is reached, and the broker returns after {kind}", drill)


def repeated_damage(session):
    """Without its topics and with autoCreateTopicEnable=false, a broker accepts no send."""

    def damaged(preset, expected, *steps):
        # After a second save, RocketMQ's backup has the topic too.
        faults = [
            {
                "do": "operator.create-topic",
                "on": "broker-a",
                "topic": "drill",
                "queues": 3,
                "when": {"at": "0 s"},
            }
        ]
        for number, (file, damage, offset) in enumerate(steps):
            faults += [
                {
                    "do": "fs.corrupt",
                    "on": "broker-a",
                    "file": file,
                    "damage": damage,
                    "offset": offset,
                    "when": {"at": f"{5 * number + 1} s"},
                },
                {
                    "do": "process.kill",
                    "on": "broker-a",
                    "for": "1 s",
                    "when": {"after": len(faults), "delay": "10 ms"},
                },
            ]
        drill = shipped("faults/state-files.json", *faults)
        drill["conf"]["broker-a"]["autoCreateTopicEnable"] = False
        drill["phases"]["hold"] = "30 s"
        return drill | {
            "timing": "instant",
            "behaviour": {"preset": preset},
            "topics": {"drill": {"queues": 2}},
            "expectations": [expected],
        }

    in_turn = [(file, "truncate", 20) for file in (TOPICS, TOPICS + ".bak", TOPICS, TOPICS + ".bak")]
    back = "rto.fault <= 10 s"
    runs(session, "hardened survives damage to each copy in turn", damaged("hardened", back, *in_turn))
    runs(session, "RocketMQ does not", damaged("rocketmq-5.3.3", "failed_starts >= 1", *in_turn[:2]))
    runs(
        session,
        "hardened detects a flipped bit that leaves valid JSON",
        damaged("hardened", back, (TOPICS, "flip", TOPIC_NAME_OFFSET + len('"checksum":"00000000",'))),
    )
    runs(
        session,
        "RocketMQ loses the topic",
        damaged("rocketmq-5.3.3", "rto.fault = never", (TOPICS, "flip", TOPIC_NAME_OFFSET)),
    )


def one_in_n(session):
    for trigger in ({"event": "send.acknowledged"}, {"crash_point": "store.after-append"}):
        drill = shipped(
            "faults/one-in-n.json",
            {"do": "process.pause", "on": "broker-a", "when": trigger | {"one_in": 10}, "for": "1 ms"},
        )
        drill["phases"] |= {"hold": "12 s", "heal": "1 s"}
        times = [
            run["faults"][0]["began_ns"] for run in runs(session, f"{trigger} fires", drill, seeds="1..40")
        ]
        # There are 10 sends a second. The mean of 40 geometric draws is 10, with a deviation of 1.5.
        mean = 1 + (sum(times) / len(times) - min(times)) * 10 / SECOND
        session.check("on average at the tenth occurrence", 6 < mean < 15, str(mean))
    kills = [
        {"do": "process.kill", "on": "broker-a", "when": {"at": f"{second} s"}, "for": "0 s"}
        for second in range(20)
    ]
    once = {
        "do": "clock.step",
        "on": "broker-a",
        "by": "1 ms",
        "when": {"crash_point": "store.recovery-before-truncate", "one_in": 3},
    }
    drill = shipped("faults/one-in-n.json", once, *kills) | {"timing": "instant"}
    drill["phases"]["hold"] = "22 s"
    fired = {
        run["faults"][0]["began_ns"] // SECOND
        for run in runs(session, "each incarnation has its own chance", drill, seeds="1..6")
    }
    session.check("so the seeds fire in different recoveries", len(fired) > 1, str(fired))


def one_incarnation(session):
    kills = [
        {"do": "process.kill", "on": "broker-a", "when": {"at": f"{second} s"}, "for": "0 s"}
        for second in (1, 3, 5)
    ]
    point = {"crash_point": "store.after-append"}
    steps = [
        {"do": "clock.step", "on": "broker-a", "by": "1 ms", "when": point | {"incarnation": number}}
        for number in (1, 2, 4)
    ]
    drill = shipped("faults/one-in-n.json", *kills, *steps) | {"timing": "instant"}
    drill["phases"]["hold"] = "8 s"
    (run,) = runs(session, "three faults aim at three incarnations", drill, seeds="1")
    times = [fault["began_ns"] for fault in run["faults"]]
    kills_before = [sum(kill < step for kill in times[:3]) for step in times[3:]]
    session.check("each fires in its own", kills_before == [0, 1, 3], str(times))


def slow_boot(session):
    outages = []
    for delay in ("1 ms", "40 s"):
        drill = shipped(
            "faults/one-in-n.json",
            {"do": "fs.slow-check", "on": "broker-a", "delay": delay, "when": {"at": "0 s"}},
            {"do": "host.power-loss", "on": "broker-a", "when": {"at": "0 s"}, "for": "1 s"},
        )
        outages += [
            run["rto"]["fault_ns"]
            for run in runs(session, f"a check of {delay} at a boot", drill | {"timing": "instant"})
        ]
    # The boot of 2 s overlaps the check.
    session.check(
        "the check delays the broker", 37 * SECOND < outages[1] - outages[0] < 41 * SECOND, str(outages)
    )


def second_disk(session):
    def holds(what, expected, *faults):
        drill = shipped("fenced/two-disks.json", *({"when": {"at": "0 s"}} | fault for fault in faults))
        drill["expectations"].append(expected)
        runs(session, what, drill)

    # A fault misses if its disk has no blocks of the file.
    holds(
        "each part of the store is on its disk",
        "takeovers = 0",
        *(
            {"do": "disk.slow", "on": "a", "factor": 2, "disk": disk, "range": {"file": file}}
            for disk, file in (("log", f"/log/store/commitlog/{0:020}"), ("store", "/store/store/checkpoint"))
        ),
    )
    reservations = {"on": "b", "disk": "store", "part": "reservations"}
    holds(
        "a shadow does not serve without the reservation of the second disk",
        "rto.service >= 40 s",
        {"do": "host.power-loss", "on": "a"},
        reservations | {"do": "disk.error", "for": "40 s"},
    )
    for factor in (10_000, 20_000, 40_000, 80_000):
        holds(
            f"a claim of the second disk that is {factor} times slower does not harm the next master",
            "takeovers <= 2",
            {"do": "process.kill", "on": "broker-a-prober@a", "for": "8 s"},
            reservations | {"do": "disk.slow", "factor": factor},
        )


def refusals(session):
    def refused(name, fault, text, *options):
        drill = shipped(name, {"on": "broker-a", "when": {"at": "0 s"}} | fault)
        session.expect(f"refused: {text}", ["run", saved(session, drill), *options], 2, text)

    def setting(key, value):
        return {"do": "operator.reconfigure", "set": {key: value}}

    plain, fenced = "faults/one-in-n.json", "fenced/two-disks.json"
    refused(plain, setting("flushDiskTyp", "SYNC_FLUSH"), "flushDiskType")
    refused(plain, setting("flushDiskType", "FAST"), "/set/flushDiskType")
    refused(plain, setting("listenPort", 1), "cannot change during a run")
    refused(plain, setting("authenticationEnabled", True), "access control cannot change")
    refused(plain, setting("traceOn", False), "has no effect")
    refused(plain, setting("brokerRole", "SLAVE"), "use operator.demote")
    refused(plain, {"do": "operator.reconfigure", "set": {}}, "must be an object such as")
    refused(fenced, setting("flushDiskType", "SYNC_FLUSH"), "is not supported for fenced brokers")
    refused(plain, {"do": "disk.error", "part": "reservations"}, "only a shared disk receives")
    refused(fenced, {"do": "disk.error", "part": "reservations", "range": {"file": "/x"}}, "has no position")
    refused(fenced, {"do": "disk.hang", "disk": "other"}, "attaches no shared disk with this name")
    refused(
        plain,
        {"do": "process.kill", "when": {"event": "store.flushed", "one_in": 2, "occurrence": 2}},
        "cannot be combined with occurrence",
    )
    second_life = {"crash_point": "store.after-append", "incarnation": 2}
    refused(plain, {"do": "process.kill", "on": "role:master", "when": second_life}, "the name of one broker")
    for fault in (
        {"do": "fs.slow-check", "delay": "1 s"},
        {"do": "fs.slow-unlink", "delay": "1 s"},
        setting("flushDiskType", "ASYNC_FLUSH"),
    ):
        refused(plain, fault, f"does not support the fault {fault['do']}", "--world", "linux")
    for setting_of_disk, text in (
        ("topology/disks/store/target=spdk", "give both disks the target spec"),
        ("topology/disks/store/mounted_by=b", "the same attached_to and mounted_by"),
        ("topology/brokers/broker-a/fencing/store_disk=log", "is the same as disk"),
    ):
        session.expect(
            f"refused: {text}", ["run", ROOT / "scenarios" / fenced, "--set", setting_of_disk], 2, text
        )


if __name__ == "__main__":
    sys.exit(
        main(
            drills, crash_points, repeated_damage, one_in_n, one_incarnation, slow_boot, second_disk, refusals
        )
    )
