"""Causes follow from recorded facts, and name the faults and brokers that matter. Prints TAP."""

import json
import sys

from command_test import main

SECOND = 1_000_000_000
QUICK = {"broker_start": "1 s", "pre_touch": "instant", "host_boot": "1 s"}
CONTROLLERS = {"controllers": {"count": 3}}
DLEDGER: dict = {"dledger": {}}
ALL_ACK = {"allAckInSyncStateSet": True}


def drill(*faults, brokers="a", mode=None, conf=None, producer=None, consumer=None, **phases):
    """The first letter of `brokers` names the master, and the others name its slaves."""
    load = {"producers": {"p": {"rate": 10, "in_flight": 128, **(producer or {})}}}
    if consumer is not None:
        load["consumers"] = {"reader": consumer}
    members = {name: {"role": "slave"} if i else {} for i, name in enumerate(brokers)}
    return {
        "seeds": "1",
        "demands": "safety",
        "allow": ["acked_loss", "delivery_skipped"],
        "timing": QUICK,
        "topology": {"name_servers": {"ns": {}}, "brokers": members, **(mode or {})},
        "conf": {name: conf or {} for name in brokers},
        "load": load,
        "phases": {"prepare": "120 s", "warm": "3 s", "inject": "10 s", "hold": "20 s", **phases},
        "faults": {"plan": [{"when": "0 s", **fault} for fault in faults]},
    }


class Answer:
    """The summary and the result of a drill with one run."""

    def __init__(self, session, scenario):
        (session.folder / "d.json").write_text(json.dumps(scenario))
        done = session.run("run", "d.json", "--out", "out")
        assert done.returncode in (0, 4), done.stdout + done.stderr
        self.text = " ".join(done.stdout.split())
        self.result = json.loads((session.folder / "out/result.json").read_text())
        self.run = self.result["cells"][0]["runs"][0]
        self.found = {each["symptom"]: each for each in self.result["diagnoses"]}

    def cause(self, symptom):
        return self.found.get(symptom, {}).get("cause")


def names(session):
    delay = {"do": "net.delay", "latency": "200 ms", "for": "9 s"}
    for slave in "bc":
        answer = Answer(session, drill({**delay, "on": "client-host"}, brokers="a" + slave))
        session.check(f"a slow client is not blamed on the slave {slave}",
                      answer.cause("latency") == "fault", answer.text)
    sync = {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}
    answer = Answer(session, drill({**delay, "on": "a", "from": "c"}, brokers="ac", conf=sync, warm="9 s"))
    session.check("a slow link to the slave is", answer.cause("latency") == "slow-slave", answer.text)
    shared = drill({**delay, "on": "a", "from": "h"}, brokers="ac", producer={"host": "h"})
    shared["topology"] |= {"hosts": {"h": {}}, "brokers": {"a": {}, "c": {"role": "slave", "host": "h"}}}
    answer = Answer(session, shared)
    session.check("but not if no send waits for it", answer.cause("latency") == "fault", answer.text)
    hang = {"do": "disk.hang", "on": "a", "for": "900 ms"}
    for other in ({"do": "process.pause", "for": "2500 ms"}, delay | {"latency": "1200 ms", "for": "3 s"}):
        plan = drill(hang, other | {"on": "a", "when": "5 s"}, conf={"flushDiskType": "SYNC_FLUSH"})
        answer = Answer(session, plan)
        session.check(f"a shorter stall of the disk does not explain the latency of {other['do']}",
                      answer.cause("latency") == "fault" and other["do"] in answer.text, answer.text)
    stall = hang | {"for": "3 s", "part": "data-writes"}
    slow = delay | {"on": "a", "from": "client-host", "latency": "300 ms"}
    for broker, flush in (("a", "ASYNC_FLUSH"), ("c", "SYNC_FLUSH")):
        plan = drill(stall | {"on": broker}, slow, brokers="ac", conf={"flushDiskType": flush})
        answer = Answer(session, plan)
        session.check(f"nor does a stall on {broker} that no send waits for",
                      answer.cause("latency") == "fault", answer.text)
    resend = {"resend": {"times": 100, "pause": "1 s"}, "in_flight": 1000}
    moved = drill({"do": "operator.promote", "on": "c"}, brokers="ac", mode={"controllers": {}},
                  conf={"allAckInSyncStateSet": True}, producer=resend, hold="40 s")
    answer = Answer(session, moved)
    session.check("nor after its promotion", answer.cause("latency") == "fault", answer.text)
    both = drill(*({"do": "net.partition", "on": host, "from": "a", "for": "5 s"} for host in ("h1", "h2")))
    both["topology"]["hosts"] = {"h1": {}, "h2": {}}
    both["load"]["producers"] = {f"p{i}": {"rate": 10, "host": f"h{i}", **resend} for i in (1, 2)}
    answer = Answer(session, both)
    (text,) = [each["text"] for each in answer.result["findings"] if each.get("symptom") == "duplicates"]
    session.check("two faults that each add to a symptom are both named",
                  "on h1" in text and "on h2" in text, text)


