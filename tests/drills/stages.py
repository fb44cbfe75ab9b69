"""An outage is divided into stages that are named for what happened in them. Prints TAP."""

import json
import re
import sys

from command_test import CASES, main

SECOND = 1_000_000_000
FAULTS = {
    "kill": [{"do": "process.kill", "on": "a", "for": "2 s"}],
    "killed-while-starting": [{"do": "process.kill", "on": "a", "for": "2 s"},
                              {"do": "process.kill", "on": "a", "when": {"at": "3 s"}, "for": "1 s"}],
    "power-loss": [{"do": "host.power-loss", "on": "a", "for": "2 s"}],
    "pause": [{"do": "process.pause", "on": "a", "for": "4 s"}],
    "restart": [{"do": "operator.restart", "on": "a", "for": "0 s"}],
    "promotion": [{"do": "host.destroy", "on": "a"},
                  {"do": "operator.promote", "on": "a-s", "when": {"at": "20 s"}}],
}
DRILL = {
    "timing": {"broker_start": "4 s", "broker_stop": "7 s"},
    "topology": {
        "hosts": {"a-host": {"boot": "9 s", "disk": {}}},
        "name_servers": {"ns": {}},
        "brokers": {"a": {"host": "a-host", "jvm": {"heap": "64 MiB"}},
                    "a-s": {"role": "slave", "jvm": {"heap": "64 MiB"}}},
    },
    "load": {"producers": {"p": {"rate": 20}}},
    "phases": {"hold": {"at_most": "120 s", "until": "writes-resume", "then": "20 s"}},
    "faults": FAULTS,
    "expectations": ["acked_loss >= 0"],
}


def run(session, drill, *arguments):
    """Returns the finished command and the first run of each cell."""
    done = session.run("run", drill, "--out", "out", *arguments)
    cells = json.loads((session.folder / "out" / "result.json").read_text())["cells"]
    return done, {cell["id"]: cell["runs"][0] for cell in cells}


def written(session, faults):
    path = session.folder / "drill.json"
    path.write_text(json.dumps({**DRILL, "faults": {name: FAULTS[name] for name in faults}}))
    return path


def whole_seconds(stages):
    """Rounds to seconds, and leaves out the stages that become 0."""
    return {name: round(ns / SECOND) for name, ns in stages.items() if round(ns / SECOND) > 0}


def classic(session):
    done, runs = run(session, written(session, FAULTS), "--verbose")
    rto = {name: runs[f"fault={name}"]["rto"] for name in FAULTS}
    session.check("both divisions add up to rto.fault, and the client's stages to rto.client", all(
        sum(each["stages_ns"].values()) == sum(each["detailed_stages_ns"].values()) == each["fault_ns"]
        and sum(each["client_stages_ns"].values()) == each["client_ns"] for each in rto.values()), str(rto))
    for name, expected in {
        "kill": {"restart_delay": 2, "process_start": 4},
        "killed-while-starting": {"restart_delay": 3, "process_start": 5},
        "power-loss": {"fault_duration": 2, "host_boot": 9, "process_start": 4},
        "pause": {"fault_duration": 4},
        "restart": {"process_stop": 7, "process_start": 4},
        "promotion": {"operator_delay": 20, "process_stop": 7, "process_start": 4},
    }.items():
        felt_later = rto[name]["client_ns"] > rto[name]["fault_ns"]
        longer = "client_stages_ns" if felt_later else "detailed_stages_ns"
        stages = whole_seconds({**rto[name][longer], "route_refresh": 0, "client_retry": 0})
        session.check(f"{name}: {expected}", stages == expected, str(rto[name]))
    session.check("a pause is never booked to the route",
                  rto["pause"]["detailed_stages_ns"]["route_refresh"] == 0)
    fine, coarse = (rto["promotion"][key] for key in ("detailed_stages_ns", "stages_ns"))
    session.check("after a promotion the client needs a route, and `recover` still covers stop and start",
                  fine["registration"] + fine["route_refresh"] == coarse["route"] > 0
                  and coarse["detect"] == fine["operator_delay"] and fine["store_recovery"] > 0
                  and coarse["recover"] == sum(fine[name] for name in (
                      "process_stop", "restart_delay", "process_start", "store_recovery")),
                  f"{fine} {coarse}")
    heading = re.search(r"^rto\.fault by stage.*", done.stdout, re.M)[0]
    session.check("--verbose marks three stages as assumed", re.findall(r"(\w+) \(assumed\)", heading)
                  == ["operator_delay", "restart_delay", "host_boot"], heading)


def summaries(session):
    for name, words in (("kill", "JVM start"), ("power-loss", "host boot (assumed)"),
                        ("restart", "broker shutdown")):
        session.expect(f"{name}: the summary names the longest stage", ["run", written(session, [name])], 0,
                       f"mostly spent on: {words}")


def expectations(session):
    drill = written(session, ["kill"])
    listed = re.search(r"^stages.*\n((?:  .*\n)+)", session.run("list").stdout, re.M)[1].split()
    (only,) = run(session, drill)[1].values()
    rto = only["rto"]
    times = {**rto["stages_ns"], **rto["detailed_stages_ns"]}
    session.check("`drydock list` has the 38 stages", len(listed) == 38 and set(listed) == set(times),
                  str(listed))
    del times["election"]  # A single broker has none, so a condition on it has no answer.
    exact = [word for name, ns in times.items() for word in ("--expect", f"stage.{name} = {ns} ns")]
    session.expect("an expectation can name each of them", ["run", drill, *exact], 0)
    session.expect("a bound that is exceeded fails", ["run", drill, "--expect", "stage.process_start < 3 s"],
                   1, "stage.process_start")
    session.expect("a mistyped stage is refused", ["run", drill, "--expect", "stage.host_bot < 3 s"], 2,
                   "did you mean 'stage.host_boot'")


def failed_attempts(session):
    done, runs = run(session, CASES / "drills" / "slow-fsck.json", "--set", "load/producers/p/rate=5")
    slow, late = (runs[f"fault=check-{seconds}-s,preset=hardened"] for seconds in (30, 90))
    stages = late["rto"]["stages_ns"]
    session.check("a check that times out is booked to the check, and detection takes one window",
                  stages["check"] >= 90 * SECOND and stages["detect"] <= 12 * SECOND
                  and late["rto"]["detailed_stages_ns"]["file_system_check"] == stages["check"]
                  == late["fencing"]["takeovers"][0]["stages_ns"]["check"], str(late["rto"]))
    failed = [(each["host"], each["step"], each["outcome"]) for each in late["fencing"]["failed_attempts"]]
    session.check("result.json and the summary name the time-out", failed == [("b", "check", "time-out")]
                  and "the step 'check' exceeded step_timeout" in " ".join(done.stdout.split()),
                  f"{failed}\n{done.stdout}")
    session.check("a check that is only slow is no failed attempt", not slow["fencing"]["failed_attempts"]
                  and whole_seconds(slow["rto"]["stages_ns"])["check"] == 30, str(slow["fencing"]))


if __name__ == "__main__":
    sys.exit(main(classic, summaries, expectations, failed_attempts))
