"""drydock compare, the messages in junit.xml, and the examples in docs/guide/ci.md. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/compare.py [PART ...]
"""

import json
import os
import random
import re
import shutil
import sys
import xml.etree.ElementTree as ET
from collections import Counter
from typing import Any

from command_test import CASES, DRYDOCK, ROOT, Session, main

GATE = ["--gate", "rto.fault.p99 <= +10%"]
DRILL = {
    "topology": {"brokers": {"a": {}}},
    "conf": {"a": {"flushDiskType": "SYNC_FLUSH"}},
    "load": {"producers": {"p": {"rate": 5}}},
    "phases": {
        "warm": "1s",
        "inject": "1s",
        "hold": {"until": "writes-resume", "then": "200ms"},
        "heal": "100ms",
    },
    "faults": {"power": [{"do": "host.power-loss", "on": "a", "for": "1ms"}]},
    "allow": ["acked_loss"],
}


def run(
    session: Session,
    out: str,
    *options: str,
    seeds: str = "1..20",
    boot: tuple[int, int] = (45, 78),
    **members: object,
) -> Any:
    """Runs a drill whose outage is the boot of a host, and returns its result."""
    timing = {"host_boot": [f"{boot[0]}s", f"{boot[1]}s"], "broker_start": ["0s"], "pre_touch": "1000 GiB/s"}
    (session.folder / "power.json").write_text(json.dumps({**DRILL, "timing": timing, **members}))
    done = session.run("run", "power.json", "--seed", seeds, "--out", out, "--quiet", "-j1", *options)
    assert done.returncode in (0, 1), done.stdout + done.stderr
    return json.loads((session.folder / out / "result.json").read_text())


def save(session: Session, name: str, result: object) -> str:
    (session.folder / name).write_text(json.dumps(result))
    return name


def with_runs(result: Any, runs: list[Any]) -> Any:
    """Returns the result with these runs as seeds 1, 2 and so on."""
    numbered = [{**each, "seed": seed} for seed, each in enumerate(runs, 1)]
    return {**result, "cells": [{**result["cells"][0], "runs": numbered}]}


def regressions(session: Session) -> None:
    base = run(session, "base", boot=(45, 75))
    slow = run(session, "slow", boot=(54, 90))
    session.expect(
        "a result equals itself",
        ["compare", "base", "base/result.json"],
        0,
        "PASS: no regression with 20 seeds",
    )
    done = session.expect(
        "a 20% longer outage is a regression",
        ["compare", *GATE, "base", "slow", "--markdown", "c.md", "--junit", "c.xml"],
        1,
    )
    text = " ".join(done.stdout.split())
    session.check(
        "the summary names the change and the stage",
        'timing/host_boot: ["45s","75s"] -> ["54s","90s"]' in text and "grew most is host boot" in text,
        done.stdout,
    )
    longest = [max(each["rto"]["fault_ns"] for each in result["cells"][0]["runs"]) for result in (base, slow)]
    change = f"{100 * (longest[1] / longest[0] - 1):+.1f}%"
    session.check(
        "the change in the summary and the Markdown follows from the results",
        change in text and f"| {change} | REGRESSION |" in (session.folder / "c.md").read_text(),
    )
    failures = ET.parse(session.folder / "c.xml").findall("testsuite/testcase/failure")
    session.check(
        "the JUnit report has the one failure with its values",
        len(failures) == 1 and "worse with 20 of 20 seeds" in failures[0].attrib["message"],
    )
    session.expect("the default gate finds it too", ["compare", "base", "slow"], 1, "rto.p50")
    session.expect(
        "a wider gate replaces the default", ["compare", "base", "slow", "--gate", "rto.fault <= +25%"], 0
    )
    session.expect("an improvement passes", ["compare", "slow", "base"], 0)

    few = save(session, "few.json", with_runs(slow, slow["cells"][0]["runs"][:3]))
    done = session.expect(
        "three seeds are too few",
        ["compare", "base", few, "--junit", "c.xml"],
        4,
        "too few seeds to tell; run both with at least 5",
    )
    session.check("the runs that are left out are counted", "17 runs of BASE" in done.stdout, done.stdout)
    session.check("the JUnit report is not green", "<error " in (session.folder / "c.xml").read_text())

    run(session, "async", "--set", "flushDiskType=ASYNC_FLUSH", boot=(45, 75))
    session.expect(
        "ASYNC_FLUSH is a regression, and is named",
        ["compare", "base", "async", *GATE],
        1,
        "flushDiskType: SYNC_FLUSH -> ASYNC_FLUSH (a)",
    )
    session.expect(
        "a gate in the other direction does not replace the default",
        ["compare", "base", "async", "--gate", "acked_loss >= -10%"],
        1,
    )
    stopped = save(session, "stopped.json", {**base, "notices": ["Interrupted after 20 of 40 runs."]})
    session.expect("an interrupted result does not pass", ["compare", "base", stopped], 4, "interrupted")
    wider = save(session, "wider.json",
                 {**base, "cells": [*base["cells"], {**base["cells"][0], "id": "x=1"}]})
    session.expect("nor does one that lacks a cell", ["compare", wider, "base"], 4,
                   "lacks the runs of cell x=1")
    metrics = base["cells"][0]["runs"][6]["metrics"]
    for name, edit, status, expected in (
        ("one lost message fails", {"acked_loss": 1}, 1, "--seed 7"),
        ("one corrupt message fails", {"corruption": 1}, 1, "corruption"),
        ("one run that never resumes fails", {"rto": None, "rto.fault": None}, 1, "never_resumed"),
    ):
        base["cells"][0]["runs"][6]["metrics"] = {**metrics, **edit}
        session.expect(name, ["compare", "base", save(session, "one.json", base), *GATE], status, expected)
    base["cells"][0]["runs"][6]["metrics"] = {}
    session.expect(
        "a run without figures does not pass",
        ["compare", "base", save(session, "one.json", base)],
        4,
        "NEW did not measure acked_loss in 1 run",
    )


