"""`drydock explore --on slurm` on a real Slurm of one node. Prints TAP; by hand:

    DRYDOCK=build/tools/cli/drydock python3 tests/remote/slurm.py
"""

import collections
import re
import signal
import sys

from real_slurm import RealSlurm
from shard_checks import EXPLORE, ODD, Waiting, local_shards, main, recorded, refused

ON_SLURM = [*EXPLORE, "--runs", 50, "--on", "slurm", "--shards", 3]
# Bash reads this file before a batch script. It records each start, and delays the held shards.
HOLD = """echo "$SLURM_ARRAY_TASK_ID $SLURM_JOB_ID" >>"$HOLDS/starts"
while [ -e "$HOLDS/hold-$SLURM_ARRAY_TASK_ID" ]; do sleep 0.1; done
"""


def undisturbed(session, slurm, expected):
    # A user's default filter for squeue must not make the shards look lost.
    done = session.run(*ON_SLURM, "--work", ODD, "--store", "plain.db", "--shrink-for", "300ms",
                       "--engine-option=--comment=a 'b' #c",
                       env=slurm.environment | {"SQUEUE_STATES": "SUSPENDED"})
    output = done.stdout + done.stderr
    session.check("one job array runs all shards, and the failures give exit status 1",
                  done.returncode == 1 and re.findall(r"\w*submitted +(.*) as", output) == ["shards 1-3 of 3"]
                  and "3 of 3 finished; 50 of 50 runs" in output, output)
    session.check("the merged runs and coverage equal those of the same shards run locally",
                  recorded(session.folder / "plain.db") == expected)
    failed = [run for run in expected[0] if run[7] not in ("pass", "inconclusive")]
    signatures = collections.Counter(run[8] for run in failed)
    session.check("the report counts the failures of all shards",
                  len({run[1] for run in failed}) > 1 and re.search(rf"failed +{len(failed)}:", output)
                  and all(f"{name} {n}" in " ".join(output.split()) for name, n in signatures.items()),
                  output)
    repros = re.findall(r"drydock replay (\S+)", output)
    session.check("each distinct failure is shrunk once",
                  len(repros) == output.count("shrunk from") == len(signatures), output)
    for repro in repros:
        session.expect("its repro replays", ["replay", repro], 1, "bit for bit")


def cancelled_and_interrupted(session, slurm, expected):
    folder = session.folder
    (folder / "hold.sh").write_text(HOLD)
    for name in ("starts", "hold-2", "hold-3"):
        (folder / name).touch()
    environment = slurm.environment | {"BASH_ENV": str(folder / "hold.sh"), "HOLDS": str(folder)}
    arguments = [*ON_SLURM, "--work", "held", "--store", "held.db", "--shrink-for", "0s"]

    def starts(shard):
        return re.findall(rf"^{shard} (\d+)$", (folder / "starts").read_text(), re.M)

    with Waiting(session, arguments, environment) as first:
        session.check("progress shows finished and running shards", first.shows("1 of 3 finished, 2 running"),
                      first.output())
        refused(session, "a second command for the same shards is refused", arguments, "another drydock",
                env=environment)
        slurm.wait_for("the start of shard 2", lambda: starts(2))
        slurm.client("scancel", re.search(r"as job (\d+)", first.output())[1] + "_2")
        session.check("a cancelled shard is submitted again", first.shows("resubmitted   shard 2 of 3"),
                      first.output())
        first.process.send_signal(signal.SIGINT)
        session.check("an interrupt gives exit status 130, and says how to cancel the shards",
                      first.status() == 130 and "scancel --name=drydock-" in first.output(), first.output())
    (folder / "hold-2").unlink()
    slurm.wait_for("shard 2", (folder / "held" / "shard-2.db").exists)
    with Waiting(session, arguments, environment) as second:
        second.shows("2 of 3 finished")
        (folder / "hold-3").unlink()
        session.check("the same command waits for the shard that still runs, and submits nothing",
                      second.status() == 1 and "submitted" not in second.output(), second.output())
    session.check("only the cancelled shard was started twice",
                  [len(starts(shard)) for shard in (1, 2, 3)] == [1, 2, 1], (folder / "starts").read_text())
    session.check("the merged runs still equal the local ones", recorded(folder / "held.db") == expected)


def submitted_by_hand(session, slurm, expected):
    arguments = [*ON_SLURM, "--work", ".", "--shrink-for", "0s"]
    script = session.run(*arguments, "--dry-run", env=slurm.environment).stdout
    slurm.client("sbatch", input=script, cwd=session.folder)
    done = session.run(*arguments, env=slurm.environment)
    session.check("the script of --dry-run can be submitted by hand, and the command then collects its runs",
                  "submitted" not in done.stderr and recorded(session.folder / "runs.db") == expected,
                  script + done.stderr)


def slurm_cluster(session):
    expected = local_shards(session, EXPLORE, (17, 17, 16))
    with RealSlurm() as slurm:
        slurm.start()
        for part in (undisturbed, cancelled_and_interrupted, submitted_by_hand):
            part(session, slurm, expected)
        refused(session, "a rejected job is reported with Slurm's reason",
                [*ON_SLURM, "--engine-option=--partition=none"], "did not accept.*Invalid partition",
                env=slurm.environment)


if __name__ == "__main__":
    sys.exit(main(slurm_cluster))
