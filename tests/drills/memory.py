"""--max-memory, and the memory of many seeds. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/memory.py [PART ...]
"""

import json
import os
import resource
import xml.etree.ElementTree as ET

from command_test import CASES, main

SMALL = ["run", CASES / "drills/one-power-loss.json"]
LIMIT = ["--max-memory", "24MiB"]
STOPPED = "needs more than 24 MiB of memory; raise --max-memory"


def write_large_drill(session):
    """One cell is small. The other would need gigabytes, so it is always stopped early."""
    drill = json.loads((CASES / "drills/one-power-loss.json").read_text())
    drill["phases"]["warm"] = "10 s"
    drill["matrix"] = {"load/producers/p/rate": ["10/s", "1000000/s"]}
    drill["load"]["producers"]["p"]["in_flight"] = 256
    drill["allow"] = ["acked_loss"]
    (session.folder / "two.json").write_text(json.dumps(drill))
    del drill["matrix"]
    drill["phases"]["warm"] = "600 s"
    drill["load"]["producers"]["p"]["rate"] = "1000000/s"
    (session.folder / "large.json").write_text(json.dumps(drill))


def words(done):
    return " ".join((done.stdout + done.stderr).split())


def stopped_runs(session):
    write_large_drill(session)
    done = session.run("run", "two.json", "--seed", "1..2", "--jobs", 2, "--out", "out", *LIMIT)
    session.check("a run above --max-memory is inconclusive, with a remedy",
                  done.returncode == 4 and STOPPED in words(done), words(done))
    small, large = json.loads((session.folder / "out/result.json").read_text())["cells"]
    session.check("the runs that fit still pass", [run["verdict"] for run in small["runs"]] == ["pass"] * 2)
    session.check("a stopped run has no figures",
                  [(run["signature"], run["metrics"]) for run in large["runs"]]
                  == [("inconclusive/out-of-memory", {})] * 2, str(large["runs"]))
    session.check("junit.xml is not green",
                  ET.parse(session.folder / "out/junit.xml").find(".//error") is not None)
    for command in (["replay", "out/repro.json"], ["replay", "out/repro.json", "--until", "1h"],
                    ["shrink", "out/repro.json"], ["why", "large.json", "--seed", 1],
                    ["explain", "out/repro.json", "--message", 1],
                    ["explore", "large.json", "--runs", 1, "--out", "found"]):
        done = session.run(*command, *LIMIT)
        session.check(f"{' '.join(map(str, command))} gives no answer, and shrinks nothing",
                      done.returncode == 4 and STOPPED in words(done) and "shrunk from" not in done.stdout,
                      f"status {done.returncode}\n{words(done)[:2000]}")
    (session.folder / "b.conf").write_text("brokerName=a\n")
    done = session.run("run", "--conf", "b.conf", "--seed", 1, *LIMIT,
                       "--set", "load/producers/producer/rate=100000/s")
    session.check("the main job blames the memory, not the configuration",
                  done.returncode == 4 and STOPPED in words(done) and "no send succeeded" not in words(done),
                  words(done))
    for size in ("4", "1MiB", "lots"):
        session.expect(f"--max-memory {size} is refused", [*SMALL, "--max-memory", size], 2, "at least 16MiB")


def address_space(session):
    write_large_drill(session)
    done = session.run("run", "large.json", "--seed", 1,
                       preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (96 << 20, 96 << 20)))
    session.check("ulimit -v stops a run with a message that names it",
                  done.returncode == 4 and "96 MiB of memory that ulimit -v allows" in words(done)
                  and "bad_alloc" not in words(done), words(done))


def many_seeds(session):
    """The results of these seeds take more than the 1 MiB that is buffered."""
    many = [*SMALL, "--seed", "1..200", "--json"]
    (session.folder / "tmp").mkdir()
    spooled = session.run(*many, env=os.environ | {"TMPDIR": str(session.folder / "tmp")})
    held = session.run(*many, env=os.environ | {"TMPDIR": str(session.folder / "missing")})
    session.check("without a temporary directory, the results stay in memory with one warning",
                  held.stderr.count("set TMPDIR") == 1 and spooled.stderr == "", held.stderr + spooled.stderr)
    session.check("the result is the same, and no temporary file remains",
                  held.stdout == spooled.stdout and not list((session.folder / "tmp").iterdir()))
    result = json.loads(spooled.stdout)
    session.check("result.json, written run by run, is laid out as one document",
                  spooled.stdout == json.dumps(result, indent=1, sort_keys=True, ensure_ascii=False) + "\n")
    session.check("it has every seed, in order",
                  [run["seed"] for run in result["cells"][0]["runs"]] == list(range(1, 201)))


if __name__ == "__main__":
    raise SystemExit(main(stopped_runs, address_space, many_seeds))
