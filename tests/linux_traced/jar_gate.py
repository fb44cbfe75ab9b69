"""The comparison of an own build with its release: drydock explore --rocketmq-home."""

import contextlib
import json
import signal
import sqlite3
import sys

import jar_mutations
from jars import WORLD, command_test, drill, main, run

GATE = ["explore", *WORLD, "--shrink-for", "0s", "--store", "runs.db"]


def rows(session, query):
    with contextlib.closing(sqlite3.connect(session.folder / "runs.db")) as connection:
        return connection.execute(query).fetchall()


def guarantees(session):
    features = rows(session, "SELECT feature FROM coverage WHERE feature LIKE 'guarantee %'")
    return dict(feature.removeprefix("guarantee ").split(": ", 1) for (feature,) in features)


def gate_for(session, mutation):
    return [*GATE, "--rocketmq-home", jar_mutations.build(mutation, session.folder / mutation)]


def hidden_regression(session):
    """A recovery that ignores the checkpoint has the signs of the release's defect checkpoint-ahead."""
    gate = gate_for(session, "checkpoint-ignored")
    session.expect("--exclude known does not hide it", [*gate, "--exclude", "known", "--runs", 2], 1)
    found = guarantees(session)
    session.check(
        "it breaks one guarantee", found == {"flush": "kept", "recovery": "BROKEN: new/not-in-queue"}
    )
    finding = session.folder / "drydock-found/new-not-in-queue"
    jars = json.loads((finding / "repro.json").read_text())["jars"]
    session.check("the release is recorded", jars["compared_with"] == "5.3.3", jars)
    session.check(
        "no known defect is blamed", "checkpoint-ahead" not in (finding / "finding.txt").read_text()
    )


def replayed_regression(session):
    hidden_regression(session)
    repro = "drydock-found/new-not-in-queue/repro.json"
    own = ["--rocketmq-home", "checkpoint-ignored"]
    session.expect("a replay keeps the name", ["replay", repro, *own], 1, "bit for bit: new/not-in-queue")
    session.expect("known does not hide it", ["replay", repro, *own, "--exclude", "known"], 1)
    session.expect("its name does", ["replay", repro, *own, "--exclude", "new/not-in-queue"], 0)
    session.expect("the release passes", ["replay", repro, "--rocketmq", "5.3.3"], 0)
    session.expect("it shrinks", ["shrink", repro, *own, "--for", "60s", "--out", "small"], 0)
    (small,) = json.loads((session.folder / "small/repro.json").read_text())["runs"]
    session.check("to a regression", small["signature"] == "new/not-in-queue", small["signature"])


def lost_replication(session):
    gate = gate_for(session, "one-copy-too-few")
    session.expect("a master that waits for no slave fails", [*gate, "--mode", "classic", "--runs", 1], 1)
    session.check("at its guarantee", guarantees(session) == {"replication": "BROKEN: new/not-in-log"})


def small_errors(session):
    for mutation, runs, guarantee, name in (
        ("saved-offset-too-high", 4, "offsets", "new/delivery-skipped"),
        ("saved-retry-too-high", 5, "retried", "new/retry-lost"),
        ("halved-retry", 5, "retried", "new/corruption"),
        ("emptied-delay", 5, "delayed", "new/corruption"),
    ):
        (session.folder / "runs.db").unlink(missing_ok=True)
        kinds = "ordinary" if guarantee == "offsets" else guarantee
        gate = [*gate_for(session, mutation), "--mode", "single", "--kinds", kinds, "--runs", runs]
        session.expect(f"{mutation} fails", gate, 1)
        found = guarantees(session)
        session.check("at its guarantee", found[guarantee] == f"BROKEN: {name}", found)


