"""DLedger mode from the command line: its drills, the main job, exploration and bad input."""

import json
import re
import sys

from command_test import ROOT, main
from sizes import size
from window_claims import read_json

DRILLS = ROOT / "scenarios" / "dledger"
EXAMPLE = ROOT / "docs" / "examples" / "dledger"
SEEDS = size("1", "1..2")
SHORT_DRILL = DRILLS / "windows/failed-but-stored.json"


def followers_differ(session, fault, run):
    """Returns true if the followers' logs had different lengths when they missed their leader."""
    drill = read_json(DRILLS / "failover.json")
    del drill["matrix"]
    drill |= {"faults": {fault: drill["faults"][fault]}, "expectations": ["failover <= 11200 ms"]}
    (session.folder / "slow.json").write_text(json.dumps(drill))
    session.expect("the slow election repeats", ["run", "slow.json", "--seed", run["seed"], "--out", "slow"],
                   1, "New master")
    moment_ms = run["failover"]["elections"][0]["detected_ns"] // 1_000_000
    state = session.run("replay", "slow/repro.json", "--until", f"{moment_ms}ms").stdout
    return len(set(re.findall(r"(?m)^broker-[bc] .* ([\d,]+)$", state))) == 2


def failover(session):
    # With seed 27, a partition begins when only one follower has the leader's last entry.
    done = session.expect("each failover time lies in the range that DLedger's timers give",
                          ["run", DRILLS / "failover.json", "--seed", size("26..27", "1..200"), "--json"], 0)
    cells = json.loads(done.stdout)["cells"]
    for cell in cells:
        fault = cell["id"].removeprefix("fault=")
        for run in cell["runs"]:
            if fault != "hung-disk" and (run["metrics"]["failover"] or 0) > 11.2e9:
                session.check(f"{fault} with seed {run['seed']} exceeds 11.2 s only with unequal logs",
                              followers_differ(session, fault, run), str(run["failover"]))
    for run in next(cell for cell in cells if cell["id"] == "fault=power-loss")["runs"]:
        stages = run["rto"]["detailed_stages_ns"]
        session.check("a follower misses the leader after 4 to 6 s, and the stages add up",
                      4e9 <= stages["failure_detection"] <= 6.02e9
                      and stages["failure_detection"] + stages["election"] == run["metrics"]["failover"]
                      and sum(stages.values()) == run["rto"]["fault_ns"], str(stages))


def drills(session):
    for path in sorted(DRILLS.rglob("*.json")):
        if path.stem != "failover":
            # A window that only some runs show needs all of its seeds.
            few = [] if '"total"' in path.read_text(encoding="utf-8") else ["--seed", "1"]
            session.expect(f"{path.name} holds", ["run", path, "--quiet", *size(few, [])], 0)
    session.expect("a seed repeats bit for bit", ["run", SHORT_DRILL, "--seed", "1", "--verify"], 0)


def killed_broker(session):
    """A kill cuts 48 bytes for each entry from the queues, in the releases that DLedgerCommitLog says."""
    drill = ROOT / "tests/cases/dledger-one-kill.json"
    old_checkpoint = ["--set", "flushConsumeQueueThoroughInterval=86400000"]
    new_checkpoint = ["--set", "flushConsumeQueueThoroughInterval=1000"]
    recheck = ["--set", "recheckReputOffsetFromCq=true"]
    for release, changes, loses in (("4.9.8", [], False), ("5.3.3", [], True), ("5.3.3", recheck, False),
                                    ("5.5.1", new_checkpoint + recheck, False),
                                    ("5.4.0", old_checkpoint, True),
                                    ("5.5.1", old_checkpoint, False), ("5.5.1", new_checkpoint, True)):
        done = session.run("run", drill, "--rocketmq", release, *changes, "--json")
        lost = json.loads(done.stdout)["cells"][0]["runs"][0]["metrics"]["acked_loss"]
        # The headers of 1,400 entries of about 375 bytes are as long as 180 entries. Dispatch restores those
        # of the last 3 s, which are at most 60. Real 5.3.3 lost 158.
        session.check(f"{release} {changes} loses {'the end of its queues' if loses else 'nothing'}",
                      120 <= lost <= 180 if loses else lost == 0, str(lost))


def other_loads(session):
    scenario = session.folder / "five.json"
    brokers = {f"broker-{name}": {"role": "master" if name == "a" else "slave"} for name in "abcde"}
    scenario.write_text(json.dumps({
        "topology": {"name_servers": {"name-server": {}}, "dledger": {}, "brokers": brokers},
        "behaviour": {"preset": "hardened"},
        "load": {"producers": {"producer": {"rate": "20/s"}}, "consumers": {"consumer": {}}},
        "phases": {"prepare": "60 s", "hold": "50 s"},
        "faults": {"plan": [{"do": "host.destroy", "on": name, "when": "0 s"}
                            for name in ("broker-a", "broker-b")]},
    }))
    session.expect("five brokers survive the loss of two",
                   ["run", scenario, "--seed", "1", "--expect", "elections = 1", "--expect", "acked_loss = 0",
                    "--expect", "replicas.unequal = 0", "--expect", "rto <= 45 s"], 0)


