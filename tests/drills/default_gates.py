"""compare gates each group's outage and the failed sends, and passes no inconclusive run. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/default_gates.py [PART ...]
"""

import copy
import json
import sys
from typing import Any

from command_test import Session, main

DRILL = {
    "seeds": "1..8",
    "timing": "instant",
    "load": {"producers": {"p": {"rate": 10}}},
    "faults": {"pause": [{"do": "process.pause", "for": "1 s"}]},
}


def run(session: Session, out: str, **members: object) -> Any:
    (session.folder / "drill.json").write_text(json.dumps({**DRILL, **members}))
    done = session.run("run", "drill.json", "--out", out, "--timelines=0", "--quiet", "-j1")
    assert done.returncode != 2, done.stderr
    return json.loads((session.folder / out / "result.json").read_text())


def save(session: Session, name: str, result: object) -> str:
    (session.folder / name).write_text(json.dumps(result))
    return name


def group_outage(session: Session) -> None:
    topology = {"name_servers": {"ns": {}}, "brokers": {"a": {}, "b": {}, "c": {}}}
    for out, pause in (("base", "2 s"), ("new", "6 s")):
        kills = [{"do": "process.kill", "on": on, "for": time} for on, time in (("a", "60 s"), ("b", pause))]
        run(session, out, topology=topology, topics={"drill": {"queues": 1}}, faults={"kill": kills})
    session.expect(
        "the longer outage of one group does not hide another group's",
        ["compare", "base", "new"], 1, "group.outage[b].p50 went from",
    )
    session.expect("a gate replaces the default", ["compare", "base", "new", "--gate=group.outage<=+1m"], 0)
    session.expect("an improvement passes", ["compare", "new", "base"], 0)
    result = json.loads((session.folder / "base/result.json").read_text())
    result["cells"][0]["runs"][0]["groups"][2]["resumed"] = False
    session.expect("a group that stays down in one seed fails",
                   ["compare", "base", save(session, "down.json", result)], 1, "group.never_resumed")


def failed_sends(session: Session) -> None:
    load = {"producers": {"p": {"rate": 10}, "large": {"rate": 10, "body": "8 KiB"}}}
    base = run(session, "base", load=load)
    run(session, "new", load=load, conf={"broker-a": {"maxMessageSize": "4096"}})
    session.expect("half of all sends fail", ["compare", "base", "new"], 1, "went from 0.00% to 50.0")
    session.expect("a gate allows that", ["compare", "base", "new", "--gate=send.failed_share<=+51"], 0)
    runs = base["cells"][0]["runs"]
    runs[0]["metrics"]["send.failed"] = 1
    session.expect("one failed send passes", ["compare", "base", save(session, "one.json", base)], 0)
    for name, failed_per_acked in (("95.json", 19), ("97.5.json", 39)):
        for each in runs:
            each["metrics"]["send.failed"] = failed_per_acked * each["loss"]["acked"]
        save(session, name, base)
    session.expect("a long outage does not hide refused sends", ["compare", "95.json", "97.5.json"], 1)
    for each in runs:
        del each["metrics"]["send.failed"]
    session.expect(
        "a baseline without the metric gives a note",
        ["compare", save(session, "old.json", base), "new"], 0, "has values for send.failed_share",
    )


def inconclusive_runs(session: Session) -> None:
    pause = {"do": "process.pause", "for": "1 s"}
    kill = {"do": "process.kill", "for": "20 s"}
    base = run(session, "base", faults={"f": [pause, {**kill, "when": {"at": "2 s"}}]})
    missed = run(session, "new", faults={"f": [pause, {**kill, "when": {"event": "store.flush-failed"}}]})
    done = session.expect(
        "a missed fault is inconclusive", ["compare", "base", "new", "--junit=c.xml"], 4, "no answer in 8"
    )
    session.check("its shorter outage is not shown", "not measured" in done.stdout, done.stdout)
    session.check("the JUnit report is not green", "<error " in (session.folder / "c.xml").read_text())
    session.expect("as a baseline it proves no regression", ["compare", "new", "base"], 4, "BASE gave no")
    mixed = copy.deepcopy(base)
    mixed["cells"][0]["runs"][0] = missed["cells"][0]["runs"][0]
    session.expect("one such run is enough", ["compare", "base", save(session, "one.json", mixed)], 4)
    mixed["cells"][0]["runs"][0]["metrics"]["acked_loss"] = 1
    session.expect("its loss still counts", ["compare", "base", save(session, "one.json", mixed)], 1)


if __name__ == "__main__":
    sys.exit(main(group_outage, failed_sends, inconclusive_runs))
