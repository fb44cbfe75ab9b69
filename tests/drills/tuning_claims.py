"""Every command of docs/evidence/tuning-claims.md passes.

The expectations of the drills state the verdicts. Other tests of the gate run the older drills, so those
are only loaded here, unless DRYDOCK_LONG is set.
"""

import os
import re
import shlex
import sys

from command_test import ROOT, main

PAGE = (ROOT / "docs/evidence/tuning-claims.md").read_text(encoding="utf-8")
ONLY_RUN_HERE = ("tuning/broker-keys", "tuning/message-size", "tuning/redundancy")


def commands(session):
    (session.folder / "docs").symlink_to(ROOT / "docs")
    examples = re.findall(r"`([^`]+)`", " ".join(re.findall(r"(?m)[^|]*\|$", PAGE)))  # The last column.
    session.check("the page has the drills that only this test runs", set(ONLY_RUN_HERE) <= set(examples))
    for example in sorted(set(examples)):
        words = shlex.split(example)[1:] or ["run", example]
        if words[0] == "run" and words[1] not in ONLY_RUN_HERE and not os.environ.get("DRYDOCK_LONG"):
            words = ["check", words[1]]
        if words[0] == "capacity" and not os.environ.get("DRYDOCK_LONG"):
            words += ["--max-rate", "1000"]
        session.expect(f"drydock {' '.join(words)}", words, 0)


def sample_file(session):
    text = session.run("lint-conf", ROOT / "docs/examples/broker.conf").stdout
    session.check("the sample's two misspelled keys are named",
                  "mappedFileSizeCommitLog" in text and "mappedFileSizeConsumeQueue" in text, text)


if __name__ == "__main__":
    sys.exit(main(commands, sample_file))
