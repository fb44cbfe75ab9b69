"""Subscriptions, sharding keys and the steps of operators, with RocketMQ's own clients."""

import json
import sys

from jars import drill, main, run

ROUTED = {"brokers": {"a": {}}, "name_servers": {"n": {}}}
SMALL = {"a": {"mappedFileSizeCommitLog": 1 << 24}}
KILL = {"do": "process.kill", "on": "a", "when": "0 s", "for": "1 s"}


def java_drill(session, *faults, release="4.9.4", **keys):
    keys = {"phases": {"prepare": "30 s", "warm": "5 s"}, "topology": ROUTED} | keys
    return drill(session, *faults, rocketmq=release, clients="rocketmq", conf=SMALL, **keys)


def subscriptions(session):
    """A broker keeps one subscription for each group, and filters with it for all members."""
    file = java_drill(
        session,
        load={
            "producers": {tag: {"rate": "5/s", "tag": tag} for tag in ("paid", "sent")},
            "consumers": {
                "c": {"group": "g", "tags": ["paid"]},
                "d": {"group": "g", "tags": ["paid"]},
                "all-1": {"group": "all", "broadcast": True},
                "all-2": {"group": "all", "broadcast": True},
            },
        },
        phases={"prepare": "30 s", "warm": "30 s"},
        matrix={"second": {"same": {}, "other": {"load/consumers/d/tags/0": "sent"}}},
    )
    same, other = run(session, "members with different tags fail", [file], 1)
    session.check("equal tags pass", same["verdict"] == "pass", same["note"])
    *each, group = same["accounts"]
    session.check("half of the messages are owed", 0 < group["not_owed"] < group["acked"], str(group))
    whole = [account["delivered"] == account["acked"] for account in each]
    session.check("each broadcast member gets all", whole == [True, True], str(each))
    session.check("different tags skip messages", other["accounts"][-1]["skipped"] > 0, other["note"])


def order(session):
    file = java_drill(
        session,
        KILL,
        release="5.3.3",
        load={
            "producers": {"p": {"rate": "10/s", "keys": 8}},
            "consumers": {"pulls": {"ordered": True}, "pops": {"ordered": True, "pop": {}}},
        },
    )
    (result,) = run(session, "keys keep their order across a kill", [file], 0)
    delivered = [account["delivered"] == account["acked"] > 0 for account in result["accounts"]]
    session.check("both consumers get all", delivered == [True, True], str(result["accounts"]))


def steps(session):
    reset = {"do": "operator.reset-offsets", "on": "c", "when": "0 s"}
    plans = {
        "single": [{"do": "load.start", "on": "once", "when": "1 s"}],
        "rewind": [reset | {"position": "first"}],
        "skip": [
            {"do": "process.kill", "on": "c", "when": "0 s", "for": "8 s"},
            reset | {"position": "last", "when": "6 s"},
        ],
        "upgrade": [{"do": "operator.upgrade", "on": "c", "to": "5.3.3", "when": "0 s"}],
        "address": [{"do": "host.new-address", "on": "a", "when": "0 s", "for": "1 s"}],
    }
    load = {
        "producers": {"p": {"rate": "5/s"}, "once": {"rate": "1/s", "messages": 1}},
        "consumers": {"c": {}},
    }
    file = java_drill(
        session,
        load=load,
        faults=plans,
        demands="safety-and-progress",
        phases={"prepare": "30 s", "warm": "10 s"},
    )
    runs = dict(zip(plans, run(session, "all steps pass", [file], 0), strict=True))
    logs = session.folder / "out/rocketmq-logs"
    lines = (logs / "single.seed-1.log").read_text().splitlines()
    began_s = next(float(line.split()[0]) for line in lines if " once#" in line)
    session.check("the producer starts late", began_s > runs["single"]["faults"][0]["began_ns"] / 1e9 - 0.001)
    session.check("a rewind repeats messages", runs["rewind"]["deliveries"]["again"] > 20)
    causes = json.loads((session.folder / "out/result.json").read_text())["diagnoses"]
    session.check("which no saved offset is blamed for", "stale-offsets" not in str(causes), str(causes))
    session.check("a reset to the end drops the backlog", runs["skip"]["accounts"][0]["not_owed"] > 10)
    upgraded = "c#2 drydock: the JVM starts with RocketMQ 5.3.3" in (logs / "upgrade.seed-1.log").read_text()
    session.check("the consumer has the new jars", upgraded)
    written = (session.folder / "out/result.json").read_text()
    session.check("which closes no defect of the brokers", '"closes"' not in written)
    session.check("the producer finds the new address", runs["address"]["metrics"]["rto.client"] < 60e9)


