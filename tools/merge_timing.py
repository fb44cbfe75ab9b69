"""Prints one timing profile with the samples of several.

    python3 tools/merge_timing.py PROFILE... > merged.json

The profiles are files that `drydock confirm --save-profile` wrote. Exit status: 0, or 2 for wrong input.
"""

import json
import sys
from pathlib import Path


def main(paths: list[str]) -> int:
    if not paths:
        print("tools/merge_timing.py: give the profiles to merge", file=sys.stderr)
        return 2
    sources: set[str] = set()
    samples: dict[str, list[str]] = {"broker_start": [], "broker_stop": [], "name_server_start": []}
    for path in paths:
        try:
            profile = json.loads(Path(path).read_text("utf-8"))
            sources.add(profile["source"])
            for key, times in samples.items():
                times += profile[key]
                times.sort(key=lambda time: float(time.removesuffix("s")))
        except (OSError, ValueError, KeyError, TypeError) as error:
            print(f"tools/merge_timing.py: {path}: is not from --save-profile: {error}", file=sys.stderr)
            return 2
    print(json.dumps({"source": "; ".join(sorted(sources)), **samples}, indent=2))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
