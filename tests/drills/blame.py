"""Causes and fixes come from repeated runs, and artefacts are no symptoms. Prints TAP."""

import json
import re
import sys

from command_test import ROOT, main

SECOND = 1_000_000_000
HARMLESS = {"do": "clock.drift", "on": "a", "ppm": 5}


def at(seconds, fault):
    return {**fault, "when": {"at": f"{seconds} s"}}


def drill(*faults, brokers=None, producer=None, expect=(), **members):
    return {
        "seeds": "1",
        "timing": {"broker_start": "1 s", "pre_touch": "instant", "host_boot": "1 s"},
        "topology": {"name_servers": {"ns": {}}, "brokers": brokers or {"a": {}}},
        "load": {"producers": {"p": {"rate": 10, "in_flight": 64, **(producer or {})}}},
        "phases": {"prepare": "120 s", "warm": "5 s", "inject": "15 s", "hold": "30 s"},
        "faults": {"plan": list(faults)},
        "expectations": list(expect),
        **members,
    }


class Answer:
    """The summary and the result of one command."""

    def __init__(self, session, scenario, *options):
        if scenario is not None:
            (session.folder / "d.json").write_text(json.dumps(scenario))
        done = session.run("run", *(["d.json"] if scenario else []), "--out", "out", *options)
        assert done.returncode in (0, 1, 4), done.stdout + done.stderr
        self.text = " ".join(done.stdout.split())
        self.result = json.loads((session.folder / "out/result.json").read_text())
        self.run = self.result["cells"][0]["runs"][0]
        self.found = {each["symptom"]: each for each in self.result["findings"]}

    def blame(self, symptom):
        return self.found[symptom]["faults"], self.found[symptom]["tested"]

    def changes(self, symptom):
        fix = self.found[symptom]["fix"] or {"changes": []}
        return [change["key"] for change in fix["changes"]]


def removals(session):
    pause = {"do": "process.pause", "on": "a", "for": "2 s"}
    for i, plan in enumerate([(at(1, pause), at(5, HARMLESS)), (at(0, HARMLESS), at(1, pause))]):
        answer = Answer(session, drill(*plan))
        session.check(f"the fault at place {i} slows sends, and the other is not blamed",
                      answer.blame("latency") == ([i], True), answer.text)
    answer = Answer(session, drill(at(1, pause), at(5, HARMLESS)), "--quiet")
    session.check("without an experiment, both are listed as untested",
                  answer.blame("latency") == ([0, 1], False), str(answer.found))
    answer = Answer(session, drill(at(1, pause), at(8, pause)))
    session.check("two faults that are each enough are both blamed, with their times",
                  answer.blame("latency") == ([0, 1], True) and "at 8.00 s" in answer.text, answer.text)
    hang = {"do": "disk.hang", "on": "a", "for": "8 s"}
    cut = {"do": "net.partition", "on": "a", "from": "client-host", "for": "6 s"}
    answer = Answer(session, drill(at(1, hang), at(2, cut)))
    session.check("a disk is not blamed for the slow sends of a partition",
                  answer.found["latency"]["cause"] == "fault" and 1 in answer.blame("latency")[0],
                  str(answer.found))


def fixed_times(session):
    """The load runs until the last fault has begun, so a late one prolongs an endless outage."""
    full = {"do": "disk.fill", "on": "a", "used": 95}
    scenario = drill(at(0, full), at(200, HARMLESS), demands="safety", expect=["send.failed = 0"])
    scenario["phases"] = {"warm": "70 s", "hold": {"until": "writes-resume", "at_most": "210 s"}}
    answer = Answer(session, scenario)
    session.check("a harmless fault is not blamed for the length of the run",
                  answer.blame("failed-sends") == ([0], True), answer.text)


def without_faults(session):
    """The load fills the disk by itself."""
    small = {"mappedFileSizeCommitLog": 4 << 20, "maxHashSlotNum": 100, "maxIndexNum": 400}
    scenario = drill(at(1, HARMLESS), expect=["send.failed = 0"], producer={"body": "256 KiB"},
                     conf={"a": small})
    scenario["topology"] |= {"hosts": {"h": {"disk": {"size": "128 MiB"}}}, "brokers": {"a": {"host": "h"}}}
    answer = Answer(session, scenario)
    session.check("a failing drill finds that its only fault is not needed",
                  answer.blame("failed-sends") == ([], True), answer.text)


def fixes(session):
    groups = {"a": {}, "b": {}}
    drain = {"do": "operator.wipe-write-permission", "on": "a", "for": "100 s"}
    cut = {"do": "net.partition", "on": "a", "for": "90 s"}
    scenario = drill(at(0, drain), at(5, cut), brokers=groups, producer={"in_flight": 1})
    answer = Answer(session, scenario | {"phases": {"prepare": "120 s", "warm": "30 s", "hold": "100 s"}})
    session.check("a drain is not blamed for the failures of a partition",
                  answer.blame("failed-sends") == ([1], True)
                  and answer.found["failed-sends"]["cause"] != "no-permission", answer.text)
    pause = at(0, {"do": "process.pause", "on": "a", "for": "40 s"})
    for release, client, has_it in (("5.3.3", "", True), ("4.9.7", "", False), ("5.3.3", "5.1.4", False)):
        producer = {"latency_fault_tolerance": True, **({"client": client} if client else {})}
        answer = Answer(session, drill(pause, brokers=groups, producer=producer, rocketmq=release))
        wanted = ["attempt_timeout"] if has_it else []
        session.check(f"{release} with the client '{client}' is offered {wanted}, and nothing that is set",
                      answer.changes("failed-sends") == wanted, answer.text)
    session.check("no advice is printed without a run",
                  answer.found["failed-sends"]["remedy"] == "" and " Fix " not in answer.text.split("Why")[1],
                  answer.text)


