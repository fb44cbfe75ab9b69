"""What a broker does when it starts or rejoins its group, under the releases' unchanged presets."""

import bisect
import json
import sys
from collections import defaultdict

from command_test import ROOT, main
from window_claims import read_json

FAST = {"broker_start": "1 s", "pre_touch": "instant", "host_boot": "1 s"}


def fault(kind, on, when_s, for_s=None, **more):
    return {"do": kind, "on": on, "when": f"{when_s} s", **({"for": f"{for_s} s"} if for_s else {}), **more}


def controlled_pair(plan, seconds, **conf):
    return {"topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}, "b": {"role": "slave"}},
                         "controllers": {"count": 1}},
            "conf": {"a": conf, "b": conf}, "timing": FAST, "faults": {"plan": plan},
            "load": {"producers": {"p": {"rate": 2, "body": "100 B", "in_flight": 128}}},
            "phases": {"prepare": "60 s", "warm": "40 s", "inject": f"{seconds} s", "hold": "40 s"}}


def command(session, drill, version="5.3.3"):
    (session.folder / "drill.json").write_text(json.dumps(drill))
    return ["run", "drill.json", "--seed", 1, "--rocketmq", version]


def unconfirmed_records(session):
    """CommitLog.recoverAbnormally dispatches only up to the confirm offset of the checkpoint."""
    plan = [fault("net.partition", "a", 0, 45, traffic="replication"), fault("process.kill", "a", 3, 1)]
    drill = controlled_pair(plan, 50, allAckInSyncStateSet=True, slaveReadEnable=True)
    drill["load"]["consumers"] = {"reader": {}}
    drill["expectations"] = ["acked_loss = 0", "delivered_gone = 0"]
    session.expect("a killed master does not serve its unconfirmed records", command(session, drill), 0)


def empty_queue_file(session):
    """The last record is erased, and so is the last entry of each queue. One of them began a file."""
    erased = [("commitlog", 0, 250784, 2000), ("consumequeue/drill/1", 2000, 0, 20),
              ("consumequeue/drill/0", 0, 1980, 20)]
    plan = [fault("fs.corrupt", "a", 1, file=f"/store/{folder}/{name:020}", offset=offset, size=size,
                  damage="zeros") for folder, name, offset, size in erased]
    drill = {"topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}}}, "timing": FAST,
             "conf": {"a": {"mappedFileSizeConsumeQueue": 2000}}, "allow": ["acked_loss", "corruption"],
             "load": {"producers": {"p": {"rate": 100, "in_flight": 128, "queues": 2, "messages": 201}}},
             "phases": {"warm": "5 s", "inject": "6 s", "hold": "10 s"},
             "faults": {"plan": [fault("process.kill", "a", 0, 3), *plan]}}
    for version, failures in (("4.9.8", "= 0"), ("5.3.3", ">= 1"), ("5.5.1", "= 0")):
        session.expect(f"an empty last queue file in {version}: failed_starts {failures}",
                       [*command(session, drill, version), "--expect", f"failed_starts {failures}"], 0)


def events_of(session, drill, version="5.3.3"):
    """Returns the times of a run's events in seconds, by name."""
    session.run(*command(session, drill, version), "--out", "out")
    done = session.run("explain", "out", "--trace-out", "trace.json")
    assert done.returncode == 0, done.stderr
    events = json.loads((session.folder / "trace.json").read_text())["traceEvents"]
    times = defaultdict(list)
    for event in events:
        bisect.insort(times[event.get("name")], event.get("ts", 0) / 1e6)
    return times


def late_controller(session):
    """A broker asks at 0, 1, 2, 8, 9 and 10 s after its start (ReplicasManager)."""
    plan = [fault("process.kill", "controller-1", 0, 4), fault("process.kill", "b", 0, 1)]
    times = events_of(session, controlled_pair(plan, 5))
    started = times["serving.started"][-2]  # The controller starts last.
    identified = times["broker.identified"][-1]
    session.check("a broker that has missed its controller three times waits for the next round",
                  8 <= identified - started < 8.5, str(identified - started))


def epochs(session):
    """A slave that lacks its master's epoch truncates valid records when it connects again."""
    cut_off = {"from": "label:tier=controller"}
    elected_again = controlled_pair([fault("net.partition", "b", 0, 50, **cut_off),
                                     fault("net.partition", "a", 5, 20, **cut_off),
                                     fault("process.kill", "b", 70, 1)], 72)
    # The epochs of b and of a begin at the same offset, so b can record only one of them.
    deposed = controlled_pair([fault("process.kill", "a", 0, 45), fault("process.kill", "b", 40, 20),
                               fault("process.kill", "b", 110, 1)], 112)
    deposed["topology"]["controllers"]["conf"] = {"enableElectUncleanMaster": True}
    for name, drill, expected in (("the master is elected again", elected_again, {"5.3.3": 1, "5.3.4": 0}),
                                  ("a deposed master returns", deposed, {"5.3.4": 1, "5.4.0": 2})):
        counts = {each: len(events_of(session, drill, each)["ha.log-truncated"]) for each in expected}
        session.check(f"{name}: the truncations are {expected}", counts == expected, str(counts))


def replaced_log(session):
    """A DLedger follower that needs deleted entries keeps running, and keeps its queues."""
    times = events_of(session, read_json(ROOT / "scenarios/dledger/incidents/deleted-entries.json"))
    starts = [time for time in times["serving.started"] if time > 10]
    session.check("the follower replaces its log without another start", len(starts) == 1, str(starts))
    session.check("its queues have a gap", bool(times["store.queue-gap"]))


def two_silent_slaves(session):
    """Real 5.3.3 kept one of two slaves that disconnected together, and blocked sends for over 35 s."""
    drill = controlled_pair([fault("net.partition", "a", 0, traffic="replication")], 10,
                            allAckInSyncStateSet=True)
    drill["topology"]["brokers"]["c"] = {"role": "slave"}
    drill["conf"]["c"] = drill["conf"]["a"]
    command(session, drill)
    for version, late in (("5.3.3", True), ("5.4.0", False)):
        done = session.run("run", "drill.json", "--seed", "1..6", "--rocketmq", version, "--json")
        longest = max(run["rto"]["client_ns"] for run in json.loads(done.stdout)["cells"][0]["runs"]) / 1e9
        session.check(f"in {version}, sends {'can' if late else 'do not'} stay blocked for 30 s",
                      (longest > 30) == late and longest < 42, str(longest))


if __name__ == "__main__":
    sys.exit(main(unconfirmed_records, empty_queue_file, late_controller, epochs, replaced_log,
                  two_silent_slaves))
