"""Support for TAP tests that run the drydock command in an empty directory."""

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import sizes  # noqa: E402
import tap  # noqa: E402

DRYDOCK = os.path.abspath(os.environ["DRYDOCK"])
CASES = ROOT / "tests" / "cases"
# This limit only turns a hang into a failure.
HANG_LIMIT_S = sizes.size(300, 1200)


class Session:
    """Runs commands in one directory and reports checks."""

    def __init__(self, report, folder):
        self.check = report.check
        self.skip = report.skip
        self.folder = folder

    def command(self, *words, **options):
        return subprocess.run(list(map(str, words)), cwd=self.folder, capture_output=True, check=False,
                              text=True, errors="surrogateescape", timeout=HANG_LIMIT_S, **options)

    def run(self, *arguments, **options):
        return self.command(DRYDOCK, *arguments, **options)

    def start(self, *arguments):
        return subprocess.Popen([DRYDOCK, *map(str, arguments)], cwd=self.folder, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def expect(self, name, arguments, status, text="", **options):
        """Checks the exit status, and that standard output or standard error contains the text."""
        done = self.run(*arguments, **options)
        self.check(name, done.returncode == status and text in done.stdout + done.stderr,
                   f"status {done.returncode}\n{done.stdout[-3000:]}{done.stderr}")
        return done


def wait_until(condition):
    """Polls the condition. Returns its first true value, or None if there is none within the limit."""
    end = time.monotonic() + HANG_LIMIT_S
    while time.monotonic() < end:
        if value := condition():
            return value
        time.sleep(0.002)
    return None


def main(*functions):
    """Runs the functions that the command line names, or all of them, each in a new directory."""
    parts = {part.__name__: part for part in functions}
    report = tap.Report()
    for name in sys.argv[1:] or parts:
        with tempfile.TemporaryDirectory() as folder:
            parts[name](Session(report, Path(folder)))
    return report.finish()
