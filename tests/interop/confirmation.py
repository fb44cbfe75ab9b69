"""drydock confirm on Apache RocketMQ.

Times depend on the machine. The gate checks that the verdict follows from them by the documented rule. With
DRYDOCK_LONG=1, the simulator must also predict the outage from this machine's start and stop times.
"""

import json
import os
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import DRYDOCK, main  # noqa: E402

# On a busy machine, a broker that has just started would refuse sends that waited for 200 ms.
KILL = ["confirm/outages", "--cell", "situation=kill", "--spread", "0s", "--sim-seed", "1..20",
        "--set", "waitTimeMillsInSendQueue=60000", "--set", "osPageCacheBusyTimeOutMills=60000"]


def processes_below(directory):
    """Returns the ids of the processes that have their working directory there."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if os.readlink(process / "cwd").startswith(str(directory)):
                found.append(process.name)
        except OSError:
            continue
    return found


def is_near(real, simulated, margin_ns):
    """Returns whether a time lies in the simulated range, widened by 10 % but at least by the margin."""
    low, high = min(simulated), max(simulated)
    return low - max(low // 10, margin_ns) <= real <= high + max(high // 10, margin_ns)


def outage_agrees(real, simulated):
    return is_near(real["outage_ns"], [run["outage_ns"] for run in simulated], 10**8)


def times_agree(real, simulated):
    return outage_agrees(real, simulated) and all(
        is_near(time, [run["stages_ns"][stage] for run in simulated], 10**9)
        for stage, time in real["stages_ns"].items())


def kill_and_restart(session):
    scratch = session.folder / "tmp"
    scratch.mkdir()
    done = subprocess.run([DRYDOCK, "confirm", *KILL, "--out", "out", "--save-profile", "timing.json"],
                          cwd=session.folder, env={**os.environ, "TMPDIR": str(scratch)}, text=True,
                          capture_output=True, check=False)
    said = f"status {done.returncode}\n{done.stdout}{done.stderr}"
    cell, = json.loads((session.folder / "out/confirm.json").read_text())["cells"]
    session.check("the outcomes of a kill agree", cell["outcomes"] == "agree", said)
    run, = cell["real"]
    expected = ("agree", 0) if times_agree(run, cell["simulated"]) else ("disagree", 1)
    session.check("the verdict and the exit status follow from the times",
                  (cell["times"], done.returncode) == expected, said)
    session.check("the duration is announced", "1 run on RocketMQ 5.3.3" in done.stderr, said)
    session.check("the real broker lost nothing, and writes resumed",
                  run["outcomes"]["acked_loss"] == 0 and run["outcomes"]["writes_resume"] == 1, str(run))
    session.check("the real stages include the JVM's start, and add up to the outage",
                  run["stages_ns"]["process_start"] > 0
                  and sum(run["stages_ns"].values()) == run["outage_ns"], str(run))
    session.check("no process and no file is left", not processes_below(scratch) and not os.listdir(scratch))

    profile = json.loads((session.folder / "timing.json").read_text())
    session.check("the profile has all three times, although the drill stops no broker",
                  all(profile.get(key) for key in ("broker_start", "broker_stop", "name_server_start")),
                  str(profile))
    session.expect("run accepts the profile", ["run", "confirm/timing", "--timing", "timing.json"], 0)
    session.expect("confirm accepts the profile",
                   ["confirm", *KILL, "--only", "simulator", "--timing", "timing.json", "--out", "fitted"],
                   4, "JVM start")
    if os.environ.get("DRYDOCK_LONG"):
        fitted, = json.loads((session.folder / "fitted/confirm.json").read_text())["cells"]
        session.check("with that profile, the simulated outage agrees with the real one",
                      outage_agrees(run, fitted["simulated"]), said)


def aged_store(session):
    """The command fails with status 3 unless RocketMQ recovers the store to its last record."""
    if os.environ.get("DRYDOCK_LONG"):
        size = ["--set", "store/log=4G"]
    else:
        size = ["--cell", "fault=power-loss", "--set", "store/log=20M", "--set", "store/queues=20",
                "--set", "mappedFileSizeCommitLog=4194304", "--set", "mappedFileSizeConsumeQueue=2000",
                "--set", "maxHashSlotNum=1000", "--set", "maxIndexNum=8000"]
    scratch = session.folder / "tmp"
    scratch.mkdir()
    done = subprocess.run([DRYDOCK, "confirm", "confirm/recovery", *size, "--sim-seed", "1", "--out", "out"],
                          cwd=session.folder, env={**os.environ, "TMPDIR": str(scratch)}, text=True,
                          capture_output=True, check=False)
    said = f"status {done.returncode}\n{done.stdout}{done.stderr}"
    cells = json.loads((session.folder / "out/confirm.json").read_text())["cells"]
    pairs = [(*cell["recovery"]["real_ns"], *cell["recovery"]["simulated_ns"]) for cell in cells]
    session.check("RocketMQ recovers the whole aged store, and both sides have a time",
                  pairs and all(len(pair) == 2 and min(pair) > 0 for pair in pairs), said)
    close = all(abs(simulated - real) * 100 <= real * 30 for real, simulated in pairs)
    session.check("the exit status says whether the times are within 30 %",
                  done.returncode == (0 if close else 1), said)
    session.check("the store is deleted", not processes_below(scratch) and not os.listdir(scratch))


if __name__ == "__main__":
    sys.exit(main(kill_and_restart, aged_store))
