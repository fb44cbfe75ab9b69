"""The mode k8s-pv from the command line: its drills, timers, exploration and bad input."""

import json
import re
import sys

from command_test import ROOT, main
from sizes import LONG, size

DRILLS = ROOT / "scenarios" / "k8s"
POD = "topology/brokers/broker-a/pod"
LOSS = {"do": "host.power-loss", "on": "a"}


def runs_of(session, name, path, *options, status=0):
    """Runs a drill, and returns the runs of each cell."""
    session.expect(name, ["run", path, *options, "--out", "out"], status)
    cells = json.loads((session.folder / "out/result.json").read_text(encoding="utf-8"))["cells"]
    return {cell["id"]: cell["runs"] for cell in cells}


def write_drill(session, faults, hold, **kubernetes):
    """Writes a drill with one pod on two nodes, in which starts and moves take fixed times."""
    timers = {"scheduling": "1 s", "attach": "2 s", "container_start": "1 s"}
    (session.folder / "drill.json").write_text(json.dumps({
        "topology": {"hosts": {"a": {}, "b": {}}, "disks": {"d1": {"attached_to": ["a", "b"]}},
                     "name_servers": {"name-server": {}}, "kubernetes": {"timers": timers} | kubernetes,
                     "brokers": {"broker-a": {"host": "a", "pod": {"volume": "d1"}}}},
        "conf": {"broker-a": {"flushDiskType": "SYNC_FLUSH"}}, "behaviour": {"preset": "hardened"},
        "load": {"producers": {"producer": {"rate": "1/s"}}}, "faults": {"plan": faults},
        "phases": {"prepare": "2 min", "inject": "1 s", "hold": hold,
                   "heal": {"until": "writes-resume", "at_most": "15 min"},
                   "settle": "5 min"}}))
    return "drill.json"


def times_of(session, name, drill, *options):
    """Returns, for each reason, the seconds from the first fault to its events."""
    (run,), = runs_of(session, name, drill, "--seed", 1, *options).values()
    times = {}
    for event in run["kubernetes_events"]:
        if (since := event["time_ns"] - run["faults"][0]["began_ns"]) >= 0:
            times.setdefault(event["reason"], []).append(since / 1e9)
    return times


def near(values, expected, tolerance=0.25):
    return len(values) == len(expected) and all(
        abs(value - wanted) <= tolerance for value, wanted in zip(values, expected, strict=True))


def gaps(times):
    return [later - earlier for earlier, later in zip(times, times[1:], strict=False)]


def failover(session):
    cells = runs_of(session, "failover.json holds", DRILLS / "failover.json", "--seed", size("1", "1..20"))
    for run in cells["fault=force-delete"]:
        stages = run["rto"]["detailed_stages_ns"]
        passed = ("failure_detection", "eviction_wait", "pod_deletion", "pod_scheduling", "unmount_wait",
                  "volume_detach", "volume_attach", "container_start", "process_start")
        session.check("a move passes through each stage, and both kinds of stages add up to the outage",
                      all(stages[name] > 0 for name in passed) and sum(stages.values())
                      == sum(run["rto"]["stages_ns"].values()) == run["rto"]["fault_ns"], str(run["rto"]))
    for run in cells["fault=reboot"]:
        stages = run["rto"]["detailed_stages_ns"]
        session.check("a reboot in place is not booked to Kubernetes' timers",
                      stages["failure_detection"] == stages["eviction_wait"] == 0
                      and stages["host_boot"] > 29e9, str(stages))


def drills(session):
    for path in sorted(set(DRILLS.glob("*.json")) - set(DRILLS.glob("manifest-*"))):
        if path.stem == "failover":
            continue
        # The median of tuned.json needs its own seeds.
        seeds = size([] if path.stem == "tuned" else ["--seed", "1"], ["--seed", "1..20"])
        session.expect(f"{path.name} holds", ["run", path, *seeds], 0)
    session.expect("the summary names the forced detach as the cause of failed sends",
                   ["run", DRILLS / "b133-dead-mount.json", "--seed", 1], 0, "Kubernetes detached the volume")
    session.expect("a seed repeats bit for bit", ["run", DRILLS / "probes.json", "--seed", 1, "--verify"], 0)


