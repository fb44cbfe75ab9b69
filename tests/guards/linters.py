"""Runs ruff, mypy and shellcheck on every file that is not in released_files.txt.

    python3 tests/guards/linters.py            all new files, then the planted violations; prints TAP
    python3 tests/guards/linters.py FILE...    only these files; prints the findings

The linters' settings are in tests/guards/lint. `tools/install-packages test` installs the linters.
"""

import concurrent.futures
import os
import re
import subprocess
import sys
from pathlib import Path

import guard
import released_files
from guard import Plant, Violation

RULES = {
    "released-list": "every file in released_files.txt exists",
    "ruff": "new Python files pass ruff",
    "mypy": "new Python files outside tests/ pass mypy --strict",
    "shellcheck": "new shell scripts pass shellcheck",
}

SETTINGS = Path(__file__).resolve().parent / "lint"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "drydock"
_PROGRAMS = Path(__file__).resolve().parents[2] / ".venv" / "bin"
_FINDING = re.compile(r"^([^\s:][^:\n]*):(\d+):(?:\d+:)? (.+)$", re.MULTILINE)


def _language(root, path):
    """Returns "python", "shell" or None, from the extension or else from the first line."""
    with (root / path).open("rb") as file:
        first_line = file.readline(200)
    if path.endswith(".py") or re.match(rb"#!.*\bpython", first_line):
        return "python"
    if path.endswith((".sh", ".bash")) or re.match(rb"(#!.*\b|# shellcheck shell=)(ba|da)?sh\b", first_line):
        return "shell"
    return None


def run(root, rule, command, paths):
    """Runs a linter and returns its findings. A linter that is missing or crashes is a finding too."""
    try:
        done = subprocess.run(command, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              errors="replace")
    except FileNotFoundError:
        return [Violation(paths[0], 1, rule,
                          f"not checked: {command[0]} is missing; run tools/install-packages test")]
    found = [Violation(os.path.relpath(root / path, root), int(line), rule, message)
             for path, line, message in _FINDING.findall(done.stdout)]
    if done.returncode not in (0, 1) or (done.returncode == 1 and not found):
        return [Violation(paths[0], 1, rule, f"not checked: {command[0]} ended with status "
                          f"{done.returncode}: {(done.stdout + done.stderr).strip()[-2000:]}")]
    return found


def grouped(paths, key):
    groups = {}
    for path in paths:
        groups.setdefault(key(path), []).append(path)
    return list(groups.values())


def _ruff(root, paths):
    return run(root, "ruff", [_PROGRAMS / "ruff", "check", "--no-cache", "--output-format=concise",
                              f"--config={SETTINGS / 'ruff.toml'}", "--", *paths], paths)


def _mypy(root, paths):
    return run(root, "mypy", [_PROGRAMS / "mypy", f"--config-file={SETTINGS / 'mypy.ini'}",
                              f"--cache-dir={os.devnull}", "--", *paths], paths)


def _shellcheck(root, paths):
    return run(root, "shellcheck",
               ["shellcheck", "--norc", "--external-sources", "--format=gcc", "--", *paths], paths)


_LINTERS = {"python": (_ruff, _mypy), "shell": (_shellcheck,)}


def lint(root, paths):
    """Returns the findings in those of `paths` that are not released."""
    files = {}
    for path in sorted(set(paths) - set(released_files.read(root))):
        for linter in _LINTERS.get(_language(root, path), ()):
            if linter is not _mypy or not path.startswith("tests/"):
                files.setdefault(linter, []).append(path)
    batches = [(linter, batch) for linter, its_files in files.items()
               for batch in grouped(its_files, os.path.dirname)]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count() or 1) as pool:
        jobs = [pool.submit(linter, root, batch) for linter, batch in batches]
    return [finding for job in jobs for finding in job.result()]


def check(root):
    stale = [Violation(released_files.LIST, number, "released-list",
                       f"{path} does not exist; run python3 tests/guards/released_files.py {path} [NEW...]")
             for number, path in enumerate(released_files.read(root), 1) if not (root / path).is_file()]
    return stale + lint(root, guard.project_files(root))


_UNTYPED = "def twice(n):\n    return 2 * n\n"
_BAD_SHELL = "#!/usr/bin/env bash\nls $1\n"

SELF_TESTS = (
    Plant("a listed file that does not exist", "released-list", {released_files.LIST: "sim/gone.cpp\n"}),
    Plant("an unused import in a test", "ruff", {"tests/a.py": "import os\n"}),
    Plant("a Python script without an extension", "ruff", {"tests/a": "#!/usr/bin/env python3\nimport os\n"}),
    Plant("a function without annotations", "mypy", {"tools/a.py": _UNTYPED}),
    Plant("an unquoted variable in a script without an extension", "shellcheck", {"tools/a": _BAD_SHELL}),
    Plant("an unquoted variable in a test", "shellcheck", {"tests/a.sh": _BAD_SHELL}),
    Plant("a test without annotations", None, {"tests/a.py": _UNTYPED}),
    Plant("a zsh script", None, {"tools/a": "#!/bin/zsh\nls $1\n"}),
    Plant("new files that use released files with findings", None, {
        released_files.LIST: "tools/old\ntools/old.py\n",
        "tools/old": _BAD_SHELL,
        "tools/new": '#!/usr/bin/env bash\nsource tools/old\nls "$1"\n',
        "tools/old.py": "import os\n" + _UNTYPED,
        "tools/new.py": "import old\n\nprint(old.twice(1))\n",
    }),
)


def main(rules, check, self_tests, lint):
    names = sys.argv[1:]
    if not names or names[0].startswith("-"):
        return guard.run(rules, check, self_tests)
    root = Path(__file__).resolve().parents[2]
    for name in names:
        if not Path(name).is_file():
            print(f"{sys.argv[0]}: {name} is not a file", file=sys.stderr)
            return 2
    found = lint(root, [os.path.relpath(Path(name).resolve(), root) for name in names])
    for finding in found:
        print(finding)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(RULES, check, SELF_TESTS, lint))