def recorded_facts(session):
    controllers = {"name_servers": {"ns": {}}, "controllers": {"count": 1}}
    wipe = {"do": "disk.wipe", "on": "a", "for": "1 s"}
    alone = drill(at(0, wipe), demands="safety", topology=controllers | {"brokers": {"a": {}}})
    answer = Answer(session, alone)
    session.check("an empty broker cannot be elected, and an unclean election is no fix without a cost",
                  answer.found["outage"]["cause"] == "no-electable-replica" and not answer.changes("outage")
                  and "enableElectUncleanMaster" in answer.text, answer.text)
    lag = {"do": "process.kill", "on": "b"}
    pair = controllers | {"brokers": {"a": {}, "b": {"role": "slave"}}}
    late = drill(at(0, lag | {"for": "40 s"}), at(35, {"do": "host.destroy", "on": "a"}), demands="safety",
                 topology=pair)
    late["phases"]["hold"] = "60 s"
    answer = Answer(session, late)
    session.check("nor can a slave that left the SyncStateSet, which takes both faults",
                  answer.found["outage"]["cause"] == "no-electable-replica"
                  and answer.blame("outage") == ([0, 1], True), answer.text)
    verify = {"enabledAppendPropCRC": True, "forceVerifyPropCRC": True}
    change = {"do": "operator.reconfigure", "on": "a", "set": verify, "for": "1 s"}
    answer = Answer(session, drill(at(0, change)))
    session.check("a truncation is not explained by a flush",
                  answer.found["loss"]["cause"] == "log-damaged" and "not yet flushed" not in answer.text,
                  answer.text)
    answer = Answer(session, None, "releases/delayed-full-disk", "--seed", "1")
    session.check("delayed messages that a broker skips are no unwritten records",
                  answer.found["loss"]["cause"] == "not-released", answer.text)


def known_defects(session):
    empty = {"do": "fs.corrupt", "on": "a", "file": "/store/commitlog/00000000000001048576",
             "damage": "truncate", "offset": "0 B"}
    plan = (at(0, {"do": "process.kill", "on": "a", "for": "3 s"}), at(1, empty))
    for release, defect in (("5.1.1", "empty-last-file"), ("5.3.3", None)):
        scenario = drill(*plan, rocketmq=release, conf={"a": {"mappedFileSizeCommitLog": 1048576}})
        found = Answer(session, scenario).result.get("matching_defect", {}).get("id")
        session.check(f"an empty last file matches {defect} on {release}", found == defect, str(found))
    (session.folder / "b.conf").write_text("mappedFileSizeCommitLog=1048576\n")
    found = Answer(session, drill(*plan), "--conf", "b.conf", "--rocketmq", "5.1.1").result
    session.check("so it does with the user's file and release",
                  found["matching_defect"]["id"] == "empty-last-file", str(found["matching_defect"]))


def artefacts(session):
    answer = Answer(session, drill(at(1, HARMLESS), producer={"rate": 1}))
    down_ns = answer.run["metrics"]["rto"] - answer.run["health"]["idle_ns"]
    session.check("the time until a slow producer's next send is no outage",
                  answer.run["metrics"]["rto"] > SECOND / 2 and down_ns < SECOND / 100
                  and "outage" not in answer.found, answer.text)
    delay = {"do": "net.delay", "on": "a", "latency": "1 s", "for": "25 s"}
    answer = Answer(session, drill(at(0, delay), producer={"in_flight": 1}))
    session.check("nor is the gap between two slow sends",
                  "outage" not in answer.found and "slowdown" in answer.found, answer.text)
    answer = Answer(session, drill(at(0, delay | {"latency": "600 ms"})))
    session.check("nor is it if the rate stays the same", "outage" not in answer.found, answer.text)
    for pause_s, latency in ((20, "500 ms"), (8, "300 ms")):
        plan = (at(0, {"do": "process.pause", "on": "a", "for": f"{pause_s} s"}),
                at(25, delay | {"latency": latency, "for": "90 s"}))
        scenario = drill(*plan, producer={"in_flight": 1, "timeout": "30 s"})
        scenario["phases"]["hold"] = "100 s"
        answer = Answer(session, scenario)
        session.check(f"later slow sends do not hide a pause of {pause_s} s",
                      "outage" in answer.found and answer.blame("outage")[0] == [0], answer.text)
    answer = Answer(session, drill(at(0, {"do": "process.pause", "on": "a", "for": "2 s"})))
    session.check("but a pause in which no send fails is one", "outage" in answer.found, answer.text)
    answer = Answer(session, drill(at(0, {"do": "host.destroy", "on": "a"}), demands="safety"))
    waited_ns = answer.run["health"]["phases"]["settle_ns"] - answer.run["faults"][0]["began_ns"]
    session.check("an endless outage says how long the run waited",
                  f"never resumed (waited {waited_ns / SECOND:.3g}" in answer.text, answer.text)
    loss = at(0, {"do": "host.power-loss", "on": "a", "for": "1 s"})
    for fault, expect, label in ((at(0, HARMLESS), "acked_loss > 0", "expected more"),
                                 (at(0, HARMLESS), "rto = never", "expected more"),
                                 (loss, "duplicates > 1000", "safety"), (loss, "acked_loss = 0", "safety")):
        answer = Answer(session, drill(fault, expect=[expect]))
        session.check(f"{fault['do']} with {expect} shows FAIL ({label})",
                      f"FAIL ({label})" in answer.text and answer.run["verdict"] != "pass", answer.text)