def drills_need_their_cause(session):
    def fails(name, drill, setting, expectation):
        done = session.run("run", DRILLS / drill, "--seed", 1, "--set", setting)
        text = " ".join(done.stdout.split())
        session.check(name, done.returncode == 1 and f"expected {expectation}" in text, text + done.stderr)

    for cell, kind in (("tcp", "send"), ("send", "tcp")):
        fails(f"the cell {cell} fails with a {kind} probe", "probes.json",
              f"matrix/probe/{cell}=" + json.dumps({f"{POD}/liveness_probe": {"kind": kind}}),
              "stage.failure_detection")
    fails("there is no crash loop without the liveness probe", "crash-loop.json",
          POD + '={"volume": "local"}', "rto.fault = never")
    fails("nor if the log stays in the page cache", "crash-loop.json",
          "topology/hosts/a/memory=1GiB", "rto.fault = never")
    fails("a startup probe that gives up early does not prevent it", "crash-loop.json",
          "matrix/startup-probe/yes=" + json.dumps({f"{POD}/startup_probe": {"kind": "tcp"}}),
          "pod.probe_kills = 0")


def summary(session):
    done = session.run("run", "k8s/failover", "--seed", 1)
    note = "node-dead; control-plane-down: writes were still down when the load ended. The drill expects"
    session.check("the summary says why an endless outage passes, and nothing warns of the run time",
                  note in " ".join(done.stdout.split()) and not done.stderr, done.stdout + done.stderr)
    drill = write_drill(session, [{"do": "host.destroy", "on": "a"}], "10 s")
    done = session.run("run", drill, "--seed", 1)
    session.check("a broker that never returns is explained by its pod", done.returncode == 1
                  and "the pod of broker-a is stuck in Terminating" in " ".join(done.stdout.split()),
                  done.stdout)
    done = session.run("run", DRILLS / "tuned.json", "--seed", 1, "--set", "flushDiskType=ASYNC_FLUSH",
                       "--set", "flushIntervalCommitLog=10000")
    text = " ".join(done.stdout.split())
    session.check("a destroyed node loses its page cache, but not the volume",
                  "discards the dirty pages" in text and "destroyed" not in text, text)


def versions(session):
    tuned = ["--set", f"{POD}/toleration=10s", "--set", f"{POD}/grace_period=0s"]
    found = {version: times_of(session, f"a node is lost in {version}",
                               write_drill(session, [LOSS], "9 min", version=version), *tuned)
             for version in ("1.23", "1.31", "1.34")}
    session.check("from 1.32, a node is NotReady 10 s later",
                  near(found["1.34"]["NodeNotReady"], [found["1.31"]["NodeNotReady"][0] + 10]), str(found))
    for version, delay in (("1.31", 5), ("1.34", 0)):
        times = found[version]
        steps = gaps([times[each][0] for each in ("NodeNotReady", "NodeTainted", "Evicted", "ForcedDetach")])
        session.check(f"in {version}, the taint takes {delay} s, the eviction 10 s and the detach 360 s",
                      near(steps, [delay, 10, 360]), str(times))
    session.check("before 1.24, the kubelet notices the attach only after its back-off",
                  found["1.23"]["Started"][0] > found["1.31"]["Started"][0] + 5, str(found))
    times = times_of(session, "the forced detach is disabled",
                     write_drill(session, [LOSS], "9 min", force_detach=False), *tuned)
    session.check("then the volume waits for the node", "ForcedDetach" not in times
                  and times["Detached"][0] > 540 and near(gaps(times["FailedMount"])[:2], [123, 123]),
                  str(times))


def back_offs(session):
    probe = json.dumps({"kind": "tcp", "failure_threshold": 1})
    kill = {"do": "process.kill", "on": "broker-a"}
    drill = write_drill(session, [kill], "12 min")
    session.run("run", drill, "--seed", 1, "--set", f"{POD}/liveness_probe={probe}", "--out", "out")
    run = json.loads((session.folder / "out/result.json").read_text(encoding="utf-8"))["cells"][0]["runs"][0]
    events = [event for event in run["kubernetes_events"] if event["reason"] in ("BackOff", "Started")]
    waits = [(after["time_ns"] - event["time_ns"]) / 1e9 - 1
             for event, after in zip(events, events[1:], strict=False) if event["reason"] == "BackOff"]
    session.check("CrashLoopBackOff doubles from 10 s to 300 s",
                  near(waits[:7], [10, 20, 40, 80, 160, 300, 300]), str(waits))

    faults = [{"do": "operator.drain", "on": "a"}, {"do": "volume.api-error", "on": "b"}]
    times = times_of(session, "the cloud refuses an attach", write_drill(session, faults, "70 s"))
    session.check("the attacher's back-off doubles from 1 s",
                  near([gap - 2 for gap in gaps(times["FailedAttach"])[:4]], [1, 2, 4, 8]), str(times))

    outage = {"do": "process.kill", "on": "control-plane", "when": "200 s", "for": "5 s"}
    times = times_of(session, "the control plane restarts", write_drill(session, [LOSS, outage], "9 min"))
    session.check("the toleration begins again", near(times["Evicted"], [505]), str(times))


