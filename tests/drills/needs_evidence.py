"""No metric and no kind of fault gives an unqualified pass without its source. Prints TAP.

The rows come from `drydock list metrics` and `drydock list faults`, so a new row is tested too.
"""

import copy
import json
import re
import sys

from command_test import ROOT, main
from judged_run import KILL, Judged, drill

ENDED = {"messages": 20}
REFUSING = {"conf": {"a": {"brokerPermission": 4}}, "demands": "safety", "allow": ["no_ack"]}
WRITE_ONLY = drill(consumers={"c": {}}, conf={"a": {"brokerPermission": 2}})
NO_FAULT = drill(faults=[{**KILL, "when": {"crash_point": "store.before-commit"}}], demands="safety")
NO_HOLD = drill(phases={"hold": "0 s"})
WRITER = {
    "topology": {"hosts": {"a": {"disk": {}}}},
    "seeds": "1",
    "load": {
        "writers": {
            "p": {
                "host": "a",
                "file": "/f",
                "size": "8 MiB",
                "access": "write",
                "record": "4 KiB",
                "rate": "40 kB/s",
                "acked": "stored",
                "timeout": "1 s",
            }
        }
    },
}
DIRECT = {
    "topology": {"brokers": {"a": {}}},
    "load": {"producers": {"p": {"rate": "20/s"}}},
    "seeds": "1",
    "faults": {"f": [KILL]},
    "conf": {"a": {"messageIndexEnable": False}},
}

# For each entry of the column "Examines", a drill that has none of it. Every drill sends at least
# once, so the unit test of the verdicts covers the sources that count all sends.
ALWAYS_FED = {"sends", "sends and waits"}
STARVED = {
    "acknowledged messages": drill(consumers={"c": {}}, **REFUSING),
    "sends since `inject` began": drill(producer=ENDED),
    "sends since the fault": drill(producer=ENDED, consumers={"c": {}}),
    "faults": NO_FAULT,
    "recoveries": drill(faults=[]),
    "compared records": drill(
        topology={"name_servers": {"ns": {}}, "brokers": {"a": {}, "s": {"role": "slave"}}},
        conf={"a": {"brokerName": "x"}, "s": {"brokerName": "y"}},
    ),
    "copies of acked messages": drill(**REFUSING),
    "checks of properties": WRITER,
    "messages due to consumers": drill(consumers={"c": {"after": "2 min"}}),
    "messages due to pop consumers": drill(consumers={"c": {}}),
    "deliveries": WRITE_ONLY,
    "backlogs": drill(consumers={"c": {"after": "2 min"}}),
    "lookups for pulls": WRITE_ONLY,
    "failed deliveries": drill(consumers={"c": {"after": "2 min", "fails": {}}}),
    "brokers": WRITER,
    "file systems": WRITER,
    "milliseconds of `hold`": NO_HOLD,
    "read commands": NO_HOLD,
    "pages read": NO_HOLD,
    "keys": DIRECT,
    "programs": DIRECT,
    "facts": DIRECT,
    "assertions": DIRECT,
}
# The parts of the column "Needs" that DIRECT has. It lacks all others.
PARTS_OF_DIRECT = {"a readable store", "a fault", "a broker", "an expectation that names it"}
OWNERS = {"broker": "a", "consumer": "c", "host with its own disk": "a-host"}


def metric_rows(session):
    page = session.run("list", "metrics").stdout
    rows = re.findall(r"^\| `([\w.]+)` \| [^|]+ \| ([^|]+) \| ([^|]*) \| ([^|]+) \| ([^|]*) \|", page, re.M)
    names = re.search(r"^quantities for expectations\n((?:  .*\n)+)", session.run("list").stdout, re.M)[
        1
    ].split()
    session.check("the table of metrics was read whole", sorted(row[0] for row in rows) == sorted(names))
    return rows


def generous_limit(name, unit, owner):
    """Returns an expectation that any measured value satisfies."""
    name = (
        name.replace("PLACE", "cpu")
        .replace("stage.NAME", "stage.recover")
        .replace("NAME", "flush-slave-timeout")
    )
    expectation = {"every_run": f"{name} <= {'1 h' if unit.startswith('time') else 10**12}"}
    return {**expectation, "of": OWNERS[owner]} if owner in OWNERS else expectation


