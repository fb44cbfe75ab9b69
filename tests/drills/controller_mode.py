"""Controller mode from the command line: its drills, the main job, exploration and bad input."""

import json
import re
import sys

from command_test import ROOT, main
from sizes import size
from window_claims import read_json

DRILLS = ROOT / "scenarios" / "controller"
EXAMPLE = ROOT / "docs" / "examples" / "controller"
SEEDS = size("1", "1..2")


def failover(session):
    drill = DRILLS / "failover.json"
    done = session.expect("each failover time lies in the range that RocketMQ's timers give",
                          ["run", drill, "--seed", size("1", "1..200"), "--json"], 0)
    cells = {cell["id"]: cell for cell in json.loads(done.stdout)["cells"]}
    done = session.expect("the summary has the times", ["run", drill, "--seed", "2"], 0, "New master")
    text = " ".join(done.stdout.split())
    left = re.search(r"broker-\w left the SyncStateSet [\d.]+ s after the fault.* because", text)
    session.check("the summary names a replica that left the set, with time and reason", bool(left), text)
    for run in cells["fault=cut-from-slaves"]["runs"]:
        # The master closes a silent connection after haHousekeepingInterval, 20 s, and a select of 1 s.
        delays = [each["began_ns"] - run["faults"][0]["began_ns"] for each in run["failover"]["exclusions"]]
        session.check("silent slaves leave the set after 15 to 21 s",
                      len(delays) == 2 and all(15e9 <= delay <= 21.1e9 for delay in delays), str(delays))
        workers = {wait["worker"] for wait in run["waits"] if "HAConnection" in wait["worker"]}
        session.check("slaves that reconnect reuse the master's two workers", len(workers) <= 2, str(workers))
    for run in cells["fault=power-loss"]["runs"]:
        stages = run["rto"]["detailed_stages_ns"]
        session.check("the stages of an outage name detection and election, and add up",
                      stages["failure_detection"] + stages["election"] == run["metrics"]["failover"]
                      and sum(stages.values()) == run["rto"]["fault_ns"], str(stages))


def drills(session):
    for path in sorted(DRILLS.rglob("*.json")):
        if path.stem not in ("failover", "migration"):
            session.expect(f"{path.name} holds", ["run", path, "--quiet", *size(["--seed", "1"], [])], 0)
    done = session.expect("a consumer skips messages after an unclean election",
                          ["run", ROOT / "scenarios/incidents/b155-skip-after-truncation.json",
                           "--seed", "1"],
                          0, "were skipped by a consumer")
    session.check("the advice names no role of the classic mode",
                  "SYNC_MASTER" not in done.stdout, done.stdout)


def migration(session):
    drill = DRILLS / "migration.json"
    done = session.expect("migration.json holds", ["run", drill, "--seed", size("1", "1..100")], 0)
    text = " ".join(done.stdout.split())
    for finding in ("lagging-master-first: broker-b never joined the SyncStateSet",
                    "lagging-slave-first: a slave has diverged from its master",
                    "lost messages are still on broker-a"):
        session.check(f"the summary says: {finding}", finding in text, text)
    session.check("a planned restart is not called a fault", "the fault itself" not in text, text)

    def migrate(broker, stop_s, start_s):
        return {"do": "operator.reconfigure", "on": broker, "set": {"enableControllerMode": True},
                "when": f"{stop_s} s", "for": f"{start_s - stop_s} s"}

    def expect(name, plan, conditions, gaps="faithful"):
        scenario = read_json(drill)
        del scenario["matrix"]
        scenario |= {"faults": {"plan": plan}, "expectations": [{"every_run": each} for each in conditions]}
        scenario["behaviour"] = {"set": {"epoch.history-has-gaps": gaps}}
        scenario["phases"] |= {"inject": "100 s", "hold": "60 s"}
        (session.folder / "variant.json").write_text(json.dumps(scenario))
        session.expect(name, ["run", "variant.json", "--seed", "1"], 0)

    kill = {"do": "process.kill", "on": "role:master", "when": "95 s", "for": "30 s"}
    destroy = {"do": "host.destroy", "on": "role:master", "when": "95 s"}
    aligned = [migrate("broker-a", 0, 40), migrate("broker-b", 20, 50)]
    lagging = [migrate("broker-b", 0, 50), migrate("broker-a", 20, 40)]
    expect("after a migration with aligned logs, the slave takes over", [*aligned, destroy],
           ["elections = 2", "acked_loss = 0"])
    expect("a slave that lagged does not, so the group waits for its master", [*lagging, kill],
           ["rto.client >= 30 s", "acked_loss = 0"])
    expect("a hardened master ships what precedes its first epoch", lagging,
           ["set.exclusions = 0", "acked_loss = 0", "replicas.unequal = 0"], "hardened")
    expect("a hardened old master truncates what the new one lacks",
           [migrate("broker-b", 0, 40), migrate("broker-a", 20, 50)],
           ["set.exclusions = 0", "acked_loss >= 1", "replicas.unequal = 0"], "hardened")
    expect("a master that is down can be migrated too",
           [{"do": "process.kill", "on": "role:master", "when": "0 s", "for": "40 s"},
            migrate("broker-a", 10, 40), migrate("broker-b", 20, 50)],
           ["elections = 1", "acked_loss = 0"])
    session.expect("brokers that start in different modes are refused",
                   ["run", drill, "--set", "conf/broker-b/enableControllerMode=true"], 2, "the same mode")


