"""What tools/test does, once the packages are there. See there."""

import argparse
import dataclasses
import fcntl
import json
import os
import shlex
import shutil
import subprocess
import sys
import textwrap
import time
import traceback
from pathlib import Path

import test_cost
import test_count
from test_count import Count, Failure

ROOT = Path(__file__).resolve().parents[1]
FINGERPRINT = "tests/fingerprint/drydock-fingerprint"
JOBS = os.cpu_count() or 1
COSTS = test_cost.Costs()
KINDS = {"unit", "contract", "property", "drills", "golden", "guards", "compiler", "fingerprint",
         "interop", "fuzz", "kernel", "bench", "lint", "install"}


@dataclasses.dataclass(frozen=True)
class Configuration:
    name: str
    shown: str  # The build directory.
    compiler: str
    options: tuple
    suites: tuple | None  # Which suites or tests are run; None: all.
    patience: int = 1  # Multiplies the tests' time-outs.
    without: tuple = ()  # Suites that are not run.
    fingerprint: bool = True  # Whether the fingerprint program is built.
    manifest: str = "build.ninja"  # tools/dev has its own.

    @property
    def build(self):
        return ROOT / self.shown

    @property
    def ninja(self):
        return ["ninja", "-C", self.shown, "-f", self.manifest]

    def runs(self, test):
        """Whether the test is selected. A test that is asked for by name runs at every size."""
        if self.suites is not None and test.name in self.suites:
            return True
        wanted = self.suites is None or set(test.suites) & set(self.suites)
        return bool(wanted) and not set(test.suites) & set(self.without)


# The project's default options, in the directory that tools/quickstart uses too.
GCC = Configuration("g++ -O2", "build", "g++", (), None)
# The checks that read only the sources. They run first, so that their findings come within a minute.
SOURCES = dataclasses.replace(GCC, name="sources", suites=("sources",), fingerprint=False)
# The coverage counters guide libFuzzer.
SANITIZE = ("-Db_sanitize=address,undefined",
            "-Dcpp_args=-gline-tables-only -fno-omit-frame-pointer -fno-sanitize-recover=undefined"
            " -fsanitize-coverage=inline-8bit-counters,pc-table")
OWN_CODE_ONLY = shlex.quote(f"-fsanitize-ignorelist={ROOT}/tests/ubsan-ignore.txt")
# The gate's sanitized runs are so short that optimising would cost more time than it saves.
ASAN = Configuration("clang++ -O0 sanitized", "build/test-asan", "clang++-22",
                     ("-Doptimization=0", SANITIZE[0], f"{SANITIZE[1]} {OWN_CODE_ONLY}"),
                     ("contract", "fuzz"), patience=2)
LONG_ASAN = Configuration("clang++ -O1 sanitized", "build/test-asan-O1", "clang++-22",
                          ("-Doptimization=1", *SANITIZE), ("unit", "contract", "property", "fuzz"), patience=4)
# Only with --long. The second one also proves that every source file compiles by itself.
EXTRA_BUILDS = (
    Configuration("clang++ -O2", "build/fp-clang-O2", "clang++-22", (), ()),
    Configuration("g++ -O0", "build/fp-gcc-O0", "g++", ("-Doptimization=0", "-Dunity=off"), ()),
)


def say(text=""):
    print(text, flush=True)


def heading(text):
    say(f"\n== {text}")


def run(command, **more):
    """Runs a command whose output people see; its exit status."""
    say("$ " + shlex.join(command))
    return subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, **more).returncode