def check_no_answer(session, name, judged):
    """The drill is refused for this expectation, or the expectation is open and the result is no pass."""
    if judged.status == 2:
        session.check(name, "/expectations/0" in judged.done.stderr, str(judged))
    else:
        session.check(
            name, judged.status in (1, 4) and not judged.cell["expectations"][0]["holds"], str(judged)
        )


def metrics_without_their_source(session):
    for name, unit, owner, source, needs in metric_rows(session):
        expectations = {"expectations": [generous_limit(name, unit, owner)]}
        if source not in ALWAYS_FED:
            judged = Judged(session, {**STARVED[source], **expectations})
            waived = judged.status == 0 and judged.judgement["verdict"] == "PASS WITH RISKS"
            if waived and "demands" in STARVED[source]:
                session.check(
                    f"{name} without {source} is waived by name",
                    [doubt for doubt in judged.judgement["doubts"] if name in doubt.get("expectation", "")],
                )
            else:
                check_no_answer(session, f"{name} has no answer without {source}", judged)
        parts = {
            need for need in needs.split(", ") if need and not need.startswith("probe")
        } - PARTS_OF_DIRECT
        if parts or name in ("status.NAME",) or "PLACE" in name:
            judged = Judged(session, {**DIRECT, **expectations})
            check_no_answer(session, f"{name} has no answer in a drill without its parts", judged)
            checked = session.run("check", "drill.json")
            session.check(
                f"check and run both name {name} before any run",
                "/expectations/0" in checked.stderr and "/expectations/0" in judged.done.stderr,
                checked.stderr,
            )


def metrics_with_their_source(session):
    """The control: in a drill with a slave and a consumer, the same limits hold with evidence."""
    fed = drill(
        consumers={"c": {}},
        topology={"name_servers": {"ns": {}}, "brokers": {"a": {}, "s": {"role": "slave"}}},
        phases={"heal": "70 s"},
    )
    has = PARTS_OF_DIRECT | {
        "a consumer",
        "a slave",
        "a name server",
        "a message index",
        "a producer that asks a name server",
    }
    fed["expectations"] = [
        generous_limit(name, unit, owner)
        for name, unit, owner, source, needs in metric_rows(session)
        if {need for need in needs.split(", ") if need and not need.startswith("probe")} <= has
        and "PLACE" not in name
        and owner != "broker group (optional)"
        and source
        not in ("backlogs", "read commands", "pages read", "keys", "programs", "facts", "assertions")
    ]
    judged = Judged(session, fed)
    session.check(
        "limits on fed metrics give a plain pass",
        judged.status == 0 and judged.judgement["verdict"] == "PASS" and len(fed["expectations"]) > 50,
        str(judged),
    )
    session.check(
        "and each has examined something", all(each["examined"] > 0 for each in judged.cell["expectations"])
    )


def host_drill(session, example):
    """Returns the drill that the example fits, with the example as its first fault."""
    kind = example["do"]
    if kind.startswith(("fence.", "cache.")) or kind in ("disk.destroy", "fs.defragment"):
        name = "fenced/pairing"
    elif kind.startswith("volume.") or kind in (
        "operator.force-delete",
        "operator.out-of-service",
        "operator.drain",
    ):
        name = "k8s/failover"
    else:
        name = ROOT / "docs/examples/faults.json"
    scenario = json.loads(session.run("check", name).stdout)
    for key in ("matrix", "expectations", "cluster"):
        scenario.pop(key, None)
    scenario["load"].pop("consumers", None)
    scenario["phases"].update({"warm": "12 s", "inject": "2 s", "hold": "70 s"})
    if kind == "fs.defragment":
        for broker in scenario["topology"]["brokers"].values():
            broker["fencing"]["probe_area"] = "file"
    # An operator's step needs a fault in its plan, and a lying disk needs a power loss.
    companion = {
        "do": "host.power-loss",
        "on": "role:master",
        "when": {"event": "store.flushed", "occurrence": 10**9},
    }
    return {**scenario, "seeds": "1", "demands": "safety", "faults": {"f": [example, companion]}}