def damaged_log(session):
    scenario = session.folder / "damaged.json"
    names = ("broker-a", "broker-b", "broker-c")
    flip = {"do": "fs.corrupt", "on": "broker-b", "when": "1 s", "damage": "flip", "offset": "500 B",
            "file": "/store/dledger-n1/data/" + "0" * 20}
    # Only broker-b has the last entries while the first leader is away.
    plan = [{"do": "process.kill", "on": "broker-c", "when": "0 s", "for": "4 s"}, flip,
            {"do": "host.destroy", "on": "broker-a", "when": "2 s"},
            {"do": "process.kill", "on": "broker-b", "when": "2 s", "for": "1 s"}]
    for file_bytes in (32_768, 1 << 20):
        scenario.write_text(json.dumps({
            "timing": {"broker_start": "100 ms", "pre_touch": "instant"},
            "topology": {"name_servers": {"name-server": {}}, "dledger": {},
                         "brokers": {name: {"role": "slave"} for name in names} | {"broker-a": {}}},
            "conf": {name: {"mappedFileSizeCommitLog": file_bytes} for name in names},
            "behaviour": {"preset": "hardened"},
            "load": {"producers": {"producer": {"rate": "20/s"}}},
            "phases": {"prepare": "60 s", "warm": "10 s", "inject": "5 s", "hold": "45 s"},
            "faults": {"plan": plan},
            "allow": ["corruption"],
        }))
        result = json.loads(session.run("run", scenario, "--seed", "1", "--json").stdout)
        run = result["cells"][0]["runs"][0]
        elected = [election["broker"] for election in run["failover"]["elections"]]
        said = run["note"] + str(run["health"])
        if file_bytes == 32_768:
            session.check("damage in an old file does not shorten the log", elected == ["broker-b"], said)
        else:
            session.check("a broker that has lost committed entries elects nobody",
                          not elected and "is damaged at offset" in said, said)


def main_job(session):
    done = session.expect("a directory gives the group",
                          ["run", "--conf", EXAMPLE, "--separate-hosts", "--seed", SEEDS,
                           "--expect", "acked_loss = 0"],
                          0, "3 brokers, DLedger mode")
    session.check("the summary and the verdict name the loss that these faults do not show",
                  "#9084" in done.stdout and "known loss" in done.stdout, done.stdout)
    text = (EXAMPLE / "broker-n1.conf").read_text(encoding="utf-8")
    one = session.folder / "one.conf"
    named = text
    for i in range(3):
        named = named.replace(f"n{i}-127.0.0.1", f"n{i}-mq{i}.example")
    one.write_text(named + "preferredLeaderId=n0\n")
    session.expect("one file is enough, even with host names and another preferred leader",
                   ["run", "--conf", one, "--seed", "1", "--expect", "acked_loss = 0"], 0,
                   "assumes 3 brokers")
    session.expect("and with RocketMQ 4.9", ["run", "--conf", one, "--seed", "1", "--rocketmq", "4.9.4"], 0)
    session.expect("files with different peers get no verdict",
                   ["run", "--conf", one, "--conf", EXAMPLE / "broker-n1.conf", "--separate-hosts",
                    "--seed", "1"], 4, "correct the files")
    one.write_text(named.replace(";n2-mq2.example:40913", ""))
    done = session.expect("a group of two loses nothing, but cannot replace a destroyed master",
                          ["run", "--conf", one, "--seed", SEEDS, "--expect", "acked_loss = 0"], 0,
                          "until fixed")
    session.check("a group of two is told that it has no majority",
                  "writes stop while either is down" in " ".join(done.stdout.split()), done.stdout)
    session.check("its outages are not blamed on the election", "the election" not in done.stdout,
                  done.stdout)


def lint(session):
    session.expect("the example has no warnings", ["lint-conf", "--strict", EXAMPLE], 0, "a majority")
    wrong = session.folder / "wrong.conf"
    wrong.write_text((EXAMPLE / "broker-n0.conf").read_text(encoding="utf-8").replace("Id=n0", "Id=n7"))
    done = session.run("lint-conf", wrong)
    session.check("an id that is not in the list is reported with its line",
                  done.returncode == 2 and "line 10" in done.stdout
                  and "valid dLegerSelfId" in " ".join(done.stdout.split()), done.stdout)


def exploration(session):
    runs = size(30, 5000)
    session.expect(f"{runs} hardened runs are clean",
                   ["explore", "--mode", "dledger", "--runs", runs, "--shrink-for", "0s"], 0)


def bad_input(session):
    for change, text in (
        ('topology/dledger={"count": 3}', "/topology/dledger"),
        ("topology/controllers={}", "one HA mode"),
        ('faults/plan=[{"do": "operator.promote", "on": "broker-b"}]', "only an election changes roles"),
        ("enableControllerMode=true", "has no controllers"),
        ("enableDLegerCommitLog=false", "in DLedger mode"),
    ):
        session.expect(f"{change} is refused", ["run", SHORT_DRILL, "--set", change], 2, text)
    session.expect("the metrics of the SyncStateSet need controllers",
                   ["run", SHORT_DRILL, "--expect", "set.exclusions = 0"], 2, "/topology/controllers")
    conf = EXAMPLE / "broker-n0.conf"
    session.expect("a broker in DLedger mode puts a classic drill into that mode",
                   ["check", ROOT / "scenarios/power-loss.json", "--conf", conf], 0, '"dledger"')
    for log in ("commitlog", "dledger-n1/data"):
        store = session.folder / log.replace("/", "-")
        (store / log).mkdir(parents=True)
        (store / "lock").touch()
        (store / log / ("0" * 20)).touch()
        session.expect(f"serve does not take a store with {log} for an empty one",
                       ["serve", "broker", "--conf", conf, "--store", store], 2, "would not find that log")
    session.expect("the store commands refuse a DLedger store", ["store", "verify", store], 2,
                   "DLedger store")


if __name__ == "__main__":
    sys.exit(main(failover, drills, killed_broker, other_loads, damaged_log, main_job, lint, exploration,
                  bad_input))