def lock_build():
    """Returns a locked file. While it is open, no other run replaces the programs or the test results."""
    GCC.build.mkdir(exist_ok=True)
    lock = (GCC.build / "in-use").open("w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        say(f"Waiting for another tools/test or tools/dev that uses {GCC.build}")
        fcntl.flock(lock, fcntl.LOCK_EX)
    return lock


def configure(configuration):
    """A configured build directory, or the reason why there is none."""
    if shutil.which(configuration.compiler) is None:
        return f"{configuration.compiler} IS NOT INSTALLED"
    if run(["tools/configure", configuration.shown, *configuration.options],
           env={**os.environ, "CXX": configuration.compiler}) != 0:
        return "MESON CAN'T CONFIGURE IT"
    # Brings what meson knows up to date when a meson.build has changed.
    if run(["ninja", "-C", configuration.shown, "build.ninja"], stdout=subprocess.DEVNULL) != 0:
        run(["ninja", "-C", configuration.shown, "build.ninja"])
        return "MESON CAN'T CONFIGURE IT AGAIN"
    return None


def files_of_targets(build):
    """{target id: files from the build directory}."""
    targets = json.loads((build / "meson-info" / "intro-targets.json").read_text())
    return {target["id"]: [os.path.relpath(name, build) for name in target["filename"]]
            for target in targets}


def is_built(configuration, files):
    """Is there nothing left to do for these files?"""
    done = subprocess.run([*configuration.ninja, "-n", *files], cwd=ROOT, capture_output=True, text=True)
    return done.returncode == 0 and "no work to do" in done.stdout


def build_goals(configuration, goals):
    """Returns whether all of the goals could be built."""
    before = test_cost.build_log(configuration.build)
    with COSTS.step(f"{configuration.name}: build"):
        # Huge pages save the compilers most of their page faults.
        status = run([*configuration.ninja, "-k", "0", "-j", str(JOBS), *goals],
                     env={"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1", **os.environ})
    COSTS.add_targets(test_cost.build_log(configuration.build) - before)
    return status == 0


def run_configuration(configuration):
    """Builds and runs what belongs to a configuration."""
    heading(f"{configuration.name}: configure")
    build = configuration.build
    again = shlex.join(["env", f"CXX={configuration.compiler}", "tools/configure", configuration.shown,
                        *configuration.options])
    problem = configure(configuration)
    if problem:
        say(f"NOT RUN: {configuration.name}: {problem}")
        return Count(failures=[Failure(configuration.name, problem, again)])

    known = test_count.known_tests(build)
    tests = {name: test for name, test in known.items() if configuration.runs(test)}
    files = files_of_targets(build)
    depends = {entry["name"]: [file for target in entry["depends"] for file in files[target]]
               for entry in json.loads((build / "meson-info" / "intro-tests.json").read_text())}
    fingerprint = [FINGERPRINT] if configuration.fingerprint else []

    heading(f"{configuration.name}: build")
    goals = sorted({file for name in tests for file in depends[name]} | set(fingerprint))
    if configuration.suites is None:
        goals = ["all", *goals]
    total = Count()
    for name, test in known.items():
        if not set(test.suites) & KINDS:
            total.failures.append(Failure(
                name, "its suite names no kind of test, so the sanitizers would never see it",
                f"add suite: 'unit' (or {', '.join(sorted(KINDS - {'unit'}))}) to its meson.build"))
    if goals and not build_goals(configuration, goals):
        say(f"NOT ALL OF {configuration.name} COULD BE BUILT")
        replay = shlex.join([*configuration.ninja, *goals])
        total.failures.append(Failure(f"build with {configuration.name}", "a target can't be built",
                                      replay))
        for name in sorted(tests):
            if depends[name] and not is_built(configuration, depends[name]):
                say(f"NOT RUN: {name}: NOT BUILT")
                total.failures.append(Failure(name, "NOT RUN: not built", replay))
                del tests[name]

    if tests:
        heading(f"{configuration.name}: run {len(tests)} tests")
        test_count.forget_results(build, tests)
        with COSTS.step(f"{configuration.name}: tests"):
            run(["meson", "test", "-C", configuration.shown, "--no-rebuild", "--print-errorlogs",
                 "--num-processes", str(JOBS + 1),  # Some tests mostly wait.
                 "--wrapper", test_cost.WRAPPER, "--timeout-multiplier", str(configuration.patience), *tests])
        COSTS.add_tests(build, {name: test.suites for name, test in tests.items()})
        counted = test_count.count(build, tests, configuration.shown)
        for failure in counted.failures:
            failure.what += f" ({configuration.name})"
        total.add(counted)
    elif configuration.suites != ():
        say(f"NOT RUN: {configuration.name} HAS NO TESTS")
        total.failures.append(Failure(configuration.name, "NOT RUN: it has no tests", again))
    return total


def fingerprints(configuration, *arguments):
    """(lines, None) of the fingerprint program of a build, or (None, why there are none)."""
    program = configuration.build / FINGERPRINT
    if not program.exists():
        return None, f"{configuration.shown}/{FINGERPRINT} IS NOT BUILT"
    try:
        done = subprocess.run([str(program), *arguments], cwd=ROOT, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, errors="replace", timeout=1800)
    except subprocess.TimeoutExpired:
        return None, f"{configuration.shown}/{FINGERPRINT} did not end within 1800 s"
    if done.returncode != 0:
        say(done.stderr)
        return None, f"{configuration.shown}/{FINGERPRINT} ended with status {done.returncode}"
    if not done.stdout.strip():
        return None, f"{configuration.shown}/{FINGERPRINT} printed no fingerprint"
    return done.stdout, None


def first_difference(expected, got):
    """The first lines that differ, for people."""
    left, right = expected.splitlines(), got.splitlines()
    for i in range(max(len(left), len(right))):
        a = left[i] if i < len(left) else "(no more lines)"
        b = right[i] if i < len(right) else "(no more lines)"
        if a != b:
            return f"`{a}` there, `{b}` here"
    return "they differ in white space"


def compare_fingerprints(others, size):
    """One check per way to get the fingerprints again: other builds, and other numbers of jobs."""
    heading("fingerprints")
    total = Count()
    started = time.monotonic()
    reference, problem = fingerprints(GCC, *size)
    reference_is = shlex.join([f"{GCC.shown}/{FINGERPRINT}", *size])
    ways = [(f"{GCC.name} with --jobs 4", GCC, ("--jobs", "4", *size))]
    ways += [(configuration.name, configuration, ("--jobs", str(JOBS), *size)) for configuration in others]
    if problem:
        say(f"NOT RUN: NO FINGERPRINTS TO COMPARE WITH: {problem}")
        total.failures.append(Failure(f"fingerprints of {GCC.name}", problem, reference_is))
        return total
    total.passed += 1
    say(f"{GCC.name}: {len(reference.splitlines())} fingerprints in"
        f" {time.monotonic() - started:.1f} s")
    for name, configuration, arguments in ways:
        what = f"fingerprints of {name} equal those of {GCC.name}"
        command = shlex.join([f"{configuration.shown}/{FINGERPRINT}", *arguments])
        replay = f"diff <({reference_is}) <({command})"
        got, problem = fingerprints(configuration, *arguments)
        if problem:
            say(f"NOT COMPARED: {name}: {problem}")
            total.failures.append(Failure(what, problem, replay))
        elif got != reference:
            difference = first_difference(reference, got)
            say(f"DIFFERENT FINGERPRINTS: {name}: {difference}")
            total.failures.append(Failure(what, difference, replay))
        else:
            say(f"{name}: equal")
            total.passed += 1
    return total


def compare_replays(others):
    """What the drydock of one build has found and shrunk is replayed by every build."""
    heading("a repro on every build")
    total = Count()
    bug, folder = "ack-before-copy", f"{GCC.shown}/found"
    repro = f"{folder}/{bug}/repro.json"
    (ROOT / repro).unlink(missing_ok=True)
    run(["ninja", "-C", GCC.shown, "tools/cli/drydock"])
    run([f"{GCC.shown}/tools/cli/drydock", "sensitivity", "--bug", bug, "--out", folder])
    recorded = json.loads((ROOT / repro).read_text())["runs"][0]
    expected = f"{recorded['fingerprint']} {recorded['signature']}\n"
    for configuration in (GCC, *others):
        got, problem = fingerprints(configuration, "--replay", repro)
        if got == expected:
            say(f"{configuration.name}: the same failure, bit for bit")
            total.passed += 1
        else:
            total.failures.append(Failure(f"replay with {configuration.name}",
                                          problem or first_difference(expected, got),
                                          f"{configuration.shown}/{FINGERPRINT} --replay {repro}"))
    return total


def guarded(part, *arguments):
    """Runs a part; an error of ours is one failure, not the end of the run."""
    started = time.monotonic()
    try:
        total = part(*arguments)
    except Exception as error:  # pylint: disable=broad-except
        traceback.print_exc()
        total = Count(failures=[Failure("tools/test itself", f"{type(error).__name__}: {error}",
                                        "tools/test")])
    say(f"-- {total.passed} passed, {total.failed} failed, {time.monotonic() - started:.0f} s")
    return total


def parse_arguments(arguments):
    parser = argparse.ArgumentParser(prog="tools/test", description="Builds and runs the tests.")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--quick", action="store_true",
                        help="also leave out the suites interop, kernel and install")
    choice.add_argument("--full", action="store_true",
                        help="add the costly tests, the sanitizers and the comparison of fingerprints")
    choice.add_argument("--suite", metavar="NAME", action="append", default=[],
                        help="run one suite (such as unit or drills), one test (such as unit-store), or"
                             " 'sanitizers'; may be repeated")
    parser.add_argument("--long", action="store_true",
                        help="like --full, with the large sizes and fingerprints from two more builds")
    return parser.parse_args(arguments)


