"""Commands replace only their own output, and leave no older pass behind. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/own_files.py [PART ...]
"""

import json
import os
import re
import resource
import signal
import subprocess
import sys
from pathlib import Path

from command_test import CASES, DRYDOCK, HANG_LIMIT_S, Session, main, wait_until

DRILL = {
    "seeds": "1",
    "timing": "instant",
    "load": {"producers": {"p": {"rate": 10}}},
    "faults": {"kill": [{"do": "process.kill", "for": "1 s"}]},
}
RUN = ["run", "kill.json", "-j1"]
REPRO = CASES / "formats/repro.json"
CALIBRATE = ["calibrate", "--fio", str(CASES / "fio/ok.json")]
CONFIRM = ["confirm", "kill.json", "--only", "simulator", "--sim-seed", "1", "-j1"]
EXPLORE = ["explore", "--mode=single", "--bug=index-chain-loops", "--runs=1", "--shrink-for=0s", "-j1"]
USER_TEXT = {
    ".json": '// safety/liveness test\n{\n  "format": "drydock-drill-1", "title": "Mine"\n}\n',
    ".xml": '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="mine">\n  <testsuite name="a"/>\n',
    ".md": "# Drydock\n\nMy notes on drydock 0.3.0.\n",
    ".html": "<!DOCTYPE html>\n<title>Drydock</title>\n",
}


def prepare(session: Session) -> None:
    for name in ("kill.json", "second.json"):
        (session.folder / name).write_text(json.dumps(DRILL))
    (session.folder / "broker.conf").write_text("flushDiskType=SYNC_FLUSH\n")
    session.run(*RUN, "--out", "base")


def check_kept(session: Session, arguments: list[str], name: str, reason: str) -> None:
    before = (session.folder / name).read_text()
    done = session.run(*arguments)
    session.check(
        f"{arguments[0]} refuses to replace {name}",
        done.returncode == 2 and reason in done.stderr and (session.folder / name).read_text() == before,
        done.stdout + done.stderr,
    )


def user_files(session: Session) -> None:
    prepare(session)
    (session.folder / "runs.db").touch()
    reports = ["result.json", "junit.xml", "summary.md", "report.html", "repro.json"]
    for arguments, names in (
        ([*RUN, "--out", "one"], [f"one/{name}" for name in reports]),
        ([*RUN, "second.json", "--out", "two"], ["two/summary.md", "two/second/junit.xml"]),
        ([*RUN, "--junit", "run.xml"], ["run.xml"]),
        (["compare", "base", "base", "--markdown", "c.md", "--junit", "c.xml"], ["c.md", "c.xml"]),
        (["shrink", str(REPRO), "--for", "0s", "--out", "."], ["drill.json", "repro.json"]),
        (["import", "--conf", "broker.conf", "--out", "cluster.json"], ["cluster.json"]),
        ([*CALIBRATE, "--out", "disk.json"], ["disk.json"]),
        (["explain", "base", "--trace-out", "trace.json"], ["trace.json"]),
        (["runs", "runs.db", "--html", "trend.html"], ["trend.html"]),
        (["fidelity", "--only", "A1", "--json", "fidelity.json"], ["fidelity.json"]),
        ([*CONFIRM, "--out", "."], ["confirm.json"]),
    ):
        for name in names:
            file = session.folder / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(USER_TEXT[file.suffix])
            check_kept(session, arguments, name, "is not earlier output")
            file.unlink()
        first, second = session.run(*arguments), session.run(*arguments)
        session.check(
            f"{arguments[0]} replaces its own {names[0]}",
            first.returncode == second.returncode and second.returncode in (0, 4),
            first.stderr + second.stderr,
        )


def inputs(session: Session) -> None:
    prepare(session)
    (session.folder / "empty.conf").touch()
    (session.folder / "link").symlink_to("empty.conf")
    (session.folder / "repro.json").write_text(REPRO.read_text())
    session.run(*CALIBRATE, "--out", "disk.json")
    for arguments, name in (
        ([*RUN, "--conf", "empty.conf", "--junit", "link"], "empty.conf"),
        ([*CALIBRATE, "--base", "disk.json", "--out", "./disk.json"], "disk.json"),
        (["shrink", "repro.json", "--for", "0s", "--out", "."], "repro.json"),
    ):
        check_kept(session, arguments, name, "is also an input")
    session.run("shrink", REPRO, "--for", "0s", "--out", "small")
    session.expect("shrink resumes in place", ["shrink", "small/repro.json", "--for=0s", "--out=small"], 0)
    session.expect("two outputs need two names", [*RUN, "--out=a", "--junit=a/summary.md"], 2, "already uses")
    mine = session.folder / "drydock-found/safety-index.endless/drill.json"
    mine.parent.mkdir(parents=True)
    mine.write_text("{}")
    session.expect("explore saves its failure beside a user's file", EXPLORE, 1, "latest/repro.json")
    session.check("that file is unchanged", mine.read_text() == "{}")


