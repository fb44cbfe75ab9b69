"""Splits the translation units of a unity build that contain edited files.

The result is a copy of build.ninja that links the parts of such a unit in place of its object. Both
manifests use one directory and the same flags, so they share all other objects. Ninja decides what is out
of date, and links again when the manifest changes. A wrong guess at the edited files only costs time.
"""

import dataclasses
import json
import os
import re
import shlex
import subprocess
from pathlib import Path

MANIFEST = "dev.ninja"
# Every part parses the common headers again, so only this many of the newest edits get a part of their own.
MAX_SINGLE_FILES = 8
MIN_GROUP, MAX_GROUP = 8, 20


@dataclasses.dataclass(frozen=True)
class Unit:
    """A file that meson generates to include the sources of a target."""

    file: str  # Relative to the build directory, like `output`.
    output: str
    compiler: list[str]  # The command and its flags, without input and output.
    sources: list[Path]


def read_units(build: Path) -> list[Unit]:
    units = []
    for entry in json.loads((build / "compile_commands.json").read_text()):
        if re.search(r"-unity\d+\.cpp$", entry["file"]):
            words = shlex.split(entry["command"])
            included = re.findall(r"#include<(.+)>", (build / entry["file"]).read_text())
            units.append(Unit(entry["file"], entry["output"], words[:words.index("-MD")],
                              [Path(os.path.normpath(name)) for name in included]))
    return units


def _uncommitted(root: Path) -> set[Path]:
    """Returns the files that differ from the last commit, or nothing outside a git checkout."""
    try:
        done = subprocess.run(["git", "status", "-z", "--no-renames", "--untracked-files=all"],
                              cwd=root, capture_output=True, check=True)
    except (FileNotFoundError, subprocess.CalledProcessError):
        return set()
    return {root / os.fsdecode(entry[3:]) for entry in done.stdout.split(b"\0") if entry}


def _edits(build: Path, unit: Unit, uncommitted: set[Path]) -> dict[Path, int]:
    """Returns the sources that changed since the whole unit was compiled, with the time of the change.

    A change to NAME.hpp counts for NAME.cpp. In a unit that was never compiled, uncommitted files count.
    """
    output = build / unit.output
    compiled = output.stat().st_mtime_ns if output.exists() else None
    edits: dict[Path, int] = {}
    for source in unit.sources:
        for file in (source, source.with_suffix(".hpp")):
            if file.exists() and not file.is_relative_to(build):
                changed = file.stat().st_mtime_ns
                if file in uncommitted if compiled is None else changed > compiled:
                    edits[source] = max(changed, edits.get(source, 0))
    return edits


def _parts(sources: list[Path], single: set[Path]) -> dict[str, list[Path]]:
    """Returns the sources of each part by its name.

    Groups end with a folder where they can, and are formed before the single files are taken out. Editing
    or adding a file therefore leaves most groups as they were.
    """
    groups: list[list[Path]] = [[]]
    for source in sources:
        last = groups[-1]
        if len(last) == MAX_GROUP or (len(last) >= MIN_GROUP and source.parent != last[-1].parent):
            groups.append([])
        groups[-1].append(source)
    parts: dict[str, list[Path]] = {}
    for number, group in enumerate(groups):
        for source in group:
            name = re.sub(r"\W", "_", source.stem) if source in single else "group"
            parts.setdefault(f"dev-{number}-{name}", []).append(source)
    return parts


def _split(manifest: str, build: Path, unit: Unit, single: set[Path]) -> str:
    """Writes the parts of a unit, and returns the manifest that uses them."""
    # A build statement is one line, followed by its indented variables.
    (statement,) = re.findall(rf"^build {re.escape(unit.output)}: .*\n(?: .*\n)*", manifest, re.MULTILINE)
    statements = {}
    for name, sources in _parts(unit.sources, single).items():
        file = Path(unit.file).with_name(name + ".cpp")
        text = "".join(f"#include<{source}>\n" for source in sources)
        if not (build / file).exists() or (build / file).read_text() != text:
            (build / file).write_text(text)
        statements[f"{file}.o"] = statement.replace(unit.output, f"{file}.o").replace(unit.file, str(file))
    before, after = (text.replace(unit.output, " ".join(statements)) for text in manifest.split(statement))
    # The unused statement stays, so that ninja keeps what it knows about that object.
    return "\n".join([before, statement, *statements.values(), after])


def write_manifest(root: Path, build: Path) -> None:
    """Writes MANIFEST into a build directory whose build.ninja is up to date."""
    uncommitted = _uncommitted(root)
    edited = [(unit, edits) for unit in read_units(build)
              if len(unit.sources) > 1 and (edits := _edits(build, unit, uncommitted))]
    by_time = sorted({(time, source) for _, edits in edited for source, time in edits.items()})
    single = {source for _, source in by_time[-MAX_SINGLE_FILES:]}
    manifest = (build / "build.ninja").read_text()
    for unit, _ in edited:
        manifest = _split(manifest, build, unit, single)
    (build / MANIFEST).write_text(manifest)
