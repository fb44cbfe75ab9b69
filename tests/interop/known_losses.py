"""RocketMQ and the simulator agree on the losses that safe settings do not prevent. Prints TAP.

It takes about 7 minutes, and needs root for its partitions.
"""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import CASES, main  # noqa: E402


def losses(session):
    for drill, release, loses in (("early-shrink", "5.5.1", True), ("early-shrink", "5.3.3", False),
                                  ("dledger-one-kill", "5.3.3", True)):
        done = session.run("confirm", CASES / f"{drill}.json", "--rocketmq", release, "--seed", "1",
                           "--sim-seed", "1..5", "--out", "out")
        print(done.stdout, file=sys.stderr)
        cell, = json.loads((session.folder / "out/confirm.json").read_text())["cells"]
        for side in ("real", "simulated"):
            session.check(f"{drill}: {side} {release} loses {'messages' if loses else 'nothing'}",
                          {run["outcomes"]["acked_loss"] > 0 for run in cell[side]} == {loses}, done.stderr)


if __name__ == "__main__":
    sys.exit(main(losses))
