"""Scenarios as people type them: defaults, units, saved encodings, and all errors in one pass. Prints TAP:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/typed_input.py
"""

import copy
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import jsonschema

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402

DRYDOCK = os.path.abspath(os.environ["DRYDOCK"])
FIRST_ATTEMPT = ROOT / "tests" / "cases" / "drills" / "first-attempt.json"
SCHEMA = jsonschema.Draft202012Validator(json.loads((ROOT / "scenarios" / "schema.json").read_text()))
PRODUCER = "load/producers/p"


def drydock(*arguments):
    return subprocess.run([DRYDOCK, *map(str, arguments)], capture_output=True, text=True, errors="replace")


def save(folder, scenario):
    path = folder / "my drill.json"
    path.write_bytes(scenario if isinstance(scenario, bytes) else json.dumps(scenario, indent=1).encode())
    return path


def changed(changes):
    """Returns first-attempt.json with the values at some paths replaced. None removes a value."""
    scenario = json.loads(FIRST_ATTEMPT.read_text())
    for path, value in changes.items():
        *parents, key = (int(step) if step.isdigit() else step for step in path.split("/"))
        parent = scenario
        for step in parents:
            parent = parent[step]
        if value is None:
            del parent[key]
        else:
            parent[key] = copy.deepcopy(value)
    return scenario


def run_once(folder, scenario):
    """Returns the exit status and the cells of result.json."""
    done = drydock("run", save(folder, scenario), "--seed", 1, "--jobs", 1, "--out", folder / "out")
    assert done.returncode in (0, 1, 4), done.stderr
    return done.returncode, json.loads((folder / "out" / "result.json").read_text())["cells"]


def first_attempt(report, folder):
    done = drydock("check", FIRST_ATTEMPT)
    report.check("first-attempt.json is accepted", done.returncode == 0, done.stderr)
    report.check("the schema accepts it", SCHEMA.is_valid(json.loads(FIRST_ATTEMPT.read_text())))
    status, cells = run_once(folder, changed({f"{PRODUCER}/rate": 20}))
    run = cells[0]["runs"][0]
    report.check("it runs, and its expectations hold", status == 0 and run["verdict"] == "pass", str(run))
    report.check("its fault fires at the start of inject and hangs the whole disk",
                 [(each["when"], each["part"], each["for"]) for each in run["plan"]]
                 == [({"at": "0 s"}, "all", "20 s")], str(run["plan"]))


def defaults(report, folder):
    done = drydock("check", save(folder, {}))
    effective = json.loads(done.stdout)
    report.check("an empty scenario is one broker and one producer, named after the file",
                 effective["drill"] == "my-drill" and list(effective["topology"]["brokers"]) == ["broker-a"]
                 and effective["load"]["producers"]["producer"] == {
                     "host": "client-host", "broker": "broker-a", "topic": "drill", "queues": 4,
                     "body": "1 KiB", "rate": "100/s", "in_flight": 32, "timeout": "3 s", "retries": 2},
                 done.stdout)
    short = {"faults": {"kill": [{"do": "process.kill", "when": "2s", "for": "20s"}],
                        "power": [{"do": "host.power-loss"}]},
             "load": {"producers": {"p": {"rate": 10}}},
             "expectations": ["rto<2m", {"cells": {"fault": "power"}, "total": "acked_loss >= 0"}]}
    done = drydock("check", save(folder, short))
    effective = json.loads(done.stdout)
    report.check("the default phases cover the faults, and each fault set is a cell",
                 effective["phases"]["inject"] == "22 s"
                 and effective["matrix"] == {"fault": ["kill", "power"]}, done.stdout)
    report.check("the schema accepts the short and the effective scenario",
                 SCHEMA.is_valid(short) and SCHEMA.is_valid(effective))
    again = drydock("check", save(folder, effective))
    report.check("the effective scenario needs no further defaults", again.stdout == done.stdout)
    status, cells = run_once(folder, short)
    outages = [cell["runs"][0]["rto"]["fault_ns"] for cell in cells]
    report.check("writes resume after a timed fault and after one that lasts until heal",
                 status == 0 and 20e9 < outages[0] < 40e9 and 62e9 < outages[1] < 115e9, str(outages))
    done = drydock("check", save(folder, {}), "--set", "phases/warm=1.5s")
    report.check("--set works on a phase that the file leaves out",
                 json.loads(done.stdout)["phases"]["warm"] == "1.5s", done.stderr)
    closed = drydock("check", save(folder, changed({f"{PRODUCER}/rate": None, f"{PRODUCER}/in_flight": 2})))
    report.check("in_flight without a rate stays a closed loop",
                 "rate" not in json.loads(closed.stdout)["load"]["producers"]["p"], closed.stdout)
    names = re.search(r"use (.*), or a FILE", drydock("calibrate", "--fio", "x", "--base", "x", "--out",
                                                      folder / "p.json").stderr)[1].split(", ")
    for name in names:
        done = drydock("check", save(folder, changed({"topology/hosts/m/disk/profile": name})))
        report.check(f"the loader knows the built-in profile {name}", done.returncode == 0, done.stderr)