def overlapping_faults(session):
    pair = {"a": {}, "b": {"role": "slave"}}
    off = at(1, {"do": "host.power-loss", "on": "b", "for": "5 s"})
    pause = at(1, {"do": "process.pause", "on": "a", "for": "25 s"})
    answer = Answer(session, drill(off, pause, brokers=pair))
    session.check("a slave's power loss gives no stage of the master's outage",
                  "power off" not in answer.text and 1 in answer.blame("outage")[0], answer.text)
    answer = Answer(session, drill(at(1, {"do": "operator.restart", "on": "p", "for": "20 s"})))
    session.check("a stopped producer is no downtime of the brokers",
                  "nothing was sent" in answer.found["outage"]["text"] and "planned" not in answer.text,
                  answer.text)


def unrelated_facts(session):
    hang = at(0, {"do": "disk.hang", "on": "a", "for": "2 s"})
    pause = at(10, {"do": "process.pause", "on": "a", "for": "25 s"})
    answer = Answer(session, drill(hang, pause, conf={"a": {"flushDiskType": "SYNC_FLUSH"}}))
    session.check("an earlier wait for the disk is no part of the outage",
                  "before the fault" not in answer.text, answer.text)
    followers = [at(1, {"do": "process.kill", "on": name, "for": "20 s"}) for name in "bc"]
    brokers = {"a": {}, "b": {"role": "slave"}, "c": {"role": "slave"}}
    raft = {"name_servers": {"ns": {}}, "dledger": {}, "brokers": brokers}
    answer = Answer(session, drill(*followers, topology=raft))
    session.check("a lost majority is not blamed on a route",
                  "route" not in answer.found["outage"]["text"] and answer.blame("outage")[0] == [0, 1],
                  answer.text)
    step = at(1, {"do": "clock.step", "on": "a", "by": "-3600 s", "for": "20 s"})
    delayed = drill(step, producer={"delay_level": 2}, demands="safety")
    delayed["load"]["consumers"] = {"c": {}}
    answer = Answer(session, delayed)
    session.check("a step of the broker's clock is no lateness of an hour",
                  "3600 s late" not in answer.text, answer.text)
    wipe = at(0, {"do": "disk.wipe", "on": "b", "for": "1 s"})
    plan = (wipe, at(2, {"do": "host.destroy", "on": "a"}), at(30, {"do": "operator.promote", "on": "b"}))
    scenario = drill(*plan, brokers={"a": {}, "b": {"role": "slave"}})
    scenario["timing"]["broker_start"] = "8 s"
    scenario["phases"]["hold"] = "80 s"
    stages = Answer(session, scenario).run["rto"]["detailed_stages_ns"]
    session.check("a slave's restart does not shorten the operator's delay",
                  stages["operator_delay"] == 28 * SECOND, str(stages))


def two_groups(session):
    groups = {"a": {}, "b": {}}
    phases = {"prepare": "120 s", "warm": "12 s", "inject": "3 s", "hold": "70 s"}
    for release, seconds in (("4.9.4", 10), ("4.9.7", 30), ("5.3.3", 10)):
        plan = [at(when, {"do": "disk.fill", "on": name, "used": 95, "for": f"{length} s"})
                for when, name, length in ((1, "a", 60), (20, "b", seconds))]
        scenario = drill(*plan, brokers=groups, phases=phases, rocketmq=release, seeds="1..6",
                         producer={"rate": 50})
        runs = Answer(session, scenario, "--quiet").result["cells"][0]["runs"]
        outages = [run["groups"][1]["outage_ns"] / SECOND for run in runs]
        session.check(f"a group of {release} that refuses retries for {seconds} s is down for that time",
                      min(outages) > seconds - 1, str(outages))
    pause = at(1, {"do": "process.pause", "on": "a", "for": "30 s"})
    for other in ({"do": "clock.step", "on": "ns", "by": "1 ms"}, HARMLESS | {"on": "b"}):
        answer = Answer(session, drill(pause, at(5, other), brokers=groups, phases=phases,
                                       producer={"rate": 50, "timeout": "10 s"}))
        session.check(f"{other['do']} in a gap of the writes is not blamed for it",
                      answer.blame("outage") == ([0], True), answer.text)


