"""tools/bench incidents: two published incidents at their real scale, with their CPU time and memory."""

import json
from pathlib import Path

import production

# The late consumers start when the log has 46 GiB, which is more than the page cache holds.
_BACKLOG_MS = 3_900_000


def _unscaled_cold_reads() -> list[str]:
    """Returns the arguments that undo the scaling of the drill cold-read-storm, without its remedies."""
    changes: dict[str, object] = {"matrix/remedy": {"none": {}}, "phases/warm": f"{_BACKLOG_MS} ms",
                                  "phases/judge": "7200 s"}
    for host, broker in (("broker-host", "broker-a"), ("slave-host", "broker-a-slave")):
        changes[f"topology/hosts/{host}/memory"] = {"size": "48 GiB"}
        changes[f"topology/brokers/{broker}/jvm"] = {"heap": "8 GiB", "allocation": "64 MiB/s"}
        changes[f"conf/{broker}"] = {"pullMessageThreadPoolNums": 16}
    for i in range(8):
        changes[f"load/consumers/behind-{i + 1}/after"] = f"{_BACKLOG_MS + 500 * i} ms"
    return [word for path, value in changes.items() for word in ("--set", f"{path}={json.dumps(value)}")]


def _show_cost(name: str, seconds: float, mib: float) -> None:
    production.show(name, seconds, "CPU s", None)
    production.show(f"{name}-memory", mib, "MiB", None)


def measure(drydock: Path, root: Path) -> int:
    """Prints each drill's summary and two JSON lines with its cost, and returns the exit status."""
    _show_cost("dirty-throttle", *production.cost(drydock, root, "tests/bench/dirty-throttle.json"))
    # Three expectations of this drill fail at real scale; see docs/evidence/large-drills.md.
    _show_cost("cold-read-storm", *production.cost(drydock, root, "incidents/cold-read-storm", "--evidence",
                                                   *_unscaled_cold_reads(), may_fail=True))
    return 0
