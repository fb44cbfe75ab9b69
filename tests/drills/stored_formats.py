"""Files written by Drydock 0.1.0 still work. The samples are in tests/cases/formats. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/stored_formats.py [PART ...]
"""

import contextlib
import json
import sqlite3
import sys

import jsonschema
from command_test import CASES, ROOT, main

FORMATS = CASES / "formats"


def repro(session):
    session.expect("a repro.json of run replays", ["replay", FORMATS / "repro.json"], 1, "the same failure")
    session.expect("it can be shrunk", ["shrink", FORMATS / "repro.json", "--for", "0s"], 0)


def legacy_timing(session):
    """The recorded loss needs the instant shutdown of 0.1.0."""
    stored = FORMATS / "switchover.json"
    session.expect("a repro.json keeps the timing that it was recorded under", ["replay", stored], 1,
                   "the same failure, bit for bit")
    (session.folder / "drill.json").write_text(json.dumps(json.loads(stored.read_text())["scenario"]))
    session.expect("its scenario passes with the default timing", ["run", "drill.json"], 0)
    session.expect("shrink keeps the timing", ["shrink", stored, "--for", "0s", "--out", "small"], 0)
    session.expect("so its result still fails", ["replay", "small/repro.json"], 1, "the same failure")


def field_types(value, path=""):
    """Returns the path and type of every field. The items of an array share one path."""
    if isinstance(value, dict):
        return {field for key, member in value.items() for field in field_types(member, f"{path}/{key}")}
    if isinstance(value, list):
        return {field for item in value for field in field_types(item, f"{path}/*")}
    return {(path, type(value).__name__)}


def result(session):
    old = json.loads((FORMATS / "result.json").read_text())
    schema = json.loads((ROOT / "reports/result.schema.json").read_text())
    problems = [error.message for error in jsonschema.Draft202012Validator(schema).iter_errors(old)]
    session.check("an old result.json matches the schema", not problems, "\n".join(problems))
    scenario = json.loads((FORMATS / "repro.json").read_text())["scenario"]
    (session.folder / "drill.json").write_text(json.dumps(scenario))
    session.expect("its scenario runs", ["run", "drill.json", "--seed", "1..5", "--out", "."], 1)
    lost = field_types(old) - field_types(json.loads((session.folder / "result.json").read_text()))
    session.check("a new result.json has all its fields, with the same types", not lost, str(sorted(lost)))


def database(session):
    with contextlib.closing(sqlite3.connect(session.folder / "runs.db")) as old:
        old.executescript((FORMATS / "runs.sql").read_text())
    for options, text in (([], "safety/index.endless"), (["--trend"], "1/1"), (["--coverage"], "property")):
        session.expect(f"runs reads an old database: {options}", ["runs", "runs.db", *options], 0, text)
    (session.folder / "stored.json").write_text(session.run("runs", "runs.db", "--repro", 1).stdout)
    session.expect("its repro replays", ["replay", "stored.json"], 1, "the same failure")
    session.expect("explore adds to it",
                   ["explore", "--mode", "single", "--runs", 1, "--store", "runs.db"], 0)
    session.expect("merge reads it", ["merge", "runs.db", "--into", "new.db"], 0, "2 runs added")


if __name__ == "__main__":
    sys.exit(main(repro, legacy_timing, result, database))