def other_stages(session):
    """The second fault ends the first one's outage with an election or a restart, which takes time too."""
    brokers = {"a": {}, "b": {"role": "slave"}, "c": {"role": "slave"}}
    elected = {"topology": {"name_servers": {"ns": {}}, "controllers": {}, "brokers": brokers},
               "conf": {name: {"allAckInSyncStateSet": True} for name in brokers}}
    pause = {"do": "process.pause", "for": "40 s"}
    kill = {"do": "process.kill", "on": "a", "for": "0 s"}
    for first, second, cluster in ((pause | {"on": "b"}, {"do": "net.reset", "on": "a"}, elected),
                                   (pause | {"on": "b"}, kill | {"for": "50 s"}, elected),
                                   (pause | {"on": "a"}, kill, {})):
        scenario = drill(at(1, first), at(5, second), **cluster, timing={}, producer={"rate": 40},
                         phases={"prepare": "120 s", "hold": "60 s"}, expect=["rto < 2 s"])
        answer = Answer(session, scenario)
        faults, tested = answer.blame("outage")
        session.check(f"{second['do']} is blamed for the stages that follow it, and the screen says so",
                      1 in faults and tested and answer.found["outage"]["text"] in answer.text, answer.text)


def hidden_faults(session):
    """Without the second fault, the first one makes as many sends fail."""
    phases = {"prepare": "120 s", "hold": "70 s"}
    fill = {"do": "disk.fill", "on": "a", "used": 95, "for": "40 s"}
    closed = {"do": "operator.wipe-write-permission", "on": "a", "for": "40 s"}
    kill = {"do": "process.kill", "on": "a", "for": "15 s"}
    cut = {"do": "net.partition", "on": "a", "for": "25 s"}
    delay = {"do": "net.delay", "on": "a", "latency": "4 s", "for": "25 s"}
    for second in (kill, cut, delay):
        answer = Answer(session, drill(at(2, fill), at(12, second), phases=phases, timing={},
                                       expect=["send.failed = 0"]))
        session.check(f"sends that {second['do']} leaves unanswered are not blamed on a full disk alone",
                      answer.blame("failed-sends") == ([0, 1], True), answer.text)
    for restart in (kill, {"do": "operator.restart", "on": "a"}):
        scenario = drill(at(2, fill | {"for": "60 s"}), at(21, restart | {"for": "0 s"}), phases=phases,
                         timing={}, expect=["rto < 5 s"])
        answer = Answer(session, scenario)
        del scenario["faults"]["plan"][1]
        alone = Answer(session, scenario, "--quiet").run["metrics"]["rto"]
        session.check(f"{restart['do']} is not said to add to an outage that is as long without it",
                      alone >= answer.run["metrics"]["rto"] * 0.9
                      and not re.search("adds to it|together", answer.found["outage"]["text"]), answer.text)
    plan = (at(1, closed | {"for": "60 s"}), at(35, {"do": "operator.restart", "on": "a", "for": "1 s"}),
            at(40, cut | {"on": "b", "for": "10 s"}))
    answer = Answer(session, drill(*plan, brokers={"a": {}, "b": {}}, phases=phases, timing={},
                                   producer={"rate": 50}, expect=["send.failed = 0"]))
    session.check("a step that a restart can replace is not said to add to the failures",
                  "which are enough" in answer.found["failed-sends"]["text"], answer.text)
    change = {"do": "operator.reconfigure", "on": "a", "set": {"maxMessageSize": 512}, "for": "0 s"}
    answer = Answer(session, drill(at(1, change), demands="safety"))
    session.check("a setting that a step of the drill overwrites is not tried",
                  answer.found["failed-sends"]["cause"] == "message-too-large" and "Tried" not in answer.text,
                  answer.text)


def roles(session):
    """Without the first fault, the second one would hit the first master."""
    brokers = {"a": {}, "b": {"role": "slave"}, "c": {"role": "slave"}}
    topology = {"name_servers": {"ns": {}}, "controllers": {}, "brokers": brokers}
    for kind in ("process.kill", "host.power-loss", "net.partition"):
        plan = [at(when, {"do": kind, "on": "role:master", "for": "15 s"}) for when in (1, 60)]
        answer = Answer(session, drill(*plan, topology=topology, expect=["rto < 1 s"], demands="safety",
                                       phases={"prepare": "120 s", "hold": "60 s"}))
        targets = {fault["target"] for fault in answer.run["faults"]}
        session.check(f"a {kind} of the second master is not said to be enough",
                      len(targets) == 2 and answer.blame("outage")[1]
                      and "is enough" not in str(answer.result["findings"]), answer.text)


def repeated_releases(session):
    """The outcome of a transaction is kept in a topic, and the progress of a delay level in a file."""
    kill = at(2, {"do": "process.kill", "on": "a", "for": "1 s"})
    for kind, cause in (({"transaction": {}}, "fault"), ({"delay_level": 1}, "stale-offsets")):
        scenario = drill(kill, producer={"rate": 40, **kind}, expect=["duplicates = 0"])
        scenario["load"]["consumers"] = {"c": {}}
        scenario["phases"]["hold"] = "90 s"
        answer = Answer(session, scenario)
        session.check(f"the copies of a producer with {kind} have the cause {cause}",
                      answer.found["duplicates"]["cause"] == cause, answer.text)


