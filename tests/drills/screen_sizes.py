"""The answer for each mode's example fits one screen. readme_answer.py has the single broker. Prints TAP."""

import re
import shutil
import sys

from command_test import ROOT, Session, main
from whole_job import DLEDGER, fits_a_screen, write


def examples(session: Session) -> None:
    for name in ("pair", "dledger", "controller"):
        shutil.copytree(ROOT / "docs/examples" / name, session.folder / name)
        done = session.run("run", "--conf", name)
        session.check(f"{name} has a step, and fits",
                      done.returncode == 0 and "\nStep 1" in done.stdout and fits_a_screen(done.stdout),
                      done.stdout + done.stderr)


def later_losses(session: Session) -> None:
    """A killed DLedger broker loses nothing at once, but its queues lack entries (apache/rocketmq#9084)."""
    done = session.run("run", "--conf", write(session, "a.conf", *DLEDGER), "--seed=1")
    session.check("neither the row of a kill nor the last line calls it harmless",
                  re.search(r"(?m)^Master killed +none at once", done.stdout)
                  and "acked messages at once" in done.stdout.splitlines()[-1], done.stdout)


if __name__ == "__main__":
    sys.exit(main(examples, later_losses))