def quorums(session):
    drill = DRILLS / "windows/no-all-ack.json"
    for quorum in ({"count": 1}, {"count": 5}, {"in_name_servers": True}):
        session.expect(f"the controllers {quorum} elect a new master",
                       ["run", drill, "--seed", "1", "--set", f"topology/controllers={json.dumps(quorum)}",
                        "--expect", "elections = 1"], 0)
    session.expect("a loss is explained by the election",
                   ["run", DRILLS / "windows/two-masters.json", "--seed", "1"], 0,
                   "the elected master lacked")
    session.expect("a seed repeats bit for bit", ["run", drill, "--seed", "1", "--verify"], 0)


def main_job(session):
    session.expect("a directory gives the brokers and the controllers",
                   ["run", "--conf", EXAMPLE, "--seed", SEEDS, "--expect", "acked_loss = 0"], 0,
                   "2 brokers, ASYNC_FLUSH, allAckInSyncStateSet=true, 3 controllers")
    broker = session.folder / "broker.conf"
    broker.write_text("enableControllerMode=true\ncontrollerAddr=ctl.example:9878\nbrokerRole=SLAVE\n")
    session.expect("without allAckInSyncStateSet, the advice is to set it",
                   ["run", "--conf", broker, "--seed", SEEDS], 0, "   allAckInSyncStateSet=true\n")
    slow = session.folder / "controller.conf"
    slow.write_text("controllerDLegerGroup=g\ncontrollerDLegerSelfId=n0\n"
                    "controllerDLegerPeers=n0-127.0.0.1:9878\nnotifyBrokerRoleChanged=false\n")
    session.expect("without notifications, a new master waits for its next poll",
                   ["run", "--conf", broker, "--conf", f"controller={slow}", "--seed", SEEDS,
                    "--expect", "failover > 20 ms"], 0, "1 controller")
    session.expect("a classic cluster is told what Controller mode would gain",
                   ["run", "--conf", ROOT / "docs/examples/broker.conf", "--seed", SEEDS, "--verbose"], 0,
                   "Use enableControllerMode=true")


def early_shrink(session):
    """No output recommends allAckInSyncStateSet for 5.4.0 or later without naming the loss that remains."""
    classic = ROOT / "docs/examples/broker.conf"
    for release, arguments, warns in (
        ("5.3.4", ["lint-conf", EXAMPLE], False),
        ("5.4.0", ["lint-conf", EXAMPLE], True),
        ("5.3.4", ["run", "--conf", EXAMPLE, "--seed", "1"], False),
        ("5.4.0", ["run", "--conf", EXAMPLE, "--seed", "1"], True),
        ("5.5.1", ["run", "--conf", classic, "--seed", "1", "--verbose"], True),
        ("5.5.1", ["run", "--conf", EXAMPLE, "--set", "allAckInSyncStateSet=false", "--seed", "1"], True),
        ("5.5.1", ["run", DRILLS / "windows/no-all-ack.json", "--seed", "1", "--verbose"], True),
    ):
        done = session.run(*arguments, "--rocketmq", release)
        said = "even with allAckInSyncStateSet=true" in " ".join(done.stdout.split())
        session.check(f"{arguments[0]} with {release} {'names' if warns else 'does not name'} the loss",
                      done.returncode == 0 and said == warns, done.stdout + done.stderr)
    # The master's first proposal reaches no controller, so the master must repeat it.
    plan = [{"do": "process.kill", "on": "controller-1", "for": "2 s"},
            {"do": "process.kill", "on": "broker-b", "when": "1 s", "for": "20 s"}]
    drill = read_json(DRILLS / "windows/early-shrink.json")
    del drill["matrix"]
    drill |= {"faults": {"plan": plan},
              "expectations": ["elections = 0", "set.exclusions = 1", "replicas.unequal = 0"]}
    (session.folder / "rejoin.json").write_text(json.dumps(drill))
    session.expect("a slave that the master has dropped leaves the controller's set, and rejoins",
                   ["run", "rejoin.json", "--seed", "1"], 0)


