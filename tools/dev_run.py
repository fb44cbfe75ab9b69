"""The command line of tools/dev."""

import argparse
import concurrent.futures
import dataclasses
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

import dev_units
import test_count
import test_run
from test_run import GCC, ROOT

PROGRAM = "tools/cli/drydock"


def refuse(message: str) -> NoReturn:
    print(f"tools/dev: {message}", file=sys.stderr)
    sys.exit(2)


def prepare(packages: str) -> None:
    if subprocess.run([ROOT / "tools/install-packages", packages]).returncode or test_run.configure(GCC):
        refuse("cannot set up the build; the reason is above")


def compiles(build: Path, units: list[dev_units.Unit], file: Path) -> bool:
    """Checks a file's syntax with the flags of its unit, or else with those of the nearest source file."""
    unit = max(units, key=lambda unit: max(len(os.path.commonpath([file, each])) for each in unit.sources))
    colour = "always" if sys.stderr.isatty() else "never"
    done = subprocess.run([*unit.compiler, f"-fdiagnostics-color={colour}", "-fsyntax-only", "-xc++", "-"],
                          cwd=build, input=f'#include "{file}"\n', stderr=subprocess.PIPE, errors="replace")
    sys.stderr.write(done.stderr)
    return done.returncode == 0


def check(files: list[Path]) -> int:
    for file in files:
        if not file.is_file():
            refuse(f"{file} is not a file; name C++ files by their paths from the current directory")
        if file.suffix not in (".cpp", ".hpp"):
            refuse(f"{file} is not a .cpp or .hpp file; 'tools/test --suite sources' checks other files")
    if not (GCC.build / "compile_commands.json").exists():
        prepare("build")
    units = dev_units.read_units(GCC.build)
    with concurrent.futures.ThreadPoolExecutor(test_run.JOBS) as pool:
        passed = sum(pool.map(lambda file: compiles(GCC.build, units, file.resolve()), files))
    print(f"{passed} passed, {len(files) - passed} failed")
    return 0 if passed == len(files) else 1


def build_and_test(names: list[str]) -> int:
    os.chdir(ROOT)
    prepare("test" if names else "build")
    configuration = dataclasses.replace(GCC, suites=tuple(names), without=("long",), fingerprint=False,
                                        manifest=dev_units.MANIFEST)
    known = test_count.known_tests(GCC.build)
    for name in names:
        # These need other builds, or rebuild the whole units while they run.
        if name in ("sanitizers", "fingerprint", "long") or name in known and "install" in known[name].suites:
            refuse(f"'{name}' does not run on this build; use tools/test --suite {name}")
        if problem := test_run.unknown_suite(known, name):
            refuse(problem)
    dev_units.write_manifest(ROOT, GCC.build)
    if not test_run.build_goals(configuration, [PROGRAM]):
        print("tools/dev: the build failed, and no test was run", file=sys.stderr)
        return 1
    if not names:
        print(f"{GCC.shown}/{PROGRAM} is up to date")
        return 0
    total = test_run.run_configuration(configuration)
    for failure in total.failures:  # meson would first compile the whole units.
        failure.replay = re.sub(r"^meson test .* --print-errorlogs", "tools/dev", failure.replay)
    return int(test_run.conclude(total))


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="tools/dev", usage="%(prog)s [TEST ...]\n       %(prog)s --check FILE ...",
        description=f"Builds {GCC.shown}/{PROGRAM}, compiling edited files by themselves, and runs tests.")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("tests", metavar="TEST", nargs="*", default=[],
                        help="a test such as unit-store, or a suite such as unit (default: only build)")
    choice.add_argument("--check", metavar="FILE", nargs="+", action="extend", type=Path,
                        help="only check the syntax of these C++ files")
    options = parser.parse_args()
    if options.check:
        return check(options.check)
    with test_run.lock_build():
        return build_and_test(options.tests)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
