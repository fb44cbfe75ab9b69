"""User text stays text in every output, and interrupted commands keep their work. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/safe_outputs.py [PART ...]
"""

import contextlib
import json
import os
import re
import resource
import select
import signal
import sqlite3
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

from command_test import CASES, DRYDOCK, HANG_LIMIT_S, main, wait_until
from process_handle import handle_of, kill

ONE_RUN = ["run", CASES / "drills/one-power-loss.json", "--seed", 1, "--jobs", 1]
# Every run of this exploration fails, so one run is enough.
EXPLORE = ["explore", "--mode", "single", "--bug", "index-chain-loops", "-j", 1]
FOUND = "drydock-found/safety-index.endless"
# An escape sequence, a C1 control before another escape, an invalid byte, a right-to-left override,
# and a character that XML forbids.
HOSTILE = "a\x1b[31m\x9b\x1b\udcff\u202e\uffff"


def is_inert(text):
    return not re.search("[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e\ud800-\udfff]", text)


def rows(path, query):
    with contextlib.closing(sqlite3.connect(path, timeout=HANG_LIMIT_S)) as database:
        return database.execute(query).fetchall()


def children_of(process):
    return Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()


def report_files(session):
    drill = json.loads((CASES / "drills/control-character.json").read_text())
    drill["title"] = "<b>&amp; | `x` \x07"
    drill["matrix"]["brokerClusterName"].append("\x9b\uffff<&\"]]>")
    name = "a`b; $(c).json"
    (session.folder / name).write_text(json.dumps(drill))
    session.expect("a drill with control characters runs and finds its loss",
                   ["run", name, "--jobs", 1, "--seed", 1, "--out", "."], 1)
    suites = [suite.get("name") for suite in ET.parse(session.folder / "junit.xml").getroot()]
    session.check("junit.xml is well-formed and keeps the printable text",
                  [suite.split("brokerClusterName=")[1] for suite in suites] == ["a?[31m", "??<&\"]]>"],
                  str(suites))
    summary = (session.folder / "summary.md").read_text()
    session.check("summary.md has no control characters and no markup from the user",
                  is_inert(summary) and summary.startswith("# \\<b\\>\\&amp; \\| \\`x\\` ?\n"), summary)
    session.check("its command is one code span", f"`` drydock run '{name}' --seed N ``" in summary, summary)


def junit_is_not_green(session):
    drill = json.loads((CASES / "drills/one-power-loss.json").read_text())
    for plan in drill["faults"].values():
        plan[0]["when"] = {"event": "store.flush-failed"}
    (session.folder / "never.json").write_text(json.dumps(drill))
    session.expect("a fault that never fires is inconclusive",
                   ["run", "never.json", "--seed", 1, "--junit", "junit.xml"], 4)
    errors = ET.parse(session.folder / "junit.xml").findall("testsuite[@errors='1']/testcase/error")
    session.check("junit.xml reports that as an error",
                  [error.get("type") for error in errors] == ["inconclusive"])


def terminal(session):
    (session.folder / HOSTILE / "commitlog").mkdir(parents=True)
    (session.folder / HOSTILE / "commitlog" / ("0" * 20)).touch()
    database = f"{HOSTILE}.db"
    for arguments, status in (([HOSTILE], 2), (["list", HOSTILE], 2), (["check", HOSTILE + "x"], 2),
                              (["explore", f"--{HOSTILE}"], 2), (["explore", "--runs", HOSTILE], 2),
                              (["init", f"{HOSTILE}.json"], 0), (["store", "verify", HOSTILE], 0),
                              (["store", "dump", HOSTILE], 0), (["runs", database], 2),
                              ([*EXPLORE, "--runs", 1, "--shrink-for", "0s", "--store", database,
                                "--out", HOSTILE], 1),
                              (["merge", database, "--into", f"{database}2"], 0)):
        done = session.run(*arguments)
        session.check(f"inert: drydock {ascii(arguments[:2])}",
                      done.returncode == status and is_inert(done.stdout + done.stderr),
                      ascii((done.returncode, done.stdout, done.stderr)))
    lines = session.run("replay", "one\ntwo").stderr.splitlines()
    session.check("every line of an error has the prefix",
                  len(lines) == 2 and all(line.startswith("drydock: ") for line in lines), str(lines))


def printed_commands(session):
    variables = {**os.environ, "PATH": f"{os.path.dirname(DRYDOCK)}:{os.environ['PATH']}"}
    out = "-a b;$(touch injected)'" + HOSTILE
    for arguments in ([*EXPLORE, "--runs", 1, "--shrink-for", "0s", f"--out={out}"],
                      ["shrink", f"./{out}/safety-index.endless/repro.json", "--for", "0s", f"--out={out}"]):
        command = re.search(r"^  (drydock replay .*)", session.run(*arguments).stdout, re.MULTILINE)[1]
        done = session.command("bash", "-c", command, env=variables)
        session.check(f"the command that {arguments[0]} prints can be pasted into a shell",
                      "the same failure" in done.stdout and not (session.folder / "injected").exists(),
                      f"{command}\n{done.stdout}{done.stderr}")


