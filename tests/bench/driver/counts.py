"""tools/bench counts: instructions per message, compared with the recorded values.

Each cluster runs twice under Valgrind, for the same virtual time but with different numbers of messages.
The difference leaves out the start and idle timers, and includes the read-back and the checkers.
"""

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[1]
MESSAGES = (200, 1200)
TOLERANCE = 1.05  # The C library chooses its string functions by the processor.


def instructions(drydock: Path, cluster: dict[str, object], messages: int) -> int:
    drill = {"seeds": "1", **cluster,
             "load": {"producers": {"producer": {"body": "1 KiB", "rate": "200/s", "messages": messages}},
                      "consumers": {"consumer": {"topic": "drill"}}},
             "phases": {"prepare": "120 s", "warm": "10 s", "inject": "1 s", "hold": "1 s", "heal": "1 s"},
             "expectations": ["acked_loss = 0", f"delivered = {messages}"]}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "drill.json").write_text(json.dumps(drill), encoding="utf-8")
        done = subprocess.run(["valgrind", "--tool=cachegrind", "--cache-sim=no", str(drydock), "run",
                               "drill.json", "--jobs", "1", "--quiet"],
                              cwd=folder, capture_output=True, text=True, check=False)
    counts = re.findall(r"I +refs: +([\d,]+)", done.stderr)
    if not done.stdout.startswith("PASS") or not counts:
        sys.exit(f"{done.stdout}{done.stderr}tools/bench: the drill did not pass; no result")
    return sum(int(count.replace(",", "")) for count in counts)


def measure(drydock: Path) -> int:
    """Prints one JSON line for each cluster. Returns 1 if a count exceeds its recorded value."""
    status = 0
    for name, cluster in json.loads((FOLDER / "counts.json").read_text(encoding="utf-8")).items():
        recorded = cluster.pop("instructions")
        few, many = (instructions(drydock, cluster, messages) for messages in MESSAGES)
        count = (many - few) // (MESSAGES[1] - MESSAGES[0])
        print(json.dumps({"name": f"counts {name}", "value": count, "unit": "instructions per message",
                          "target": recorded, "better": "lower", "met": round(recorded / count, 4)}),
              flush=True)
        if count > recorded * TOLERANCE:
            print(f"tools/bench: {name} takes {count / recorded - 1:.0%} more instructions than recorded; "
                  "if that is intended, change tests/bench/counts.json", file=sys.stderr)
            status = 1
    return status
