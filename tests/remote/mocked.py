"""`drydock explore --on` with a mock kubectl, and its bad input. Prints TAP; by hand:

    DRYDOCK=build/tools/cli/drydock python3 tests/remote/mocked.py [PART ...]

PATH has only the mock, so no real client can be started.
"""

import json
import re
import shlex
import signal
import sys
from pathlib import Path

from shard_checks import (DRYDOCK, EXPLORE, HANG_LIMIT_S, ODD, Waiting, local_shards, main, other_build,
                          recorded, refused, wait_until)

KUBERNETES = ["--on", "kubernetes", "--image", "drydock:test", "--volume", "shared", "--shrink-for", "0s"]
SMALL = ["explore", "--mode", "single", "--runs", 3, *KUBERNETES, "--work", "work"]
NO_CLIENTS = {"PATH": "/nonexistent"}


def mock(session, **script):
    """Installs the mock with this script, and returns the environment that uses it."""
    folder = session.folder / "mock"
    folder.mkdir(exist_ok=True)
    (folder / "script.json").write_text(json.dumps(script))
    command = shlex.join([sys.executable, str(Path(__file__).resolve().with_name("mock_kubectl.py"))])
    (folder / "kubectl").write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    (folder / "kubectl").chmod(0o755)
    return {"PATH": str(folder), "MOCK": str(folder), "DRYDOCK": DRYDOCK}


def submissions(session):
    """Returns the shards of each Job that the mock has accepted."""
    return [json.loads(file.read_text())["metadata"]["annotations"]["drydock/shards"]
            for file in sorted((session.folder / "mock").glob("job-*.json"))]


def results(session):
    return {file.name: file.read_bytes() for file in (session.folder / "work").glob("shard-*.db")}


def own_files(session):
    (session.folder / ODD).mkdir()
    conf = session.folder / ODD / "broker.conf"
    conf.write_text("mappedFileSizeCommitLog=1048576\nflushDiskType=SYNC_FLUSH\n")
    (session.folder / "-drill.json").write_text(json.dumps({
        "topology": {"brokers": {"broker-a": {}}}, "load": {"producers": {"p": {"rate": "5/s"}}}}))
    explore = ["explore", "./-drill.json", "--conf", f"{ODD}/broker.conf", "--unlimited"]
    arguments = [*explore, "--runs", 10, "--shards", 4, *KUBERNETES, "--store", "runs.db",
                 "--engine-option=--namespace=drills"]
    environment = mock(session, lose={"2": 1, "4": 2}, outages=[2], refusals=[2, 3, 4, 5])
    first = session.run(*arguments, env=environment)
    session.check("only the lost shards are submitted again, also after an outage of the server",
                  submissions(session) == ["1,2,3,4", "2,4", "4"] and "unreachable" in first.stderr,
                  first.stderr)
    session.check("a failed resubmission is retried, and is not counted as an attempt",
                  "not resubmitted, retrying" in first.stderr and first.returncode != 2, first.stderr)
    expected = local_shards(session, explore, (3, 3, 2, 2))
    session.check("with the user's own files, the merged runs equal those of the same shards run locally",
                  recorded(session.folder / "runs.db") == expected)
    session.check("every call of kubectl has the --engine-option", all(
        " --namespace=drills " in call for call in (session.folder / "mock/calls").read_text().splitlines()))
    again = session.run(*arguments, env=NO_CLIENTS)
    session.check("a finished exploration is reported again without a cluster, and no run is added twice",
                  again.returncode == first.returncode and "merged        4 shards" in again.stdout
                  and recorded(session.folder / "runs.db") == expected, again.stderr)
    session.check("only the repeated command says that its results are from earlier",
                  "with 4 of 4 shards from earlier" in again.stderr and "from earlier" not in first.stderr,
                  again.stderr)
    work, = (session.folder / "drydock-shards").iterdir()
    conf.write_text("flushDiskType=ASYNC_FLUSH\n")
    refused(session, "shards of an earlier broker.conf are refused", [*arguments, "--work", work],
            "other contents of the input files", env=environment)