def faults_without_their_source(session):
    examples = [
        json.loads(line) for line in re.findall(r"example: +(.*)", session.run("list", "faults").stdout)
    ]
    session.check("the table of faults was read", len(examples) >= 49)
    for example in examples:
        if example["do"] in ("operator.run", "operator.reset-offsets"):  # See tests/programs, jar_steps.py.
            continue
        scenario = host_drill(session, example)
        silent = copy.deepcopy(scenario)
        silent["load"]["producers"]["producer"]["messages"] = 10
        never = copy.deepcopy(silent)
        never["faults"]["f"][0]["when"] = never["faults"]["f"][1]["when"]
        variants = [
            ("after the load", silent, {"fault-unfelt", "fault-missed"}),
            ("never fired", never, {"fault-missed"}),
        ]
        if "for" in example:
            late = copy.deepcopy(scenario)
            late["faults"]["f"][0].update({"when": "1900 ms", "for": "2 s"})
            late["phases"].update({"inject": "2 s", "hold": "0 s"})
            variants.append(("cut short", late, {"fault-cut-short", "fault-unfelt", "fault-missed"}))
        for what, variant, kinds in variants:
            judged = Judged(session, variant)
            # A burst or a late producer is a load of its own.
            if (
                example["do"] in ("load.burst", "load.start")
                and what == "after the load"
                and judged.run["faults"][0]["reach"]["sends"] > 0
            ):
                continue
            session.check(
                f"{example['do']}, {what}: the judgement has a doubt about it",
                judged.result is not None
                and judged.judgement["verdict"] != "PASS"
                and any(
                    doubt.get("fault") == 0 and doubt["kind"] in kinds for doubt in judged.judgement["doubts"]
                ),
                str(judged),
            )


def what_faults_meet(session):
    """Each counter is above zero in a drill that uses its subject, and zero in one that does not."""

    def met(fault, *more, **options):
        judged = Judged(
            session, drill(faults=[{"on": "a", "when": "1 s", "for": "30 s", **fault}, *more], **options)
        )
        return judged.run["faults"][0]["reach"]["met"], "fault-unfelt" in judged.kinds("doubts")

    boot = {"do": "host.panic", "on": "a", "when": "2 s", "for": "1 s"}
    small = {"conf": {"a": {"mappedFileSizeCommitLog": 32768, "fileReservedTime": 0}}}
    delete = {"do": "operator.free-disk", "on": "a", "when": "2 s"}
    slow = {"do": "disk.slow", "factor": 2}
    pairs = {
        "disk commands": (met({**slow, "part": "writes"}), met({**slow, "part": "reads"})),
        "dropped segments": (
            met({"do": "net.partition"}),
            met(
                {"do": "net.partition", "traffic": "replication"},
                topology={"name_servers": {"ns": {}}, "brokers": {"a": {}, "s": {"role": "slave"}}},
                conf={"a": {"brokerName": "x"}, "s": {"brokerName": "y"}},
            ),
        ),
        "delayed segments": (
            met({"do": "net.delay", "latency": "1 ms"}),
            met(
                {"do": "net.delay", "latency": "1 ms", "on": "client-host", "from": "ns-host"},
                producer={"broker": "a"},
            ),
        ),
        "checks": (
            met({"do": "fs.slow-check", "delay": "1 s"}, boot),
            met({"do": "fs.slow-check", "delay": "1 s"}),
        ),
        "removals": (
            met({"do": "fs.slow-unlink", "delay": "1 ms", "for": "100 s"}, delete, **small),
            met({"do": "fs.slow-unlink", "delay": "1 ms"}),
        ),
    }
    for name, (used, unused) in pairs.items():
        session.check(f"{name} are counted", used[0] > 0 and not used[1], str(used))
        session.check(f"without {name}, the fault is unfelt", unused == (0, True), str(unused))