def right_fault(session):
    reset = {"do": "net.reset", "on": "b", "from": "a"}
    for harmless in (reset, {"do": "clock.drift", "on": "a", "ppm": 10}):
        answer = Answer(session, drill(harmless, {"do": "host.destroy", "on": "c", "when": "9 s"},
                                       brokers="abc", mode=CONTROLLERS, conf=ALL_ACK, hold="30 s"))
        failed = answer.found["failed-sends"]
        session.check(f"an earlier {harmless['do']} is not blamed",
                      failed["text"].endswith("after host.destroy on c-host"), failed["text"])
    session.check("the advice fits the SyncStateSet", "haHousekeepingInterval" in answer.text, answer.text)
    done = session.run("run", "d.json", "--set", "haHousekeepingInterval=10000", "--json")
    sooner = json.loads(done.stdout)
    before_ns, after_ns = answer.run["rto"]["fault_ns"], sooner["cells"][0]["runs"][0]["rto"]["fault_ns"]
    session.check("and shortens the outage", after_ns < before_ns - 9 * SECOND, f"{before_ns} -> {after_ns}")


def released_again(session):
    answer = Answer(session, drill({"do": "process.kill", "on": "a", "for": "1 s"},
                                   producer={"delay_level": 1}, consumer={}, warm="18 s"))
    count = answer.run["loss"]["duplicates"]
    session.check("the summary reports delayed messages that are released twice",
                  count > 10 and f"{count} messages were stored again, because the broker" in answer.text,
                  answer.text)


def late(session):
    def restart(consumer, brokers="ab", conf=None):
        return Answer(session, drill({"do": "operator.restart", "on": "a", "for": "90 s"}, brokers=brokers,
                                     conf=conf, producer={"rate": 1}, consumer=consumer, warm="70 s",
                                     hold="170 s"))

    behind = {"after": "75 s", "group": "g"}
    answer = restart(behind)
    wait = answer.run["health"]["consumer_wait"]
    session.check("the wait is the time until the first delivery",
                  wait["length_ns"] == answer.run["consumers"][0]["first_ns"] > 85 * SECOND, str(wait))
    session.check("the summary names the slave that refuses pulls",
                  answer.cause("late") == "slave-not-readable" and "slaveReadEnable=true" in answer.text,
                  answer.text)
    answer = restart(behind, conf={"slaveReadEnable": True})
    session.check("a readable slave ends the wait", "reader waited" not in answer.text, answer.text)
    answer = restart(behind, brokers="a")
    session.check("without a slave, the wait is part of the outage",
                  answer.cause("late") == "fault" and "reader waited" not in answer.text, answer.text)
    answer = restart({"group": "g"})
    session.check("so is that of a consumer that was not behind", "reader waited" not in answer.text,
                  answer.text)


def pods(session):
    def outage(*faults):
        scenario = drill(*faults, conf={"flushDiskType": "SYNC_FLUSH"}, producer={"rate": 1},
                         warm="40 s", inject="70 s", hold="480 s")
        scenario["topology"].update(
            hosts={"x": {}, "y": {}}, kubernetes={}, brokers={"a": {"host": "x", "pod": {"volume": "d"}}},
            disks={"d": {"attached_to": ["x", "y"], "io_timeout": "never"}})
        return Answer(session, scenario)

    off = {"do": "host.power-loss", "on": "x"}
    delete = {"do": "operator.force-delete", "on": "x", "when": "60 s"}
    for name, faults in (("a force-deleted pod", [off, delete]),
                         ("a pod of a destroyed node", [{"do": "host.destroy", "on": "x"}])):
        answer = outage(*faults)
        session.check(f"{name} gets the advice to taint its node",
                      answer.cause("outage") == "volume-wait" and "out-of-service" in answer.text,
                      answer.text)
    answer = outage(off, {"do": "operator.out-of-service", "on": "x", "when": "60 s"})
    session.check("a drill with the taint does not", "Power the node off" not in answer.text, answer.text)