def unknown_suite(known, name):
    """An error message if no suite and no test has that name."""
    suites = {suite for test in known.values() for suite in test.suites} | {"sanitizers"}
    if name in suites or name in known:
        return None
    return (f"there is no suite or test '{name}'. The suites are {', '.join(sorted(suites))};"
            " 'meson test -C build --no-rebuild --list' lists the tests.")


def builds_for(options):
    """The configurations to build and test, and whether to compare their fingerprints."""
    sanitized, *extra = (LONG_ASAN, *EXTRA_BUILDS) if options.long else (ASAN,)
    if not options.suite:
        full = options.full or options.long
        without = ("sources",) if full else ("sources", "full")
        if options.quick:
            return [SOURCES, dataclasses.replace(GCC, without=(*without, "interop", "kernel", "install"))], full
        return [SOURCES, dataclasses.replace(GCC, without=without), *([sanitized, *extra] if full else [])], full
    compare = "fingerprint" in options.suite
    suites = tuple(name for name in options.suite if name != "sanitizers")
    builds = [dataclasses.replace(GCC, suites=suites, fingerprint=compare)] if suites else []
    if "sanitizers" in options.suite:
        builds.append(dataclasses.replace(sanitized, fingerprint=compare))
    elif compare:
        builds.append(dataclasses.replace(sanitized, suites=()))
    return builds + (extra if compare else []), compare


