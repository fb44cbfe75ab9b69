"""Each loss window of the main job opens under a release's unchanged preset, and for the cause that it
states: removing that cause alone closes it. Prints TAP.
"""

import json
import sys

from command_test import Session, main, sizes
from whole_job import CONTROLLED, DLEDGER, Answer, catalogue, write

SYNC = "flushDiskType=SYNC_FLUSH"
NO_WATCHDOG = ["--ha=fenced", "--set=topology/brokers/master/fencing/watchdog=false"]
CLUSTERS = {
    "single": ("brokerName=a", SYNC),
    "one-copy": ("brokerName=a", SYNC, "brokerRole=SYNC_MASTER", "totalReplicas=2"),
    "classic": ("brokerName=a", SYNC, "brokerRole=SYNC_MASTER", "inSyncReplicas=2"),
    "controlled": (*CONTROLLED, SYNC),
    "dledger": (*DLEDGER, "preferredLeaderId=n0"),
}


def hardened(switch: str) -> str:
    return "--set=/behaviour=" + json.dumps({"set": {switch: "hardened"}})


# The cluster, its further options, and the option that removes the cause.
WINDOWS = {
    "no-free-block": ("single", ["--set=warmMapedFileEnable=true", "--set=messageIndexEnable=false"],
                      hardened("queue.write-error-advances-position")),
    "new-log-file": ("single", ["--rate=2000/s"], hardened("checkpoint.ahead-of-queues")),
    "failed-flush": ("single", [], hardened("flush.error-advances-position")),
    "read-only": ("single", [], hardened("flush.error-advances-position")),
    "failed-journal": ("single", [], hardened("flush.error-advances-position")),
    "prober-paused": ("single", NO_WATCHDOG, hardened("flush.error-advances-position")),
    "host-paused": ("single", ["--ha=fenced"], hardened("flush.error-advances-position")),
    "disk-errors": ("single", ["--ha=fenced"], hardened("flush.error-advances-position")),
    "paused": ("controlled", ["--rocketmq=5.5.1"], hardened("ha.sync-waits-for-nobody")),
    "lost-majority": ("dledger", [], hardened("raft.acks-before-sync")),
    "all-flushes-fail": ("controlled", [], hardened("flush.error-advances-position")),
    "unflushed-tail": ("two-slaves", [], hardened("recovery.counts-tail-as-flushed")),
    "lagging-slave": ("one-copy", [], "--set=inSyncReplicas=2"),
    "lone-master": ("controlled", ["--set=minInSyncReplicas=2"], hardened("ha.sync-waits-for-nobody")),
    "dead-candidate": ("controlled", [], hardened("ha.slave-acks-before-flush")),
    "site-power-loss": ("controlled", ["--rate=2/s"], hardened("ha.slave-acks-before-flush")),
    "slave-memory": ("classic", [], hardened("ha.slave-acks-before-flush")),
    "wrong-slave": ("two-slaves", [], "--set=inSyncReplicas=3"),
    "stray-client": ("classic", [], hardened("ha.report-beyond-end-counts")),
    "empty-slave": ("classic", [], hardened("ha.empty-slave-skips-files")),
    "recreated-topic": ("classic", [], hardened("topic.numbers-start-again")),
    "slave-ahead": ("classic", [], hardened("ha.ships-unflushed")),
    "unconfirmed-at-shutdown": ("three-controlled", [], hardened("recovery.skips-record-at-queue-end")),
    "uncommitted-in-queue": ("dledger", ["--rocketmq=5.5.1"], hardened("dledger.recovery-damages-queues")),
    "every-broker-killed": ("dledger", ["--rocketmq=5.5.1"], hardened("dledger.recovery-damages-queues")),
}


def causes(session: Session) -> None:
    for name, lines in CLUSTERS.items():
        write(session, f"{name}/broker.conf", *lines)
    for number in range(3):
        role = (f"brokerId={number}", "brokerRole=SLAVE") if number else ()
        write(session, f"two-slaves/{number}.conf", *CLUSTERS["classic"], *role)
        write(session, f"three-controlled/{number}.conf", *CLUSTERS["controlled"])
    session.check("every window has a row, except those that risks.py and causes.py close",
                  set(catalogue()["window"]) - set(WINDOWS)
                  == {"unclean-election", "failed-saves", "scale-out"})
    for name, (cluster, options, cure) in WINDOWS.items():
        run = ["--conf", cluster, *options, "--faults", name, "--seed", sizes.size("1..2", "1..10")]
        answer = Answer(session, name, *run)
        session.check(f"{name} loses messages", name in answer.losses, answer.shown)
        session.expect(f"{name} loses none with {cure}",
                       ["run", *run, cure, "--expect", "acked_loss = 0", "--quiet"], 0)


def raft_truncation(session: Session) -> None:
    """The slaves lose their page caches and elect one of them. The preferred leader returns with the
    messages, truncates them and leads again."""
    conf = write(session, "dledger.conf", *CLUSTERS["dledger"])
    plan = [{"do": "host.power-loss", "on": "master", "when": "300 ms", "for": "60 s"}]
    for slave in ("slave-1", "slave-2"):
        plan += [{"do": "disk.hang", "on": slave, "when": "0 s", "for": "1 s"},
                 {"do": "host.power-loss", "on": slave, "when": "300 ms", "for": "1 s"}]
    drill = json.loads(session.run("check", "--conf", conf, "--rocketmq=4.9.4", "--rate=10/s").stdout)
    drill.pop("matrix", None)
    drill.update(faults={"plan": plan}, expectations=[], phases={"prepare": "120 s", "inject": "180 s"})
    done = session.run("run", write(session, "drill.json", json.dumps(drill)), "--seed=1", "--json")
    ends = {copy["end"] for message in json.loads(done.stdout)["cells"][0]["runs"][0]["loss"]["lost"]
            for copy in message["histories"]}
    session.check("a copy that Raft has truncated does not count as kept",
                  "cut-by-recovery" in ends and "kept" not in ends, str(ends))


if __name__ == "__main__":
    sys.exit(main(causes, raft_truncation))