def random_draws(session: Session) -> None:
    """Each comparison pairs runs of different seeds, so that all random draws differ."""
    trials = 1000 if os.environ.get("DRYDOCK_LONG") else 100
    base = run(session, "base", seeds="1..120", boot=(45, 75))
    slow = run(session, "slow", seeds="1..120", boot=(54, 90))
    draw = random.Random(1)
    same: Counter[int] = Counter()
    slower: Counter[int] = Counter()
    for _ in range(trials):
        chosen = draw.sample(range(120), 40)
        save(session, "a.json", with_runs(base, [base["cells"][0]["runs"][i] for i in chosen[:20]]))
        for result, statuses in ((base, same), (slow, slower)):
            save(session, "b.json", with_runs(result, [result["cells"][0]["runs"][i] for i in chosen[20:]]))
            statuses[
                session.run("compare", "a.json", "b.json", *GATE, "--gate", "rto <= +10%").returncode
            ] += 1
    session.check(
        f"{trials - same[0]} of {trials} comparisons of equal configurations do not pass",
        same[0] >= 0.95 * trials,
        str(same),
    )
    session.check(
        f"{slower[1]} of {trials} comparisons find a 20% longer outage",
        slower[1] >= 0.9 * trials,
        str(slower),
    )


def first_release(session: Session) -> None:
    old = CASES / "formats" / "result.json"
    save(session, "drill.json", json.loads((CASES / "formats" / "repro.json").read_text())["scenario"])
    session.run(
        "run", "drill.json", "--timing", "legacy", "--set", "flushDiskType=SYNC_FLUSH", "--out", "new"
    )
    lost = len(json.loads(old.read_text())["cells"][0]["runs"][0]["loss"]["lost"])
    done = session.expect(
        "a result of 0.1.0 can be compared", ["compare", "new", old], 1, f"acked_loss went from 0 to {lost}."
    )
    session.check(
        "its configuration is compared, and its timing is noted",
        "flushDiskType: SYNC_FLUSH -> ASYNC_FLUSH\n" in done.stdout and "legacy" in done.stdout,
        done.stdout,
    )
    session.expect("it equals itself", ["compare", old, old, *GATE], 0, "601 ms")
    session.expect(
        "a later metric is not taken for 0",
        ["compare", old, "new", "--gate", "route.changes <= +0"],
        4,
        "NEW examined nothing for route.changes",
    )
    session.expect(
        "also if NEW has measured it",
        ["compare", old, "new", "--gate", "failed_starts <= +0"],
        4,
        "BASE did not measure failed_starts",
    )


