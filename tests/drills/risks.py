"""The main job's catalogue, verdict and fix. Prints TAP."""

import json
import sys

from command_test import ROOT, Session, main
from whole_job import CONTROLLED, DLEDGER, Answer, pasted, write

EXAMPLE = ROOT / "docs/examples/broker.conf"
ONE = ("--seed", "1")
LOWERING = ("brokerName=a", "brokerRole=SYNC_MASTER", "flushDiskType=SYNC_FLUSH", "totalReplicas=2",
            "inSyncReplicas=2", "enableSlaveActingMaster=true")


def selection(session: Session) -> None:
    session.expect("an unknown fault lists the known ones", ["run", "--conf", EXAMPLE, "--faults", "hang"], 2,
                   "disk-hang")
    session.expect("a selection that does not apply is refused",
                   ["run", "--conf", EXAMPLE, "--faults", "slave-down"], 2, "applies")
    session.expect("a drill has its own faults", ["run", "power-loss", "--faults", "all"], 2, "--faults")
    alone = Answer(session, "alone", "--conf", EXAMPLE, *ONE, "--faults", "power-loss")
    mixed = Answer(session, "mixed", "--conf", EXAMPLE, *ONE, "--faults", "power-loss,slave-down,slow-disk")
    session.check("a fault that does not apply is left out, and a basic fault keeps its run",
                  [cell["id"] for cell in mixed.result["cells"]] == ["fault=power-loss", "fault=slow-disk"]
                  and mixed.result["cells"][0]["runs"][0]["fingerprint"]
                  == alone.result["cells"][0]["runs"][0]["fingerprint"], mixed.shown)
    session.check("a loss that the settings allow is named, even if its fault was not run",
                  "as when the host is destroyed" in mixed.words
                  and mixed.text.splitlines()[-1].startswith("PASS WITH RISKS"), mixed.shown)
    throttled = Answer(session, "slow", "--conf", write(session, "async.conf", "brokerName=a"), *ONE,
                       "--faults", "slow-disk", "--expect", "wait.dirty_throttle.count > 0", "--quiet")
    session.check("the slow disk reaches dirty-page throttling", throttled.status == 0, throttled.shown)
    missed = Answer(session, "missed", "--conf", EXAMPLE, *ONE, "--faults", "process-kill", "--set",
                    'faults/process-kill/0/when={"event": "send.acknowledged", "occurrence": 1000000}')
    session.check("a fault that misses is not harmless", missed.status == 4, missed.shown)
    broken = Answer(session, "broken", "--conf", EXAMPLE, *ONE, "--faults", "failed-flush")
    replayed = session.run("replay", broken.out / "repro.json")
    session.check("a gated window that breaks a guarantee fails, and its repro.json replays",
                  broken.status == 1 and "bit for bit" in replayed.stdout, broken.shown + replayed.stdout)


def windows(session: Session) -> None:
    """Each pair differs in one setting or in the release, which opens the window."""
    write(session, "unclean/broker.conf", *CONTROLLED)
    write(session, "unclean/controller.conf", "controllerDLegerPeers=n0-c1:9878;n1-c2:9878;n2-c3:9878",
          "controllerDLegerGroup=g", "controllerDLegerSelfId=n0", "enableElectUncleanMaster=true")
    controlled = write(session, "controlled.conf", *CONTROLLED)
    dledger = write(session, "dledger.conf", *DLEDGER, "preferredLeaderId=n0")
    lowering = write(session, "lowering.conf", *LOWERING)
    for fault, safe, unsafe, advice in [
        ("unclean-election", [controlled], ["unclean"], "enableElectUncleanMaster=false"),
        ("cut-from-controllers", [controlled], [controlled, "--rocketmq=5.5.1"], "RocketMQ 5.3.4"),
        ("late-kill", [dledger, "--rocketmq=4.9.4"], [dledger], "recheckReputOffsetFromCq=true"),
        ("new-log-file", [EXAMPLE, "--set=flushConsumeQueueLeastPages=0"],
         [write(session, "rare.conf", "flushDiskType=SYNC_FLUSH", "flushIntervalConsumeQueue=30000")],
         "flushConsumeQueueLeastPages=0 and flushIntervalConsumeQueue=1000"),
        ("lone-master", [lowering], [lowering, "--set=enableAutoInSyncReplicas=true"],
         "enableAutoInSyncReplicas=false"),
    ]:
        gate = (*ONE, "--faults", fault, "--expect", "acked_loss = 0")
        session.expect(f"{fault} loses nothing with {safe}", ["run", "--conf", *safe, *gate, "--quiet"], 0)
        answer = Answer(session, fault, "--conf", *unsafe, *gate)
        session.check(f"it loses with {unsafe}, and {advice} closes it",
                      answer.status == 1 and advice in answer.losses[fault]["closed_by"], answer.shown)


