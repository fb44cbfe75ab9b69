"""Runs that branch from a snapshot have the results of their cold starts."""

import contextlib
import json
import os
import re
import shutil
import signal
import sys
from pathlib import Path

import shop
from shop import ALLOW

# isort: split
from branching import COLD, compare_with_cold, family_of, is_running, outputs, runs_in
from command_test import CASES, DRYDOCK, wait_until

NOBODY = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
RUN = ["run", "snapshot.json", ALLOW]
ENDLESS = ["--set", "phases/hold=90 s", "--seed", "1..400"]
MANY_FAULTS = (
    "controller/failover",
    "controller/incidents",
    "controller/migration",
    "dledger/failover",
    "faults/reconfigure",
    "fenced/takeover",
    "incidents/b011-unfinished-file",
    "k8s/failover",
    "playbooks/master-crash",
    "shared-fs/nfsv4",
    "storage/hang",
)


def prepare(session, *arguments, **keys):
    shutil.copy(os.environ["SNAPSHOT_SUBJECT"], session.folder)
    lines = (CASES / "drills/snapshot.json").read_text().splitlines()
    drill = json.loads("\n".join(lines[1:])) | keys
    drill = {key: value for key, value in drill.items() if value is not None}
    drill["programs"]["subject"]["run"] += arguments
    (session.folder / "snapshot.json").write_text(json.dumps(drill))
    return drill


def equal_branches(session):
    prepare(session)
    done, runs, branches = compare_with_cold(session, "all kinds of state", RUN)
    session.check("no state is broken", done.returncode == 0, done.stdout + done.stderr)
    session.check("each run is a branch", branches == 12, str(branches))
    session.check("a note names the shared start", "start_seed" in done.stdout, done.stdout)
    session.check("each run is different", len({run["fingerprint"] for run in runs}) == len(runs) == 12)
    began = {run["faults"][0]["began_ns"] for run in runs if run["faults"]}
    session.check("each seed has its faults at another time", len(began) == 4, str(began))

    session.run(*RUN, "--seed", 3, "--out", "alone")
    alone = runs_in(outputs(session.folder / "alone")[0])
    session.check("a seed does not depend on the others", alone == [run for run in runs if run["seed"] == 3])

    program = shutil.copy(DRYDOCK, session.folder)
    session.command("chmod", "-R", "a+rwX", session.folder)
    done = session.command(program, *RUN, "-j", 5, "--out", "other", env={"HOME": session.folder}, **NOBODY)
    cells, _, branches = outputs(session.folder / "other")
    session.check("another user gets the same branches", branches == 12, done.stderr)
    session.check("and the same results", runs_in(cells) == runs)


def cold_starts(session):
    for mode, reason in (("vfork", "vfork"), ("private", "private mapping")):
        prepare(session, mode, seeds="1..2")
        done, _, branches = compare_with_cold(session, mode, RUN)
        session.check("its runs start cold", branches == 0 and reason in done.stderr, done.stderr)

    drill = prepare(session, seeds="1..2")
    # Each branch writes all this memory, and so has a copy of its own.
    hungry = (
        "import time; m = bytearray(b'x') * (150 << 20); print('ready')\n"
        "while True: time.sleep(0.2); m[::4096] = b'y' * (len(m) // 4096)"
    )
    drill["programs"]["hungry"] = {"run": ["python3", "-c", hungry], "ready": {"line": "ready"}}
    drill["phases"]["hold"] = "60 s"
    (session.folder / "snapshot.json").write_text(json.dumps(drill))
    done, runs, _ = compare_with_cold(session, "little memory", [*RUN, "--max-memory", "260MiB"])
    session.check("the runs pass", done.returncode == 0 and "--max-memory" in done.stderr, done.stderr)

    drill = prepare(session)
    drill["programs"]["bystander"]["run"] = ["false"]
    (session.folder / "snapshot.json").write_text(json.dumps(drill))
    session.run(*RUN, "--out", "failed")
    session.run(*RUN, "--out", "failed-cold", env=COLD)
    cells, logs, _ = outputs(session.folder / "failed")
    session.check("a failed start decides every run", cells == outputs(session.folder / "failed-cold")[0])
    session.check("and the beginning runs once", len(logs) == 1, str(list(logs)))

    session.expect("a wrong variable", RUN, 2, "DRYDOCK_SNAPSHOTS", env=COLD | {"DRYDOCK_SNAPSHOTS": "no"})


def with_branch(command):
    """Returns the command's processes at a moment when it has a branch."""

    def look():
        family = family_of(command.pid)
        return family if "drydock-branch" in family.values() else None

    return wait_until(look)


