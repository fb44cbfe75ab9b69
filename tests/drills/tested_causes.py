"""For generated failing plans in every mode, each cause and each fix survives a second run. Prints TAP.

The test removes the blamed faults, or applies the fix, in the scenario's text. It shares no code with the
experiments that Drydock makes.
"""

import collections
import copy
import itertools
import json
import math
import random
import re
import sys

from command_test import ROOT, main, sizes

PLANS = sizes.size(18, 200)
MODES = sorted((ROOT / "scenarios" / "modes").glob("*.json"))
SETTINGS = [{}, {}, {"flushDiskType": "SYNC_FLUSH"}, {"flushConsumerOffsetInterval": 20000}]
WAITS_FOR_SLAVE = {"classic": {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2},
                   "groups": {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2},
                   "controller": {"allAckInSyncStateSet": True}}


def draw_fault(draw, topology):
    brokers = list(topology["brokers"])
    target = draw.choice(brokers + brokers + ["name-server", "reader"])
    kinds = [{"do": "process.kill"}, {"do": "process.pause"}, {"do": "net.partition"},
             {"do": "net.delay", "latency": f"{draw.choice([5, 300, 2000])} ms"}]
    if target in brokers:
        kinds += [{"do": "host.power-loss"}, {"do": "disk.hang"}, {"do": "disk.slow", "factor": 500},
                  {"do": "operator.restart"}, {"do": "clock.drift", "ppm": 50}]
    return {**draw.choice(kinds), "on": target, "when": {"at": f"{draw.randrange(15000)} ms"},
            "for": f"{draw.choice([1, 4, 12, 25])} s"}


def draw_drill(number, file):
    draw = random.Random(number)
    mode = json.loads(re.sub(r"^\s*//.*$", "", file.read_text(), flags=re.MULTILINE))
    topology = mode["topology"]
    conf = {"mappedFileSizeCommitLog": 1048576, "mappedFileSizeConsumeQueue": 60000, "maxHashSlotNum": 100,
            "maxIndexNum": 4000, **draw.choice(SETTINGS)}
    waiting = draw.choice([{}, WAITS_FOR_SLAVE.get(file.stem, {})])
    is_slave = {name: each.get("role") == "slave" for name, each in topology["brokers"].items()}
    return {
        "title": file.stem,
        "seeds": str(number + 1),
        "timing": {"broker_start": "2 s", "pre_touch": "instant", "host_boot": "3 s"},
        "topology": topology,
        "conf": {name: conf | ({} if slave and "brokerRole" in waiting else waiting)
                 for name, slave in is_slave.items()},
        "load": {"producers": {"p": {"host": "producer-host", "rate": "10/s", "in_flight": 64}},
                 "consumers": {"reader": {"group": "g"}}},
        "phases": {"prepare": "120 s", "warm": "5 s", "inject": "16 s", "hold": "40 s"},
        "faults": {"plan": [draw_fault(draw, topology) for _ in range(draw.choice([1, 2, 2, 3, 3, 4]))]},
        "expectations": ["send.failed = 0", "send.p99 < 50 ms", "duplicates = 0"],
    }


def amount_of(symptom, run):
    metrics, health = run["metrics"], run["health"]
    if symptom == "outage":
        if not any(fault["began_ns"] >= 0 for fault in run["faults"]):
            return 0
        return math.inf if metrics.get("rto") is None else metrics["rto"] - health["idle_ns"]
    return {
        "loss": len(run["loss"]["lost"]),
        "unread": run["deliveries"]["expired_unread"],
        "skipped": run["deliveries"]["skipped"],
        "failed-sends": sum(sends["count"] for sends in health["failed_sends"]),
        "duplicates": run["loss"]["duplicates"],
        "redeliveries": max(run["deliveries"]["again"] - run["loss"]["duplicates"], 0),
        "late": health["consumer_wait"]["length_ns"],
        "slowdown": health["degradation"]["slow_ns"],
        "latency": run["sends"][0]["p99_ns"],
    }[symptom]


def without_faults(drill, indices):
    fewer = copy.deepcopy(drill)
    fewer["faults"]["plan"] = [each for i, each in enumerate(drill["faults"]["plan"]) if i not in indices]
    return fewer


