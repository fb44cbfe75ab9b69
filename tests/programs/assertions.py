"""The assertions that programs report in the format of Antithesis's SDKs."""

import json
import sys
from pathlib import Path

import shop
from servers import POWER_LOSS, drill
from services import build
from shop import ALLOW, run

KILL = {"do": "process.kill", "on": "subject", "for": "1 s"}


def line(kind, condition, message="it holds", **keys):
    members = {"assert_type": kind, "message": message, "condition": condition, "hit": True, "must_hit": True}
    return json.dumps({"antithesis_assert": members | keys})


def reporting(first, later=""):
    """Returns a program that reports `first` at its first start, and `later` at the others."""
    script = (
        'if ((${incarnation} == 1)); then echo "$1"; else echo "$2"; fi >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"'
    )
    return {"subject": {"run": ["bash", "-c", script + "; sleep 1000", "-", first, later]}}


def states(plan):
    return {
        each["message"]: (each["kind"], each["held"], each["broken_ns"] >= 0)
        for each in plan["application"]["assertions"]
    }


def written_by_script(session):
    lose = POWER_LOSS | {"on": "subject"}
    runs = run(
        session,
        "a power loss hides no assertion",
        drill(session, [lose], reporting(line("always", False), line("always", True))),
        1,
    )
    session.check("the first start broke it", runs["plan"]["signature"] == "safety/assertion-it-holds")
    for command in [
        'printf %s "$1" >>$F',
        'echo "$1" >x; cp x $F',
        'printf "%s" "${1:0:20}" >$F; printf "%s" "${1:20}" >$F',
    ]:
        words = [
            "bash",
            "-c",
            f"F=$ANTITHESIS_SDK_LOCAL_OUTPUT; {command}; sleep 1000",
            "-",
            line("always", 0),
        ]
        run(session, f"it is read after {command}", drill(session, [], {"subject": {"run": words}}), 1)
    sometimes = reporting(line("sometimes", False), line("sometimes", True))
    run(session, "one run can satisfy an assertion for all", drill(session, [KILL], sometimes), 0)
    declared = reporting(line("reachability", True, hit=False))
    run(session, "an assertion that no run reaches is no pass", drill(session, [KILL], declared), 4)
    session.expect(
        "nor is it in a search",
        ["explore", "drill.json", ALLOW, "--runs", 1, "--out", "found"],
        4,
        "it holds",
    )
    run(
        session,
        "lower demands accept that",
        drill(session, [KILL], declared, demands="safety-and-progress"),
        0,
    )
    for bad in ['{"antithesis_assert": {"hit": tr', line("never", False), line("always", "no"), "[" * 5000]:
        plan = run(
            session, "a line that cannot be read is no pass", drill(session, [KILL], reporting(bad)), 4
        )["plan"]
        session.check("the run says so", plan["signature"] == "inconclusive/program-failed")


def go_sdk(session):
    module = "go get github.com/antithesishq/antithesis-sdk-go@v0.9.0"
    commands = [f"env CGO_ENABLED={cgo} go build -mod=mod -o subject-{cgo}" for cgo in (0, 1)]
    build(session, Path(__file__).with_name("asserting"), "go mod init asserting", module, *commands)
    for cgo in (0, 1):

        def outcome(name, broken, faults, status, cgo=cgo):
            programs = {"subject": {"run": [f"./subject-{cgo}", broken]}}
            return run(session, f"{name}, with CGO_ENABLED={cgo}", drill(session, faults, programs), status)

        expected = {
            "it starts": ("reachable", True, False),
            "it starts again": ("sometimes", True, False),
            "its state is new": ("always", True, False),
        }
        session.check(
            "all three are read",
            states(outcome("the assertions hold", "none", [KILL], 0)["plan"]) == expected,
        )
        runs = outcome("Always fails", "always", [KILL], 1)
        (broken,) = (each for each in runs["plan"]["application"]["assertions"] if each["broken_ns"] >= 0)
        session.check(
            "the result has its place and details",
            "main.go:" in broken["location"] and json.loads(broken["details"]) == {"restarted": True},
        )
        session.check("the run without faults passes", runs["no-faults"]["verdict"] == "pass")
        plan = outcome("Unreachable fails", "unreachable", [KILL], 1)["plan"]
        session.check("it names the failure", plan["signature"] == "safety/assertion-it-finds-an-old-state")
        outcome("Sometimes needs a restart", "none", [POWER_LOSS], 4)


if __name__ == "__main__":
    sys.exit(shop.main(written_by_script, go_sdk))
