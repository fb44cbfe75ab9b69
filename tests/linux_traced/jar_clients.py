"""RocketMQ's own clients in the simulator, and every kind of message."""

import json
import sys

from jars import ROOT, WORLD, drill, main, run

ROUTED = {"brokers": {"a": {}}, "name_servers": {"n": {}}}


def rebalance(session):
    members = {"c": {"group": "g"}, "d": {"group": "g"}, "late": {"after": "5 s", "from": "last"}}
    file = drill(
        session,
        {"do": "process.kill", "on": "c", "when": "0 s"},
        rocketmq="4.9.4",
        clients="5.3.3",
        topology=ROUTED,
        # Otherwise a group always starts at the beginning of a short queue.
        conf={"a": {"accessMessageInMemoryMaxRatio": 0}},
        load={"producers": {"p": {"rate": "10/s", "client": "rocketmq"}}, "consumers": members},
        phases={"prepare": "30 s", "warm": "25 s", "inject": "25 s", "hold": "0 s", "heal": "0 s"},
    )
    first, second = (run(session, "the group survives a kill", [file], 0)[0] for _ in range(2))
    session.check("the run repeats", first["fingerprint"] == second["fingerprint"])
    group, late = first["accounts"]
    session.check("the other member takes the queues", group["overdue"] == 0 < group["delivered"], str(group))
    session.check("a late group leaves out the backlog", late["not_owed"] > 0 == late["skipped"], str(late))
    log = (session.folder / "out/rocketmq-logs/seed-1.log").read_text()
    session.check("only the consumers are of RocketMQ 5", "d#1 INFO client rebalanced result changed" in log)


def switchover(session):
    brokers = {"a": {}, "b": {"role": "slave"}}
    file = drill(
        session,
        {"do": "operator.promote", "on": "b", "when": "0 s"},
        conf={name: {"allAckInSyncStateSet": True} for name in brokers},
        topology=ROUTED | {"brokers": brokers, "controllers": {}},
        load={"producers": {"p": {"rate": "2/s", "route_poll": "1 s"}}},
        phases={"prepare": "60 s", "warm": "2 s", "inject": "8 s", "hold": "0 s", "heal": "0 s"},
    )
    model = json.loads(session.run("run", file, "--json").stdout)["cells"][0]["runs"]
    for result in (*model, *run(session, "it loses nothing", [file], 0)):
        elected = [each["broker"] for each in result["failover"]["elections"]]
        session.check("the controller elects the named broker", elected == ["b"], str(elected))
    session.expect("a refused election gives no PASS", ["run", file, "--set", "faults/plan/0/on=a"], 4)


def run_with_elections(session, words):
    """Returns the longest run. Each can meet the known defect pop-buffer-cleared, but no other failure."""
    session.run("run", *words, *WORLD, "--seed", 1, "--out", "out")
    runs = [cell["runs"][0] for cell in json.loads((session.folder / "out/result.json").read_text())["cells"]]
    logs = (session.folder / "out/rocketmq-logs").iterdir()
    cleared = any("SYNC_MASTER, false, clear all data" in log.read_text() for log in logs)
    for result in runs:
        outcome = (result["signature"], len(result["findings"]))
        known = cleared and outcome == ("safety/pop-early", 1)
        session.check("at most an early pop fails", known or outcome == ("", 0), result["note"])
    return max(runs, key=lambda each: len(each["faults"]))


def kinds(session):
    job = ["--conf", ROOT / "docs/examples/controller", "--rocketmq", "5.5.1", "--faults", "destroyed"]
    result = run_with_elections(session, [*job, "--kinds", "all", "--clients", "rocketmq"])
    metrics = result["metrics"]
    for name in (
        "elections",
        "pop.returned",
        "retry.succeeded",
        "transaction.checks",
        "transaction.rolled_back",
    ):
        session.check(f"it has {name}", metrics[name] > 0)
    session.check("commits are recognised", metrics["transaction.stranded"] == 0)
    served = [each["group"] for each in result["accounts"] if each["overdue"] == 0 < each["delivered"]]
    session.check("all seven kinds arrive", len(served) == 7, str(result["accounts"]))


def classic_kinds(session):
    job = ["--conf", ROOT / "docs/examples/pair", "--faults", "destroyed", "--operator-delay", "5s"]
    (result,) = run(session, "a promoted slave keeps the guarantees", [*job, "--kinds", "all"], 0)
    served = [each["group"] for each in result["accounts"] if each["overdue"] == 0 < each["delivered"]]
    session.check("all seven kinds arrive", len(served) == 7, str(result["accounts"]))


def lost_kinds(session):
    """A destroyed store is the damaged history. It must be noticed for each kind that waits."""
    load = {
        "producers": {
            "delayed": {"topic": "delayed", "delay_level": 3},
            "plain": {"topic": "plain"},
            "timed": {"topic": "timed", "delay": "10 s"},
            "transactional": {"topic": "transactional", "transaction": {"unknown": "100%"}},
        },
        "consumers": {"c": {"topic": "timed"}, "failing": {"topic": "plain", "fails": {"times": 1}}},
    }
    for producer in load["producers"].values():
        producer["rate"] = "2/s"
    wipe = {"do": "disk.wipe", "on": "a", "when": "0 s", "for": "1 s"}
    phases = {"prepare": "30 s", "warm": "8 s", "inject": "1 s", "hold": "0 s", "heal": "10 s"}
    file = drill(session, wipe, clients="rocketmq", topology=ROUTED, load=load, phases=phases)
    (result,) = run(session, "the run fails", [file], 1)
    lost = {each["topic"] for each in result["accounts"] if each["lost"] > 0}
    session.check("each topic has a loss", lost == set(load["producers"]), str(lost))
    session.check("so have the retries", result["metrics"]["retry.lost"] > 0)


def kinds_on_linux(session):
    load = {
        "producers": {"p": {"rate": "5/s", "transaction": {"rollback": "30%", "unknown": "30%"}}},
        "consumers": {
            "c": {"fails": {"times": 1}},
            "late": {"from": "last"},
            "popping": {"pop": {"invisible": "1 s"}},
        },
    }
    conf = {"a": {"transactionCheckInterval": 3000}}
    file = drill(session, topology=ROUTED, conf=conf, load=load, phases={"prepare": "30 s", "warm": "10 s"})
    done = session.run("run", file, "--world", "rocketmq", "--json")
    (result,) = json.loads(done.stdout)["cells"][0]["runs"]
    session.check("the same clients pass on Linux", done.returncode == 0, result["note"])
    for name in ("retry.succeeded", "transaction.checks", "pop.processed"):
        session.check(f"with {name}", result["metrics"][name] > 0)


def rocksdb(session):
    for result in run(session, "RocksDB queues survive crashes", ["rocketmq/rocksdb-queues"], 0):
        session.check("they are read", result["metrics"]["acked_loss"] == 0 < result["metrics"]["delivered"])


if __name__ == "__main__":
    sys.exit(main(rebalance, switchover, kinds, classic_kinds, lost_kinds, kinds_on_linux, rocksdb))
