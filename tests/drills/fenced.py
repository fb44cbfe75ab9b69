"""Takeover by fencing from outside. Prints TAP; by hand:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/fenced.py [PART ...]
"""

import json
import re
import sys

from explore import ROOT, main
from sizes import LONG, size  # explore has put its folder on the path.

FENCED = ROOT / "scenarios" / "fenced"


def scenario(name):
    return json.loads(re.sub(r"^\s*//.*", "", (FENCED / name).read_text(), flags=re.M))


def runs_in(drydock, folder):
    """The first run of each cell."""
    return {cell["id"]: cell["runs"][0] for cell in json.loads((drydock.folder / folder / "result.json").read_text())["cells"]}


def holds(drydock, what, path, out):
    done = drydock.run("run", path, "--seed", size("1", "1..2"), "--out", out, "--verbose")
    drydock.check(what, done.returncode == 0, done.stderr + done.stdout.split("\nassumed")[0][-3000:])
    return done.stdout


def stages(run):
    return run["fencing"]["takeovers"][0]["stages_ns"]


def start_ns(run):
    """Returns the time for which the broker's process was starting."""
    return run["rto"]["detailed_stages_ns"]["process_start"]


def drills(drydock):
    texts = {path.stem: holds(drydock, f"{path.name} holds", path, path.stem) for path in sorted(FENCED.glob("*.json"))}
    drydock.check("N and M are printed beside their prediction",
                  bool(re.search(r"N: detect.*N \+ M\n.*\n  predicted +2\.00 s", texts["takeover"])), texts["takeover"])
    drydock.check("a lost disk is outside the guarantee", "outside the guarantee" in texts["disk-lost"], texts["disk-lost"])

    runs = runs_in(drydock, "takeover")
    crash, alone = (runs[f"fault={fault},preset=hardened,window=5s"] for fault in ("node-crash", "no-control-plane"))
    drydock.check("without name server and network a takeover is the same, to the millisecond",
                  all(abs(stages(crash)[stage] - ns) < 1e6 for stage, ns in stages(alone).items()), f"{stages(crash)} {stages(alone)}")
    whole = crash["rto"]["stages_ns"]
    drydock.check("rto.fault is rto.service, route and client", whole["route"] > 0
                  and {**whole, "route": 0, "client": 0} == stages(crash), str(whole))

    recover = {cell[len("sweep="):]: stages(run)["recover"] for cell, run in runs_in(drydock, "recovery-time").items()}
    for rising in (["base", "256-queues", "1024-queues"], ["1024-queues-32-threads", "1024-queues"],
                   ["base", "60-files-a-queue"], ["base", "4-times-the-bytes", "16-times-the-bytes"],
                   ["16-times-the-bytes-young-checkpoint", "16-times-the-bytes"]):
        drydock.check("M rises: " + ", ".join(rising), all(recover[a] < recover[b] for a, b in zip(rising, rising[1:])), str(recover))
    for cell, run in runs_in(drydock, "recovery-time").items():
        takeover = run["fencing"]["takeovers"][0]
        seen, predicted = (sum(spans.values()) - spans["detect"] - start_ns(run)
                           for spans in (takeover["stages_ns"], takeover["predicted_ns"]))
        drydock.check(f"{cell}: M without the start is predicted within a factor of 2",
                      predicted / 2 < seen < predicted * 2, f"{seen} {predicted}")