def kill_one(command, victim):
    """Kills a process of that name, or a program of a branch. Returns the command's processes if it did."""
    family = with_branch(command)
    branches = [pid for pid, name in family.items() if name == "drydock-branch"]
    with contextlib.suppress(OSError):
        for pid, name in family.items():
            is_copy = f"TracerPid:\t{branches[0]}\n" in Path(f"/proc/{pid}/status").read_text()
            if name == victim or (victim == "program" and is_copy):
                os.kill(pid, signal.SIGKILL)
                return family
    return None


def no_leftovers(session):
    prepare(session)
    for ending in (signal.SIGINT, signal.SIGKILL):
        with session.start(*RUN, *ENDLESS) as command:
            family = with_branch(command)
            command.send_signal(ending)
            command.communicate()
        gone = wait_until(lambda family=family: not any(map(is_running, family)))
        session.check(f"no process outlives {ending.name}", gone, str(family))

    words = [*RUN, "--set", "phases/hold=40 s", "-j", 2]
    session.run(*words, "--out", "cold", env=COLD)
    for victim in ("drydock-branch", "drydock-holder", "program"):
        with session.start(*words, "--out", "out") as command:
            family = wait_until(lambda victim=victim: kill_one(command, victim))
            _, errors = command.communicate()
        session.check(f"no process outlives the death of a {victim}", not any(map(is_running, family)))
        cells = outputs(session.folder / "out")[0]
        session.check("the results are the same", cells == outputs(session.folder / "cold")[0], errors)


def own_seeds(session):
    """Without start_seed, a fault keeps its time, and the control has the beginning of its seed."""
    prepare(session, start_seed=None, seeds="3..4")
    _, runs, branches = compare_with_cold(session, "two seeds", RUN)
    session.check("their cells are branches", branches == 6, str(branches))
    delays = {
        round(run["faults"][0]["began_ns"] - warm_start(session, run), -5) for run in runs if run["faults"]
    }
    session.check("each fault comes 1,250 ms after the clients", delays == {1.25e9}, str(delays))
    prepare(session, start_seed="1")
    session.expect("a seed in quotes is refused", RUN, 2, "/start_seed")


def warm_start(session, run):
    log = (session.folder / f"out/program-logs/kill.seed-{run['seed']}.programs.log").read_text()
    return float(re.search(r"([\d.]+) subject#1 drydock: the program starts", log)[1]) * 1e9


def cold_replays(session):
    drill = prepare(session, checks=[{"every": "number", "in": "round"}], seeds="2")
    session.expect("a drill fails", [*RUN, "--out", "out"], 1)
    session.expect("its branch replays cold", ["replay", "out/repro.json", ALLOW], 1, "bit for bit")
    session.expect("it shrinks", ["shrink", "out/repro.json", ALLOW, "--out", "small"], 0, "shrunk from")
    session.expect("to a file that replays", ["replay", "small/repro.json", ALLOW], 1, "bit for bit")

    search = ["explore", "snapshot.json", ALLOW, "--runs", 1, "--shrink-for", "0s"]
    for words, start in ((["--first-seed", 7], 5), (["--set", "/start_seed=3"], 3)):
        prepare(session, checks=drill["checks"], start_seed=None)
        session.expect("a search fails", [*search, *words, "--out", start], 1)
        (found,) = (session.folder / str(start)).glob("*/repro.json")
        recorded = json.loads(found.read_text())["scenario"]["start_seed"]
        session.check(f"its repro has the start of seed {start}", recorded == start, str(recorded))

    drill["programs"]["subject"]["run"].append("random")
    (session.folder / "snapshot.json").write_text(json.dumps(drill))
    for budget in ("0s", "5s"):
        words = ["explore", "snapshot.json", ALLOW, "--runs", 2, "--shrink-for", budget]
        session.expect("a search replays its finding cold", words, 1, "two runs with the same seed differ")


def branches_of_model(session):
    """Each of these drills has several faults, which show whether beginning_of misses something."""
    everywhere = os.environ | {"DRYDOCK_SNAPSHOTS": "all"}
    for name in MANY_FAULTS:
        _, runs, _ = compare_with_cold(session, name, ["run", name, "--seed", 1], env=everywhere)
        session.check("it has several runs", len(runs) > 2, str(len(runs)))


if __name__ == "__main__":
    sys.exit(shop.main(equal_branches, cold_starts, no_leftovers, own_seeds, cold_replays, branches_of_model))
