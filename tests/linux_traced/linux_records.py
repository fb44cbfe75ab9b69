"""RocketMQ's jars lose as much in the simulator as they did in the recorded runs on Linux.

The rule is that of docs/reference/confirm.md, with up to three seeds and without the records' exemptions.
The environment variable DRYDOCK_RECORDS selects other lines of real-outcomes.jsonl, with commas.
DRYDOCK_JDK names the JDK, as --jdk does.
"""

import json
import os
import random
import sys

from jars import WORLD, main
from real_outcomes import RECORDS, confirm_words, differences

DRAWN = sorted(random.Random(89).sample(range(1, 133), 20))


def check_record(session, line):
    record = RECORDS[line - 1] | {"differs": []}
    runs = []
    jdk = ["--jdk", os.environ["DRYDOCK_JDK"]] if "DRYDOCK_JDK" in os.environ else []
    for seed in (1, 2, 3):
        words = [*confirm_words(session, record), *WORLD, *jdk]
        done = session.run(*words, "--only", "rocketmq", "--seed", seed)
        if record["rocketmq"] == "4.9.8" and "could not download" in done.stderr:
            session.skip(f"line {line}", "Maven Central has no broker of 4.9.8")
            return
        assert done.returncode in (3, 4), done.stderr
        runs += json.loads((session.folder / "out/confirm.json").read_text())["cells"][0]["real"]
        answers = [run["outcomes"] for run in runs if run["answered"]]
        others = differences(record, answers)
        agrees = bool(answers) and "acked_loss" not in others
        if agrees:
            break
    lost = [run["outcomes"].get("acked_loss", run["note"]) for run in runs]
    on_linux = record["outcomes"].get("acked_loss", 0)
    session.check(f"line {line}: Linux lost {on_linux}, the jars {lost}; differences: {others}", agrees)


def drawn_records(session):
    chosen = os.environ.get("DRYDOCK_RECORDS")
    for line in map(int, chosen.split(",")) if chosen else DRAWN:
        check_record(session, line)


if __name__ == "__main__":
    sys.exit(main(drawn_records))
