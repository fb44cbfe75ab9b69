"""Runs that are large enough for the simulator to pack old pages and the checkers' records."""

import json
import re
import sys
from pathlib import Path
from typing import Any

from command_test import Session, main

Json = dict[str, Any]

# Tables are packed from 32,768 rows on, and caches and disks from 64 MiB on.
RATE = 10_000
SECONDS = 4


def run(session: Session, flush: str, fault: Json) -> Json:
    conf = {"flushDiskType": flush, "maxHashSlotNum": 5000, "maxIndexNum": 100_000}
    drill = {
        "timing": "instant",
        "topology": {"hosts": {"h": {"disk": {"profile": "local-nvme", "size": "16 GiB"}}},
                     "brokers": {"a": {"host": "h"}}},
        "conf": {"a": conf},
        "load": {
            "producers": {"p": {"topic": "t", "rate": f"{RATE}/s", "body": "2 KiB", "in_flight": 256,
                                "messages": RATE * SECONDS}},
            "consumers": {"late": {"topic": "t", "after": f"{SECONDS} s"}},
        },
        "phases": {"warm": f"{SECONDS} s", "inject": "1 s", "hold": "0 s", "heal": "10 s"},
        "faults": {"plan": [{**fault, "on": "h", "when": {"at": "900 ms"}}]},
        "expectations": ["index.missed = 0"],
    }
    (session.folder / "d.json").write_text(json.dumps(drill))
    done = session.run("run", "d.json", "--seed", 1, "--jobs", 1, "--json")
    assert done.returncode in (0, 1), done.stdout + done.stderr
    return json.loads(done.stdout)["cells"][0]["runs"][0]


def nothing_is_lost(session: Session) -> None:
    seen = run(session, "SYNC_FLUSH", {"do": "host.power-loss", "for": "100 ms"})
    session.check("a power loss keeps every flushed message, intact and in the index",
                  seen["verdict"] == "pass" and seen["loss"]["acked"] == RATE * SECONDS, str(seen)[:3000])
    session.check("a late consumer reads all of them from packed pages",
                  seen["deliveries"]["delivered"] == RATE * SECONDS, str(seen["deliveries"]))


def old_losses_are_found(session: Session) -> None:
    seen = run(session, "ASYNC_FLUSH", {"do": "host.destroy"})
    lost = seen["loss"]["lost"]
    session.check("a destroyed host loses every message, including those in packed rows",
                  [message["key"] for message in lost] == list(range(1, RATE * SECONDS + 1)), str(lost[:2]))


def cached_device(session: Session) -> None:
    """The standby reads 80 MiB of a shared disk, so the oldest pages of its cache of it are packed."""
    source = Path(__file__).resolve().parents[2] / "scenarios/storage/stale-cache.json"
    drill = json.loads(re.sub(r"(?m)^\s*//.*$", "", source.read_text()))
    drill["load"]["standbys"]["b-standby"]["reads"] |= {"size": "80 MiB", "rate": "1000 MB/s"}
    drill["matrix"] = {"purge": {name: drill["matrix"]["purge"][name] for name in ("two", "none")}}
    drill["expectations"] = [{"cells": {"purge": "two"}, "every_run": "stale_reads = 0"},
                             {"cells": {"purge": "none"}, "every_run": "stale_reads > 0"},
                             {"cells": {"purge": "none"}, "every_run": "acked_loss > 0"}]
    (session.folder / "d.json").write_text(json.dumps(drill))
    done = session.run("run", "d.json", "--seed", 1, "--jobs", 1, "--quiet")
    session.check("stale reads are still found without a purge, and only then", done.returncode == 0,
                  done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main(nothing_is_lost, old_losses_are_found, cached_device))