def idle(session):
    kill = {"do": "process.kill", "on": "a", "for": "1 s"}
    answer = Answer(session, drill(kill, producer={"rate": 1, "burst": 60}, hold="60 s"))
    rto_ns, idle_ns = answer.run["rto"]["fault_ns"], answer.run["health"]["idle_ns"]
    session.check("rto.fault includes the producer's pause", rto_ns > 50 * SECOND, str(rto_ns))
    session.check("the outage does not", rto_ns - idle_ns < SECOND and "outage" not in answer.found
                  and f"{round(rto_ns / SECOND, 1)} s" not in answer.text, answer.text)
    for name, scenario in (
        ("a slow producer", drill(kill, producer={"rate": 1})),
        ("pauses between failed sends", drill({**kill, "for": "20 s"}, producer={"rate": 1, "burst": 5})),
        ("a producer that is down too", drill({**kill, "for": "9 s"}, {**kill, "on": "p", "for": "15 s"})),
    ):
        run = Answer(session, scenario).run
        idle_max_ns = 10 * SECOND if "pauses" in name else 0
        session.check(f"the outage remains with {name}",
                      run["health"]["idle_ns"] <= idle_max_ns < run["rto"]["fault_ns"] / 2,
                      str(run["health"]))


def stages(session):
    cut = {"do": "net.partition", "on": "a", "for": "20 s", "traffic": "replication"}
    rto = Answer(session, drill(cut, brokers="abc", mode=DLEDGER, inject="25 s")).run["rto"]
    detailed = rto["detailed_stages_ns"]
    session.check("the return of the old leader is not a stage",
                  detailed["slave_resync"] < SECOND < detailed["route_refresh"], str(detailed))
    session.check("nor a coarse one", rto["stages_ns"]["resync"] < SECOND, str(rto["stages_ns"]))


def reused_offset(session):
    faults = ({"do": "net.partition", "on": "a", "for": "45 s", "traffic": "replication"},
              {"do": "process.kill", "on": "a", "when": "3 s", "for": "1 s"})
    conf = {**ALL_ACK, "readUnCommitted": True}  # The consumer learns the offset of the message.
    Answer(session, drill(*faults, brokers="ab", mode=CONTROLLERS, conf=conf,
                          producer={"rate": 20}, consumer={}, warm="40 s", inject="50 s", hold="40 s"))
    text = " ".join(session.run("explain", "out", "--message", 830).stdout.split())
    session.check("another record at the offset of an unconfirmed message is not its copy",
                  " a appends" in text and " b appends" not in text, text)
    text = " ".join(session.run("explain", "out", "--message", 100).stdout.split())
    session.check("a replicated message has both copies", " a appends" in text and " b appends" in text, text)


def unread_keys(session):
    answer = Answer(session, drill(conf={"enableLmq": True, "enableMultiDispatch": False}, hold="1 s"))
    session.check("the summary names a key without effect, unless it has its default",
                  "no effect in the simulation: enableLmq." in answer.text, answer.text)


def two_faults(session):
    answer = Answer(session, drill(
        {"do": "net.partition", "on": "c", "for": "3 s"},
        {"do": "disk.hang", "on": "b", "when": "1 s", "for": "1.2 s", "part": "data-writes"},
        {"do": "host.power-loss", "on": "b", "when": "2 s", "for": "1 s"},
        {"do": "host.destroy", "on": "a", "when": "2 s"},
        brokers="abc", mode=DLEDGER, producer={"rate": 20}, hold="60 s"))
    session.check("a loss names each fault that took a copy",
                  "lost to host.destroy on a-host and to host.power-loss on b-host" in answer.text,
                  answer.text)
    promises = answer.result["promises"]
    session.check("the guarantee is that of the majority, not that of flushDiskType",
                  "2 of 3 brokers" in promises[0], str(promises))


if __name__ == "__main__":
    sys.exit(main(names, right_fault, released_again, late, pods, idle, stages, reused_offset, unread_keys,
                  two_faults))