def refusals(session: Session) -> None:
    prepare(session)
    out = session.folder / "out"
    run = [*RUN, "--out", "out", "--junit", "out/copy.xml"]
    for arguments, mistake in (
        (run, "--conf=missing.conf"),
        (run, "--no-such-option"),
        ([*run, "second.json"], "--seed=x"),
        (["compare", "base", "base", "--markdown", "out/c.md", "--junit", "out/c.xml"], "--gate=x"),
        ([*CONFIRM, "--out", "out"], "--conf=missing.conf"),
    ):
        session.run(*arguments)
        written = list(out.rglob("*.*"))
        status = session.run(*arguments, mistake).returncode
        left = list(out.rglob("*.*"))
        session.check(
            f"{arguments[0]} {mistake} leaves no older verdict",
            bool(written) and status == 2 and not left,
            f"status {status}: {left}",
        )
    for words in (["--help"], ["--on=slurm", "--dry-run", "--seed=x"]):
        session.run(*RUN, "--out", "base", *words)
        session.expect(f"{' '.join(words)} keeps the result", ["compare", "base", "base"], 0)
    session.expect("an engine is missing", [*RUN, "--out=base", "--on=slurm"], 2, env={"PATH": str(out)})
    session.expect("that leaves no pass", ["compare", "base", "base"], 2, "no finished run")


def removal_limits(session: Session) -> None:
    prepare(session)
    result = session.folder / "base/result.json"
    (session.folder / "links").mkdir()
    (session.folder / "links/result.json").symlink_to(result)
    session.expect("a removal is reported", ["run", "missing", "--out=links"], 2, "reports were removed")
    session.check("the target of a link stays", result.exists() and not os.listdir(session.folder / "links"))
    foreign = session.folder / "other.xml"
    foreign.write_text((session.folder / "base/junit.xml").read_text().replace('">', '" time="0.1">', 1))
    session.run("run", "base/result.json", "--out=base", "--junit", foreign, "--no-such-option")
    session.check("an unread input and another tool's report stay", result.exists() and foreign.exists())
    for words in ([*RUN, "--seed"], ["-j", "1", "run", "kill.json"]):
        session.run(*RUN, "--out", "base")
        status = session.run(*words, "--out", "base").returncode
        session.check(f"{' '.join(words)} --out leaves no older verdict", status == 2 and not result.exists())


def no_room(session: Session) -> None:
    prepare(session)
    limit = (session.folder / "base/report.html").stat().st_size
    for drills in ([], ["second.json"]):
        done = session.run(
            *RUN, *drills, "--seed", "1..40", "--out", "out",
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (limit, limit)),
        )
        session.check(
            f"the verdict of {1 + len(drills)} drills is printed although result.json does not fit",
            done.returncode == 2 and "\nPASS" in done.stdout and "result.json: cannot be" in done.stderr,
            done.stdout + done.stderr,
        )


def hang_up(session: Session, prefix: list[str], seeds: int) -> tuple[int, list[str]]:
    """Sends SIGHUP to a run and its worker, as a terminal does. Returns the status and the verdicts."""
    with subprocess.Popen(
        [*prefix, DRYDOCK, *RUN, f"--seed=1..{seeds}", "--out=out"],
        cwd=session.folder, stdout=subprocess.DEVNULL, start_new_session=True,
    ) as process:

        def some_runs_finished() -> bool:
            workers = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
            counters = "".join(Path(f"/proc/{worker}/io").read_text() for worker in workers)
            return any(int(writes) >= 10 for writes in re.findall(r"syscw: (\d+)", counters))

        wait_until(some_runs_finished)
        os.killpg(process.pid, signal.SIGHUP)
        status = process.wait(HANG_LIMIT_S)
    runs = json.loads((session.folder / "out/result.json").read_text())["cells"][0]["runs"]
    return status, [run["verdict"] for run in runs]


def hangup(session: Session) -> None:
    prepare(session)
    status, verdicts = hang_up(session, ["env", "--default-signal=HUP"], 100_000)
    session.check("SIGHUP keeps the finished runs", status == 130 and set(verdicts) == {"pass"}, str(status))
    session.check("nohup still protects a run", hang_up(session, ["nohup"], 100) == (0, ["pass"] * 100))


def secrets(session: Session) -> None:
    prepare(session)
    for setting in ("objectStoreSecretKey=DUMMY", '/conf={"broker-a": {"objectStoreSecretKey": "DUMMY",}}'):
        for command in ("run", "explore"):
            for engine in (["slurm"], ["kubernetes", "--image=i", "--volume=v"]):
                done = session.run(command, "kill.json", "--set", setting, "--dry-run", "--on", *engine)
                session.check(
                    f"{command} --on {engine[0]} hides the secret in {setting.split('=')[0]}",
                    "<redacted>" in done.stdout and "DUMMY" not in done.stdout,
                    done.stdout + done.stderr,
                )


def options(session: Session) -> None:
    prepare(session)
    session.expect("a leading zero is not octal", ["explain", "base", "--message", "010"], 0, "Message 10 ")
    session.expect("nor is it in an option with a range", [*RUN, "--timelines", "09"], 0)
    for command, status in ((RUN, 2), (["version"], 0)):
        session.expect(f"a bad variable: {command[0]}", command, status, env={"DRYDOCK_TIMELINES": "x"})
    session.expect("the help has whole placeholders", ["serve", "broker", "--help"], 0, "ADDR[:PORT]")
    two_cells = [*RUN, "--out=out", '--set=/matrix={"flushDiskType": ["SYNC_FLUSH", "ASYNC_FLUSH"]}']
    for variable, words, count in (("", [], 2), ("0", [], 0), ("0", ["--timelines=1"], 1)):
        done = session.run(*two_cells, *words, env={**os.environ, "DRYDOCK_TIMELINES": variable})
        found = (session.folder / "out/report.html").read_text().count('"timeline":{')
        session.check(f"DRYDOCK_TIMELINES={variable} {words} records {count}", found == count, done.stderr)


if __name__ == "__main__":
    sys.exit(main(user_files, inputs, refusals, removal_limits, no_room, hangup, secrets, options))
