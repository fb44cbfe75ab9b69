"""explore, shrink and replay with the user's own programs."""

import json
import sys

import shop
from shop import ALLOW, BROKER_KILL, EXACTLY_ONCE, KILL, billing, drill


def search(session):
    job = drill(session, [BROKER_KILL], programs={"billing": billing()})
    session.expect(
        "a search finds the duplicate",
        ["explore", job, ALLOW, "--runs", 10, "--shrink-for", "0s", "--out", "found"],
        1,
    )
    folder = "found/safety-once-charged"
    session.expect("its repro repeats", ["replay", f"{folder}/repro.json", ALLOW], 1, "bit for bit")
    session.expect("its drill fails too", ["run", f"{folder}/drill.json", ALLOW], 1)
    session.expect("a replay keeps the output", ["replay", f"{folder}/repro.json", ALLOW, "--out", "logs"], 1)
    session.check(
        "it has the lines", any("billed" in log.read_text() for log in (session.folder / "logs").iterdir())
    )

    session.expect(
        "an idempotent consumer passes", ["explore", drill(session), ALLOW, "--runs", 10, "--out", "clean"], 0
    )
    fixed = billing("--idempotent", facts={"started": r"^listen(ing)"}, restart=False)
    job = drill(session, checks=[EXACTLY_ONCE | {"deliveries": "started"}], programs={"billing": fixed})
    session.expect(
        "a search without any redelivery is no pass",
        ["explore", job, ALLOW, "--runs", 3, "--out", "clean"],
        4,
        "No run has tested",
    )

    needless = [{"do": "process.pause", "on": "broker-a", "for": "1 s"}, BROKER_KILL | {"when": "7 s"}]
    shop.run(
        session, "three faults fail", drill(session, [*needless, KILL], programs={"billing": billing()}), 1
    )
    session.expect("they shrink", ["shrink", "out/repro.json", ALLOW, "--for", "10s", "--out", "small"], 0)
    faults = json.loads((session.folder / "small/repro.json").read_text())["scenario"]["faults"]["plan"]
    session.check(
        "only the kill of the consumer is left",
        [(each["do"], each["on"]) for each in faults] == [("process.kill", "billing")],
    )


if __name__ == "__main__":
    sys.exit(shop.main(search))
