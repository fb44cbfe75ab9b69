"""A pair restarts cleanly on every release whose jars can be downloaded.

The environment variable DRYDOCK_RELEASES selects releases, with commas.
"""

import json
import os
import re
import sys

from jars import ROOT, WORLD, drill, main

NUMBERS = re.findall(r"v(\d)_(\d)_(\d),", (ROOT / "engine/types/release.hpp").read_text())
RELEASES = [".".join(numbers) for numbers in NUMBERS]
# The name server restarts first, so the later steps begin only if the brokers have registered again.
STEPS = [
    {"do": "operator.upgrade", "on": "n", "to": "initial"},
    {"do": "operator.restart", "on": "a", "when": {"event": "broker.registered", "occurrence": 3}},
]


def every_release(session):
    chosen = os.environ.get("DRYDOCK_RELEASES")
    for release in chosen.split(",") if chosen else RELEASES:
        brokers = {"a": {}, "b": {"role": "slave"}}
        file = drill(
            session,
            *STEPS,
            topology={"name_servers": {"n": {}}, "brokers": brokers},
            load={"producers": {"p": {"rate": "2/s"}}, "consumers": {"c": {}}},
            phases={"prepare": "60 s", "warm": "1 s", "inject": "90 s", "hold": "1 s", "heal": "40 s"},
            conf={name: {"timerWheelEnable": False} if release >= "5" else {} for name in brokers},
        )
        done = session.run("run", file, "--rocketmq", release, *WORLD, "--seed", 1, "--out", "out")
        if done.returncode == 2 and "could not download" in done.stderr:
            session.skip(release, "Maven cannot download all of its jars")
            continue
        session.check(f"{release} passes", done.returncode == 0, done.stdout + done.stderr)
        if done.returncode != 0:
            continue
        (result,) = json.loads((session.folder / "out/result.json").read_text())["cells"][0]["runs"]
        began = [fault["began_ns"] for fault in result["faults"]]
        session.check("both servers have restarted", len(began) == 2 and min(began) > 0, str(began))


if __name__ == "__main__":
    sys.exit(main(every_release))