def units(report, folder):
    """The plan in result.json shows the values that were read, in bytes and whole units."""
    sizes = {"500K": 512_000, "1KB": 1000, "1kB": 1000, "1.5k": 1536, "2 MB": 2_000_000, "2M": 2 << 20,
             "1Gi": 1 << 30, "0.5 GiB": 1 << 29, "1gb": 10**9, "0.01T": 10_995_116_278, 4096: 4096}
    times = {"1.5s": "1500 ms", "0.05m": "3 s", "1s 500ms": "1500 ms", "2 seconds": "2 s", "0": "0 s"}
    faults = [{"do": "disk.slow", "factor": 2, "range": {"from": 0, "size": size}} for size in sizes]
    faults += [{"do": "disk.slow", "factor": 2, "when": time} for time in times]
    scenario = {"faults": {"f": faults}, "load": {"producers": {"p": {"rate": "1"}}}}
    report.check("the schema accepts all spellings", SCHEMA.is_valid(scenario))
    plan = run_once(folder, scenario)[1][0]["runs"][0]["plan"]
    for (written, wanted), fault in zip(sizes.items(), plan[:len(sizes)], strict=True):
        report.check(f"{written} is {wanted} bytes", fault["range"]["size"] == f"{wanted} B", str(fault))
    for (written, wanted), fault in zip(times.items(), plan[len(sizes):], strict=True):
        report.check(f"{written} is {wanted}", fault["when"]["at"] == wanted, str(fault))
    link = {"from": "m", "to": "s"}
    for path, value in (("phases/warm", 10), ("phases/warm", "1M"), ("phases/warm", "1,5s"),
                        (f"{PRODUCER}/body", "1Kb"), (f"{PRODUCER}/rate", 0.5),
                        ("topology/links", [{**link, "bandwidth": "10 gb/s"}])):
        scenario = changed({path: value})
        done = drydock("check", save(folder, scenario))
        report.check(f"the ambiguous {path} {value} is refused by the program and the schema",
                     done.returncode == 2 and f"/{path}" in done.stderr and not SCHEMA.is_valid(scenario),
                     done.stderr)


def encodings(report, folder):
    text = FIRST_ATTEMPT.read_text().replace("20 s", "20 s 磁盘 \U0001f4be")
    wanted = drydock("check", save(folder, text.encode())).stdout
    for name, saved in (("a byte order mark", text.encode("utf-8-sig")),
                        ("CRLF", text.replace("\n", "\r\n").encode()),
                        ("UTF-16", text.encode("utf-16")),
                        ("UTF-16 without a mark", text.encode("utf-16-be")),
                        ("trailing commas",
                         text.replace("}]", "}, /* , */ ]").replace('"}', '",}').encode())):
        done = drydock("check", save(folder, saved))
        report.check(f"a scenario with {name} is the same scenario", wanted and done.stdout == wanted,
                     done.stderr)
    for saved, remedy in ((text.encode("gb18030"), "save the file as UTF-8"),
                          (b"# note\n{}", "start a comment with //"),
                          (b"{'drill': 'a'}", "straight double quotes"),
                          (b'{"phases": {"warm": 5s}}', "in double quotes"),
                          (b'{"why": ["a" "b"]}', "missing comma"), (b'{"why": [,]}', "invalid JSON"),
                          (b"", "empty or incomplete")):
        done = drydock("check", save(folder, saved))
        report.check(f"a syntax error says: {remedy}", done.returncode == 2 and remedy in done.stderr
                     and len(done.stderr.splitlines()) == 1, done.stderr)
    profile = (ROOT / "sim" / "profiles" / "local-nvme.json").read_text()
    (folder / "disk.json").write_bytes(profile.replace('"}', '",}').encode("utf-16"))
    done = drydock("check", save(folder, changed({"topology/hosts/m/disk/profile": "disk.json"})))
    report.check("a disk profile may be UTF-16 with trailing commas", done.returncode == 0, done.stderr)


