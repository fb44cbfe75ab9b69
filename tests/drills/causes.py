"""The causes of the main job. Each is shown under a release's unchanged preset, and its switch or its
printed prevention removes it. Explorations and `compare` use the same causes."""

import json
import sys

from command_test import main
from whole_job import CONTROLLED, DLEDGER, Answer, pasted, write
from window_causes import hardened

SINGLE = ("brokerName=a", "flushDiskType=SYNC_FLUSH")
PAIR = (*SINGLE, "brokerRole=SYNC_MASTER", "inSyncReplicas=2")
NO_ZEROS = ["--file-system=xfs", "--rocketmq=5.3.4", hardened("config.rewritten-in-place")]
AIMED = [
    (SINGLE, "quiet-master-power-loss", "state-files", ["--file-system=ext4,dioread_lock", *NO_ZEROS]),
    (PAIR, "quiet-slave-power-loss", "state-files", ["--file-system=ext4,dioread_lock"]),
    (SINGLE, "failed-saves", "state-files", NO_ZEROS),
    (SINGLE, "delayed-master-nearly-full", "deleted-unread", ["--set=cleanFileForciblyEnable=false"]),
    (SINGLE, "scale-out", "new-queue", ["--set=load/consumers/consumer/from=first"]),
    (PAIR, "busy-master-power-loss", "diverged-slave", [hardened("ha.ships-unflushed")]),
    (PAIR, "new-file-slave-wiped", "empty-slave", [hardened("ha.empty-slave-skips-files")]),
    (PAIR, "busy-slave-destroyed", "no-writes", ["--set=totalReplicas=3"]),
    (PAIR, "new-file-master-wiped", "empty-master", []),
    (DLEDGER, "late-kill", "queues-truncated", ["--set=recheckReputOffsetFromCq=true"]),
    ((*CONTROLLED, SINGLE[1]), "busy-slave-write-error", "failed-write", []),
]


def result_of(session, *options):
    done = session.run("run", *options, "--json")
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def aims(session):
    for conf, entry, cause, cures in AIMED:
        options = ["--conf", write(session, "broker.conf", *conf), "--faults", entry, "--seed=1..3"]
        result = result_of(session, *options)
        seen = [run["causes"] for run in result["cells"][0]["runs"]]
        session.check(f"every run of {entry} shows {cause}", all(cause in each for each in seen), str(seen))
        session.check("it is a risk", result["judgement"]["verdict"] == "PASS WITH RISKS",
                      str(result["judgement"]))
        for cure in cures:
            left = [row["cause"] for row in result_of(session, *options, cure)["causes"]]
            session.check(f"{cure} removes it", cause not in left, str(left))


def gates(session):
    for conf, entry, metric in ((SINGLE, "delayed-master-nearly-full", "expired_unread"),
                                (PAIR, "busy-master-power-loss", "latent_loss"),
                                (CONTROLLED, "quiet-master-power-loss", "failed_starts"),
                                (CONTROLLED, "failed-saves", "failed_starts")):
        session.expect(f"{metric} fails {entry}",
                       ["run", "--conf", write(session, "broker.conf", *conf), "--faults", entry,
                        "--seed=1..2", "--expect", f"{metric} = 0", "--quiet"], 1)
    pair = ["--conf", write(session, "broker.conf", *PAIR), "--seed=1"]
    session.expect("a limit on the outage applies to every entry",
                   ["run", *pair, "--faults=late-kill", "--expect=rto < 1s", "--quiet"], 1)
    row, = result_of(session, *pair, "--faults=busy-master-power-loss")["causes"]
    session.check("a damaged copy alone gets a fix", row["closed_by"] == ["A"], str(row))


def searches(session):
    conf = ["--conf", write(session, "broker.conf", "brokerName=a")]
    for faults, is_new in (("power-loss", False), ("process-kill", True)):
        result = result_of(session, *conf, "--faults", faults, "--seed=1", "--search=16 runs")
        found, = (each for each in result["searched_causes"] if each["cause"] == "unflushed")
        session.check(f"after {faults}, that loss is {'new' if is_new else 'known'}", found["new"] == is_new)
        run, = json.loads(pasted(session, found["replay"], "--json").stdout)["cells"][0]["runs"]
        session.check("its command shows it", "unflushed" in run["causes"], str(run["causes"]))
    conf = ["--conf", write(session, "broker.conf", *SINGLE)]
    done = session.run("explore", *conf, "--runs=100", "--shrink-for=0s")
    session.check("an exploration knows a failed write from the main job",
                  "known from --faults read-only" in " ".join(done.stdout.split()), done.stdout)
    session.check("it ends with its verdict",
                  (done.returncode, done.stdout.splitlines()[-1].split(":")[0]) == (1, "FAIL"), done.stdout)


def baselines(session):
    options = ["--conf", write(session, "broker.conf", *SINGLE), "--seed=1"]
    both = "--faults=process-kill,delayed-master-nearly-full"
    Answer(session, "new", *options, both)
    Answer(session, "fewer", *options, "--faults=process-kill")
    Answer(session, "safe", *options, both, "--set=cleanFileForciblyEnable=false")
    session.expect("an entry that the baseline lacks is no regression", ["compare", "fewer", "new"], 0)
    session.expect("a cause that it did not have is one", ["compare", "safe", "new"], 1, "deleted-unread")
    session.expect("one that it had is not", ["compare", "new", "new"], 0)


if __name__ == "__main__":
    sys.exit(main(aims, gates, searches, baselines))
