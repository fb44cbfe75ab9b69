"""The answers for the examples of each mode fit one screen. readme_answer.py tests the single broker. Prints TAP."""

import sys

from command_test import ROOT, Session, main
from whole_job import fits_a_screen


def examples(session: Session) -> None:
    for name in ("pair", "dledger", "controller"):
        done = session.command("sh", "-c", 'cd "$0" && exec "$DRYDOCK" run "$1"', ROOT / "docs/examples", name)
        session.check(f"{name} has a step, and fits", done.returncode == 0 and "\nStep 1" in done.stdout
                      and fits_a_screen(done.stdout), done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main(examples))