def sized(configuration, options):
    """Returns the configuration with the time-outs of --long, or else without its tests."""
    if options.long:
        return dataclasses.replace(configuration, patience=configuration.patience * 4)
    if "long" in options.suite:
        return configuration
    return dataclasses.replace(configuration, without=(*configuration.without, "long"))


def left_to_full(known, builds, compare):
    """Returns the names of the steps and tests that --full has, and this run has not."""
    left = [] if any(each.build != GCC.build for each in builds) else ["the sanitizers"]
    left += [] if compare else ["the comparison of fingerprints"]
    return left + sorted(name for name, test in known.items()
                         if "long" not in test.suites and not any(each.runs(test) for each in builds))


def run_tests(options):
    if options.suite and not configure(GCC):
        for name in options.suite:
            if problem := unknown_suite(test_count.known_tests(GCC.build), name):
                print(f"tools/test: {problem}", file=sys.stderr)
                return 2
    if options.long:
        os.environ["DRYDOCK_LONG"] = "1"
    builds, compare = builds_for(options)
    total = Count()
    for configuration in builds:
        total.add(guarded(run_configuration, sized(configuration, options)))
    if compare:
        others = [configuration for configuration in builds if configuration.build != GCC.build]
        with COSTS.step("fingerprints of all builds"):
            total.add(guarded(compare_fingerprints, others, ["--long"] if options.long else []))
            total.add(guarded(compare_replays, others))

    heading("time")
    say(COSTS.table())
    if not options.suite and (GCC.build / "build.ninja").exists():
        if left := left_to_full(test_count.known_tests(GCC.build), builds, compare):
            heading("left to tools/test --full")
            say(textwrap.fill(", ".join(left), 110, break_on_hyphens=False))
    return conclude(total)


def conclude(total):
    """Prints the failures and the counts, and returns the exit status."""
    if total.not_run:
        heading("NOT RUN")
        for line in total.not_run:
            say(line)
    if total.failures:
        heading("FAILED")
        for failure in total.failures:
            say(f"{failure.what}: {failure.why}\n    replay: {failure.replay}")
    say(f"\n{total.passed} passed, {total.failed} failed")
    return 1 if total.failed else 0


def main():
    options = parse_arguments(sys.argv[1:])
    os.chdir(ROOT)
    with lock_build():
        return run_tests(options)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
