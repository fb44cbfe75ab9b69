"""Start, stop, boot and operator times, and the phases of timers. Prints TAP."""

import json
import sys

from command_test import CASES, ROOT, main

SECOND = 10**9
SMALL = {"mappedFileSizeCommitLog": 1 << 20, "mappedFileSizeConsumeQueue": 20_000, "maxHashSlotNum": 500,
         "maxIndexNum": 2000}
KILL = {"do": "process.kill", "on": "a", "for": "1 s"}
POWER_LOSS = {"do": "host.power-loss", "on": "a-host", "for": "1 s"}
FAILOVER = ({"do": "host.destroy", "on": "a-host"}, {"do": "operator.promote", "on": "s"})
FIXED = {"broker_start": "4 s", "broker_stop": "7 s", "pre_touch": "1 GiB/s", "first_registration_lost": "0%"}


def drill(*faults, timing=None, jvm=None, slave=False):
    brokers = {"a": {"jvm": jvm or {"pre_touch": False}}}
    if slave:
        brokers["s"] = {"role": "slave", "jvm": {"pre_touch": False}}
    return {
        "timing": FIXED if timing is None else timing,
        "demands": "safety",
        "topology": {"name_servers": {"ns": {}}, "brokers": brokers},
        "conf": {name: {**SMALL, "flushDiskType": "SYNC_FLUSH"} for name in brokers},
        "topics": {"drill": {"queues": 1}},
        "load": {"producers": {"p": {"rate": "5/s", "queues": 1, "body": 64}}},
        "phases": {"warm": "1 s", "inject": "1 s", "hold": {"until": "writes-resume"}, "heal": "1 s"},
        "faults": {"f": list(faults)},
        "expectations": ["acked_loss >= 0"],
    }


def outages(session, scenario, *options, seeds="1"):
    (session.folder / "d.json").write_text(json.dumps(scenario))
    done = session.run("run", "d.json", "--seed", seeds, "--json", *options)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr
    return [run["rto"] for run in json.loads(done.stdout)["cells"][0]["runs"]]


def stage(session, name, scenario, *options, seeds="1"):
    """Returns the seconds that each run spent in the stage."""
    runs = outages(session, scenario, *options, seeds=seeds)
    return [run["detailed_stages_ns"][name] / SECOND for run in runs]


def near(session, name, values, expected):
    session.check(name, all(abs(value - expected) < 0.3 for value in values), f"{values}, not {expected}")


def start(session):
    near(session, "a start takes the profile's time", stage(session, "process_start", drill(KILL)), 4)
    near(session, "pre-touch adds the heap divided by the rate",
         stage(session, "process_start", drill(KILL, jvm={"heap": "6 GiB"})), 10)
    times = stage(session, "process_start", drill(KILL, timing={"broker_start": ["9 s", "2 s", "3 s"]}),
                  seeds="1..40")
    session.check("each seed draws its own time within the samples",
                  len(set(times)) == 40 and 2 <= min(times) < 2.5 and 7 < max(times) < 9.1, str(times))
    session.check("the middle sample is the median", 12 <= sum(time < 3 for time in times) <= 28, str(times))


def stop(session):
    restart = {"do": "operator.restart", "on": "a", "for": "1 ms"}
    near(session, "a clean shutdown takes the profile's time",
         stage(session, "process_stop", drill(restart)), 7)
    session.expect("a planned switchover loses nothing, because replication outlasts the client port",
                   ["run", CASES / "drills/planned-switchover.json"], 0)
    session.expect("without that wait it loses messages",
                   ["run", CASES / "drills/planned-switchover.json", "--seed", 1, "--set",
                    "timing/broker_stop=0s"], 1, "lost")


def registration(session):
    def waits(lost, *options):
        scenario = drill(*FAILOVER, slave=True, timing={**FIXED, "first_registration_lost": lost})
        scenario["phases"]["hold"]["at_most"] = "400 s"
        return stage(session, "registration", scenario, *options)

    near(session, "a broker registers as soon as it serves", waits("0%"), 0)
    near(session, "if that registration is lost, the next one follows after 10 s", waits("100%"), 10)
    near(session, "RocketMQ 4.9 does not lose it", waits("100%", "--rocketmq", "4.9.4"), 0)


