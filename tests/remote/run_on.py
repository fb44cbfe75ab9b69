"""`drydock run --on` gives what a local run gives. Prints TAP; by hand:

    DRYDOCK=build/tools/cli/drydock python3 tests/remote/run_on.py [PART ...]
"""

import json
import sys
from pathlib import Path

from real_slurm import RealSlurm
from shard_checks import main, refused, run_container

DRILL = Path(__file__).resolve().parents[1] / "cases/drills/one-power-loss.json"
KUBERNETES = ["--on", "kubernetes", "--image", "drydock:test", "--volume", "shared"]
NO_CLIENTS = {"PATH": "/nonexistent"}


def outcome(session, arguments, out, **options):
    """Returns the exit status, the summary and the content of every file."""
    done = session.run(*arguments, "--out", out, **options)
    files = {str(file.relative_to(session.folder / out)): file.read_bytes()
             for file in (session.folder / out).rglob("*") if file.is_file()}
    return done.returncode, done.stdout, files


def check_same(session, name, local, sharded):
    different = [file for file in local[2] | sharded[2] if local[2].get(file) != sharded[2].get(file)]
    session.check(name, local == sharded and "report.html" in local[2],
                  f"{different}\n{local[:2]}\n{sharded[:2]}")


def run_pods(session, arguments):
    """Runs the command of each pod in the Job that --dry-run prints."""
    job = json.loads(session.run(*arguments, "--dry-run", "--out", "unused", env=NO_CLIENTS).stdout)
    container, = job["spec"]["template"]["spec"]["containers"]
    return [run_container(container, {"JOB_COMPLETION_INDEX": str(index)})
            for index in range(job["spec"]["completions"])]


def real_slurm(session):
    """The main job also tries changes, so its shards hold several batches."""
    (session.folder / "broker.conf").write_text("brokerRole=ASYNC_MASTER\nflushDiskType=ASYNC_FLUSH\n")
    arguments = ["run", "--conf", "broker.conf", "--seed", "7", "--timing", "instant",
                 "--expect", "acked_loss = 0"]
    local = outcome(session, arguments, "local")
    session.check("the local run fails, and has tried changes",
                  local[0] == 1 and json.loads(local[2]["result.json"])["changes_tried"], local[1])
    with RealSlurm() as slurm:
        slurm.start()
        sharded = outcome(session, [*arguments, "--on", "slurm", "--shards", 4], "sharded",
                          env=slurm.environment)
    check_same(session, "through Slurm, the main job has the same status, summary and files", local, sharded)


def several_drills(session):
    drill = json.loads(DRILL.read_text()) | {"matrix": {"flushDiskType": ["ASYNC_FLUSH", "SYNC_FLUSH"]}}
    (session.folder / "two cells.json").write_text(json.dumps(drill))
    (session.folder / "one.json").write_text(DRILL.read_text())
    arguments = ["run", "one.json", "two cells.json", "--seed", "4..8", "--perturb", "--timelines=2"]
    sharded = [*arguments, *KUBERNETES, "--shards", 4, "--work", "work"]
    statuses = run_pods(session, sharded)
    session.check("shards succeed although runs fail, and neither they nor --dry-run write reports",
                  statuses == [0] * 4 and not (session.folder / "unused").exists(), str(statuses))
    shards = [file.read_text().splitlines(True) for file in sorted(session.folder.glob("work/*.runs"))]
    session.check("the 15 runs are dealt evenly", list(map(len, shards)) == [4, 4, 4, 3])
    check_same(session, "several drills have the same status, summary and files",
               outcome(session, arguments, "local"), outcome(session, sharded, "sharded", env=NO_CLIENTS))
    own = shards[0]
    for name, lines in {"a truncated shard": [*own[:-1], own[-1][:-9]], "a run of another shard": shards[1],
                        "a run that is listed twice": [own[0], own[0], *own[2:]]}.items():
        (session.folder / "work/shard-1.runs").write_text("".join(lines))
        refused(session, f"{name} is refused", sharded, r"shard-1\.runs: is damaged.*remove it",
                env=NO_CLIENTS)
    refused(session, "--world linux is refused", ["run", DRILL, "--world", "linux", *KUBERNETES],
            "--on cannot be used", env=NO_CLIENTS)


if __name__ == "__main__":
    sys.exit(main(real_slurm, several_drills))
