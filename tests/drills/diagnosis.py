"""The summary names the cause of a symptom, and a remedy that works. Prints TAP."""

import json
import re
import sys

from command_test import CASES, ROOT, main

SMALL = {
    "mappedFileSizeCommitLog": 1 << 17,
    "mappedFileSizeConsumeQueue": 2000,
    "maxHashSlotNum": 100,
    "maxIndexNum": 1000,
}
SYNC = {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}
RETENTION = {"cleanResourceInterval": 1000}


def drill(*faults, conf=None, slave=False, producer=None, consumer=None, hold="10 s"):
    brokers = {"a": {"jvm": {"pre_touch": False}}}
    if slave:
        brokers["s"] = {"role": "slave", "jvm": {"pre_touch": False}}
    load = {"producers": {"p": {"rate": "20/s", "body": "4 KiB", "in_flight": 256, **(producer or {})}}}
    if consumer is not None:
        load["consumers"] = {"c": consumer}
    return {
        "demands": "safety",
        "timing": {"broker_start": "1 s", "host_boot": "1 s", "first_registration_lost": "0%"},
        "topology": {"name_servers": {"ns": {}}, "brokers": brokers},
        "conf": {name: {**SMALL, **(conf or {})} for name in brokers},
        "load": load,
        "phases": {"prepare": "120 s", "warm": "8 s", "inject": "1 s", "hold": hold, "heal": "3 s"},
        **({"faults": {"f": [{"when": "0 s", **fault} for fault in faults]}} if faults else {}),
        "allow": ["no_ack", "acked_loss", "delivery_skipped"],
    }


def run(session, scenario, *options, command="run"):
    (session.folder / "d.json").write_text(json.dumps(scenario))
    done = session.run(command, "d.json", "--seed", 1, *options)
    return " ".join((done.stdout + done.stderr).split())


def metric(session, scenario, name, *options):
    text = run(session, scenario, "--json", *options)
    assert text.startswith("{"), text
    return json.loads(text)["cells"][0]["runs"][0]["metrics"][name]


def check(session, scenario, cause, remedy, measure, settings=None, command="run"):
    """Checks the text, and then applies the remedy as a user would: in a run of its own."""
    text = run(session, scenario, command=command)
    session.check(f"{command} names the cause: {cause}", re.search(cause, text) is not None, text)
    session.check(
        f"and recommends {remedy}", re.search(remedy + r".*? in the same run", text) is not None, text
    )
    options = [word for setting in settings or [remedy] for word in ("--set", setting)]
    before, after = metric(session, scenario, measure), metric(session, scenario, measure, *options)
    session.check(
        f"which lowers {measure}",
        after <= before * (0.75 if measure == "rto" else 0.1) and before > 0,
        f"{before} -> {after}",
    )


def deleted_unread(session):
    late = {"after": "15 s"}
    full = {"do": "disk.fill", "on": "a", "used": 87, "for": "5 s"}
    check(
        session,
        drill(full, conf=RETENTION, consumer=late),
        r"deleted before a consumer read them, because "
        r"the disk of a was 8\d% full",
        "cleanFileForciblyEnable=false",
        "expired_unread",
    )
    aged = {**RETENTION, "fileReservedTime": 0}
    check(
        session,
        drill({**full, "used": 80}, conf=aged, consumer=late),
        "older than fileReservedTime",
        "fileReservedTime=72",
        "expired_unread",
    )