def other_disks(session):
    hang = {"do": "disk.hang", "on": "a", "for": "8 s"}
    for names, seconds in (("bc", 40), ("b", 30)):
        brokers = {"a": {}} | {name: {"role": "slave"} for name in names}
        conf = {name: {"flushDiskType": "SYNC_FLUSH"} for name in brokers}
        conf["a"] |= {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}
        answer = Answer(session, drill(at(1, hang | {"on": "b", "for": f"{seconds} s"}), at(2, hang),
                                       brokers=brokers, conf=conf, producer={"rate": 50}))
        session.check(f"the flush of one of {len(names)} slaves does not explain a busy master",
                      "b waited" not in answer.found["failed-sends"]["text"]
                      and 1 in answer.blame("failed-sends")[0], answer.text)
    plan = (at(2, {"do": "disk.fill", "on": "a", "used": 95, "for": "50 s"}),
            at(12, {"do": "net.partition", "on": "a", "for": "25 s"}))
    answer = Answer(session, drill(*plan, phases={"prepare": "120 s", "hold": "70 s"}, expect=["rto < 5 s"]))
    session.check("a fault within an outage that does not change its length is not blamed for it",
                  answer.blame("outage") == ([0], True), answer.text)


def later_troubles(session):
    phases = {"prepare": "120 s", "hold": "60 s"}
    for change, bodies in (({"maxMessageSize": 2048}, [{"size": "1 KiB"}, {"size": "3 KiB", "weight": 3}]),
                           ({"maxMessageSize": 2048}, [{"size": "1 KiB"}, {"size": "3 KiB"}])):
        plan = (at(0, HARMLESS),
                at(1, {"do": "operator.reconfigure", "on": "a", "set": change, "for": "0 s"}))
        answer = Answer(session, drill(*plan, producer={"body": bodies}, phases=phases, timing={},
                                       expect=["rto < 5 s"]))
        session.check("refusals after a restart do not explain its outage",
                      answer.found["outage"]["cause"] != "message-too-large", answer.text)
    expiry = (at(70, {"do": "clock.step", "on": "a", "by": "100 h"}),
              at(72, {"do": "operator.free-disk", "on": "a"}))
    off = at(3, {"do": "host.power-loss", "on": "a", "for": "2 s"})
    for plan, start, skips in (((off, *expiry), "20 s", True), (expiry, "20 s", False)):
        scenario = drill(*plan, producer={"rate": 50}, phases=phases, timing={},
                         brokers={"a": {}, "b": {"role": "slave"}},
                         conf={"a": {"mappedFileSizeCommitLog": 131072, "flushDiskType": "SYNC_FLUSH"}})
        scenario["load"]["consumers"] = {"c": {"after": start}}
        answer = Answer(session, scenario)
        session.check(f"an expiry after {len(plan) - 2} power losses neither hides nor invents skips",
                      answer.run["loss"]["expired"] > 0 and (answer.run["verdict"] == "safety") == skips
                      and ("skipped" in answer.found) == skips, answer.text)
        if skips:
            session.check("and it is not blamed for them", answer.blame("skipped") == ([0], True),
                          answer.text)


def longest_stages(session):
    pair = {"a": {}, "b": {"role": "slave"}}
    waits = {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}
    kill = at(60, {"do": "process.kill", "on": "b", "for": "1 s"})
    phases = {"prepare": "120 s", "warm": "12 s", "inject": "3 s", "hold": "120 s"}
    for conf, change, waited in (({}, waits, True), ({"a": waits}, {"brokerRole": "ASYNC_MASTER"}, False)):
        step = at(1, {"do": "operator.reconfigure", "on": "a", "set": change, "for": "0 s"})
        scenario = drill(step, kill, brokers=pair, conf=conf, phases=phases, seeds="2", timing={})
        stages = Answer(session, scenario).run["rto"]["detailed_stages_ns"]
        session.check(f"the stages follow a change to {change['brokerRole']}",
                      (stages["slave_resync"] > 0) == waited and stages["client_retry"] < 5 * SECOND,
                      str(stages))
    plan = (at(1, {"do": "host.power-loss", "on": "b", "for": "0 s"}),
            at(100, {"do": "process.pause", "on": "a", "for": "40 s"}))
    scenario = drill(*plan, brokers=pair, conf={"a": waits}, phases=phases, seeds="1..8")
    scenario["timing"]["host_boot"] = ["0 s", "60 s"]
    runs = Answer(session, scenario, "--quiet").result["cells"][0]["runs"]
    longest = [max(run["rto"]["detailed_stages_ns"].items(), key=lambda stage: stage[1])[0] for run in runs]
    seed = next(i for i in range(1, len(runs)) if longest[i - 1] != longest[i])
    answer = Answer(session, None, "d.json", "--seed", f"{seed}..{seed + 1}")
    session.check("two seeds with different stages do not give one that is short in both",
                  "spent on: host boot" in answer.text or "spent on: the fault itself" in answer.text,
                  answer.text + str(longest))


