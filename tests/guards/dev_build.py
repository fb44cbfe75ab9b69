"""Edits a small meson project, and checks what the manifest of tools/dev compiles. Prints TAP.

The project's program prints a sum to which every source contributes, so a stale object changes its output.
"""

import contextlib
import io
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import tap

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))

import dev_run  # noqa: E402
import dev_units  # noqa: E402


class Project:
    """A library with three folders of ten sources each, and a program that links it."""

    def __init__(self, root, report):
        self.root, self.build, self.report = root, root / "build", report
        self.values = {}
        for folder in "abc":
            (root / folder).mkdir()
            for number in range(10):
                self.edit(f"{folder}/{number}.cpp", 1)
        self.edit_header(1)
        self.list_sources()
        (root / "main.cpp").write_text('#include <cstdio>\nint sum;\nint main() { printf("%d", sum); }\n')
        self.run("git", "init")
        self.run("git", "add", ".")
        self.run("git", "-c", "user.name=test", "-c", "user.email=test@example.invalid", "commit",
                 "--no-gpg-sign", "-m", "Start")
        self.run("env", "CXX=g++", "meson", "setup", "build", "-Dunity=on", "-Dunity_size=200")

    def run(self, *command):
        return subprocess.run(command, cwd=self.root, capture_output=True, text=True, check=True).stdout

    def edit(self, name, value):
        self.values[name] = value
        variable = re.sub(r"\W", "_", name)
        (self.root / name).write_text(f'#include "sum.hpp"\nint {variable} = sum += FACTOR * {value};\n')

    def edit_header(self, factor):
        self.factor = factor
        (self.root / "sum.hpp").write_text(f"#pragma once\nextern int sum;\n#define FACTOR {factor} * ONE\n")

    def list_sources(self):
        (self.root / "meson.build").write_text(
            "project('sum', 'cpp')\n"
            f"terms = static_library('terms', {sorted(self.values)}, cpp_args: '-DONE=1')\n"
            "executable('sum', 'main.cpp', link_whole: terms)\n")

    def expect(self, what, sizes, manifest=dev_units.MANIFEST):
        """Builds the program. `sizes` has the number of sources in each part that must be compiled."""
        self.run("ninja", "-C", "build", "build.ninja")
        dev_units.write_manifest(self.root, self.build)
        log = self.run("ninja", "-C", "build", "-f", manifest, "-v", "sum")
        got = [(self.build / file).read_text().count("\n") for file in re.findall(r" -c (libterms\S+)", log)]
        if sizes is not None:
            self.report.check(f"{what}: compiles parts of {sizes} files", sorted(got) == sizes, str(got))
        printed = self.run(self.build / "sum")
        self.report.check(f"{what}: the program has every edit",
                          int(printed) == self.factor * sum(self.values.values()), printed)


def rebuilds(project):
    project.edit("c/1.cpp", 2)
    project.expect("an edit before the first build", [1, 9, 10, 10])
    project.edit("c/1.cpp", 3)
    project.expect("a second edit", [1])
    project.expect("no edit", [])
    project.edit("c/1.cpp", 4)
    project.expect("the default build", [30], "build.ninja")
    project.expect("no edit after the default build", [])
    project.edit("c/1.cpp", 5)
    project.expect("an edit after the default build", [1])
    project.edit("a/1.cpp", 6)
    project.expect("another file of the same name", [1, 9])
    project.edit_header(2)
    project.expect("a common header", [1, 1, 9, 9, 10])
    for number in range(10):
        project.edit(f"b/{number}.cpp", 7)
    project.expect("many edits", [1] * 8 + [2, 10, 10])
    project.edit("a/new.cpp", 8)
    project.list_sources()
    project.expect("a new file", None)
    del project.values["a/2.cpp"]
    (project.root / "a/2.cpp").unlink()
    project.list_sources()
    project.expect("a deleted file", None)


def syntax(project):
    units = dev_units.read_units(project.build)
    for name in ("a/0.cpp", "a/unlisted.hpp"):
        for value, valid in (("ONE", True), ("undeclared", False)):
            project.edit(name, value)
            with contextlib.redirect_stderr(io.StringIO()) as errors:
                passed = dev_run.compiles(project.build, units, project.root / name)
            project.report.check(f"--check {'accepts' if valid else 'rejects'} {value} in {name}",
                                 passed == valid and (valid or f"{name}:2" in errors.getvalue()),
                                 errors.getvalue())


def main():
    report = tap.Report()
    with tempfile.TemporaryDirectory(prefix="drydock guard-") as folder:
        project = Project(Path(folder).resolve(), report)
        rebuilds(project)
        syntax(project)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
