"""Checks which tests each size of tools/test selects, and that it names the rest. Prints TAP.

    python3 tests/guards/selection.py BUILD
"""

import sys
from pathlib import Path

import tap

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))

import test_count  # noqa: E402
import test_run  # noqa: E402

STEPS = {"the sanitizers", "the comparison of fingerprints"}
ALWAYS = ("sources", "lint", "unit", "contract", "property", "fuzz", "install", "browser-pages",
          "drydock-main-job", "drill-ack-matrix", "drydock-fenced", "drydock-controller-mode",
          "drydock-dledger-mode", "drydock-kubernetes", "drydock-shared-fs", "interop-recovery",
          "kernel-validate")


def selected(known, *arguments):
    """Returns the tests that these arguments run with g++, and what is reported as left to --full."""
    options = test_run.parse_arguments(arguments)
    builds, compare = test_run.builds_for(options)
    with_gcc = [test_run.sized(each, options) for each in builds if each.build == test_run.GCC.build]
    return ({name for name, test in known.items() if any(each.runs(test) for each in with_gcc)},
            set(test_run.left_to_full(known, builds, compare)))


def main():
    report = tap.Report()
    known = test_count.known_tests(Path(sys.argv[1]))
    full = {name for name, test in known.items() if "long" not in test.suites}
    report.check("--long runs everything", selected(known, "--long") == (set(known), set()))
    report.check("--full leaves out only the long tests", selected(known, "--full") == (full, set()))
    for arguments in ([], ["--quick"]):
        run, left = selected(known, *arguments)
        report.check(" ".join(["tools/test", *arguments, "names all that it leaves out"]),
                     run < full and left == (full - run) | STEPS, str(left))
    plain, _ = selected(known)
    for name in ALWAYS:
        tests, _ = selected(known, "--suite", name)
        report.check(f"plain tools/test runs {name}", tests and tests <= plain, str(tests - plain))
    report.check("a suite includes its costly tests", selected(known, "--suite=kernel")[0] - plain)
    report.check("every test runs if it is named",
                 all(name in selected(known, "--suite", name)[0] for name in known))
    report.check("CI's second run has the sanitizers and the fingerprints",
                 not STEPS & selected(known, "--suite=sanitizers", "--suite=fingerprint")[1])
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