def second_masters(session):
    pair = {"a": {}, "a-s": {"role": "slave", "group": "a"}}
    pairs = pair | {"b": {}, "b-s": {"role": "slave", "group": "b"}}
    promote = {"do": "operator.promote", "on": "a-s"}
    cut = {"do": "net.partition", "on": "a", "for": "30 s", "traffic": "clients"}
    off = {"do": "host.power-loss", "on": "b", "for": "5 s"}
    kill = {"do": "process.kill", "on": "b", "for": "5 s"}
    for plan, brokers, culprit in (((at(1, cut), at(5, promote)), pair, 0),
                                   ((at(1, promote), at(30, off)), pairs, 1),
                                   ((at(1, promote), at(30, kill)), pairs, 1)):
        scenario = drill(*plan, brokers=brokers, producer={"rate": 50, "retries": 0},
                         expect=["send.failed = 0"], demands="safety")
        scenario["phases"]["hold"] = "70 s"
        found = Answer(session, scenario).found["failed-sends"]
        session.check(f"a second master does not explain the failures of {plan[culprit]['do']}",
                      found["cause"] != "second-master" and culprit in found["faults"], str(found))
    for fault in ({"do": "net.partition", "on": "a", "for": "40 s"},
                  {"do": "process.pause", "on": "a", "for": "45 s"}):
        scenario = drill(at(2, fault), at(10, promote), brokers=pair, producer={"rate": 50}, timing={},
                         phases={"prepare": "120 s", "hold": "60 s"})
        scenario["load"]["consumers"] = {"c": {}}
        answer = Answer(session, scenario)
        session.check(f"a promotion that did not end the outage of {fault['do']} gives no stage of it",
                      "mostly spent" not in answer.text and answer.blame("outage") == ([0], True),
                      answer.text)
    session.check("the copies of retries are not blamed on a second master",
                  answer.found["redeliveries"]["cause"] != "second-master"
                  and answer.blame("redeliveries") == ([0], True), answer.text)
    waits = {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}
    plan = (at(1, cut | {"traffic": "replication"}), at(4, {"do": "host.destroy", "on": "a"}),
            at(10, promote))
    scenario = drill(*plan, at(4, off), brokers=pairs, conf={"a": waits, "b": waits}, demands="safety")
    scenario["phases"]["hold"] = "90 s"
    answer = Answer(session, scenario)
    session.check("a second master of a run with fewer faults is no cause of this one",
                  all(each["cause"] != "second-master" for each in answer.result["findings"]), answer.text)


def slow_sends(session):
    patient = {"flushDiskType": "SYNC_FLUSH", "syncFlushTimeout": 60000, "waitTimeMillsInSendQueue": 60000,
               "osPageCacheBusyTimeOutMills": 60000}
    plan = (at(1, {"do": "disk.hang", "on": "a", "for": "25 s"}),
            at(27, {"do": "disk.slow", "on": "a", "for": "30 s", "factor": 5000}))
    scenario = drill(*plan, producer={"rate": 40, "in_flight": 1, "timeout": "60 s"}, conf={"a": patient})
    scenario["phases"]["hold"] = "60 s"
    answer = Answer(session, scenario)
    session.check("a single wait of 25 s does not explain a p99 of under 1 s",
                  "waited up to 24" not in answer.found["latency"]["text"], answer.text)
    pause = at(1, {"do": "process.pause", "on": "a", "for": "15 s"})
    for expect, shown in ((["send.failed = 0"], True), ([], False)):
        answer = Answer(session, drill(pause, expect=expect))
        session.check(f"sends that fail in an outage are explained only if that breaks {expect}",
                      (answer.found["failed-sends"]["text"] in answer.text) == shown, answer.text)


def shares_of_a_loss(session):
    kill = at(1, {"do": "process.kill", "on": "a", "for": "1 s"})
    off = at(14, {"do": "host.power-loss", "on": "a", "for": "1 s"})
    scenario = drill(kill, off, producer={"rate": 50}, conf={"a": {"transientStorePoolEnable": True}})
    answer = Answer(session, scenario)
    session.check("two faults that each lose messages are both blamed",
                  answer.blame("loss") == ([0, 1], True) and "each of which adds" in answer.text, answer.text)
    pair = {"a": {}, "b": {"role": "slave"}}
    for other in ({"do": "net.reset", "on": "b"}, {"do": "clock.drift", "on": "client-host", "ppm": 50}):
        answer = Answer(session, drill(at(1, other), off, brokers=pair, producer={"rate": 50}))
        session.check(f"{other['do']} is not blamed for the loss of a page cache",
                      answer.blame("loss") == ([1], True), answer.text)