def refused(session):
    check(
        session,
        drill(conf={"maxMessageSize": 512}, hold="1 s"),
        "got MESSAGE_ILLEGAL.*larger than maxMessageSize",
        "maxMessageSize=4096",
        "send.failed",
    )
    dead_slave = drill(
        {"do": "process.kill", "on": "s", "for": "9 s"}, conf={**SYNC, "slaveTimeout": 1000}, slave=True
    )
    check(
        session,
        dead_slave,
        "got FLUSH_SLAVE_TIMEOUT.*too few slaves.*process.kill on s",
        "2 slaves per master",
        "send.failed",
        ['topology/brokers/t={"role": "slave"}', "conf/t=" + json.dumps(SMALL)],
    )
    patient = [
        "syncFlushTimeout=30000",
        "waitTimeMillsInSendQueue=30000",
        "osPageCacheBusyTimeOutMills=30000",
        "load/producers/p/timeout=30s",
    ]
    hang = {"do": "disk.hang", "on": "a", "for": "8 s"}
    check(
        session,
        drill(hang, conf={"flushDiskType": "SYNC_FLUSH", "syncFlushTimeout": 1000}),
        "a waited up to .* after disk.hang",
        "syncFlushTimeout=30000",
        "send.failed",
        patient,
    )


def repeated(session):
    silence = {"do": "net.delay", "on": "a", "latency": "300 ms", "for": "8 s"}
    resets = [{"do": "net.reset", "on": "a", "when": f"{seconds} s"} for seconds in (2, 4, 6)]
    check(
        session,
        drill(silence, *resets),
        "stored again, because the client retried",
        "producer retries=0",
        "duplicates",
        ["load/producers/p/retries=0"],
    )
    crash = [{"do": "process.kill", "on": name, "for": "1 s"} for name in ("a", "c")]
    seldom = drill(
        *crash,
        conf={"flushConsumerOffsetInterval": 600_000},
        consumer={},
        producer={"body": 100},
        hold="40 s",
    )
    seldom["phases"]["warm"] = "200 s"
    check(
        session,
        seldom,
        "delivered again, because a consumer resumed from an older saved offset",
        "flushConsumerOffsetInterval=1000",
        "delivered_again",
    )


def slow(session):
    disk = {"do": "disk.slow", "on": "a", "part": "data-writes", "factor": 1000, "for": "9 s"}
    check(
        session,
        drill(disk, conf={"flushDiskType": "SYNC_FLUSH"}),
        "the p99 of sends rose .* after disk.slow",
        "flushDiskType=ASYNC_FLUSH",
        "send.p99",
    )
    far = {"do": "net.delay", "on": "s", "latency": "100 ms", "for": "9 s"}
    check(
        session,
        drill(far, conf=SYNC, slave=True),
        "the p99 of sends rose .* waited for a slave",
        "2 slaves per master",
        "send.p99",
        ['topology/brokers/t={"role": "slave"}', "conf/t=" + json.dumps(SMALL)],
    )
    kill = drill({"do": "process.kill", "on": "a", "for": "1 s"}, hold="20 s")
    kill["topology"]["brokers"]["a"] = {}
    check(
        session,
        kill,
        "the JVM took .* to start",
        "JVM pre_touch=false",
        "rto",
        ['topology/brokers/a/jvm={"pre_touch": false}'],
        command="why",
    )


def root_causes(session):
    """The cause is the trouble inside the cluster, not the last fault."""
    later = {"do": "clock.drift", "on": "a", "ppm": 10, "when": "900 ms"}
    errors = {"do": "disk.error", "on": "a", "part": "data-writes", "times": 1, "for": "800 ms"}
    text = run(
        session,
        {**drill(errors, later, conf={"flushDiskType": "SYNC_FLUSH"}), "behaviour": {"preset": "hardened"}},
    )
    session.check(
        "a failed write", "because a write to the CommitLog of a failed, after disk.error" in text, text
    )

    broken = drill(
        {"do": "operator.reconfigure", "on": "a", "set": {"mappedFileSizeCommitLog": 1 << 20}, "for": "0 s"},
        hold="20 s",
    )
    del broken["demands"]
    text = run(session, broken, "--expect", "failed_starts >= 1")
    session.check(
        "a broker that does not start", re.search(r"a could not start: .*not the configured", text), text
    )
    session.check("which a drill can expect", "PASS" in text, text)


