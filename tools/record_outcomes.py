"""Prints the real runs of a confirm.json as lines for scenarios/jobs/real-outcomes.jsonl.

    record_outcomes.py DIR/confirm.json [DRILL] [OPTION...] >> scenarios/jobs/real-outcomes.jsonl

DRILL is the name of a shipped drill, or a file, whose content is then included. The options are those
that changed the drill, such as --set and --rocketmq. For the main job, leave out DRILL and --faults, and
give --conf with a path in docs/examples. Outcomes that the simulator did not show are listed under "differs".
"""

import json
import re
import sys
from pathlib import Path


def drill_of(name: str) -> object:
    if not Path(name).is_file():
        return name
    text = Path(name).read_text()
    return json.loads(re.sub(r'("(?:\\.|[^"\\])*")|//.*', lambda match: match[1] or "", text))


def main(file: str, *words: str) -> None:
    result = json.loads(Path(file).read_text())
    if result.get("world", "rocketmq") != "rocketmq":
        sys.exit(f"{file}: only runs of RocketMQ on Linux are recorded")
    for cell in result["cells"]:
        subject = ({"entry": cell["entry"], "options": words} if "entry" in cell
                   else {"options": words[1:], "drill": drill_of(words[0])})
        for run in (run for run in cell["real"] if run["answered"]):
            record = {"rocketmq": result["rocketmq"], "cell": cell["id"],
                      "outcomes": {name: count for name, count in run["outcomes"].items() if count},
                      "differs": [name for name in cell["differences"] if name in run["outcomes"]],
                      **subject}
            print(json.dumps(record, separators=(",", ":")))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    main(*sys.argv[1:])
