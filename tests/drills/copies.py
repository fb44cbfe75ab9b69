"""The audit of every surviving broker, and the phase `repair`. What the audit predicts is compared with
a run in which the restart or the switchover really happens."""

import json
import sys

from command_test import main, sizes
from judged_run import Judged, drill
from whole_job import CONTROLLED, DLEDGER, write

SYNC = ("brokerName=a", "flushDiskType=SYNC_FLUSH", "flushConsumeQueueLeastPages=0")
PAIR = (*SYNC, "brokerRole=SYNC_MASTER", "inSyncReplicas=2")
POWER = {"do": "host.power-loss", "on": "master", "when": "100 ms", "for": "1 s"}
SLOW = {"do": "disk.slow", "on": "master", "factor": 1000, "when": "0 s", "for": "200 ms"}
ERRORS = {"do": "disk.error", "on": "master", "part": "data-writes", "when": "0 s", "for": "1 s"}
STOP = {"do": "operator.restart", "on": "master", "when": "100 s", "for": "62 s"}
SWITCHOVER = [
    STOP,
    {"do": "operator.demote", "on": "master", "when": "160 s"},
    {"do": "operator.promote", "on": "slave-1", "when": "161 s"},
]
# By then, the kernel has written every dirty page.
REBOOT = [STOP, {"do": "host.panic", "on": "master", "when": "160 s", "for": "1 s"}]


def job(faults, **phases):
    """The producer has finished after 90 s."""
    producer = {
        "rate": "100/s",
        "body": "4 KiB",
        "in_flight": 512,
        "messages": 550,
        "thin": {"rate": "4/s", "full_from": "2 s", "full_to": "4 s"},
    }
    return {
        "cluster": {"broker_host": {"disk": {"size": "4 GiB"}}},
        "demands": "safety",
        "seeds": "1",
        "timing": {"host_boot": "1 s"},
        "load": {"producers": {"p": producer}},
        "faults": {"f": faults},
        "topology": {"hosts": {"client-host": {}}, "name_servers": {"ns": {"host": "name-host"}}},
        "phases": {"prepare": "120 s", "warm": "3 s", "inject": "200 s", "hold": "0 s", **phases},
    }


def states(run):
    return [copy["state"] for copy in run["copies"]]


def predictions(session):
    wipe = {"do": "disk.wipe", "on": "slave-1", "when": "2 s", "for": "1 s"}
    for cause, conf, faults, then in (
        ("diverged-slave", PAIR, [SLOW, POWER], SWITCHOVER),
        ("empty-slave", (*PAIR, "mappedFileSizeCommitLog=262144"), [wipe], SWITCHOVER),
        ("failed-write", SYNC, [ERRORS], REBOOT),
        (
            "failed-write",
            PAIR,
            [{**ERRORS, "on": "slave-1"}],
            [{**each, "on": "slave-1"} for each in REBOOT] + SWITCHOVER,
        ),
        (None, PAIR, [{**POWER, "do": "process.kill"}], SWITCHOVER),
        (None, SYNC, [POWER], REBOOT),
    ):
        options = ["--conf", write(session, "broker.conf", *conf), "--seed", sizes.size("1..6", "1..40")]
        before = Judged(session, job(faults), *options)
        predicted = [max(copy["missing"] for copy in run["copies"]) for run in before.cell["runs"]]
        lost = [
            len(run["loss"]["lost"]) for run in Judged(session, job(faults + then), *options).cell["runs"]
        ]
        name = f"{faults[-1]['do']} on {faults[-1]['on']}"
        session.check(
            f"{name}: the audit predicts each later loss", predicted == lost, f"{predicted}\n{lost}"
        )
        causes = {each for run in before.cell["runs"] for each in run["causes"]}
        session.check(f"its cause is {cause}", causes == {cause} - {None}, str(causes))
        session.check(
            "it is a risk, and no failure",
            (before.status, "damaged-copy" in before.kinds("risks")) == (0, bool(cause)),
            str(before),
        )
        gated = Judged(session, job(faults), *options, "--expect", "latent_loss = 0")
        session.check("latent_loss makes it one", gated.status == int(bool(cause)), str(gated))