def unequal_files(session):
    first = EXAMPLE / "broker-a.conf"
    text = (EXAMPLE / "broker-b.conf").read_text(encoding="utf-8")
    weak = session.folder / "weak.conf"
    weak.write_text(text.replace("allAckInSyncStateSet=true", "allAckInSyncStateSet=false"))
    for files in ((first, weak), (weak, first)):
        done = session.expect("the weaker file decides, in either order",
                              ["run", "--conf", files[0], "--conf", files[1], "--seed", "1..2",
                               "--expect", "acked_loss = 0"], 1, "allAckInSyncStateSet=false, 3 controllers")
        session.check("the run warns of the difference",
                      "differ in allAckInSyncStateSet" in " ".join(done.stdout.split()), done.stdout)
    session.expect("lint-conf reports the difference", ["lint-conf", first, weak], 0, "either can be elected")
    learner = session.folder / "learner.conf"
    learner.write_text(text + "asyncLearner=true\n")
    session.expect("a learner is no replacement for the master",
                   ["run", "--conf", learner, "--conf", first, "--seed", SEEDS, "--verbose"], 0,
                   "An asyncLearner is never elected")


def lint(session):
    session.expect("the example has no warnings", ["lint-conf", "--strict", EXAMPLE], 0,
                   "a controller's file")
    unclean = session.folder / "controller.conf"
    unclean.write_text((EXAMPLE / "controller.conf").read_text(encoding="utf-8").replace("=false", "=true"))
    session.expect("an unclean election gets a warning", ["lint-conf", unclean], 0, "a lagging slave")


def exploration(session):
    runs = size(30, 5000)
    session.expect(f"{runs} hardened runs are clean",
                   ["explore", "--mode", "controller", "--runs", runs, "--shrink-for", "0s"], 0)


def damaged_epoch_file(session):
    plan = [{"do": "fs.corrupt", "on": "broker-b", "when": "0 s", "file": "/store/epochFileCheckpoint",
             "damage": "flip", "offset": "3 B"},
            {"do": "process.kill", "on": "broker-b", "when": "1 s", "for": "1 s"}]
    scenario = session.folder / "damaged.json"
    scenario.write_text(json.dumps({
        "topology": {"name_servers": {"name-server": {}}, "controllers": {"count": 1},
                     "brokers": {"broker-a": {}, "broker-b": {"role": "slave"}}},
        "load": {"producers": {"producer": {"rate": "20/s"}}},
        "phases": {"prepare": "60 s", "hold": "40 s"},
        "faults": {"plan": plan},
    }))
    session.expect("a damaged epoch file is counted, and the slave follows its master again",
                   ["run", scenario, "--seed", "1", "--expect", "refused_peers = 1",
                    "--expect", "replicas.unequal = 0", "--expect", "acked_loss = 0"], 0)


def bad_input(session):
    def reconfigure(value):
        return json.dumps([{"do": "operator.reconfigure", "on": "broker-a", "for": "0 s",
                            "set": {"enableControllerMode": value}}])

    drill = DRILLS / "windows/no-all-ack.json"
    broker = session.folder / "broker.conf"
    broker.write_text("enableControllerMode=true\ncontrollerAddr=127.0.0.1:9878\n")
    for change, text in (
        ('topology/controllers={"count": 0}', "/topology/controllers/count"),
        ('topology/controllers={"hosts": ["nowhere"]}', "there is no such host"),
        ('topology/controllers={"count": 1, "in_name_servers": true}', "remove this key"),
        ('topology/controllers={"conf": {"enableElectUncleanMaster": "maybe"}}', "true or false"),
        ('faults/plan=[{"do": "operator.demote", "on": "broker-a"}]', "only the controller changes roles"),
        ("transientStorePoolEnable=true", "no transient pool"),
        ("enableControllerMode=false", "would never use the controllers"),
        (f"faults/plan={reconfigure(False)}", "a return from Controller mode is not simulated"),
        ("/rocketmq=4.9.4", "has no Controller mode"),
    ):
        session.expect(f"{change} is refused", ["run", drill, "--set", change], 2, text)
    classic = ROOT / "scenarios/power-loss.json"
    session.expect("a broker in Controller mode adds controllers to a classic drill",
                   ["check", classic, "--conf", broker], 0, '"controllers"')
    session.expect("a migration needs controllers",
                   ["run", classic, "--set", f"faults/power-loss={reconfigure(True)}"], 2,
                   "needs controllers")
    session.expect("and so do the mode's metrics", ["run", classic, "--expect", "elections = 0"], 2,
                   "/topology/controllers")
    session.expect("a controller's file alone is not a cluster",
                   ["run", "--conf", EXAMPLE / "controller.conf"], 2, "add a broker's file")


if __name__ == "__main__":
    sys.exit(main(failover, drills, migration, quorums, main_job, early_shrink, unequal_files, lint,
                  exploration, damaged_epoch_file, bad_input))
