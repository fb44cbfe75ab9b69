"""Each HA mode fails over on RocketMQ's jars, and repeats its fingerprint."""

import sys

from jars import ROOT, drill, main, run

FAST = ["--set", "timing/pre_touch=instant", "--boot-time", "1s", "--rate", "5/s"]
KILL = {"do": "process.kill", "on": "a", "when": "300 ms"}
SHORT = {"prepare": "60 s", "warm": "1 s", "inject": "1 s", "hold": "12 s", "heal": "0 s", "settle": "3 s"}


def repeats(session, words):
    first, second = (run(session, "the run passes", words, 0)[0] for _ in range(2))
    session.check("it repeats its fingerprint", first["fingerprint"] == second["fingerprint"])
    session.check("it loses nothing", first["metrics"]["acked_loss"] == 0 < first["loss"]["acked"])
    return first


def moves(session, mode, *words):
    job = ["--conf", ROOT / "docs/examples/broker.conf", "--ha", mode, "--faults", "destroyed"]
    moved = repeats(session, [*job, *FAST, *words])
    session.check("writes resume on another host", moved["metrics"]["rto.fault"] > 1e9)


def elects(session, slaves, conf, **mode):
    brokers = {"a": {}} | {name: {"role": "slave"} for name in slaves}
    file = drill(
        session,
        KILL,
        conf=dict.fromkeys(brokers, conf),
        topology={"brokers": brokers, "name_servers": {"n": {}}} | mode,
        phases=SHORT,
        demands="safety",
        load={"producers": {"p": {"rate": "5/s"}}},
        expectations=["elections >= 1", "shared_epochs = 0"],
    )
    elected = repeats(session, [file])["failover"]["elections"]
    session.check("a slave is elected", elected[0]["broker"] in slaves, str(elected))
    return (session.folder / "out/rocketmq-logs/seed-1.log").read_text()


def controller(session):
    log = elects(session, "b", {"allAckInSyncStateSet": True}, controllers={"in_name_servers": True})
    session.check("the name server has a DLedger controller", "change role to leader" in log)


def jraft(session):
    conf = {"controllerType": "jRaft", "jRaftElectionTimeoutMs": 1234}
    log = elects(session, "b", {"allAckInSyncStateSet": True}, controllers={"count": 1, "conf": conf})
    session.check("the controller is jRaft's", "Start Leader, term=" in log)
    session.expect("the model points to the jars", ["run", "drill.json"], 4, "sim-rocketmq")


def dledger(session):
    elects(session, "bc", {}, dledger={})


def fenced(session):
    moves(session, "fenced", "--expect", "takeovers = 1", "--expect", "ghost_acks = 0")


def kubernetes(session):
    moves(session, "k8s-pv")


def shared_fs(session):
    moves(session, "shared-fs")


if __name__ == "__main__":
    sys.exit(main(controller, jraft, dledger, fenced, kubernetes, shared_fs))
