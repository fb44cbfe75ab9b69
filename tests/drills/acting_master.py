"""Slave-acting-master mode from the command line: its drill, the main job and lint-conf."""

import sys

from command_test import ROOT, main

DRILL = ROOT / "scenarios" / "acting-master.json"
MODE = "brokerName=orders\nenableSlaveActingMaster=true\ntotalReplicas=2\n"
SLAVE = "brokerRole=SLAVE\nbrokerId=1\n"


def says(session, name, command, text, status, sentence):
    """Runs the command with a file that holds the text, and looks for a sentence that may be wrapped."""
    conf = session.folder / "broker.conf"
    conf.write_text(text)
    done = session.run(*command, conf)
    output = " ".join((done.stdout + done.stderr).split())
    session.check(name, done.returncode == status and sentence in output,
                  f"status {done.returncode}: {output}")


def drill(session):
    session.expect("the drill holds", ["run", DRILL, "--seed", "1..2"], 0)
    session.expect("a seed repeats bit for bit", ["run", DRILL, "--seed", "1", "--verify"], 0)


def main_job(session):
    run = ["run", "--seed", "1", "--conf"]
    says(session, "a file in this mode runs", run, MODE, 0, "1 master, 1 slave")
    sync = MODE + "brokerRole=SYNC_MASTER\ninSyncReplicas=2\nflushDiskType=SYNC_FLUSH\n"
    says(session, "a promoted SYNC_MASTER without a slave takes no sends", run, sync, 0,
         "too few brokers are left for inSyncReplicas=2")
    says(session, "unless it lowers its number of copies",
         ["run", "--seed", "1", "--expect", "rto <= 600 s", "--conf"],
         sync + "enableAutoInSyncReplicas=true\n", 0, "PASS")
    says(session, "remote escape makes the drill inconclusive", run, MODE + "enableRemoteEscape=true\n", 4,
         "enableRemoteEscape=true is not simulated")


def lint(session):
    dledger = (ROOT / "docs/examples/dledger/broker-n0.conf").read_text(encoding="utf-8")
    for text, status, sentence in (
        (MODE, 0, "stays out of the route"),
        (MODE + "skipPreOnline=true\n", 0, "registers at once"),
        (MODE + SLAVE, 0, "Delayed messages and open transactions wait"),
        (MODE + "enableControllerMode=true\n", 0, "no acting master in Controller mode"),
        (dledger + "flushDiskType=SYNC_FLUSH\n", 0, "SYNC_FLUSH ASYNC_FLUSH not used"),
        (dledger + "storePathCommitLog=/data\n", 0, "writes no messages to this directory"),
    ):
        says(session, f"lint-conf says: {sentence}", ["lint-conf"], text, status, sentence)


if __name__ == "__main__":
    sys.exit(main(drill, main_job, lint))