def lag(session):
    """Each run ends while a broker is still booting, or has just been reconnected."""
    for mode, conf in (
        ("classic", (*SYNC, "totalReplicas=2")),
        ("controller", CONTROLLED),
        ("dledger", DLEDGER),
    ):
        for kind in ("net.partition", "host.power-loss"):
            scenario = job([{"do": kind, "on": "slave-1", "when": "0 s"}], inject="40 s", heal="0 s")
            judged = Judged(
                session, scenario, "--conf", write(session, "broker.conf", *conf), "--boot-time=5m"
            )
            session.check(
                f"{mode}: lag after {kind} is no damage",
                {(copy["state"], copy["compared"]) for copy in judged.run["copies"]}
                == {("intact", judged.run["loss"]["acked"])},
                str(judged.run["copies"]),
            )
    stranger = drill(
        topology={"name_servers": {"ns": {}}, "brokers": {"a": {}, "s": {"role": "slave"}}},
        conf={"a": {"brokerName": "x"}, "s": {"brokerName": "y"}},
    )
    judged = Judged(session, stranger)
    session.check(
        "a slave that never copies is damaged",
        judged.run["causes"] == {"stalled-slave": "switchover"},
        str(judged.run["copies"]),
    )


def seeded_bug(session):
    """The old master has records that the new one lacks, and must truncate them to follow it."""
    options = ["--conf", write(session, "broker.conf", *SYNC, "totalReplicas=2"), "--expect=latent_loss=0"]
    plan = [
        {"do": "net.partition", "on": "master", "traffic": "replication", "when": "2 s", "for": "30 s"},
        {"do": "operator.demote", "on": "master", "when": "5 s"},
        {"do": "operator.promote", "on": "slave-1", "when": "5 s"},
    ]
    for bugs, status in (([], 0), (["slave-trusts-lengths"], 1)):
        behaviour = {"preset": "hardened", "bugs": bugs}
        judged = Judged(session, {**job(plan), "behaviour": behaviour, "allow": ["acked_loss"]}, *options)
        session.check(
            f"the hardened broker with the bugs {bugs} gives {status}", judged.status == status, str(judged)
        )


def starts(session):
    conf = ["--conf", write(session, "broker.conf", *SYNC)]
    damage = [
        {
            "do": "fs.corrupt",
            "on": "master",
            "file": f"/store/config/topics.json{end}",
            "damage": "truncate",
            "offset": "8 B",
            "when": "50 s",
        }
        for end in ("", ".bak")
    ]
    topic = {"do": "operator.create-topic", "on": "master", "topic": "drill", "queues": 5, "when": "1 s"}
    running = Judged(session, job([topic, *damage]), *conf)
    session.check(
        "a running broker with damaged state files would not start",
        running.run["causes"] == {"state-files": "restart"},
        str(running),
    )
    plan = [topic, *damage, {"do": "process.kill", "on": "master", "when": "60 s", "for": "1 s"}]
    killed = Judged(session, job(plan), *conf)
    session.check(
        "after a kill, it does not", (killed.status, states(killed.run)) == (4, ["no-start"]), str(killed)
    )
    repaired = Judged(session, job(plan, repair="60 s"), *conf)
    session.check(
        "the repair starts it with every message",
        (repaired.status, repaired.run["loss"]["lost"]) == (0, []),
        str(repaired),
    )
    session.check("the outage remains a risk", "broker-down" in repaired.kinds("risks"), str(repaired))
    session.check(
        "the phase changes no run that needs no repair",
        Judged(session, job([topic, *damage], repair="60 s"), *conf).run["fingerprint"]
        == running.run["fingerprint"],
    )


def platform(session):
    conf = write(session, "broker.conf", *SYNC)
    jvm = write(session, "jvm.txt", "/usr/lib/jvm/java-17-openjdk-amd64/bin/java -Xmx4g")
    session.expect(
        "import takes both",
        [
            "import",
            "--conf",
            conf,
            "--jvm",
            jvm,
            "--out",
            "c.json",
            "--file-system",
            "ext4   rw,relatime,nodioread_nolock,commit=30",
        ],
        0,
    )
    topology = json.loads(session.run("check", "--cluster", "c.json").stdout)["topology"]
    session.check(
        "the mount options reach the drill",
        topology["hosts"]["master-host"]["disk"]["mount"]
        == {"type": "ext4", "dioread": "lock", "commit": "30 s"},
        str(topology),
    )
    session.check("so does the JDK", topology["brokers"]["master"]["jvm"]["jdk"] == "17", str(topology))
    for flag, value in (
        ("--jdk", "6"),
        ("--file-system", "zfs"),
        ("--file-system", "ext4,dax"),
        ("--file-system", "xfs,dioread_lock"),
    ):
        session.expect(f"{flag} {value} is refused", ["run", "--conf", conf, flag, value], 2, flag)


if __name__ == "__main__":
    sys.exit(main(predictions, lag, seeded_bug, starts, platform))
