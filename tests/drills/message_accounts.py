"""Every acknowledged message is accounted for, and harm that fails no check qualifies a pass. Prints TAP."""

import sys

from command_test import main
from judged_run import FATES, LONG_ENOUGH, UNSTARTABLE, Judged, drill

PAIR = {"name_servers": {"ns": {}}, "brokers": {"a": {}, "s": {"role": "slave"}}}
SMALL_DISK = {
    "name_servers": {"ns": {}},
    "brokers": {"a": {}},
    "hosts": {"a-host": {"disk": {"size": "1 GiB"}}},
}
POWER_LOSS = {"do": "host.power-loss", "on": "a", "when": "1 s", "for": "1 s"}


def accounted(session, name, scenario):
    """Runs the drill, checks that each account adds up, and returns the run with its first account."""
    judged = Judged(session, scenario)
    accounts = judged.run["accounts"]
    session.check(
        f"{name}: each account adds up",
        all(sum(each[fate] for fate in FATES) == each["acked"] for each in accounts),
        str(accounts),
    )
    by_topic = {each["topic"]: each["acked"] for each in accounts}
    session.check(
        f"{name}: the topics have all acked messages",
        sum(by_topic.values()) == judged.run["loss"]["acked"] > 0,
    )
    return judged, accounts[0]


def fates(session):
    judged, account = accounted(
        session, "healthy", drill(consumers={"c": {}, "d": {"group": "g"}, "e": {"group": "g"}})
    )
    session.check(
        "two groups have two accounts", [each["group"] for each in judged.run["accounts"]] == ["c", "g"]
    )
    session.check(
        "their deliveries are the metric's",
        sum(each["delivered"] for each in judged.run["accounts"]) == judged.run["metrics"]["delivered"],
    )

    judged, account = accounted(
        session,
        "power loss",
        drill(
            faults=[POWER_LOSS],
            consumers={"c": {}},
            phases={"heal": "2 min"},
            allow=["acked_loss", "delivery_skipped"],
        ),
    )
    metrics = judged.run["metrics"]
    session.check(
        "lost and skipped messages are those of the checkers",
        account["lost"] == metrics["acked_loss"] > 0 and account["skipped"] == metrics["delivery_skipped"],
        str(account),
    )

    judged, account = accounted(
        session,
        "full disk",
        drill(
            consumers={"c": {}},
            topology=SMALL_DISK,
            conf={"a": {"mappedFileSizeCommitLog": 131072}},
            faults=[
                {"do": "process.kill", "on": "c", "for": "100 s"},
                {"do": "disk.fill", "on": "a", "used": 87, "for": "90 s"},
            ],
        ),
    )
    session.check(
        "messages that are deleted unread are a risk",
        account["deleted_unread"] == judged.run["metrics"]["expired_unread"] > 0
        and judged.kinds("risks") == ["deleted-unread"]
        and judged.status == 0,
        str(judged),
    )

    retention = {
        "conf": {"a": {"mappedFileSizeCommitLog": 65536, "fileReservedTime": 0}},
        "phases": {"hold": "60 s"},
        "faults": [
            {"do": "operator.free-disk", "on": "a"},
            {"do": "process.pause", "on": "ns", "for": "1 s"},
        ],
    }
    judged, account = accounted(session, "retention", drill("acked_loss = 0", **retention))
    session.check(
        "without a consumer, expired messages are unchecked",
        account["unchecked"] == judged.run["metrics"]["expired"] > 0
        and judged.kinds("risks") == ["unchecked"],
        str(judged),
    )
    judged, account = accounted(
        session, "retention behind a consumer", drill("acked_loss = 0", consumers={"c": {}}, **retention)
    )
    session.check(
        "with one, they were delivered",
        judged.judgement["verdict"] == "PASS" and judged.run["metrics"]["expired"] > 0,
    )

    judged, account = accounted(
        session,
        "transactions",
        drill(producer={"transaction": {"rollback": "50%"}}, faults=[], consumers={"c": {}}),
    )
    session.check(
        "rolled-back messages are not owed",
        account["not_owed"] == judged.run["metrics"]["transaction.rolled_back"] > 0,
        str(account),
    )

    judged, account = accounted(
        session, "no master", drill("failed_starts >= 1", faults=UNSTARTABLE, phases=LONG_ENOUGH)
    )
    session.check(
        "the messages of an unread store are unchecked",
        account["unchecked"] == account["acked"] and judged.kinds("doubts") == ["store-unread"],
        str(judged),
    )


