"""Findings in the user's own programs, each with its control."""

import json
import sys
from collections import Counter
from xml.etree import ElementTree

import jsonschema
import shop
from shop import ALLOW, EVERY, KILL, billing, check_of, drill, ledger, printed, run, shell


def finding(session):
    naive = drill(session, programs={"billing": billing()})
    runs = run(session, "a naive consumer fails", naive, 1)
    once = check_of(runs["plan"], "once")
    twice = [
        key
        for key, count in Counter(key for _, key in printed(session, "plan", "billed")).items()
        if count > 1
    ]
    session.check(
        "the keys are those that it billed twice", twice and [k["key"] for k in once["keys"]] == twice
    )
    session.check("the wire shows as many redeliveries", once["redeliveries"] == len(twice))
    accepted = {key: time for time, key in printed(session, "plan", "accepted")}
    first = once["keys"][0]
    session.check("a key has its time", abs(first["seen"][0]["at_ns"] / 1e9 - accepted[first["key"]]) < 1e-3)
    session.check("it passes without faults", runs["no-faults"]["verdict"] == "pass")
    session.check("its messages are no phantoms", runs["plan"]["loss"]["phantoms"] == 0)
    session.expect("the failure repeats", ["replay", "out/repro.json", ALLOW], 1, "bit for bit")

    runs = run(session, "an idempotent consumer passes", [drill(session), "--verify"], 0)
    session.check("it had redeliveries too", check_of(runs["plan"], "once")["redeliveries"] > 0)

    # A consumer that keeps up has read each message from the page cache before the power fails.
    power = {"do": "host.power-loss", "on": "broker-a", "when": "4 s", "for": "1 s"}
    job = drill(session, [KILL | {"for": "3 s"}, power], [EVERY])
    run(session, "it survives a power loss with SYNC_FLUSH", job, 0)
    runs = run(session, "it fails with ASYNC_FLUSH", [job, "--set", "flushDiskType=ASYNC_FLUSH"], 1)
    lost = {key for _, key in printed(session, "plan", "accepted")} - {
        key for _, key in printed(session, "plan", "billed")
    }
    missing = {key["key"] for key in check_of(runs["plan"], "every")["keys"]}
    session.check("the missing keys are those that it never billed", lost and missing == lost)


def kinds_of_checks(session):
    def verdicts(name, keys, status, pattern=r"^(\w+ \d+)$"):
        checks = [{"every": "a", "in": "b", "in_order": True}, {"only": "a", "in": "b"}]
        programs = {
            "source": shell(r"printf 'x 1\ny 1\nx 2\ny 2\n'", role="client", facts={"a": pattern}),
            "sink": shell(f"printf '{keys}'", role="verifier", facts={"b": pattern}),
        }
        scenario = {"topology": {}, "programs": programs, "checks": checks}
        (session.folder / "drill.json").write_text(json.dumps(scenario))
        (result,) = run(session, name, "drill.json", status).values()
        failed = {
            each["kind"]: [key["key"] for key in each["keys"]] for each in result["application"]["checks"]
        }
        return {kind: keys for kind, keys in failed.items() if keys}

    session.check("nothing fails", verdicts("equal facts pass", r"x 1\ny 1\nx 2\ny 2", 0) == {})
    session.check("only every fails", verdicts("a lost key", r"x 1\ny 1\ny 2\n", 1) == {"every": ["x 2"]})
    found = verdicts("an invented key", r"x 1\ny 1\nx 2\nz 9\ny 2\n", 1)
    session.check("only only fails", found == {"only": ["z 9"]})
    found = verdicts("swapped keys", r"y 1\nx 1\nx 2\ny 2\n", 1)
    session.check("only the order fails", found == {"in_order": ["x 1"]})
    grouped = r"^(?<group>\w+) (\d+)$"
    verdicts("keys of different groups may swap", r"y 1\nx 1\nx 2\ny 2\n", 0, grouped)
    found = verdicts("those of one group may not", r"y 2\nx 1\nx 2\ny 1\n", 1, grouped)
    session.check("the key has its group", found == {"in_order": ["y 1"]})


def triggers(session):
    kill = KILL | {"when": {"fact": "billed", "occurrence": 3}}
    consumer = billing(facts={"billed": r"^billed (\d+)"})
    runs = run(
        session,
        "a kill at a fact finds the duplicate",
        drill(session, [kill], programs={"billing": consumer}),
        1,
    )
    armed_s = runs["plan"]["faults"][0]["began_ns"] / 1e9
    times = [time for time, _ in printed(session, "plan", "billed")]
    before = [time for time in times if time <= armed_s + 1e-6]
    session.check("it comes at a line", abs(before[-1] - armed_s) < 1e-3)
    session.check("the plan keeps the trigger", "billed" in json.dumps(runs["plan"]["plan"]))

    script = (
        "for ((i = ${incarnation}000; ; i++)); do echo before $i; sleep 0.5; echo key $i; echo after $i; done"
    )
    facts = {"key": r"^key (\d+)", "after": r"^after (\d+)"}
    scenario = {
        "topology": {},
        "programs": {"loop": shell(script, role="client", restart=True, facts=facts)},
        "faults": {"plan": [{"do": "process.kill", "on": "loop", "when": {"fact": "key"}, "for": "1 s"}]},
        "checks": [{"every": "key", "in": "after"}],
    }
    (session.folder / "drill.json").write_text(json.dumps(scenario))
    runs = run(session, "the program does not continue after that line", "drill.json", 1)
    session.check("one key lacks its next line", check_of(runs["plan"], "every")["failed"] == 1)


