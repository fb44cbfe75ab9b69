"""Measures where tools/test spends its time."""

import collections
import contextlib
import json
import os
import re
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

# meson runs each test under this command, which adds a last line to the test's standard error.
WRAPPER = "/usr/bin/time --quiet --format='CPU seconds: %U user, %S system'"
LOG = "meson-logs/testlog-time.json"  # meson names its log after the wrapper.
_USAGE = re.compile(r"CPU seconds: ([\d.]+) user, ([\d.]+) system\s*$")
# Tests and compiler runs that take less get no row of their own.
_SHOWN_FROM_S = 15


def _row(name: str, cpu: float | None, wall: float | None) -> str:
    return "".join(" " * 8 if value is None else f"{value:8.0f}" for value in (cpu, wall)) + f"  {name}"


def _cpu_of_children() -> float:
    times = os.times()
    return times.children_user + times.children_system


def build_log(build: Path) -> set[str]:
    """Returns the entries of ninja's log."""
    log = build / ".ninja_log"
    return set(log.read_text().splitlines()[1:]) if log.exists() else set()


class Costs:
    """A table with a row for each step, followed by rows for its parts."""

    def __init__(self) -> None:
        self._started = time.monotonic()
        self._rows: list[str] = []

    @contextlib.contextmanager
    def step(self, name: str) -> Iterator[None]:
        cpu, wall = _cpu_of_children(), time.monotonic()
        yield
        self._rows.append(_row(name, _cpu_of_children() - cpu, time.monotonic() - wall))

    def add_targets(self, entries: set[str]) -> None:
        """Adds the slow ones among these entries of ninja's log, which has no CPU times."""
        fields = (entry.split("\t") for entry in entries)
        times = [((int(end) - int(start)) / 1000, output) for start, end, _, output, _ in fields]
        self._rows += [_row("  " + output.split(".p/")[0], None, seconds)
                       for seconds, output in sorted(times, reverse=True) if seconds >= _SHOWN_FROM_S]

    def add_tests(self, build: Path, suites: Mapping[str, Sequence[str]]) -> None:
        """Adds the suites and the slow tests of the last `meson test`. `suites` has those of each test."""
        log = build / LOG
        by_suite = collections.defaultdict(list)
        for entry in map(json.loads, log.read_bytes().splitlines() if log.exists() else []):
            name = entry["name"].split(" / ")[-1]
            usage = _USAGE.search(entry.get("stderr") or entry["stdout"] or "")
            cpu = float(usage[1]) + float(usage[2]) if usage else 0.0
            by_suite[suites[name][0]].append((cpu, entry["duration"], name))
        for suite, tests in sorted(by_suite.items()):
            self._rows.append(_row(f"  suite {suite}", sum(cpu for cpu, _, _ in tests), None))
            self._rows += [_row(f"    {name}", cpu, wall) for cpu, wall, name in sorted(tests, reverse=True)
                           if cpu >= _SHOWN_FROM_S or wall >= 4 * _SHOWN_FROM_S]

    def table(self) -> str:
        total = _row("total", _cpu_of_children(), time.monotonic() - self._started)
        return "\n".join(["   CPU s  wall s", *self._rows, total])