def partial_reset(session):
    """A reset cannot reach a dead broker, so it must not excuse the messages on it."""
    file = java_drill(
        session,
        topology={"brokers": {"a": {}, "b": {}}, "name_servers": {"n": {}}},
        load={"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {}}},
        phases={"prepare": "30 s", "warm": "5 s", "hold": "15 s"},
        faults={
            "plan": [
                {"do": "process.kill", "on": "c", "when": "0 s", "for": "12 s"},
                {"do": "process.kill", "on": "b", "when": "5 s", "for": "3 s"},
                {"do": "operator.reset-offsets", "on": "c", "position": "last", "when": "7 s"},
            ]
        },
    )
    (result,) = run(session, "the run is inconclusive", [file], 4)
    session.check(
        "the step has had no effect", result["faults"][-1]["began_ns"] is None, str(result["faults"])
    )
    session.check(
        "every message is still owed", result["accounts"][0]["not_owed"] == 0, str(result["accounts"])
    )


def reset_beside_pops(session):
    """A reset makes no pop early. Beside pops and other groups, its share of the repeats is unknown."""
    pop = {"unacked": "30%", "invisible": "10 s"}
    reset = {"do": "operator.reset-offsets", "position": "first", "when": "3 s"}
    file = java_drill(
        session,
        release="5.3.3",
        load={
            "producers": {"p": {"rate": "5/s"}},
            "consumers": {"c": {"pop": pop}, "other": {}},
        },
        phases={"prepare": "30 s", "warm": "5 s", "hold": "10 s"},
        faults={"plan": [reset | {"on": "c"}]},
    )
    (result,) = run(session, "no message is early", [file], 0)
    session.check("messages are repeated", result["metrics"]["pop.repeated"] > 0, str(result["metrics"]))
    findings = json.loads((session.folder / "out/result.json").read_text())["findings"]
    causes = [each["cause"] for each in findings if each["symptom"] == "redeliveries"]
    session.check("the reset is not given all repeats", causes == ["unknown"], str(findings))


def broadcast_reset(session):
    """A member that is down during a reset to the end is not moved, so it is still owed its backlog."""
    member = {"group": "caches", "broadcast": True}
    plan = [
        {"do": "process.kill", "on": "c2", "when": "0 s"},
        {"do": "operator.reset-offsets", "on": "c1", "position": "last", "when": "12 s"},
    ]
    file = java_drill(
        session,
        release="5.3.3",
        load={
            "producers": {"p": {"rate": "10/s", "messages": 150}},
            "consumers": {"c1": member, "c2": member},
        },
        phases={"prepare": "30 s", "warm": "5 s", "inject": "15 s", "heal": "1 ms", "settle": "1 s"},
        faults={"plan": plan},
        expectations=["undelivered = 0"],
    )
    (result,) = run(session, "the backlog counts as undelivered", [file], 1)
    session.check("nearly all of it", result["metrics"]["undelivered"] > 80, str(result["metrics"]))


if __name__ == "__main__":
    sys.exit(main(subscriptions, order, steps, partial_reset, reset_beside_pops, broadcast_reset))