def cases(session):
    def case(name, status, *options):
        done = session.run("run", CASES / "drills" / f"{name}.json", *options)
        session.check(f"{name} exits with {status}", done.returncode == status, done.stdout + done.stderr)
        return " ".join(done.stdout.split())

    text = case("backlog-deleted", 0, "--conf", CASES / "conf/long-retention.conf")
    session.check("an unread backlog has a remedy", "Fix cleanFileForciblyEnable=false" in text, text)
    text = case("full-disk-unnamed", 0)
    session.check("a full disk is named", re.search(r"the disk of broker-a was 9\d% full", text), text)
    text = case("many-losses", 1, "--seed", 1, "--verbose")
    copies = re.search(
        r"a-s \d+ not received yet and (\d+) in memory only and (\d+) flushed; (\d+) lost messages are "
        r"still on a-s",
        text,
    )
    session.check(
        "counts do not stop at 100", copies and int(copies[1]) + int(copies[2]) == int(copies[3]) > 100, text
    )
    case("shifted-queue-order", 0, "--timing", "instant")
    text = case("diverged-slave", 0, "--seed", 1)
    session.check("the summary explains the worst cell", "Why rocketmq-5.3.3:" in text, text)
    case(
        "diverged-slave",
        0,
        "--seed",
        1,
        "--set",
        "load/producers/p/rate=10/s",
        "--set",
        "faults/tail-then-all/0/when/at_least=8KiB",
    )


def expectations(session):
    scenario = drill({"do": "process.kill", "on": "a", "for": "1 s"})
    scenario["expectations"] = [
        "send.failed = 0",
        "status.not-connected = 0",
        "route.removals = 0",
        {"every_run": "disk.used >= 99", "of": "a"},
        {"total": "expired > 0"},
    ]
    text = run(session, scenario)
    names = ("send.failed", "status.not-connected", "route.removals", "disk.used", "expired")
    session.check("a run reports all broken expectations", all(name in text for name in names), text)

    loss = drill(
        {
            "do": "host.power-loss",
            "on": "a",
            "when": {"gauge": "unflushed", "at_least": "8 KiB"},
            "for": "1 s",
        }
    )
    loss["behaviour"] = {"preset": "hardened"}
    result = json.loads(run(session, loss, "--json"))["cells"][0]
    session.check(
        "an allowed loss passes, and is not listed as a check",
        result["verdict"] == "pass" and result["quantiles"]["lost"] > 0 and not result["expectations"],
    )
    session.check("without the allowance it fails", "FAIL" in run(session, {**loss, "allow": []}))
    excused = json.loads(run(session, {**loss, "allow": ["excused_loss"]}, "--json"))["cells"][0]
    session.check(
        "an unflushed message is excused",
        excused["verdict"] == "pass" and excused["runs"][0]["loss"]["excused"] == result["quantiles"]["lost"],
    )
    lazy = {
        **loss,
        "allow": ["excused_loss"],
        "behaviour": {"preset": "hardened", "bugs": ["lazy-flush-syncs-nothing"]},
    }
    session.check("a message that was reported as flushed is not", "FAIL" in run(session, lazy))
    session.check(
        "only damage can be allowed", "not a kind of damage" in run(session, {**loss, "allow": ["rto"]})
    )


def impatient_master(session):
    conf = {**SYNC, "slaveTimeout": 1, "syncFlushTimeout": 1}
    text = run(session, drill(conf=conf, slave=True, producer={"body": "100 KiB"}, hold="5 s"))
    session.check(
        "copies that time out on a connected slave are not a cold start",
        "too few slaves confirmed a copy in time" in text,
        text,
    )


def open_files(session):
    session.expect("the shipped drill holds, and names the limit of open files",
                   ["run", ROOT / "scenarios/storage/descriptors.json", "--seed", "1"], 0,
                   "open_files=65536")


if __name__ == "__main__":
    sys.exit(
        main(deleted_unread, refused, repeated, slow, root_causes, cases, expectations, impatient_master,
             open_files)
    )
