"""Other seeds give the same causes, first fix and verdict. The seeds 15 and 16 miss the window of
new-log-file."""

import sys

from causes import PAIR, SINGLE, result_of
from command_test import main, sizes
from whole_job import write


def essence(result):
    causes = sorted((row["cause"], row["faults_needed"], row["onset"]) for row in result["causes"])
    return causes, result["advice"]["fixes"][0]["change"], result["judgement"]["reason"]


def ranges(session):
    for name, conf in (("one broker", SINGLE), ("a pair", PAIR)):
        options = ["--conf", write(session, "broker.conf", *conf)]
        usual = essence(result_of(session, *options))
        for first in sizes.size([15], [15, 101, 2001, 30001]):
            other = essence(result_of(session, *options, f"--seed={first}..{first + 19}"))
            session.check(f"{name}, from seed {first}", other == usual, f"{usual}\n{other}")


if __name__ == "__main__":
    sys.exit(main(ranges))