def risks(session):
    def kinds(scenario):
        judged = Judged(session, scenario)
        return judged.status, judged.judgement["verdict"], judged.kinds("risks")

    def qualified(kind):
        return 0, "PASS WITH RISKS", [kind]

    write_only = {"consumers": {"c": {}}, "conf": {"a": {"brokerPermission": 2}}}
    session.check("a consumer that gets nothing", kinds(drill(**write_only)) == qualified("undelivered"))
    session.check(
        "is no risk if the drill predicts it",
        kinds(drill("undelivered > 0", **write_only)) == (0, "PASS", []),
    )
    stalled = drill(consumers={"c": {}}, faults=[{"do": "host.destroy", "on": "reader-host"}])
    stalled["load"]["consumers"]["c"]["host"] = "reader-host"
    stalled["topology"]["hosts"] = {"reader-host": {}}
    session.check("a consumer that stops", kinds(stalled) == qualified("undelivered"))

    two_topics = drill(faults=[], conf={"a": {"maxMessageSize": 4096}})
    two_topics["load"]["producers"]["q"] = {"topic": "large", "rate": "5/s", "body": "8 KiB"}
    session.check("a topic that refuses every send", kinds(two_topics) == qualified("dead-topic"))

    session.check(
        "writes that never resume under lower demands",
        kinds(
            drill(
                faults=[
                    {"do": "host.destroy", "on": "ns"},
                    {"do": "operator.restart", "on": "p", "when": "2 s", "for": "0 s"},
                ],
                demands="safety",
            )
        )
        == qualified("stays-down"),
    )
    session.check(
        "a slave that does not start again",
        kinds(
            drill(
                topology=PAIR,
                phases={"prepare": "120 s", **LONG_ENOUGH},
                faults=[{**fault, "on": "s"} for fault in UNSTARTABLE],
            )
        )
        == qualified("broker-down"),
    )
    session.check(
        "a slave that is ahead of its restarted master",
        "damaged-copy"
        in kinds(
            drill(
                topology=PAIR,
                faults=[POWER_LOSS],
                allow=["acked_loss"],
                phases={"prepare": "120 s", "heal": "150 s"},
            )
        )[2],
    )
    session.check(
        "failed writes that only the page cache hides",
        kinds(
            drill(
                conf={"a": {"flushDiskType": "SYNC_FLUSH"}},
                faults=[{"do": "disk.error", "on": "a", "part": "data-writes", "for": "2 s"}],
            )
        )
        == qualified("damaged-copy"),
    )


def hidden_harm(session):
    failing = {"faults": [], "consumers": {"c": {"fails": {"max_reconsume_times": 0}}}}
    for expectations, risks in (([], ["undelivered"]), (["retry.dead_letters > 0"], [])):
        judged = Judged(session, drill(*expectations, **failing))
        session.check(f"dead letters with {expectations}", judged.kinds("risks") == risks, str(judged))
    removal = {"do": "fs.remove", "on": "s", "when": "1 s", "file": "/store/commitlog/" + "0" * 20}
    scenario = drill(faults=[removal], topology=PAIR, phases={"prepare": "120 s"})
    judged = Judged(session, scenario)
    session.check("a damaged slave is a risk", judged.kinds("risks") == ["damaged-copy"], str(judged))
    judged = Judged(session, scenario, "--expect", "replicas.unequal = 0")
    session.check("an expectation fails on it", judged.status == 1, str(judged))


def new_queues(session):
    """apache/rocketmq#9307: a group with CONSUME_FROM_LAST_OFFSET starts at the end of a new queue."""
    cold = {"autoCreateTopicEnable": False, "accessMessageInMemoryMaxRatio": 1}
    scenario = drill(
        producer={"topic": "t", "body": "32 KiB"},
        consumers={"c": {"group": "g", "from": "last"}},
        topology={
            "name_servers": {"ns": {}},
            "brokers": {"a": {}, "b": {"heap": "256 MiB"}},
            "hosts": {"b-host": {"memory": "1 GiB"}},
        },
        conf={"a": {"autoCreateTopicEnable": False}, "b": cold},
        topics={"t": {"groups": ["a"]}},
        phases={"warm": "20 s", "hold": "60 s"},
        faults=[
            {"do": "operator.restart", "on": "c", "for": "100 s"},
            {"do": "operator.create-topic", "on": "b", "topic": "t", "when": "5 s"},
        ],
    )
    judged, account = accounted(session, "new queue", scenario)
    session.check(
        "a running group that skips the start of a new queue fails",
        judged.run["signature"] == "safety/delivery-skipped"
        and account["skipped"] == account["acked"] - account["delivered"] - account["waiting"] > 0,
        str(judged),
    )
    scenario["load"]["consumers"]["c"]["after"] = "110 s"
    scenario["faults"]["f"][0] = {"do": "process.pause", "on": "ns", "for": "1 s"}
    scenario["phases"]["hold"] = "150 s"
    judged, account = accounted(session, "late group", scenario)
    session.check(
        "a group that starts later leaves the same messages out by choice",
        judged.status == 0 and account["not_owed"] > 0 == account["skipped"],
        str(judged),
    )


if __name__ == "__main__":
    sys.exit(main(fates, risks, hidden_harm, new_queues))
