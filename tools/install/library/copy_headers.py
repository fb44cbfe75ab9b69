"""Copies headers, and every header of the project that they include, into a new directory.

    python3 tools/install/library/copy_headers.py SOURCE_ROOT OUTPUT HEADER...

A header in a folder named drydock also gets an alias at the top, for <drydock/NAME>.

Headers of the project are always included in quotes and by their path from the source root.
"""

import re
import shutil
import sys
from pathlib import Path

INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)


def copy_with_includes(root: Path, output: Path, header: str) -> None:
    copy = output / header
    if copy.exists():
        return
    copy.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(root / header, copy)
    for included in INCLUDE.findall(copy.read_text("utf-8")):
        copy_with_includes(root, output, included)


if __name__ == "__main__":
    shutil.rmtree(sys.argv[2], ignore_errors=True)
    for public in sys.argv[3:]:
        copy_with_includes(Path(sys.argv[1]), Path(sys.argv[2]), public)
        if Path(public).parent.name == "drydock":
            Path(sys.argv[2], Path(public).name).write_text(f'#include "{public}"\n', "utf-8")