def comparison(session: Session) -> None:
    conf = write(session, "controlled.conf", *CONTROLLED)
    base = Answer(session, "base", "--conf", conf, *ONE, "--rate=10/s", "--quiet")
    session.check("a loss beyond the basic faults passes, with risks",
                  base.status == 0 and "site-power-loss" in base.losses
                  and base.text.startswith("PASS WITH RISKS"), base.shown)
    session.check("the spread between seeds is no cost of SYNC_FLUSH",
                  "SYNC_FLUSH" in base.result["fix"] and "writes stop" not in base.result["fix"],
                  base.result["fix"])
    session.expect("a result does not regress against itself", ["compare", "base", "base"], 0)
    fewer = dict(base.result, risks=[risk for risk in base.risks if risk["name"] != "site-power-loss"])
    write(session, "fewer.json", json.dumps(fewer))
    session.expect("a newly opened window is a regression", ["compare", "fewer.json", "base"], 1,
                   "site-power-loss")
    session.expect("a closed one is not", ["compare", "base", "fewer.json"], 0)
    new_fields = ("risks", "faults_selected", "ungated_cells", "searched_runs", "fix", "advice")
    write(session, "old.json", json.dumps({k: v for k, v in base.result.items() if k not in new_fields}))
    session.expect("a baseline without windows gives a note", ["compare", "old.json", "base"], 0,
                   "did not try")
    session.expect("a result without them cannot pass", ["compare", "base", "old.json"], 4, "--faults")


def search(session: Session) -> None:
    conf = write(session, "async.conf", "brokerName=a")
    answer = Answer(session, "out", "--conf", conf, *ONE, "--faults=process-kill", "--search", "16 runs")
    found = [risk for name, risk in answer.losses.items() if name.startswith("found-")]
    session.check("the search finds a loss that the selected fault does not show",
                  bool(found) and all(risk["lost"] > 0 for risk in found)
                  and "PASS WITH RISKS" in answer.text, answer.shown)
    for risk in found:
        done = pasted(session, risk["replay"], "--quiet")
        session.check(f"{risk['name']} replays", done.returncode == 1, done.stdout + done.stderr)
    session.check("it recognises the loss of the page cache", "found-unflushed" in answer.losses,
                  answer.shown)
    session.expect("a change under which a window no longer applies is its fix",
                   ["run", "--conf", ROOT / "docs/examples/two-groups", *ONE, "--faults=recreated-topic"], 1,
                   "   enableControllerMode=true\n")
    session.expect("a bad limit is refused", ["run", "--conf", conf, "--search", "soon"], 2, "--search")


def linted_windows(session: Session) -> None:
    conf = write(session, "controlled.conf", *CONTROLLED)
    for release, listed in (("5.3.3", False), ("5.5.1", True)):
        text = session.run("lint-conf", conf, "--rocketmq", release).stdout
        session.check(f"lint-conf takes the windows of {release} from the catalogue",
                      "dead-candidate" in text and ("cut-from-controllers*" in text) == listed, text)


if __name__ == "__main__":
    sys.exit(main(selection, windows, comparison, search, linted_windows))