def same_report(session):
    # The first round does not depend on earlier runs, so these shards make the runs of one exploration.
    explore = [*EXPLORE, "--unlimited", "--runs", 16, "--first-seed", 5]
    local = session.run(*explore, "--shrink-for", "0s", "--out", "a")
    remote = session.run(*explore, *KUBERNETES, "--shards", 3, "--out", "b", env=mock(session))

    # Each process repeats its own tenth run, so the number of repeated runs differs.
    def report(done):
        return re.sub(r"^(speed|merged) .*\n|(?<=replay )[ab]|\d+(?= were run)", "", done.stdout, flags=re.M)

    session.check("the merged report equals the report of one process that makes the same runs",
                  local.returncode == remote.returncode == 1 and report(local) == report(remote),
                  local.stdout + remote.stdout + remote.stderr)
    for repro in (session.folder / "b").glob("*/repro.json"):
        session.expect("a shard's example replays", ["replay", repro], 1, "bit for bit")


def lost_for_good(session):
    refused(session, "resubmission has a bound", [*SMALL, "--retries", 1],
            "shard 2 did not finish in 2 attempts; 2 of 3 shards are kept.*kubectl logs",
            env=mock(session, lose={"2": 9}))
    kept = results(session)
    refused(session, "a rejected job is reported in one line", SMALL, "did not accept.*quota; of pods",
            env=mock(session, reject="exceeded quota\nof pods"))
    refused(session, "an unreachable cluster is reported at once", SMALL, "cannot list.*unreachable",
            env=mock(session, outages=list(range(99))))
    refused(session, "a missing kubectl is reported", SMALL, "kubectl is not on PATH", env=NO_CLIENTS)
    other = other_build(session.folder)
    environment = mock(session, programs={"2": str(other)})
    refused(session, "a shard of another build is refused", SMALL, "shard 2 has another build",
            env=environment)
    refused(session, "another build does not resume", SMALL, "has shards with another build", other,
            env=environment)
    for option in (["--first-seed", 9], ["--shards", 2]):
        refused(session, f"another {option[0]} does not resume", [*SMALL, *option],
                "has shards with other options", env=environment)
    session.check("the finished shards are kept through all this",
                  len(kept) == 2 and results(session) == kept)
    session.expect("the command then finishes", [*SMALL, "--jobs", 2], 0, "merged        3 shards",
                   env=mock(session))
    session.check("it has submitted only the missing shard", submissions(session) == ["1,2,3", "2", "2", "2"])
    (session.folder / "work/shard-3.db").write_bytes(kept["shard-3.db"][:5000])
    refused(session, "a damaged shard is named", SMALL, "shard-3.db: .*remove it", env=NO_CLIENTS)
    # The fourth page of 4 KiB belongs to the table of runs, which only the merge reads.
    (session.folder / "work/shard-3.db").write_bytes(
        kept["shard-3.db"][:3 * 4096] + bytes(4096) + kept["shard-3.db"][4 * 4096:])
    refused(session, "a shard with damaged runs is named", [*SMALL, "--store", "new.db"],
            "shard-3.db: .*remove it", env=NO_CLIENTS)
    session.check("no shard is merged then", not (session.folder / "new.db").exists())
    (session.folder / "work/plan.txt").unlink()
    refused(session, "shards without their plan are refused", SMALL, "unknown origin", env=NO_CLIENTS)


def interrupted(session):
    environment = mock(session, pending=True)
    for _ in range(2):
        with Waiting(session, SMALL, environment) as waiting:
            session.check("progress says why the shards wait", waiting.shows("3 waiting (ErrImagePull)"),
                          waiting.output())
            waiting.process.terminate()
            session.check("SIGTERM gives exit status 130, and says how to cancel the shards",
                          waiting.status() == 130 and "kubectl delete jobs" in waiting.output())
    session.check("the second command has found the Job of the first", submissions(session) == ["1,2,3"])
    shard = session.start("explore", "--for", "1h", "--jobs", 1, *KUBERNETES, "--work", "long",
                          "--as-shard", 1)
    begun = wait_until(lambda: list(session.folder.glob("long/*.part")))
    shard.send_signal(signal.SIGTERM)
    shard.communicate(timeout=HANG_LIMIT_S)
    left = sorted(file.name for file in (session.folder / "long").iterdir())
    session.check("a shard that is stopped halfway leaves no result",
                  begun and shard.returncode == 130 and left == ["plan.txt", "shard-1.progress"], str(left))


