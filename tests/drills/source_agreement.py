"""Behaviour that follows RocketMQ's source, seen from outside. Prints TAP; run one part with:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/source_agreement.py [PART ...]
"""

import json
import sys

from command_test import CASES, ROOT, main

DRILLS = CASES / "drills"
WITHDRAWN = "queue.dropped-on-full-disk"


def case(name):
    return json.loads((DRILLS / f"{name}.json").read_text())


def run(session, name, drill, *arguments):
    """Runs a scenario, checks that it passes, and returns its result."""
    (session.folder / "drill.json").write_text(json.dumps(drill))
    session.expect(name, ["run", "drill.json", "--jobs", 1, "--out", "out", *arguments], 0)
    return json.loads((session.folder / "out" / "result.json").read_text())


def runs_of(result):
    return [each for cell in result["cells"] for each in cell["runs"]]


def silent_name_server(session):
    run(session, "a client leaves a name server that is killed, destroyed or paused",
        case("silent-name-server"))


def registration_stall(session):
    drill = case("registration-stall")
    run(session, "a locked config directory stalls registrations without a consumer", drill)
    run(session, "the other state files stall them if offsets are rarely saved", drill,
        "--set", "flushConsumerOffsetInterval=3600000")
    drill["behaviour"]["set"] = {"registration.waits-for-files": "hardened"}
    drill["expectations"] = [{"of": "broker-a", "every_run": "registration.gap <= 31 s"}]
    run(session, "registrations continue on a thread of their own", drill)


def slave_reconnect(session):
    run(session, "a slave reconnects at once after it has closed a silent connection",
        case("slave-reconnect"))


def producer_reconnect(session):
    drill = case("registration-stall")
    drill["seeds"] = "1..3"
    drill["load"]["producers"]["producer"].update(broker="broker-a", rate="20/s")
    drill["phases"].update(warm="1 s", inject="1 s", hold="20 s")
    drill["faults"] = {
        "kill": [{"do": "process.kill", "on": "broker-a", "when": {"at": "0 s"}, "for": "5 s"}]}
    drill["expectations"] = [{"every_run": "rto.client >= 4 s"}, {"every_run": "send.p99 <= 50 ms"}]
    run(session, "sends to a closed port fail without a back-off", drill)


def master_address(session):
    drill = case("slave-reconnect")
    drill["conf"]["broker-a-s"] = {"haMasterAddress": "127.0.0.1:10912"}
    drill["expectations"] = [{"every_run": "send.acked >= 100"}]
    run(session, "in RocketMQ 4.9, a slave uses haMasterAddress", drill, "--rocketmq", "4.9.8")
    drill["expectations"] = [{"every_run": "send.acked = 0"}]
    (session.folder / "drill.json").write_text(json.dumps(drill))
    done = session.run("run", "drill.json", "--out", "out")
    result = json.loads((session.folder / "out" / "result.json").read_text())
    session.check("in RocketMQ 5, it never replicates", runs_of(result)[0]["loss"]["acked"] == 0, done.stdout)
    session.check("the summary warns", "broker-a-s sets haMasterAddress" in done.stdout, done.stdout)
    (session.folder / "s.conf").write_text("brokerRole=SLAVE\nbrokerId=1\nhaMasterAddress=127.0.0.1:10912\n")
    session.expect("lint-conf warns", ["lint-conf", "s.conf"], 0, "with haMasterAddress, a slave")


def jvm_crash(session):
    drill = ROOT / "scenarios" / "storage" / "mapped-write-error.json"
    session.expect("the JVM crashes on a full disk, and is started again",
                   ["run", drill, "--jobs", 1, "--seed", 1], 0)


def withdrawn_switch(session):
    drill = case("slave-reconnect")
    plain = run(session, "the drill passes without the switch", drill)
    drill["behaviour"]["set"] = {WITHDRAWN: "hardened"}
    result = run(session, "a withdrawn switch is accepted in a scenario", drill)
    session.check("it has no effect", runs_of(result)[0]["fingerprint"] == runs_of(plain)[0]["fingerprint"])
    session.check("result.json has a warning", any(WITHDRAWN in line for line in result["warnings"]),
                  str(result["warnings"]))
    session.expect("check prints the warning", ["check", "drill.json"], 0, f"warning: The switch {WITHDRAWN}")
    drill["behaviour"]["set"] = {}
    (session.folder / "drill.json").write_text(json.dumps(drill))
    session.expect("--set accepts it, and the summary has the warning",
                   ["run", "drill.json", "--strict", "--set",
                    f"behaviour/set/{WITHDRAWN}=faithful"], 0, f"The switch {WITHDRAWN} has no effect")
    session.expect("the list marks it", ["list", "behaviours"], 0, f"{WITHDRAWN}: withdrawn")


if __name__ == "__main__":
    sys.exit(main(silent_name_server, registration_stall, slave_reconnect, producer_reconnect, master_address,
                  jvm_crash, withdrawn_switch))