def add_slaves(drill, count):
    brokers, hosts = drill["topology"]["brokers"], drill["topology"]["hosts"]
    slaves = collections.defaultdict(list)
    for name, broker in brokers.items():
        if broker.get("role") == "slave":
            slaves[broker.get("group")].append(name)
    for first, *others in slaves.values():
        for i in range(1 + len(others), count):
            name = f"{first}-added-{i}"
            hosts[name + "-host"] = hosts[brokers[first]["host"]]
            brokers[name] = brokers[first] | {"host": name + "-host"}
            drill["conf"][name] = dict(drill["conf"][first])


def set_path(member, path, value):
    *parents, last = path.split("/")
    for parent in parents:
        member = member.setdefault(parent, {})
    member[last] = json.loads(value)


def with_changes(drill, changes):
    fixed = copy.deepcopy(drill)
    topology = fixed["topology"]
    brokers = topology["brokers"]
    for change in changes:
        key, value = change["key"], change["value"]
        match change["of"]:
            case "broker.conf":
                for name in brokers:
                    fixed["conf"][name][key] = value
            case "controllers":
                set_path(topology["controllers"], "conf/" + key, value)
            case "producers":
                set_path(fixed["load"]["producers"]["p"], key, value)
            case "jvms":
                for broker in brokers.values():
                    set_path(broker, "jvm/" + key, value)
            case "hosts":
                for broker in brokers.values():
                    set_path(topology["hosts"][broker["host"]], key, value)
            case "slaves":
                add_slaves(fixed, int(value))
            case "operator-step":
                first = fixed["faults"]["plan"][0]
                at_ms = int(first["when"]["at"].split()[0]) + 60_000
                fixed["faults"]["plan"].append({"do": key, "on": first["on"], "when": {"at": f"{at_ms} ms"}})
            case other:
                raise AssertionError(f"this test cannot apply a change of {other}")
    return fixed


def only_run(session, drill):
    (session.folder / "again.json").write_text(json.dumps(drill))
    done = session.run("run", "again.json", "--json")
    assert done.returncode in (0, 1, 4), done.stderr
    return json.loads(done.stdout)["cells"][0]["runs"][0]


def check_findings(session, drill, result, counts):
    """Returns the statements that a second run refutes."""
    run = result["cells"][0]["runs"][0]
    reduced = {}
    wrong = []
    for finding in result["findings"]:
        symptom, faults = finding["symptom"], tuple(finding["faults"])
        before = amount_of(symptom, run)
        counts.update(findings=1, unknown=finding["cause"] == "unknown", tested=finding["tested"],
                      blames=bool(faults), fixes=bool(finding["fix"]))
        if faults and faults not in reduced:
            reduced[faults] = only_run(session, without_faults(drill, faults))
        if faults and amount_of(symptom, reduced[faults]) >= before:
            wrong.append(f"{symptom} stays without the faults {faults}: {finding['text']}")
        if finding["fix"]:
            changes = finding["fix"]["changes"]
            if amount_of(symptom, only_run(session, with_changes(drill, changes))) >= before:
                wrong.append(f"{symptom} stays with {changes}")
    return wrong


def generated_plans(session):
    counts = collections.Counter()
    for number in itertools.count():
        if counts["plans"] == PLANS:
            break
        assert number < 10 * PLANS, f"too few plans fail: {counts}"
        drill = draw_drill(number, MODES[counts["plans"] % len(MODES)])
        (session.folder / "drill.json").write_text(json.dumps(drill))
        done = session.run("run", "drill.json", "--out", f"out-{number}")
        assert done.returncode in (0, 1, 4), done.stderr
        if done.returncode != 1:
            continue
        result = json.loads((session.folder / f"out-{number}" / "result.json").read_text())
        wrong = check_findings(session, drill, result, counts)
        counts.update(plans=1, refuted=len(wrong))
        session.check(f"plan {number} ({drill['title']}): its causes and fixes hold", not wrong,
                      "\n".join([*wrong, json.dumps(drill["faults"])]))
    print(f"# {dict(counts)}")
    session.check("the plans had tested causes and fixes", counts["tested"] > 0 and counts["fixes"] > 0,
                  str(counts))


if __name__ == "__main__":
    sys.exit(main(generated_plans))