def bad_input(session: Session) -> None:
    base = run(session, "base", seeds="1")
    run(session, "later", seeds="2")
    cell = base["cells"][0]
    for name, edit in (
        ("drill", {"drill": "other\x1b[2J\n"}),
        ("world", {"world": "linux"}),
        ("format", {"format": "drydock-result-9"}),
        ("cells", {"cells": 5}),
        ("matrix", {"cells": [{**cell, "id": "x=1"}]}),
        ("unfinished", {"cells": [{**cell, "runs": []}]}),
    ):
        save(session, name, {**base, **edit})
    (session.folder / "cut").write_text(json.dumps(base)[:500])
    (session.folder / "deep").write_text("[" * 200_000 + "]" * 200_000)
    cases = [
        ([name], text)
        for name, text in (
            ("drill", "different drills"),
            ("later", "no seed in common"),
            ("world", "different worlds"),
            ("matrix", "no cell in common"),
            ("unfinished", "has no finished run"),
            ("format", "drydock-result-9"),
            ("cells", "cannot be read as a result"),
            ("cut", "invalid JSON"),
            ("deep", "nested too deeply"),
            ("power.json", "it has no format"),
            ("missing", "No such file"),
            (".", "result.json: cannot be read"),
        )
    ]
    cases += [
        (["base", "--gate", gate], text)
        for gate, text in (
            ("rto < 30s", "run --expect"),
            ("rot <= +1%", "unknown metric"),
            ("rto.total <= +1%", "use p50"),
            ("rto <= +5", "a time such as"),
            ("acked_loss <= +1s", "a number"),
            ("rto <= +nan%", "percentage"),
            ("takeovers <= +0", "neither result records"),
        )
    ]
    cases += [
        (["base", "--junit", "base/result.json"], "is also an input"),
        (["base", "--junit", "./c.md"], "already uses"),
        (["base", "--junit", "no/c.xml"], "cannot be written"),
    ]
    for arguments, text in cases:
        done = session.run("compare", "base", *arguments, "--markdown", "c.md")
        session.check(
            f"{' '.join(arguments)} is refused in one line, and nothing is written",
            done.returncode == 2
            and text in done.stderr
            and done.stderr.count("\n") == 1
            and "\x1b" not in done.stderr
            and not done.stdout
            and not (session.folder / "c.md").exists(),
            f"{done.returncode} {done.stderr}",
        )


def junit_messages(session: Session) -> None:
    result = run(
        session,
        "out",
        "--set",
        "flushDiskType=ASYNC_FLUSH",
        seeds="1..3",
        allow=["corruption"],
        expectations=["rto < 5s", {"p50": "rto.fault < 1s"}, {"total": "send.acked < 1"}],
    )
    runs = [each["metrics"] for each in result["cells"][0]["runs"]]
    failures = {
        case.attrib["name"]: failure
        for case in ET.parse(session.folder / "out/junit.xml").iter("testcase")
        for failure in case.iter("failure")
    }
    messages = {name: failure.attrib["message"] for name, failure in failures.items()}

    def seconds(ns: int) -> str:
        return f"{ns // 10**8 / 10} s"

    session.check(
        "a run's failure has its loss and its broken expectation",
        f"{runs[0]['acked_loss']} acknowledged messages lost" in messages["seed 1"]
        and f"expected rto < 5.00 s in every run, was {seconds(runs[0]['rto'])}" in messages["seed 1"],
        str(messages),
    )
    median = sorted(each["rto.fault"] for each in runs)[1]
    total = sum(each["send.acked"] for each in runs)
    session.check(
        "a percentile and a total have their measured values",
        messages["rto.fault < 1.00 s at p50"].endswith(f"was {seconds(median)} over 3 runs")
        and messages["send.acked < 1 in total"].endswith(f"was {total} over 3 runs"),
        str(messages),
    )
    session.check(
        "the message is also the element's text",
        all(failure.text == failure.attrib["message"] for failure in failures.values()),
    )


def documented_script(session: Session) -> None:
    page = (ROOT / "docs/guide/ci.md").read_text()
    script = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)[0].replace("drydock run", "drydock run --seed 1")
    for folder in ("base/conf", "conf"):
        (session.folder / folder).mkdir(parents=True)
        (session.folder / folder / "broker.conf").write_text("flushDiskType=SYNC_FLUSH\n")
    variables = {**os.environ, "PATH": f"{os.path.dirname(DRYDOCK)}:{os.environ['PATH']}"}
    for flush, status in (("SYNC_FLUSH", 0), ("ASYNC_FLUSH", 1)):
        shutil.rmtree(session.folder / "results", ignore_errors=True)
        (session.folder / "conf/broker.conf").write_text(f"flushDiskType={flush}\n")
        done = session.command("sh", "-c", script, env=variables)
        session.check(
            f"the script exits with {status} for {flush}",
            done.returncode == status,
            done.stdout + done.stderr,
        )
    missing = [
        path for path in re.findall(r"results/[\w/]+\.\w+", page) if not (session.folder / path).exists()
    ]
    session.check("it writes every file that the examples use", not missing, str(missing))


if __name__ == "__main__":
    sys.exit(main(regressions, random_draws, first_release, bad_input, junit_messages, documented_script))
