"""Runs the programs of docs/examples/own-code. Prints TAP.

    python3 tests/library/examples.py WAL LEASE SQLITE
"""

import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import sizes  # noqa: E402
import tap  # noqa: E402


def run(program, variant, runs):
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([program, variant, str(runs)], cwd=folder, capture_output=True, text=True,
                              check=False)
    return done.returncode, done.stdout + done.stderr


def main():
    report = tap.Report()
    wal, lease, sqlite = (Path(path).resolve() for path in sys.argv[1:])
    # In WAL mode, NORMAL does not sync at a commit: https://sqlite.org/pragma.html#pragma_synchronous
    for program, variant, finding in ((wal, "buggy", "is lost"), (lease, "buggy", "issued twice"),
                                      (sqlite, "OFF", "is lost"), (sqlite, "NORMAL", "is lost")):
        status, output = run(program, variant, 200)
        report.check(f"{program.name} {variant} fails within 200 runs, with one or two faults",
                     status == 1 and finding in output and output.count('"do"') in (1, 2), output)
    for program, variant, most in ((wal, "fixed", 5000), (lease, "fixed", 5000), (sqlite, "FULL", 1000)):
        runs = sizes.size(most // 10, most)
        status, output = run(program, variant, runs)
        report.check(f"{program.name} {variant} passes",
                     status == 0 and f"PASS: no check failed ({runs} runs)" in output, output)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
