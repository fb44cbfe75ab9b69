#!/usr/bin/env python3
"""Prints differences.tsv: how the keys of broker.conf in other releases differ from those of 5.3.3.

    python3 tools/conf_table/compare.py JARS > tools/conf_table/differences.tsv

JARS has one directory per release, named by its version, with the jars that hold the configuration
classes and their dependencies. A release without a directory gets the keys of the one before it.

A line has the first and the last release that it applies to, a class and a key. The key's type and
default follow, unless these releases do not have the key.
"""

import itertools
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
BASE = "5.3.3"
# The releases are the enumerators of RocketMqRelease. The snapshot has the keys of 5.3.3.
RELEASES = [name.replace("_", ".", 2).replace("_", "-") for name in re.findall(
    r"^  v(\w+),", (HERE.parents[1] / "engine/types/release.hpp").read_text(), re.MULTILINE)]
OTHER_FILES = ("NamesrvConfig", "ControllerConfig")
# BrokerStartup replaces this default in every release.
SET_BY_START = ("NettyServerConfig", "listenPort")

Table = dict[tuple[str, str], tuple[str, ...]]


def reflect(classes: str, jars: Path, processors: int) -> Table:
    """Returns the type and the default of each key on a machine with this many processors."""
    command = ["java", "-XX:TieredStopAtLevel=1", f"-XX:ActiveProcessorCount={processors}",
               f"-Duser.home={classes}/home-{processors}", "-cp", f"{classes}:{jars}/*",
               "ReflectConf", "--raw"]
    text = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    rows = [line.split("\t") for line in text.splitlines()]
    return {(row[0], row[1]): tuple(row[2:]) for row in rows if row[0] not in OTHER_FILES}


def table_of(classes: str, jars: Path) -> Table:
    """Returns the keys of a release, without the defaults that depend on the machine."""
    few, many = reflect(classes, jars, 3), reflect(classes, jars, 48)
    return {key: row if row == many[key] else (row[0], "derived: the machine")
            for key, row in few.items()}


def main() -> None:
    tables: dict[str, Table] = {}
    with tempfile.TemporaryDirectory() as classes:
        subprocess.run(["javac", "-d", classes, HERE / "ReflectConf.java"], check=True)
        table: Table = {}
        for release in RELEASES:
            jars = Path(sys.argv[1]) / release
            if jars.is_dir():
                table = table_of(classes, jars)
            tables[release] = table
    for key in sorted(set().union(*tables.values()) - {SET_BY_START}):
        rows = {release: tables[release].get(key, ()) for release in RELEASES}
        for row, group in itertools.groupby(RELEASES, rows.get):
            releases = list(group)
            if row != rows[BASE]:
                print(releases[0], releases[-1], *key, *(row or ()), sep="\t")


if __name__ == "__main__":
    main()