def atomic_files(session):
    target, link = session.folder / "kept" / "junit.xml", session.folder / "link.xml"
    target.parent.mkdir()
    old = (CASES / "formats/repro.json").read_text()
    target.write_text(old)
    target.chmod(0o600)
    link.symlink_to("kept/junit.xml")

    def limit_file_size():
        resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))

    session.expect("a failed write is reported", ["init"], 2, "drill.json: cannot be written: File too large",
                   preexec_fn=limit_file_size)
    session.run(*EXPLORE, "--runs", 1, "--shrink-for", "0s")
    (session.folder / "repro.json").symlink_to("kept/junit.xml")
    session.expect("also through a link", ["shrink", f"{FOUND}/repro.json", "--for", "0s", "--out", "."], 2,
                   "repro.json: cannot be written: File too large", preexec_fn=limit_file_size)
    left = sorted(path.name for folder in (session.folder, target.parent) for path in folder.iterdir())
    session.check("it leaves the old content and no other file", target.read_text() == old
                  and left == ["drydock-found", "junit.xml", "kept", "link.xml", "repro.json"], str(left))
    target.write_text("")
    session.run(*ONE_RUN, "--junit", link)
    session.check("a write through a link keeps the link and the permissions",
                  link.is_symlink() and "<testsuites" in target.read_text()
                  and target.stat().st_mode & 0o777 == 0o600)
    session.check("/dev/stdout works as a file name",
                  "</testsuites>" in session.run(*ONE_RUN, "--junit", "/dev/stdout").stdout)


def workers(session):
    process = session.start(*ONE_RUN, "--set", "phases/warm=9000 h", "--limit", "1h")
    worker = handle_of(int(wait_until(lambda: children_of(process))[0]))
    process.kill()
    process.wait()
    ended = bool(select.select([worker], [], [], HANG_LIMIT_S)[0])
    session.check("a worker ends when its parent is killed", ended)
    if not ended:
        kill(worker)


def killed_merge(session):
    session.run(*EXPLORE, "--runs", 2, "--shrink-for", "0s", "--store", "a.db")
    # This writer dies with its changes in the file, which is the state that a killed merge leaves.
    session.command(sys.executable, "-c", """if True:
        import os, sqlite3
        database = sqlite3.connect("a.db")
        database.execute("PRAGMA cache_size = 1")
        database.executemany("INSERT INTO runs (seed, note) VALUES (?, ?)",
                             [(seed, "x" * 4000) for seed in range(100, 200)])
        os._exit(0)""")
    session.check("the killed writer has left a journal", (session.folder / "a.db-journal").exists())
    for suffix in ("", "-journal"):
        (session.folder / f"b.db{suffix}").write_bytes((session.folder / f"a.db{suffix}").read_bytes())
    done = session.expect("runs opens the database", ["runs", "a.db"], 0)
    session.check("and lists the committed runs", len(done.stdout.splitlines()) == 3, done.stdout)
    (session.folder / "empty.db").touch()
    session.expect("runs opens a database that was killed before its first commit", ["runs", "empty.db"], 0)
    session.expect("merge reads both kinds", ["merge", "b.db", "empty.db", "--into", "all.db"], 0,
                   "2 runs added")


def second_exploration(session):
    best = session.folder / FOUND / "repro.json"
    latest = session.folder / FOUND / "latest" / "repro.json"
    session.run(*EXPLORE, "--runs", 1, "--shrink-for", "0s")
    large = best.read_text()
    session.run(*EXPLORE, "--runs", 1)
    small = best.read_text()
    session.check("a smaller repro replaces a larger one", small != large and not latest.parent.exists())
    session.expect("a second exploration names both examples", [*EXPLORE, "--runs", 1, "--shrink-for", "0s"],
                   1, f"{FOUND}/latest/repro.json")
    session.check("a larger repro does not replace a smaller one",
                  best.read_text() == small and latest.read_text() == large)
    for name, text in (("no longer fails", small.replace('"index-chain-loops"', "")), ("is damaged", "{")):
        best.write_text(text)
        session.run(*EXPLORE, "--runs", 1, "--shrink-for", "0s")
        session.check(f"a repro that {name} is replaced", best.read_text() == large)


def interrupted_exploration(session):
    process = session.start(*EXPLORE, "--runs", 1_000_000, "--store", "runs.db")

    # A worker makes two writes for each answer. It gets its second run after the first was read.
    def worker_has_answered_twice():
        with contextlib.suppress(OSError):
            for child in children_of(process):
                return int(re.search(r"syscw: (\d+)", Path(f"/proc/{child}/io").read_text())[1]) >= 4
        return False

    wait_until(worker_has_answered_twice)
    process.send_signal(signal.SIGINT)
    output, _ = process.communicate(timeout=HANG_LIMIT_S)
    (stored,), = rows(session.folder / "runs.db", "SELECT count(*) FROM runs")
    session.check("an interrupted exploration stores and reports the finished runs of its round",
                  process.returncode == 130 and stored > 0 and re.search(rf"^runs +{stored},", output, re.M),
                  f"status {process.returncode}, {stored} runs\n{output}")
    session.expect("its failure can be replayed", ["replay", f"{FOUND}/repro.json"], 1, "the same failure")


if __name__ == "__main__":
    sys.exit(main(report_files, junit_is_not_green, terminal, printed_commands, atomic_files, workers,
                  killed_merge, second_exploration, interrupted_exploration))
