"""tools/bench topics: the CPU time of a drill with 1,000 topics, as a ratio to one with 100."""

import json
import statistics
import tempfile
from pathlib import Path

from main_job import cpu_seconds

TARGET_RATIO = 12.0


def seconds_for(drydock: Path, topics: int) -> float:
    """Each topic has its own producer, and is created by its first send."""
    drill = {
        "seeds": "1",
        "topology": {"name_servers": {"name-server": {}},
                     "brokers": {"broker-a": {}, "broker-a-s": {"role": "slave"}}},
        "load": {"producers": {f"p{i}": {"topic": f"t{i}", "rate": "1/s"} for i in range(topics)}},
        "phases": {"warm": "10 s", "inject": "1 s", "hold": "30 s", "heal": "30 s"},
        "faults": {"plan": [{"do": "process.kill", "on": "broker-a", "when": "500 ms", "for": "1 s"}]},
        "expectations": ["acked_loss = 0"]}
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "drill.json").write_text(json.dumps(drill), encoding="utf-8")
        return cpu_seconds([str(drydock), "run", "drill.json", "--jobs", "1", "--json"], Path(folder))[0]


def measure(drydock: Path, repeats: int) -> int:
    """Prints one JSON line, and returns the exit status."""
    pairs = [(seconds_for(drydock, 100), seconds_for(drydock, 1000)) for _ in range(repeats)]
    ratio = statistics.median(many / few for few, many in pairs)
    print(json.dumps({"name": "topics", "value": round(ratio, 1), "unit": "times the CPU time of 100 topics",
                      "target": TARGET_RATIO, "better": "lower", "met": round(TARGET_RATIO / ratio, 4),
                      "cpu_s": round(statistics.median(many for _, many in pairs), 2), "repeats": repeats}))
    return 0