def own_time_outs(session):
    """By default, the broker waits as long for its slave as the producer waits for the broker."""
    common = "brokerName=g\ntotalReplicas=2\ninSyncReplicas=2\ntimerWheelEnable=false\n"
    (session.folder / "master.conf").write_text(common + "brokerId=0\nbrokerRole=SYNC_MASTER\n")
    (session.folder / "slave.conf").write_text(common + "brokerId=1\nbrokerRole=SLAVE\n")
    gate = [*gate_for(session, "slave-time-out-succeeds"), "--conf", "master.conf", "--conf", "slave.conf"]
    session.expect("a time-out that counts as a success fails", [*gate, "--shard", "3/3", "--runs", 1], 1)
    session.check("at its guarantee", guarantees(session) == {"replication": "BROKEN: new/not-in-log"})


def useless_build(session):
    session.expect("a build that cannot start fails", [*gate_for(session, "no-start"), "--jobs", 1], 1)
    names = rows(session, "SELECT signature FROM runs")
    session.check("in its only run", names == [("new/failed-start",)], names)
    session.check("no guarantee is blamed", guarantees(session)["flush"].startswith("not exercised"))


def harmless_build(session):
    aimed = 13
    gate = [*gate_for(session, "harmless"), "--exclude", "known", "--runs", aimed]
    done = session.expect("a harmless change passes", gate, 0)
    session.check("without risks", done.stdout.splitlines()[-1].startswith("PASS: "), done.stdout)
    session.check("and keeps every guarantee", list(guarantees(session).values()) == ["kept"] * aimed)


def shared_failure(session):
    """With the default flushConsumeQueueLeastPages, 5.3.3 has the defect checkpoint-ahead."""
    conf = "flushDiskType=SYNC_FLUSH\nmappedFileSizeCommitLog=65536\n"
    (session.folder / "broker.conf").write_text(conf)
    gate = [*gate_for(session, "harmless"), "--conf", "broker.conf", "--boot-time", "1s", "--runs", 3]
    session.expect("a failure of the release fails", gate, 1)
    names = {name for (name,) in rows(session, "SELECT signature FROM runs WHERE verdict <> 'pass'")}
    session.check("but is no regression", names == {"known/checkpoint-ahead"}, names)
    session.expect("--exclude known accepts it", [*gate, "--exclude", "known"], 0, "PASS WITH RISKS")


def interrupted_search(session):
    search = session.start(*GATE, "--mode", "single")
    command_test.wait_until((session.folder / "runs.db").exists)
    search.send_signal(signal.SIGINT)
    output, _ = search.communicate()
    session.check("an interrupt gives 130", search.returncode == 130, search.returncode)
    session.check("and the last line", output.splitlines()[-1].startswith("INTERRUPTED: "), output)


def unseen_pool(session):
    """An ASYNC_MASTER may lose its last messages with its host, also those in its transient pool."""
    pool = {"transientStorePoolEnable": True, "transientStorePoolSize": 3, "mappedFileSizeCommitLog": 1048576}
    for role, allowed in (("ASYNC_MASTER", True), ("SYNC_MASTER", False)):
        path = drill(
            session,
            {"do": "host.destroy", "on": "a", "when": "510 ms"},
            {"do": "operator.promote", "on": "b", "when": "1 s"},
            topology={"name_servers": {"n": {}}, "brokers": {"a": {}, "b": {"role": "slave"}}},
            phases={"prepare": "120 s", "warm": "1 s", "inject": "2 s", "heal": "10 s"},
            conf={"a": pool | {"brokerRole": role, "inSyncReplicas": 1 if allowed else 2}},
            load={"producers": {"p": {"rate": "50/s", "body": "100 B"}}},
            demands="safety",
            expectations=[],
            allow=["excused_loss"],
        )
        (result,) = run(session, f"the {role} passes", [path], 0)
        session.check(
            "with the loss that it allows", (result["loss"]["excused"] > 0) == allowed, result["loss"]
        )


if __name__ == "__main__":
    sys.exit(
        main(
            hidden_regression,
            replayed_regression,
            lost_replication,
            small_errors,
            own_time_outs,
            useless_build,
            harmless_build,
            shared_failure,
            interrupted_search,
            unseen_pool,
        )
    )
