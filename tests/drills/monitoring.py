"""The monitoring metrics move when their cause is injected, and stay still otherwise."""

import json
import sys

from command_test import main

SECOND = 10**9


def fault(kind, target, **members):
    return {"do": kind, "on": target, "when": "500 ms", "for": "6 s", **members}


# The metrics that each set of faults must move, and some that it must not.
CASES = {
    # Nothing in this cluster reads the clock of the clients' host.
    "harmless": ([fault("clock.step", "client-host", by="1 s")], set(), None),
    "slave-cut-off": (
        [fault("net.partition", "a-s")],
        {"replication lag", "replication bytes behind", "sync-ack timeouts", "producer failure rate",
         "producer average RT", "producer TP99", "putMessageEntireTimeMax"},
        {"fsync latency", "disk await", "pageCacheLockTimeMills", "master switches", "rejected requests"}),
    "disk-hangs": (
        [fault("disk.hang", "a", **{"for": "12 s"})],
        {"fsync latency", "disk utilization", "disk queue depth", "disk await", "pageCacheLockTimeMills",
         "sendThreadPoolQueueSize", "rejected requests", "putTps"},
        {"file deletion latency", "master switches", "disk space used", "dead-letter growth"}),
    "consumer-paused": ([fault("process.pause", "c")], {"consumer backlog", "getTransferredTps"}, None),
    "disk-fills": ([fault("disk.fill", "a", used="60%")], {"disk space used"}, {"producer failure rate"}),
    "burst": ([fault("load.burst", "p", rate="3000/s", **{"for": "2 s"})], {"putTps", "disk throughput"},
              {"producer failure rate"}),
    "promotion": ([{"do": "host.destroy", "on": "a"}, {"do": "operator.promote", "on": "a-s", "when": "1 s"}],
                  {"master switches"}, set()),
}
DRILL = {
    "demands": "safety",
    "timing": {"broker_start": "1 s", "pre_touch": "instant"},
    "topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}, "a-s": {"role": "slave"}}},
    "conf": {"a": {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2, "slaveTimeout": 2000}},
    "load": {"producers": {"p": {"rate": "100/s", "in_flight": 1000, "body": "2 KiB"}},
             "consumers": {"c": {}}},
    "phases": {"prepare": "120 s", "warm": "7 s", "inject": "2 s", "hold": "13 s", "heal": "1 s"},
    "faults": {name: faults for name, (faults, _, _) in CASES.items()},
}


def result_of(session, drill, *options):
    (session.folder / "drill.json").write_text(json.dumps(drill))
    done = session.run("run", "drill.json", "--json", *options)
    session.check("the drill passes", done.returncode == 0, done.stderr)
    return json.loads(done.stdout)


def moved(run):
    return {name for name, metric in run["monitoring"]["metrics"].items() if metric["moved_ns"] is not None}


def causes(session):
    # --verify compares the fingerprint of the sampled run with that of two runs without sampling.
    result = result_of(session, DRILL, "--verify")
    runs = {cell["values"]["fault"]: cell["runs"][0] for cell in result["cells"]}
    for name, (_, must, must_not) in CASES.items():
        found = moved(runs[name])
        wrong = found - must if must_not is None else found & must_not
        session.check(f"{name} moves its metrics and not the others", must <= found and not wrong,
                      f"did not move: {must - found}; moved: {wrong}")

    # The fault comes in the middle of a second, and the first send fails after slaveTimeout.
    run = runs["slave-cut-off"]
    began, failure = run["faults"][0]["began_ns"], run["monitoring"]["first_failure_ns"]
    lag = run["monitoring"]["metrics"]["replication lag"]
    session.check("the first failure comes after slaveTimeout",
                  abs(failure - began - 2 * SECOND) < SECOND // 20, str(run["monitoring"]))
    session.check("the lag moves at the slave, at the end of the fault's second, 1.5 s before that failure",
                  lag["broker"] == "a-s" and abs(lag["moved_ns"] - began - SECOND // 2) < SECOND // 20
                  and lag["lead_ns"] == failure - lag["moved_ns"], str(lag))
    session.check("the baseline is the producer's rate",
                  99 <= run["monitoring"]["metrics"]["putTps"]["baseline_min"] <= 101, str(run["monitoring"]))
    backlog = runs["consumer-paused"]["monitoring"]["metrics"]["consumer backlog"]
    session.check("without a failed send, there is no lead", backlog["lead_ns"] is None, str(backlog))

    modelled = {name for name, monitor in result["monitors"].items() if "not_modelled" not in monitor}
    session.check("every modelled metric has a value",
                  modelled == set(run["monitoring"]["metrics"]), str(modelled))
    untested = modelled - {name for _, must, _ in CASES.values() for name in must}
    session.check("every metric is moved here or in `other_causes`",
                  untested == {"dead-letter growth", "dispatchBehindBytes", "file deletion latency"},
                  str(untested))


def other_causes(session):
    failing = {"phases": {"warm": "3 s", "inject": "2 s", "hold": "12 s", "heal": "1 s"},
               "topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}}},
               "load": {"producers": {"p": {}},
                        "consumers": {"c": {"fails": {"after": "5 s", "max_reconsume_times": 0}}}},
               "faults": {"harmless": CASES["harmless"][0]}}
    run = result_of(session, failing)["cells"][0]["runs"][0]
    session.check("a failing consumer makes dead letters",
                  "dead-letter growth" in moved(run), str(moved(run)))
    result = json.loads(session.run("run", "playbooks/promotion-incident", "--seed", "1..5", "--json").stdout)
    samples = [run["monitoring"]["metrics"] for run in result["cells"][0]["runs"]]
    metrics = samples[0]
    chains = [[each[name]["lead_ns"] for name in ("fsync latency", "replication lag", "producer average RT")]
              for each in samples]
    # Two metrics can move in the same one-second sample, and one slow send can move the average early.
    session.check("in most runs of the incident, the flush, the slave and the sends slow down in turn",
                  sum(flush >= lag > sends for flush, lag, sends in chains) >= 3
                  and min(map(min, chains)) > 0, str(chains))
    session.check("its slow journal holds up the dispatch",
                  metrics["dispatchBehindBytes"]["moved_ns"] is not None)
    result = json.loads(session.run("run", "faults/slow-unlink", "--seed", "1", "--json").stdout)
    slow = [moved(cell["runs"][0]) for cell in result["cells"] if "monitoring" in cell["runs"][0]]
    session.check("a slow removal is seen",
                  any("file deletion latency" in names for names in slow), str(slow))


def reports(session):
    drill = {**DRILL, "faults": {"slave-cut-off": CASES["slave-cut-off"][0]}}
    (session.folder / "drill.json").write_text(json.dumps(drill))
    session.expect("--verbose names the early metrics", ["run", "drill.json", "--verbose", "--out", "out"], 0,
                   "replication lag 1.5")
    session.check("so does summary.md",
                  "replication lag 1.5" in (session.folder / "out/summary.md").read_text())
    early = result_of(session, drill, "--set", "phases/warm=100ms")["cells"][0]["runs"][0]
    session.check("a fault in the first second has no baseline", "monitoring" not in early)


if __name__ == "__main__":
    sys.exit(main(causes, other_causes, reports))
