"""Every report about a user's cluster names the known loss of its mode and release. Prints TAP."""

import sys

from command_test import ROOT, Session, main

SMALL = ["--seed=1", "--set=load/producers/producer/rate=10"]
EARLY_SHRINK, SHORT_QUEUES = "5.4.0", "#9084"


def reports(session: Session) -> None:
    for mode, safe, affected, loss in (("controller", "5.3.3", "5.5.1", EARLY_SHRINK),
                                       ("dledger", "4.9.4", "5.3.3", SHORT_QUEUES)):
        for drills in (["quarterly/failover", "quarterly/controller"], ["quarterly/failover"], []):
            for release in (safe, affected):
                done = session.run("run", *drills, "--conf", ROOT / "docs/examples" / mode, *SMALL,
                                   "--separate-hosts", "--rocketmq", release, "--out", release)
                session.check(f"{drills or 'the main job'}, {mode}, {release}: names the loss if it applies",
                              done.returncode in (0, 1) and (loss in done.stdout) == (release == affected),
                              done.stdout + done.stderr)
        session.check("the main job does not call the settings sufficient",
                      "No change is needed" not in done.stdout and "known loss" in done.stdout, done.stdout)
        text = session.run("compare", safe, affected).stdout
        session.check("compare names the loss after an upgrade", loss in text, text)


def hardened(session: Session) -> None:
    for preset, heading in (("hardened", "not RocketMQ;"), ("rocketmq-5.3.3", "(RocketMQ 5")):
        text = session.run("run", "k8s/drain", "--seed=1", f"--set=behaviour/preset={preset}").stdout
        session.check(f"the summary says what {preset} simulates", heading in " ".join(text.split()), text)


if __name__ == "__main__":
    sys.exit(main(reports, hardened))
