"""How a version selects a release, and what the answer says about it."""

import json
import re
import sys

from command_test import ROOT, main
from whole_job import Answer, write

QUICK = ("--faults", "process-kill", "--seed", 1)
CONTROLLED = ROOT / "docs/examples/controller"


def compose(session, version):
    image = f"apache/rocketmq:{version}"
    write(session, "project/b.conf", "flushDiskType=SYNC_FLUSH")
    write(session, "project/compose.yml", "services:",
          f"  names: {{image: '{image}', command: sh mqnamesrv}}",
          f"  broker: {{image: '{image}', command: 'sh mqbroker -n names:9876 -c /cfg/b.conf',",
          "    volumes: ['./b.conf:/cfg/b.conf', './data:/home/rocketmq/store']}")
    return "project"


def one_rule(session):
    for version, status, used, nearest in (
            ("4.2.0", 0, "4.2.0", "4.5.2"), ("4.5.2", 0, "4.5.2", None), ("4.7", 0, "4.7.1", "4.8.0"),
            ("5.0.0", 0, "5.0.0", "5.1.4"), ("5.2.0", 0, "5.2.0", None), ("4.9.10", 4, "4.9.8", None),
            ("5.10.0", 4, "5.5.1", None), ("6.0", 4, "5.5.1", None)):
        for source in ([compose(session, version)], ["project/b.conf", "--rocketmq", version]):
            answer = Answer(session, "out", "--conf", *source, *QUICK)
            named = re.findall(r"nearest modelled release, ([\d.]+)\.", answer.words)
            session.check(f"{version} from {source[0]} is answered for {used}",
                          (answer.status, answer.result["rocketmq"]) == (status, used)
                          and named == ([nearest] if nearest else [])
                          and (status == 0 or "release with --rocketmq" in answer.words)
                          and ("Clients are assumed" in answer.words) == (used < "5.3"), answer.shown)
    session.expect("the flag settles an unknown image",
                   ["run", "--conf", "project", "--rocketmq", "5.5.1", *QUICK], 0)


def missing_modes(session):
    acting = write(session, "acting.conf", "enableSlaveActingMaster=true")
    for version, mode, subject in (
            ("4.8.0", "Controller", ["--conf", CONTROLLED]), ("4.9.4", "Controller", ["controller/failover"]),
            ("4.4.0", "DLedger", ["--conf", ROOT / "docs/examples/dledger"]),
            ("4.4.0", "DLedger", ["dledger/failover"]), ("4.5.2", "slave-acting-master", ["--conf", acting])):
        session.expect(f"{version} refuses {mode} mode", ["run", *subject, "--rocketmq", version], 2,
                       f"RocketMQ {version} has no {mode} mode")


def old_spelling(session):
    conf = write(session, "old.conf", "mapedFileSizeCommitLog=1048576")
    for version, text in (("4.5.1", "honoured"), ("4.5.2", "ignores this")):
        session.expect(f"{version}: the old spelling", ["lint-conf", conf, "--rocketmq", version], 0, text)
    master = write(session, "master.conf", "brokerRole=SYNC_MASTER")
    answer = Answer(session, "out", "--conf", master, "--rocketmq=4.4.0", "--faults=empty-slave", "--seed=1")
    session.check("a window that needs small files is reached", "empty-slave" in answer.losses, answer.shown)


def fixes(session):
    conf = write(session, "plain.conf", "brokerName=a")
    for version in ("4.2.0", "4.8.0", "5.1.4"):
        session.run("run", "--conf", conf, "--rocketmq", version, "--faults=basic", "--seed=1..2",
                    "--fix-out", version)
        files = sorted((session.folder / version).rglob("*.conf"))
        done = session.run("lint-conf", *files, "--rocketmq", version)
        session.check(f"{version} reads every key of its fix",
                      len(files) > 1 and done.returncode == 0 and "ignore" not in done.stdout, done.stdout)


def log_path(session):
    """Up to 4.9.3, storePathRootDir does not move the CommitLog to the pod's volume."""
    old = ["--rocketmq=4.8.0", "--faults=basic", "--seed=1"]
    manifest = ROOT / "docs/examples/k8s/broker.yaml"
    session.expect("a flag does not hide that", ["run", "--conf", manifest, "--pod-volume=movable", *old], 4,
                   "storePathCommitLog")
    session.run("run", "--conf", manifest, *old, "--fix-out", "fix")
    session.expect("the fix moves the log", ["run", "--conf", "fix", "--pod-volume=movable", *old], 0)


def other_commands(session):
    old = ["--rocketmq=5.0.0"]
    session.run("run", "--conf", CONTROLLED, *old, *QUICK, "--out", "out")
    for command, texts in ((["why", "power-loss", "--conf", CONTROLLED, "--seed=1", *old], ["#5663"]),
                           (["explore", "--mode=controller", "--runs=1", *old], ["#5663"]),
                           (["lint-conf", CONTROLLED, *old], ["#5663"]), (["compare", "out", "out"], [])):
        words = " ".join(session.run(*command).stdout.split())
        session.check(f"{command[0]} says what the model lacks",
                      all(text in words for text in ["not modelled in full", *texts]), words)


def upgrade(session):
    for version in ("5.3.3", "5.5.1"):
        Answer(session, version, "--conf", CONTROLLED, "--rocketmq", version, "--seed=1",
               "--set", "flushDiskType=SYNC_FLUSH")
    words = " ".join(session.run("compare", "5.3.3", "5.5.1").stdout.split())
    for pattern in ("Opened .*cut-from-controllers: .* Closed", "Closed .*new-log-file: ",
                    "topic-attributes: only in BASE"):
        session.check(f"compare reports '{pattern}'", re.search(pattern, words), words)
    again = Answer(session, "5.3.3", "--conf", CONTROLLED, "--seed=1", "--set", "flushDiskType=SYNC_FLUSH")
    session.check("a run replaces a large earlier result", again.status == 0, again.shown)
    path = session.folder / "5.5.1/result.json"
    result = json.loads(path.read_text())
    result["faults_selected"].remove("new-log-file")
    path.write_text(json.dumps(result))
    text = session.run("compare", "5.3.3", "5.5.1").stdout
    session.check("a window that NEW did not try is not closed",
                  "Opened" in text and "new-log" not in text, text)


if __name__ == "__main__":
    sys.exit(main(one_rule, missing_modes, old_spelling, fixes, log_path, other_commands, upgrade))