def fault_examples(session):
    listed = re.findall(r'\{"do".*\}', session.run("list", "faults").stdout)
    examples = {each["do"]: each for each in map(json.loads, listed)}
    drain = examples["operator.drain"]
    for kind, more, reason in (("operator.drain", [], "Evicted"),
                               ("operator.force-delete", [LOSS], "PodDeleted"),
                               ("operator.out-of-service", [LOSS], "ForcedDetach"),
                               ("volume.api-error", [drain], "FailedAttach"),
                               ("volume.busy", [drain], "FailedUnmount")):
        times = times_of(session, f"the example of {kind} runs",
                         write_drill(session, [*more, examples[kind]], "100 s"))
        session.check(f"and causes the event {reason}", reason in times, str(times))
    drill = write_drill(session, [{"do": "disk.destroy", "on": "broker-a"}], "10 s")
    session.expect("a destroyed volume loses every message", ["run", drill, "--seed", 1], 1, "was destroyed")


def exploration(session):
    runs = size(50, 1000)
    for first in range(1, runs, 250):
        session.expect("hardened runs find nothing",
                       ["explore", "--mode", "k8s-pv", "--first-seed", first,
                        "--runs", min(runs + 1 - first, 250)], 0)
    for drill, bug in (("b113-force-deleted-pod-runs", "detach-keeps-access"),
                       ("drain", "attach-never-retried"), ("b133-dead-mount", "kubelet-keeps-dead-mount"),
                       ("b136-node-returns", "orphan-stays-in-use")):
        if LONG:
            session.expect(f"{bug} is found",
                           ["sensitivity", "--bug", bug, "--runs", 300, "--shrink-for=0s"], 0)
        session.expect(f"{drill} fails with the bug {bug}",
                       ["run", DRILLS / f"{drill}.json", "--seed", 1, "--set", f'behaviour/bugs=["{bug}"]'],
                       1)


def bad_input(session):
    def refused(message, setting, drill=DRILLS / "tuned.json"):
        done = session.run("run", drill, "--set", setting, "--out", "refused")
        session.check(f"{setting} is refused", done.returncode == 2 and message in done.stderr
                      and done.stderr.count("\n") == 1 and not (session.folder / "refused").exists(),
                      done.stderr)

    def fault(kind, on, **more):
        return "faults/node-dead=" + json.dumps([LOSS, {"do": kind, "on": on} | more])

    refused('"local" or the name of a disk', f"{POD}/volume=d2")
    refused("the host attaches a shared one", f"{POD}/volume=local")
    refused("must be one of tcp, send", POD + '/liveness_probe={"kind": "http"}')
    refused("must be at least 100 ms", POD + '/liveness_probe={"kind": "tcp", "period": "0 s"}')
    refused('from "1.20" to "1.34"', "topology/kubernetes/version=2")
    refused("only from version 1.30", 'topology/kubernetes={"version": "1.29", "force_detach": false}')
    refused("healthy nodes would become NotReady", 'topology/kubernetes/timers={"node_monitor_grace": "5 s"}')
    refused("no host", "topology/kubernetes/control_plane=elsewhere")
    refused("a host on which a pod can run", fault("operator.drain", "name-server"))
    refused("whose volume moves", fault("operator.wipe-write-permission", "broker-a"))
    refused("must be a fenced broker", fault("fence.forget", "a"))
    refused("must be at least 1 MiB/s", '/timing={"full_check": "1 KiB/s"}')
    classic = ROOT / "scenarios/power-loss.json"
    refused("has no effect without pods", "topology/kubernetes={}", classic)
    refused("needs a Kubernetes cluster", 'faults/drain=[{"do": "operator.drain"}]', classic)
    session.expect("a metric of pods needs pods", ["run", classic, "--expect", "pod.evictions = 0"], 2,
                   "needs a k8s-pv broker")
    session.expect("so does a bug", ["explore", "--mode", "single", "--bug", "detach-keeps-access"], 2,
                   "use --mode k8s-pv")
    old = write_drill(session, [LOSS], "10 s", version="1.25")
    refused("needs Kubernetes 1.26", fault("operator.out-of-service", "a").replace("node-dead", "plan"), old)


if __name__ == "__main__":
    sys.exit(main(failover, drills, drills_need_their_cause, summary, versions, back_offs, fault_examples,
                  exploration, bad_input))