def unused_targets(session):
    """Each fault has a control that differs only in its target."""
    topology = {"name_servers": {"ns": {}}, "brokers": {"a": {}, "b": {}}, "hosts": {"spare": {}}}
    flip = {"do": "fs.corrupt", "on": "a", "file": "/store/commitlog/" + "0" * 20, "damage": "flip"}
    for fault, key, unused, used in [
        ({"do": "host.pause", "for": "1 s"}, "on", "spare", "a"),
        ({"do": "process.pause", "for": "1 s"}, "on", "b", "a"),
        ({"do": "disk.hang", "for": "8 s"}, "on", "b", "a"),
        (flip, "offset", "500 MiB", "500 B"),
    ]:
        for value, kinds in ((unused, {"fault-unfelt"}), (used, set())):
            judged = Judged(
                session,
                drill(
                    "rto < 1 min",
                    faults=[{**fault, "when": "1 s", key: value}],
                    producer={"broker": "a"},
                    topology=topology,
                    allow=["corruption"],
                ),
            )
            session.check(
                f"{fault['do']} with {value}: doubts {sorted(kinds)}",
                set(judged.kinds("doubts")) == kinds and (judged.status == 4) == bool(kinds),
                str(judged),
            )


def dependent_expectations(session):
    unfelt = {"do": "disk.error", "on": "a", "part": "reads", "when": "1 s", "for": "5 s"}
    session.check(
        "an outage depends on a fault that met something",
        Judged(session, drill("rto < 1 s", faults=[unfelt])).status == 4,
    )
    control = Judged(session, drill("acked_loss = 0", faults=[unfelt]))
    session.check(
        "a control with a harmless fault keeps its status",
        (control.status, control.judgement["verdict"]) == (0, "PASS WITH RISKS"),
        str(control),
    )
    cut = {
        "faults": [{"do": "net.partition", "on": "a", "when": "9 s", "for": "10 s"}],
        "phases": {"inject": "5 s", "hold": "5 s"},
    }
    short = Judged(session, drill("rto < 5 s", **cut))
    fault = short.run["faults"][0]
    session.check("a limit depends on the full length of a fault", short.status == 4, str(short))
    session.check(
        "the result has both lengths",
        (fault["ended_ns"] - fault["began_ns"], fault["reach"]["planned_ns"]) == (10**9, 10**10),
    )
    session.check(
        "a limit that even the short fault breaks still fails",
        Judged(session, drill("rto < 1 ms", **cut)).status == 1,
    )
    session.check(
        "a consumer that gets nothing still breaks a lower bound",
        Judged(session, {**WRITE_ONLY, "expectations": ["delivered > 0"]}).status == 1,
    )
    retrying = Judged(session, drill("retry.dead_letters = 0", faults=[], consumers={"c": {"fails": {}}}))
    session.check(
        "messages that are still being retried leave the dead letters open",
        retrying.status == 4
        and retrying.cell["expectations"][0]["unexamined"] == retrying.run["metrics"]["retry.waiting"] > 0,
        str(retrying),
    )


def evidence_adds_up(session):
    """The fault comes before the last send in some seeds, and after it in the others."""
    scenario = drill(
        "rto.client < 1 min",
        producer={"messages": 200},
        seeds="1..8",
        faults=[{"do": "process.pause", "on": "a", "when": {"between": ["0 s", "8 s"]}, "for": "100 ms"}],
    )
    judged = Judged(session, scenario)
    verdicts = {run["verdict"] for run in judged.cell["runs"]}
    session.check(
        "seeds with evidence answer for those without",
        verdicts == {"pass", "inconclusive"} and judged.status == 0,
        f"{verdicts} {judged}",
    )
    judged = Judged(session, {**scenario, "matrix": {"load/producers/p/messages": [20, 200]}})
    session.check(
        "cells do not",
        judged.status == 4
        and [cell["verdict"] for cell in judged.result["cells"]] == ["inconclusive", "pass"],
        str(judged),
    )


if __name__ == "__main__":
    sys.exit(
        main(
            metrics_without_their_source,
            metrics_with_their_source,
            faults_without_their_source,
            what_faults_meet,
            unused_targets,
            dependent_expectations,
            evidence_adds_up,
        )
    )