def steps(session):
    def with_step(script):
        step = shell(script, role="step", host="billing", ready={"line": "^done"})
        plan = [{"do": "operator.run", "on": "cleanup"}, KILL | {"when": {"after_end_of": 0}}]
        return drill(session, plan, [EVERY], {"cleanup": step})

    runs = run(session, "a harmless step passes", with_step("sleep 2; echo done"), 0)
    step, kill = runs["plan"]["faults"]
    session.check("it lasts until its program exits", 2 <= (step["ended_ns"] - step["began_ns"]) / 1e9 < 2.5)
    session.check("the next fault follows", kill["began_ns"] == step["ended_ns"])
    runs = run(session, "a step that deletes a charge fails", with_step("sed -i 1d charges; echo done"), 1)
    session.check(
        "that key is missing", [key["key"] for key in check_of(runs["plan"], "every")["keys"]] == ["1"]
    )
    for name, script in [
        ("an error with status 0", "echo Error"),
        ("a failure", "echo done; exit 3"),
        ("a hang", "sleep 999"),
    ]:
        runs = run(session, f"{name} is inconclusive", with_step(script), 4)
        session.check(
            "the step is the reason",
            runs["plan"]["doubts"][0]["kind"] == "program",
            json.dumps(runs["plan"]["doubts"]),
        )


def other_clusters(session):
    pair = {"name_servers": {"ns": {}}, "brokers": {"broker-a": {}, "slave": {"role": "slave"}}}
    run(session, "a master with a slave", drill(session, topology=pair), 0)
    (session.folder / "broker.conf").write_text("flushDiskType=SYNC_FLUSH\n")
    run(session, "the user's own file", [drill(session, conf=None), "--conf", "broker.conf"], 0)
    job = drill(session, load={"producers": {"p": {"rate": "10/s"}}}, expectations=["rto < 1 s"])
    runs = run(session, "Drydock's own load runs beside the programs", job, 0)
    loss = runs["plan"]["loss"]
    session.check("their keys do not mix", loss["acked"] > 0 and loss["phantoms"] == loss["duplicates"] == 0)


def doubts(session):
    """Every output has the doubts that only programs can cause."""
    step = shell("echo done", role="step", ready={"line": "done"})
    never = {"do": "operator.run", "on": "step", "when": {"fact": "accepted", "occurrence": 9999}}
    for kind, faults, programs in [
        ("untested", [shop.BROKER_KILL], {}),
        ("program", [KILL], {"ledger": ledger("false")}),
        ("fault-missed", [KILL, never], {"step": step}),
    ]:
        done = session.run("run", drill(session, faults, programs=programs), ALLOW, "--out", "out")
        shop.check_outputs(session, kind, kind, True, done, session.folder / "out")


def reports(session):
    run(session, "the base passes", drill(session), 0, out="base")
    hostile = ledger("sed 's|^|</script>|' charges")
    source = shop.customers(facts={"accepted": r"^accepted (\d+)"})
    job = drill(session, programs={"billing": billing(), "customers": source})
    session.expect("a naive consumer fails", ["run", job, ALLOW, "--out", "new", "--verbose"], 1)
    result = json.loads((session.folder / "new/result.json").read_text())
    jsonschema.validate(result, json.loads((shop.ROOT / "reports/result.schema.json").read_text()))
    jsonschema.validate(result["scenario"], json.loads((shop.ROOT / "scenarios/schema.json").read_text()))
    failed = next(cell["runs"][0] for cell in result["cells"] if cell["verdict"] == "safety")
    key = check_of(failed, "once")["keys"][0]["key"]
    session.check(
        "the metric counts the keys",
        failed["metrics"]["check.repeated"] == check_of(failed, "once")["failed"],
    )
    session.check(
        "the figures about sends are those that the network shows",
        failed["metrics"]["acked_loss"] == 0 and "send.failed" not in failed["metrics"],
    )
    (failure,) = ElementTree.parse(session.folder / "new/junit.xml").iter("failure")
    session.check("JUnit names a key", f"'{key}'" in failure.get("message"))
    session.check(
        "the page has the output",
        f'"billing","billed {key}"' in (session.folder / "new/report.html").read_text(),
    )
    session.check(
        "a note says that races stay hidden", any("data races" in note for note in result["notices"])
    )
    session.expect(
        "compare finds the regression",
        ["compare", "base/result.json", "new/result.json"],
        1,
        "check.repeated",
    )
    session.expect("and none in equal results", ["compare", "base/result.json", "base/result.json"], 0)
    run(session, "a drill without the check once passes", drill(session, checks=[EVERY]), 0, out="fewer")
    session.expect(
        "compare does not take that for a pass", ["compare", "base/result.json", "fewer/result.json"], 4
    )
    job = drill(session, programs={"billing": billing()})
    session.expect("an allowance waives it", ["run", job, ALLOW, "--set", '/allow=["check.repeated"]'], 0)
    job = drill(session, checks=[{"every": "charged", "once": True}, EVERY], programs={"ledger": hostile})
    session.expect("other keys are inconclusive", ["run", job, ALLOW, "--out", "new"], 4)
    session.check("output stays text", "</script>1" not in (session.folder / "new/report.html").read_text())


if __name__ == "__main__":
    sys.exit(shop.main(finding, kinds_of_checks, triggers, steps, other_clusters, doubts, reports))