def sizes_of_a_loss(session):
    fast = {"rate": 50}
    off = {"do": "host.power-loss", "on": "a", "for": "1 s"}
    for name, plan in (("two masters", (at(1, off), at(1, off | {"on": "b"}))),
                       ("one master twice", (at(1, off), at(44, off)))):
        brokers = {name: {} for name in {fault["on"] for fault in plan}}
        answer = Answer(session, drill(*plan, brokers=dict(sorted(brokers.items())), producer=fast))
        session.check(f"the power losses of {name} add up",
                      answer.blame("loss") == ([0, 1], True)
                      and "is enough" not in answer.text.split("Fix")[0], answer.text)
    cut = at(1, {"do": "net.partition", "on": "b", "traffic": "replication", "for": "8 s"})
    for end in (off, {"do": "process.kill", "on": "a"}, {"do": "host.destroy", "on": "a"}):
        lasting = {} if end["do"] == "host.destroy" else {"for": "40 s"}
        plan = (cut, at(4, end | lasting), at(10, {"do": "operator.promote", "on": "b"}))
        scenario = drill(*plan, brokers={"a": {}, "b": {"role": "slave"}}, producer=fast)
        scenario["phases"]["hold"] = "70 s"
        answer = Answer(session, scenario)
        session.check(f"the partition that gives most of the loss before {end['do']} is blamed",
                      0 in answer.blame("loss")[0] and answer.blame("loss")[1], answer.text)
    flip = {"do": "fs.corrupt", "on": "a", "file": "/store/commitlog/00000000000000000000", "damage": "flip",
            "offset": 50500}
    plan = (at(3, {"do": "process.kill", "on": "a", "for": "2 s"}), at(40, off))
    answer = Answer(session, drill(*plan, producer=fast))
    session.check("a kill that only moves the last flush is not blamed", answer.blame("loss") == ([1], True),
                  answer.text)
    answer = Answer(session, drill(at(1, flip), *plan, producer=fast))
    session.check("a kill that limits a loss does not add to it",
                  0 in answer.blame("loss")[0] and 1 not in answer.blame("loss")[0], answer.text)
    answer = Answer(session, drill(at(1, {"do": "disk.wipe", "on": "a", "for": "2 s"}), producer=fast,
                                   brokers={"a": {}, "b": {"role": "slave"}}, demands="safety"))
    session.check("a slave's diverged log follows from a loss, and is not its cause",
                  "diverged" not in answer.found["loss"]["text"], str(answer.found["loss"]))
    lie = at(1, {"do": "disk.flush-lie", "on": "a"})
    scenario = drill(lie, at(2, HARMLESS), at(5, off), conf={"a": {"flushDiskType": "SYNC_FLUSH"}})
    scenario["topology"]["hosts"] = {"a-host": {"disk": {"profile": "sata-ssd"}}}
    answer = Answer(session, scenario)
    session.check("a false flush is tested together with its power loss",
                  answer.blame("loss") == ([0, 2], True), answer.text)


def fewer_faults(session):
    """The loader refuses a limit on the outage in a drill without faults."""
    kills = [at(when, {"do": "process.kill", "on": name, "for": "20 s"})
             for when, name in ((1, "b"), (5, "c"))]
    brokers = {"a": {}, "b": {"role": "slave"}, "c": {"role": "slave"}}
    answer = Answer(session, drill(*kills, brokers=brokers, expect=["rto < 3 s"],
                                   conf={"a": {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}}))
    session.check("a failed limit on the outage does not prevent the experiments",
                  answer.blame("failed-sends") == ([0, 1], True), answer.text)
    off = {"do": "host.power-loss", "for": "1 s"}
    scenario = drill(at(1, off | {"on": "a"}), at(1, off | {"on": "b"}), brokers={"a": {}, "b": {}},
                     producer={"rate": 50}, conf={"b": {"flushDiskType": "SYNC_FLUSH"}})
    session.check("a group that loses nothing is not blamed",
                  Answer(session, scenario).blame("loss") == ([0], True))
    bodies = [{"size": "1 KiB"}, {"size": "4 KiB"}]
    answer = Answer(session, drill(at(1, {"do": "process.kill", "on": "a", "for": "10 s"}),
                                   producer={"body": bodies}, conf={"a": {"maxMessageSize": 2048}}))
    session.check("a change that doubles the rate is a fix, although the outage stays",
                  answer.changes("failed-sends") == ["maxMessageSize"], answer.text)


def costs_of_a_fix(session):
    """The time for which a host boots is drawn from the seed, and SYNC_FLUSH does not change it."""
    off = {"do": "host.power-loss", "on": "a", "for": "1 s"}
    for seed in "123":
        scenario = drill(at(3, off), at(150, off), producer={"rate": 40}, seeds=seed)
        scenario["timing"]["host_boot"] = ["10 s", "40 s", "70 s", "100 s"]
        scenario["phases"] |= {"inject": "160 s", "hold": "140 s"}
        answer = Answer(session, scenario)
        session.check(f"another seed's outage is no cost of the fix for seed {seed}",
                      answer.changes("loss") == ["flushDiskType"] and "(now:" not in answer.text, answer.text)
    plan = (at(1, {"do": "process.kill", "on": "b"}), at(5, {"do": "host.destroy", "on": "a"}))
    for target, says in (("b", True), ("role:slave", False)):
        scenario = drill(*plan, at(10, {"do": "operator.promote", "on": target}),
                         brokers={"a": {}, "b": {"role": "slave"}}, conf={"a": {"brokerRole": "SYNC_MASTER"}})
        scenario["phases"]["hold"] = "70 s"
        answer = Answer(session, scenario)
        session.check(f"a fix says whether it promotes another slave than {target}",
                      "2 slaves" in answer.text and ("not a named one" in answer.text) == says, answer.text)
    cut = {"do": "net.partition", "on": "a", "traffic": "replication", "for": "25 s"}
    plan = (at(1, cut), at(20, {"do": "host.destroy", "on": "a"}),
            at(22, {"do": "operator.promote", "on": "b"}))
    answer = Answer(session, drill(*plan, brokers={"a": {}, "b": {"role": "slave"}}))
    session.check("a fix that makes sends wait for a cut-off slave says that more of them fail",
                  "brokerRole" in answer.changes("loss") and "sends then fail" in answer.text, answer.text)