def reported(folder, scenario):
    """Returns the line number and the path of each error line."""
    done = drydock("check", save(folder, scenario))
    assert done.returncode == 2, done.stderr
    places = [re.search(r"my drill\.json:(\d+):\d+: (\S+): \S", line) for line in done.stderr.splitlines()]
    assert all(places), done.stderr
    return [(int(place[1]), place[2]) for place in places]


def errors(report, folder):
    mistakes = {"topology/hosts/m/disk/profile": "floppy", "topology/hosts/m/disk/size": "big",
                "topology/hosts/m/kernel": "el6", f"{PRODUCER}/host": "ap", f"{PRODUCER}/body": "9G",
                f"{PRODUCER}/rate": "fast", "phases/warm": 10, "faults/stall/0/on": "nobody",
                "faults/stall/0/for": "long", "expectations/0/every_run": "loss = 0",
                "expectations/1/every_run": "rto < 30", "sedes": "1..5"}
    found = reported(folder, changed(mistakes))
    report.check("twelve mistakes give twelve lines, in the order of the file",
                 [path for _, path in found] == [f"/{path}" for path in mistakes] and found == sorted(found),
                 str(found))
    whole = changed({})
    for title, changes, wanted in (
            ("a host that is no object", {"topology/hosts/m": 5}, "/topology/hosts/m"),
            ("hosts that are no object", {"topology/hosts": []}, "/topology/hosts"),
            ("a misspelt section", {"topology": None, "topolgy": whole["topology"]}, "/topolgy"),
            ("misspelt brokers", {"topology/brokers": None, "topology/broker": whole["topology"]["brokers"]},
             "/topology/broker"),
            ("a misspelt role", {"topology/brokers/a-s/role": "slav", "faults/stall/0/on": "role:slave"},
             "/topology/brokers/a-s/role"),
            ("a broker on an unknown host", {"topology/brokers/a/host": "x", "topology/hosts/m/disk": None},
             "/topology/brokers/a/host"),
            ("a wrong phase that a fault must fit", {"phases/hold": "1 mn"}, "/phases/hold"),
            ("a wrong topic that a consumer shares",
             {f"{PRODUCER}/topic": "a b", "load/consumers": {"c": {}}}, f"/{PRODUCER}/topic"),
            ("an unknown kind of fault", {"faults/stall/0/do": "disk.stall"}, "/faults/stall/0/do"),
            ("a line break in a key", {"a\nb": 1}, "/a?b")):
        found = reported(folder, changed(changes))
        report.check(f"{title} is one error", [path for _, path in found] == [wanted], str(found))
    matrix = {f"{PRODUCER}/rate": [1, "x", "y"], f"{PRODUCER}/queues": [1, 2, 0]}
    found = reported(folder, changed({"matrix": matrix}))
    report.check("an error that several cells share is listed once", len(found) == 2, str(found))
    done = drydock("check", save(folder, {f"key{i}": 1 for i in range(200)}))
    lines = done.stderr.splitlines()
    report.check("the list ends after 50 errors", len(lines) == 51 and "more errors" in lines[-1],
                 done.stderr)


def main():
    report = tap.Report()
    for part in (first_attempt, defaults, units, encodings, errors):
        with tempfile.TemporaryDirectory() as folder:
            part(report, Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
