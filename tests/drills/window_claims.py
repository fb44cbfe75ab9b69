"""Every shipped drill that expects damage from RocketMQ expects it under a release's unchanged preset.

A hardened switch can create a loss or hide one, so such a cell says nothing about RocketMQ. This test
only reads the drills. The tests of their folders run them, and fail if the damage does not occur.
"""

import itertools
import json
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402

SCENARIOS = ROOT / "scenarios"
DAMAGE = re.compile(r"loss|lost|corruption|skipped|gone|unequal|missed|failed_stored|again|violations"
                    r"|stranded|shared_epochs")


def read_json(path):
    """Reads a JSON file that may have // comments."""
    text = path.read_text(encoding="utf-8")
    return json.loads(re.sub(r'("(?:\\.|[^"\\])*")|//.*', lambda match: match[1] or "", text))


WINDOW_DATA = read_json(ROOT / "tests/cases/loss-windows.json")


def flattened(value, path):
    if not isinstance(value, dict):
        return {path: value}
    return {key: leaf for name in value for key, leaf in flattened(value[name], f"{path}/{name}").items()}


def behaviours(drill, selection):
    """Yields the behaviour of each selected cell, as a map from paths to values."""
    axes = []
    for axis, values in drill.get("matrix", {}).items():
        named = values.items() if isinstance(values, dict) else [(each, {axis: each}) for each in values]
        # A value such as "as-in-file" gets its name only when the drill is loaded.
        selected = [changes for name, changes in named if str(selection.get(axis, name)) == str(name)]
        axes.append(selected or [changes for _, changes in named])
    for cell in itertools.product(*axes):
        settings = flattened(drill.get("behaviour", {}), "behaviour")
        for changes in cell:
            for path, value in changes.items():
                settings |= flattened(value, path.lstrip("/"))
        yield {path: value for path, value in settings.items() if path.startswith("behaviour")}


def is_unchanged(behaviour):
    return all(not value or value == "faithful" or str(value).startswith("rocketmq-")
               for value in behaviour.values())


def expects_damage(condition):
    match = re.match(r"(\S+) *(>=|>|=) *(\d+)", condition)
    return bool(match and DAMAGE.search(match[1]) and (match[2] == ">" or int(match[3]) > 0))


def claims(drill):
    """Yields each condition that expects damage without a seeded bug, and whether a release must show it."""
    for each in drill.get("expectations", []):
        expectation = {"every_run": each} if isinstance(each, str) else each
        for condition in expectation.values():
            if not isinstance(condition, str) or not expects_damage(condition):
                continue
            cells = list(behaviours(drill, expectation.get("cells", {})))
            if not all(cell.get("behaviour/bugs") for cell in cells):
                yield condition, any(map(is_unchanged, cells))


def unsupported(drill):
    """Returns the conditions that the drill expects only from a changed preset."""
    found = list(claims(drill))
    return {condition for condition, _ in found} - {condition for condition, real in found if real}


def check_rule(report):
    drill = {"matrix": {"window": {"open": {"behaviour/set/a": "faithful"}, "other": {}}},
             "expectations": [{"cells": {"window": "open"}, "total": "acked_loss > 0"}]}
    for behaviour, refused in (({}, False), ({"preset": "rocketmq-5.5.1", "set": {"a": "hardened"}}, False),
                               ({"preset": "hardened"}, True), ({"set": {"b": "hardened"}}, True)):
        report.check(f"a loss under {behaviour} is {'refused' if refused else 'accepted'}",
                     bool(unsupported(drill | {"behaviour": behaviour})) == refused)


def main():
    report = tap.Report()
    check_rule(report)
    drills = {path.relative_to(SCENARIOS).with_suffix("").as_posix(): read_json(path)
              for path in sorted(SCENARIOS.rglob("*.json"))}
    changed = {name for name, drill in drills.items() if unsupported(drill)}
    exempt = set(WINDOW_DATA["not_about_rocketmq"])
    report.check("only the drills that make no claim about RocketMQ expect damage from a changed preset",
                 changed == exempt,
                 f"not listed: {sorted(changed - exempt)}\nstale: {sorted(exempt - changed)}")
    for name, drill in drills.items():
        if "windows" in name.split("/"):
            shown = name in WINDOW_DATA["without_damage"] or any(real for _, real in claims(drill))
            report.check(f"{name} shows its window under an unchanged preset",
                         shown and name not in changed and is_unchanged(next(behaviours(drill, {}))))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
