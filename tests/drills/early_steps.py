"""The key `first` of a power loss, in drills and in generated plans. Prints TAP."""

import json
import sys

from command_test import main
from linux_world import LINUX, results_of, write_drill

# The broker never flushes, and the power fails long before the kernel's timers would write.
UNFLUSHED = {"conf": {"a": {"flushIntervalCommitLog": 600000}}, "seeds": "1..12", "timing": "instant",
             "expectations": [{"every_run": "send.acked > 0"}], "allow": ["acked_loss"],
             "demands": "safety", "phases": {"inject": "1 s", "hold": "2 s", "heal": "60 s"}}


def drill_with(session, name, kind="host.power-loss", **keys):
    fault = {"do": kind, "on": "a", "when": "500 ms", "for": "1 s", **keys}
    return write_drill(session, name, [fault], **UNFLUSHED)


def drills(session):
    for kind in ("host.power-loss", "host.panic"):
        results = results_of(session, [drill_with(session, "natural", kind)],
                             [drill_with(session, "empty", kind, first=[])],
                             [drill_with(session, "early", kind, first=["writeback", "commit"]), "--verify"])
        natural, empty, early = (result["cells"][0]["runs"] for _, result in results)
        session.check(f"{kind}: an empty list changes nothing",
                      [run["fingerprint"] for run in natural] == [run["fingerprint"] for run in empty])
        session.check(f"{kind}: the steps take no time, and repeat exactly",
                      results[2][0] != 3 and [run["faults"][0]["began_ns"] for run in natural]
                      == [run["faults"][0]["began_ns"] for run in early], str(results[2][0]))
        losses = [[run["metrics"]["acked_loss"] for run in runs] for runs in (natural, early)]
        session.check(f"{kind}: only the steps save unflushed messages, and only in some runs",
                      min(losses[0]) > 20 and min(losses[1]) == 0 and max(losses[1]) > 20, str(losses))


def refusals(session):
    for keys, text in (({"first": "commit"}, "must be a list of steps"),
                       ({"first": ["comit"]}, "must be one of writeback, commit, partial-commit"),
                       ({"first": ["commit"], "kind": "process.kill"}, "first")):
        session.expect(f"refused: {keys}", ["check", drill_with(session, "bad", **keys)], 2, text)
    session.expect("a real kernel keeps its own timing",
                   ["run", drill_with(session, "real", first=["commit"]), *LINUX], 2, "the key first")


def canonical_form(session):
    steps = ["partial-commit", "writeback"]
    drill = json.loads(session.run("check", drill_with(session, "kept", first=steps)).stdout)
    session.check("check prints the steps in their order", drill["faults"]["plan"][0]["first"] == steps)


if __name__ == "__main__":
    sys.exit(main(drills, refusals, canonical_form))
