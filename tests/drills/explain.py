"""drydock explain: the life of a message and the trace of a run, checked against result.json."""

import json
import re
import sys

from command_test import ROOT, main

SHORT = ["--seed", "1..2", "--set", "phases/warm=2s"]


def result_of(session, *arguments):
    session.run("run", *arguments, "--out", "out")
    return json.loads((session.folder / "out/result.json").read_text(encoding="utf-8"))


def time_of(pattern, text):
    """Returns the time of the first step that matches, in microseconds, or None."""
    found = re.search(rf"^ *(\d+)\.(\d{{6}}) +{pattern}", text, re.M)
    return found and int(found[1] + found[2])


def lost_message(session):
    result = result_of(session, "power-loss", *SHORT)
    cell, run = next((cell, run) for cell in result["cells"] for run in cell["runs"] if run["loss"]["lost"])
    lost = run["loss"]["lost"][0]
    text = session.expect("the default is the first lost message", ["explain", "out"], 0,
                          f"Message {lost['key']} of seed {run['seed']}").stdout
    session.check("the times are those of result.json",
                  time_of(r"\S+ +the send ends: SEND_OK", text) == lost["acked_ns"] // 1000
                  and time_of(r"\S+ +appends it", text) == lost["histories"][0]["appended_ns"] // 1000
                  and time_of(r"\S+ +loses it: its page cache", text) == run["faults"][0]["began_ns"] // 1000,
                  text)
    session.check("it was never flushed, and is lost", "has flushed" not in text and "LOST" in text, text)
    kept = session.expect("the first message is not lost",
                          ["explain", "out/result.json", "--message", 1, "--seed", 2, "--cell", cell["id"]],
                          0, "Message 1 of seed 2").stdout
    session.check("because it was flushed", "has flushed" in kept and "LOST" not in kept, kept)


def replicated_message(session):
    result_of(session, ROOT / "scenarios/modes/dledger.json", "--seed", 1)
    text = session.expect("a message is followed to its consumer",
                          ["explain", "out", "--message", 3], 0).stdout
    appends = sorted(time_of(f"broker-{name} +appends it", text) or 0 for name in "abc")
    acked, received = time_of(r"\S+ +the send ends: SEND_OK", text), time_of(r"\S+ +receives it", text)
    session.check("a majority appends it before it is acknowledged or delivered",
                  appends[0] > 0 and appends[1] <= min(acked, received), text)


def trace(session):
    result = result_of(session, "power-loss", *SHORT, "--perturb")
    cell = result["cells"][-1]
    run = cell["runs"][1]
    session.expect("a perturbed run is repeated too",
                   ["explain", "out", "--seed", 2, "--cell", cell["id"], "--trace-out", "trace.json"],
                   0, "Wrote")
    events = json.loads((session.folder / "trace.json").read_text(encoding="utf-8"))["traceEvents"]
    acks = sum(event["name"] == "send.acknowledged" for event in events)
    session.check("the trace has every acknowledgement", acks == run["loss"]["acked"], str(acks))
    slices = [round(event["ts"] * 1000) for event in events if event["ph"] == "X"]
    session.check("and a slice for every fault",
                  slices == [fault["began_ns"] for fault in run["faults"]], str(slices))
    named = {event["tid"] for event in events if event["name"] == "thread_name"}
    session.check("every track has a name", named == {event["tid"] for event in events})


def bad_input(session):
    result = result_of(session, "power-loss", *SHORT)
    for cell in result["cells"]:
        for run in cell["runs"]:
            run["fingerprint"] = "0" * 32
    (session.folder / "other.json").write_text(json.dumps(result), encoding="utf-8")
    del result["scenario"]
    (session.folder / "old.json").write_text(json.dumps(result), encoding="utf-8")
    (session.folder / "half.json").write_text(json.dumps(result)[:500], encoding="utf-8")
    for arguments, text in [(["out", "--message", 10**9], "--message: must be 1 to"),
                            (["out", "--message", 0], "--message: must be 1 to"),
                            (["out", "--seed", 9], "has no such run"),
                            (["out", "--cell", "nothing"], "--cell"),
                            (["out", "--trace-out", "out/result.json"], "is also an input"),
                            (["other.json", "--trace-out", "trace.json"], "does not repeat seed"),
                            (["old.json"], "does not contain its scenario"),
                            (["half.json"], "not a complete result.json")]:
        session.expect(f"refused: {text}", ["explain", *arguments], 2, text)
    session.check("no trace was written", not (session.folder / "trace.json").exists())


if __name__ == "__main__":
    sys.exit(main(lost_message, replicated_message, trace, bad_input))