def boot(session):
    times = stage(session, "host_boot", drill(POWER_LOSS), seeds="1..10")
    session.check("a host boots in 30 to 60 s by default",
                  len(set(times)) == 10 and 30 <= min(times) and max(times) < 60.1, str(times))
    near(session, "--boot-time sets it, and the phases wait for it",
         stage(session, "host_boot", drill(POWER_LOSS), "--boot-time", "4m"), 240)
    stated = drill(POWER_LOSS)
    stated["topology"]["hosts"] = {"a-host": {"boot": "2 s"}}
    near(session, "a stated boot time is kept", stage(session, "host_boot", stated, "--boot-time", "4m"), 2)


def operator(session):
    times = stage(session, "operator_delay", drill(*FAILOVER, slave=True), seeds="1..5")
    session.check("an operator takes 60 to 180 s by default",
                  len(set(times)) == 5 and 60 <= min(times) and max(times) <= 180, str(times))
    runs = outages(session, drill(*FAILOVER, slave=True), "--operator-delay", "10s", seeds="1..100")
    near(session, "--operator-delay sets it",
         [run["detailed_stages_ns"]["operator_delay"] / SECOND for run in runs], 10)
    totals = [run["fault_ns"] / SECOND for run in runs]
    session.check("with all times fixed, the phase of the 30 s route poll still spreads the outage",
                  20 <= max(totals) - min(totals) <= 35, f"{min(totals)} to {max(totals)}")


def profile_file(session):
    (session.folder / "t.json").write_text('{"broker_start": "11 s", "host_boot": "3 s"}')
    near(session, "--timing overrides the scenario",
         stage(session, "process_start", drill(KILL), "--timing", "t.json"), 11)
    near(session, "--boot-time overrides --timing",
         stage(session, "host_boot", drill(POWER_LOSS), "--timing", "t.json", "--boot-time", "5s"), 5)
    session.expect("a run that fails", ["run", "d.json", "--timing", "t.json", "--expect", "rto < 1s",
                                        "--out", "out"], 1)
    (session.folder / "t.json").unlink()
    session.expect("replays without the file", ["replay", "out/repro.json"], 1, "bit for bit")
    for text, message in (('{"broker_strat": "1 s"}', "t.json:1:"),
                          ('{"broker_stop": []}', "1 to 1000 times"),
                          ('{"host_boot": ["1 s", "soon"]}', "/host_boot/1"), ("[]", "must be an object"),
                          ('{"host_boot": "2 d"}', "at most 24 h")):
        (session.folder / "t.json").write_text(text)
        session.expect(f"refused: {text}", ["run", "d.json", "--timing", "t.json"], 2, message)
    for text in ("45", "5m..1m", "..", "1s..2s..3s"):
        session.expect(f"refused: --boot-time {text}",
                       ["run", "d.json", "--boot-time", text], 2, "such as 45s")


def options(session):
    (session.folder / "d.json").write_text(json.dumps(drill(KILL)))
    session.expect("--timing takes a name",
                   ["check", "d.json", "--timing", "legacy"], 0, '"timing": "legacy"')
    session.expect("but not together with a single time",
                   ["check", "d.json", "--timing", "instant", "--boot-time", "1m"], 2, "give only one")
    session.expect("an option without an effect gets a note", ["run", "d.json", "--operator-delay", "1m"], 0,
                   "--operator-delay has no effect")
    session.expect("explore does not ignore an option", ["explore", "--runs", 1, "--boot-time", "1m"], 2,
                   "have their own times")
    session.expect("nor does why", ["why", CASES / "formats/repro.json", "--rocketmq", "4.9.4"], 2,
                   "includes its release")
    short = {**drill(KILL), "phases": {"warm": "1 s", "inject": "1 s", "hold": "1 s", "heal": "1 s"}}
    near(session, "heal waits for a restart that outlasts it", stage(session, "process_start", short), 4)
    session.expect("a restarted 4.9 broker without new messages is read back",
                   ["run", "2m-2s-sync", "--rocketmq", "4.9.4", "--seed", 1, "--quiet"], 0)


def main_job(session):
    done = session.expect("the main job names its assumptions",
                          ["run", "--conf", ROOT / "docs/examples/broker.conf", "--seed", 1, "--boot-time",
                           "2m..3m", "--verbose"], 0)
    session.check("with the boot", "boot in 120 s to 180 s" in " ".join(done.stdout.split()), done.stdout)
    session.check("and marks the boot as assumed", "host boot (assumed)" in done.stdout, done.stdout)


if __name__ == "__main__":
    sys.exit(main(start, stop, registration, boot, operator, profile_file, options, main_job))