def other_cluster(session):
    scripts = {"squeue": "", "sbatch": 'echo "[$SBATCH_CLUSTERS] [$SLURM_CLUSTERS]" >&2; exit 1'}
    for name, line in scripts.items():
        (session.folder / name).write_text(f"#!/bin/sh\n{line}\n")
        (session.folder / name).chmod(0o755)
    refused(session, "sbatch gets only the choice of a cluster that squeue also reads",
            ["explore", "--on", "slurm"], r"\[\] \[b\]",
            env={"PATH": str(session.folder), "SBATCH_CLUSTERS": "a", "SLURM_CLUSTERS": "b"})


def dry_run(session):
    done = session.run("explore", *KUBERNETES, "--shards", 5, "--jobs", 4, "--store", "runs.db", "--dry-run",
                       env=NO_CLIENTS)
    spec = json.loads(done.stdout)["spec"]
    container, = spec["template"]["spec"]["containers"]
    session.check("--dry-run prints an Indexed Job whose pods mount the volume where this machine has it",
                  (spec["completionMode"], spec["completions"]) == ("Indexed", 5)
                  and container["resources"]["requests"]["cpu"] == "4"
                  and container["volumeMounts"][0]["mountPath"] == str(session.folder.resolve()), done.stdout)
    session.expect("--dry-run prints a job array", ["explore", "--on", "slurm", "--dry-run"], 0,
                   "#SBATCH --array=1-8\n", env=NO_CLIENTS)
    slurm = ["explore", "--on", "slurm"]
    limited = ["--shards", 1000, "--max-running", 50, "--dry-run"]
    session.expect("--max-running limits the array", [*slurm, *limited], 0, "--array=1-1000%50\n",
                   env=NO_CLIENTS)
    session.expect("--max-running limits the Job", ["explore", *KUBERNETES, *limited], 0,
                   '"parallelism": 50,', env=NO_CLIENTS)
    (session.folder / "text").write_text("This is not a database.\n" * 9)
    for arguments, pattern in (
            (slurm, "sbatch is not on PATH"),
            (["explore", "--on", "pbs"], "--on"),
            (["explore", "--dry-run"], "requires --on"),
            ([*slurm, "--shard", "1/2"], "excludes"),
            ([*slurm, "--shards", 0], "--shards"),
            ([*slurm, "--for", "soon"], "--for"),
            ([*slurm, "--store", "text"], "text exists and is not earlier output"),
            ([*slurm, "--work", "100%"], "--work: Slurm cannot"),
            ([*slurm, "--image", "x"], "only to --on kubernetes"),
            ([*slurm, "--engine-option=--time=1\nid"], "line break"),
            ([*slurm, "--engine-option=--job-name=x"], "would not find"),
            ([*slurm, "--engine-option=-p short"], "'-p short' has a space"),
            ([*slurm, "--engine-option=--test-only"], "leave out --test-only"),
            ([*slurm, "--as-shard", "1,2:2"], "selects no shard"),
            ([*slurm, "power-loss", "--conf", "/dev/stdin"], "cannot read a pipe"),
            (["explore", "--on", "kubernetes"], "give --image"),
            (["explore", "--on", "kubernetes", "--image", "x", "--volume", "x:none"], "--volume x:none"),
            (["explore", "--on", "kubernetes", "--image", "x", "--volume", "/mnt"], "start with the name"),
            (["explore", *KUBERNETES, "--work", "../elsewhere"], "elsewhere: is outside"),
            (["explore", Path(__file__).resolve().parents[2] / "scenarios/power-loss.json", *KUBERNETES],
             "power-loss.json: is outside")):
        refused(session, f"bad input: {pattern}", arguments, pattern, env=NO_CLIENTS, input="brokerName=a\n")
    session.check("neither --dry-run nor bad input writes a file",
                  [file.name for file in session.folder.iterdir()] == ["text"])


if __name__ == "__main__":
    sys.exit(main(own_files, same_report, lost_for_good, interrupted, other_cluster, dry_run))