def start_times(drydock):
    def runs_with(*settings):
        drydock.run("run", FENCED / "b118-hung-log.json", "--seed", "1..3", "--out", "out",
                    *(word for setting in settings for word in ("--set", setting)))
        return json.loads((drydock.folder / "out" / "result.json").read_text())["cells"][0]["runs"]

    def errors_ms(runs):
        return [abs(stages(run)["recover"] - run["fencing"]["takeovers"][0]["predicted_ns"]["recover"]) // 10**6
                for run in runs]

    stated = runs_with()
    drydock.check("a stated start is kept", all(round(start_ns(run) / 1e8) == 50 for run in stated),
                  str([start_ns(run) for run in stated]))
    drawn = runs_with('topology/brokers/broker-a/fencing={"disk": "d1"}', '/timing={"broker_start": ["2 s", "20 s"]}')
    drydock.check("otherwise each seed draws it", len({start_ns(run) // 10**8 for run in drawn}) == 3,
                  str([start_ns(run) for run in drawn]))
    drydock.check("the prediction uses the seed's start", max(errors_ms(stated + drawn)) < 100,
                  str(errors_ms(stated + drawn)))


def silence(drydock):
    runs = size(500, 2000)
    text = drydock.expect(f"{runs} runs of the pairing find nothing", ["explore", "--mode", "fenced", "--runs", runs], 0,
                          rf"failed +0 of {runs}")
    steps = re.findall(r"^\| \w+ \| `([\w-]+)`", drydock.run("list", "fencing").stdout, re.M)
    drydock.check("each step ends in each of the four ways", len(steps) == 17
                  and all(re.search(rf"^{step}( +[\d,]+){{4}}$", text, re.M) for step in steps), text)


def watchdog(drydock):
    """The watchdog's kills break no invariant and no time bound."""
    drill = json.loads(re.sub(r"(?m)^\s*//.*", "", (ROOT / "scenarios/modes/fenced.json").read_text()))
    for broker in drill["topology"]["brokers"].values():
        broker["fencing"]["watchdog"] = True
    runs = size(200, 2000)
    drydock.expect(f"{runs} runs with watchdogs find nothing",
                   ["explore", drydock.write("watchdog.json", drill), "--runs", runs], 0, rf"failed +0 of {runs}")


def controls(drydock):
    """Exploration finds each negative control, and each has a small drill."""
    bugs = [line.split(":")[0] for line in drydock.run("list", "bugs").stdout.splitlines()]
    for bug in bugs[bugs.index("no-fence"):bugs.index("lease-ignores-data-path") + 1]:
        if LONG or bug in ("no-fence", "plain-preempt", "no-second-purge", "no-processing-bit"):
            drydock.expect(f"{bug} is found within 1,000 runs", ["sensitivity", "--bug", bug, "--runs", 1000, "--shrink-for", "0s"], 0)
        text = (ROOT / f"scenarios/found/bugs/{bug}.json").read_text()  # explore.py runs it, with the bug and without.
        drydock.check("its drill has at most 4 faults", text.count('"do"') <= 4, text)


def registries(drydock):
    """What registries_drill and catalogue_drill do for the names that need no fenced broker."""
    listed = drydock.run("list").stdout
    events = re.findall(r"  (fence\.\S+)", listed[listed.index("\nevents"):listed.index("\ncrash points")])
    points = re.findall(r"  (fence\.\S+)", listed[listed.index("\ncrash points"):listed.index("\nbuggify")])
    drill = scenario("pairing.json")
    drill["phases"] |= {"hold": "25 s", "settle": "60 s"}
    for broker in drill["topology"]["brokers"].values():
        broker["fencing"]["start"] = "1500 ms"
    drill["load"]["producers"]["producer"]["rate"] = "5/s"
    drill["topology"]["brokers"]["broker-a"]["fencing"]["probe_area"] = "file"
    # With the failback the prober on a takes every step.
    first = {"do": "process.kill", "on": "broker-a", "when": {"at": "0 s"}}
    stay = {"do": "process.pause", "on": "broker-a-prober@b", "when": {"at": "0 s"}, "for": "7 s"}

    def killed(on, when):
        return [first, stay, {"do": "process.kill", "on": on, "when": when, "for": "100 ms"}]

    faults = {f"event-{name}": killed("agent@b", {"event": name}) for name in events}
    for name in points:
        faults[f"prober-{name}"] = killed("broker-a-prober@a", {"crash_point": name})
        faults[f"agent-{name}"] = killed("agent@a", {"crash_point": name})
    kinds = ("fence.unregister", "fence.forget", "fence.deny", "cache.scan", "cache.dirty", "fs.defragment", "disk.destroy",
             "fence.new-identity")
    examples = {each["do"]: each for each in map(json.loads, re.findall(r'\{"do".*\}', drydock.run("list", "faults").stdout))}
    faults |= {kind: [examples[kind]] for kind in kinds}
    faults["fence.new-identity"].insert(0, {"do": "host.power-loss", "on": "b", "when": {"at": "0 s"}, "for": "2 s"})
    drill["faults"] = {name.replace(".", "-"): each for name, each in faults.items()}
    drill["matrix"] = {"fault": list(drill["faults"])}
    drill["expectations"] = [{"cells": {"fault": "disk-destroy"}, "every_run": "acked_loss > 0"}]
    drydock.check("there are events and crash points", (len(events), len(points)) == (5, 17))
    holds(drydock, "each of them comes, a kill there loses nothing, and each example fires",
          drydock.write("all.json", drill), "out")


def refusals(drydock):
    def changed(setting, path=FENCED / "pairing.json"):
        return ["check", path, "--set", setting]

    def fault(kind, on, when='{"at": "0 s"}'):
        return changed(f'faults/one-host=[{{"do": "{kind}", "on": "{on}", "when": {when}}}]')

    fencing = "topology/brokers/broker-a/fencing/"
    unfenced = ROOT / "scenarios" / "power-loss.json"
    for arguments, wanted in [
        (changed(fencing + "disk=d3"), "there is no shared disk 'd3'"),
        (changed(fencing + "disk=d2"), "must be mounted_by the broker's host"),
        (changed(fencing + "misses=1"), "from 2 to 1000"),
        (changed(fencing + "recovery_misses=4"), "from 5 to 3000"),
        (changed(fencing + "interval=0 s"), "must be 100 ms to 60 s"),
        (changed(fencing + "step_timeout=1 s"), "no broker could start"),
        (changed(fencing + "quiesce=0 s"), "more than 0 s"),
        (changed(fencing + "start=1 s"), "the same start"),
        (changed(fencing + "probe_area=files"), "did you mean 'file'"),
        (changed("topology/disks/d1/target=spkd", FENCED / "disk-lost.json"), "one of spec, nvmet, spdk"),
        (changed('topology/disks/d2/mount={"type": "xfs"}'), "mounts all its disks alike"),
        (changed("topology/brokers/broker-b/role=slave"), "a shadow and no slaves"),
        (fault("fence.forget", "name-host"), "must be a fenced broker or a host that attaches"),
        (fault("fs.defragment", "a"), "set a broker's probe_area to file"),
        (fault("process.kill", "broker-a", '{"crash_point": "fence.claim"}'), "only they reach this crash point"),
        (changed('/behaviour={"bugs": ["no-fence"]}', unfenced), "this bug needs a fenced broker"),
        (changed('/expectations=[{"every_run": "takeovers = 0"}]', unfenced), "this metric needs a fenced broker"),
        (["explore", "--mode", "single", "--bug", "no-fence"], "needs fenced brokers"),
    ]:
        done = drydock.run(*arguments)
        drydock.check(f"refused: {wanted}", done.returncode == 2 and done.stdout == ""
                      and done.stderr.count("\n") == 1 and wanted in done.stderr, done.stderr)


if __name__ == "__main__":
    sys.exit(main(drills, start_times, silence, watchdog, controls, registries, refusals))