def torn_properties(session):
    """A record ends with its properties, and its key comes early in them."""
    record_bytes = Answer(session, drill(producer={"messages": 1})).run["brokers"][0]["putMessageSizeTotal"]
    for back, size in ((20, 1), (60, 40)):
        zeros = {"do": "fs.corrupt", "on": "a", "file": "/store/commitlog/00000000000000000000",
                 "damage": "zeros", "offset": f"{record_bytes - back} B", "size": f"{size} B"}
        run = Answer(session, drill(at(1, zeros))).run
        session.check(f"{size} zeros after a record's key are corruption, and no loss",
                      run["metrics"]["torn_records"] == 1 and run["verdict"] == "safety"
                      and run["metrics"]["acked_loss"] == 0, str(run["metrics"]))


def postponed_checks(session):
    """A restart begins a new period of 30 s, so waiting transactions can get later than 36 s."""
    scenario = drill(at(12, {"do": "process.kill", "on": "a", "for": "3 s"}),
                     producer={"transaction": {"unknown": "30%"}}, expect=["transaction.lateness < 38 s"])
    scenario["load"]["consumers"] = {"c": {}}
    verdicts = []
    for hold in ("5 s", "60 s"):
        scenario["phases"] |= {"hold": hold, "heal": "1 s"}
        verdicts.append(Answer(session, scenario).result["cells"][0]["verdict"])
    session.check("a short run does not pass the limit that a longer one breaks",
                  verdicts == ["inconclusive", "slo"], str(verdicts))


def costly_changes(session):
    answer = Answer(session, drill(at(1, {"do": "host.destroy", "on": "a"}), brokers={"a": {}, "b": {}}))
    session.check("a store that cannot be read does not hide a fix of the client",
                  "latency_fault_tolerance" in answer.changes("failed-sends"), answer.text)
    topic = {"on": "a", "topic": "drill"}
    plan = (at(1, topic | {"do": "operator.delete-topic"}), at(30, topic | {"do": "operator.create-topic"}))
    scenario = drill(*plan, conf={"a": {"autoCreateTopicEnable": False}})
    scenario["load"]["consumers"] = {"c": {"group": "g"}}
    answer = Answer(session, scenario)
    session.check("a change after which a consumer skips messages is no fix",
                  answer.found["failed-sends"]["cause"] == "missing-topic"
                  and not answer.changes("failed-sends"), answer.text)


def upgrade(session):
    """5.3.2 and later drop timed messages unless a new key is set (apache/rocketmq#8979)."""
    answer = Answer(session, None, "--conf", ROOT / "docs/examples/controller", "--rocketmq", "5.1.4",
                    "--faults", "site-between-sends", "--seed", "1")
    upgrades = [fix for fix in answer.result["advice"]["fixes"] if "RocketMQ 5" in str(fix["change"])]
    session.check("each upgrade includes that key",
                  upgrades and all(fix["settings"].get("timerEnableRetryUntilSuccess") == "true"
                                   for fix in upgrades), answer.text)


def fixed_by_a_release(session):
    """RocketMQ has fixed both losses: apache/rocketmq#9249 in 5.3.3, and #7689 in 5.2.0."""
    for name in ("releases/delayed-full-disk", "releases/reused-offsets"):
        done = session.run("why", name, "--seed", "1")
        best = " ".join(done.stdout.split("best change")[1].split("confidence")[0].split())
        session.check(f"why offers a release for {name}, and no switch of the model",
                      "RocketMQ 5." in best and "hardened" not in best, done.stdout)


def neighbours(session):
    """Two groups share a host, and only one of them can lose messages in a power loss."""
    for safe, exposed in ("ab", "ba"):
        services = {"ns": {"image": "apache/rocketmq:5.3.3", "command": "sh mqnamesrv", "restart": "always"}}
        for name in "ab":
            flush = "SYNC_FLUSH" if name == safe else "ASYNC_FLUSH"
            port = 10911 if name == "a" else 11911
            (session.folder / f"{name}.conf").write_text(
                f"brokerName={name}\nlistenPort={port}\nflushDiskType={flush}\n")
            services[name] = services["ns"] | {
                "command": "sh mqbroker -n ns:9876 -c /etc/broker.conf",
                "volumes": [f"./{name}.conf:/etc/broker.conf", f"./{name}:/home/rocketmq/store"]}
        (session.folder / "compose.yaml").write_text(json.dumps({"services": services}))
        answer = Answer(session, None, "--conf", "compose.yaml", "--faults", "power-loss", "--seed", "1")
        first = answer.result["risks"][0]
        session.check(f"the loss is attributed to {exposed}",
                      first["condition"].endswith(" in " + exposed)
                      and f"Master loses power ({exposed})" in answer.text, answer.text)


if __name__ == "__main__":
    sys.exit(main(removals, fixed_times, without_faults, fixes, recorded_facts, known_defects, artefacts,
                  overlapping_faults, unrelated_facts, two_groups, longest_stages, second_masters,
                  slow_sends, shares_of_a_loss, sizes_of_a_loss, fewer_faults, costs_of_a_fix,
                  torn_properties, costly_changes, postponed_checks, upgrade, fixed_by_a_release,
                  other_stages, hidden_faults, other_disks, later_troubles,
                  repeated_releases, roles, neighbours))
