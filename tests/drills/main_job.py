"""`drydock run --conf FILE` and the summary, from outside. Prints TAP; run one part with:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/main_job.py [PART ...]
"""

import json
import os
import pty
import re
import select
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

import jsonschema

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402

DRYDOCK = os.path.abspath(os.environ["DRYDOCK"])
CONF = ROOT / "tests" / "cases" / "conf"
DRILLS = ROOT / "tests" / "cases" / "drills"
EXAMPLE = ROOT / "docs" / "examples" / "broker.conf"
SCHEMA = json.loads((ROOT / "reports" / "result.schema.json").read_text())
FEW = ("--seed", "1..2")


class Run:
    """One invocation of `drydock run` in `folder`, with its result.json."""

    def __init__(self, folder, *arguments):
        out = Path(tempfile.mkdtemp(dir=folder))
        done = subprocess.run([DRYDOCK, "run", *map(str, arguments), "--out", str(out)], cwd=folder,
                              capture_output=True, text=True, check=False)
        self.out = out
        self.status, self.text, self.errors = done.returncode, done.stdout, done.stderr
        self.words = " ".join(self.text.split())
        self.shown = f"status {self.status}\n{self.text}{self.errors}"
        path = out / "result.json"
        self.result = json.loads(path.read_text()) if path.exists() else {"cells": []}
        self.cells = {cell["values"].get("fault"): cell for cell in self.result["cells"]}

    def losing(self):
        return {fault for fault, cell in self.cells.items() if cell["quantiles"]["lost"] != 0}

    def brokers(self):
        return len(self.cells["destroyed"]["runs"][0]["replicas"])

    def fix(self):
        return [(change["settings"], change["added_slaves"])
                for change in self.result["changes_tried"] if change["best"]]

    def fits(self):
        lines = self.text.splitlines()
        return (0 < len(lines) <= 60 and max(map(len, lines[:-1])) <= 100
                and re.match(r"(PASS|PASS WITH RISKS|FAIL|INCONCLUSIVE): \S", lines[-1]) is not None)


def write(folder, name, text):
    (folder / name).write_text(text)
    return name


def example(report, folder):
    run = Run(folder, "--conf", EXAMPLE)
    report.check("the example passes with a summary that fits", run.status == 0 and run.fits(), run.shown)
    report.check("a single SYNC_FLUSH broker loses messages only with its host, and then all of them",
                 run.losing() == {"destroyed"} and run.brokers() == 1
                 and run.cells["destroyed"]["quantiles"]["lost"]
                 == run.cells["destroyed"]["quantiles"]["acked"] > 0, run.shown)
    report.check("the best change is synchronous replication to two slaves",
                 run.fix() == [({"brokerRole": "SYNC_MASTER", "inSyncReplicas": "2"}, 2)], run.shown)
    problems = [error.message for error in jsonschema.Draft202012Validator(SCHEMA).iter_errors(run.result)]
    report.check("its result.json follows the schema", not problems, "\n".join(problems[:5]))
    report.check("summary.md names the same change", "SYNC\\_MASTER" in (run.out / "summary.md").read_text())

    fixed = write(folder, "fixed.conf",
                  EXAMPLE.read_text() + "brokerRole=SYNC_MASTER\ninSyncReplicas=2\ntotalReplicas=3\n")
    run = Run(folder, "--conf", fixed, "--seed", "21..25", "--expect", "acked_loss = 0", "--expect",
              "rto < 120s", "--operator-delay", "30s")
    report.check("with that change, other seeds lose nothing and writes resume",
                 run.status == 0 and run.brokers() == 3 and run.result["changes_tried"] == [], run.shown)


def shapes(report, folder):
    pool = write(folder, "pool.conf", "transientStorePoolEnable=true\n")
    sync_alone = write(folder, "sync-alone.conf", "brokerRole=SYNC_MASTER\nflushDiskType=SYNC_FLUSH\n")
    # (files, number of brokers, faults that lose messages)
    cases = [
        ([CONF / "no-auto-topic.conf"], 1, {"power-loss", "destroyed"}),
        ([pool], 1, {"process-kill", "power-loss", "destroyed"}),
        ([sync_alone], 2, {"destroyed"}),
        ([CONF / "async-two.conf"], 2, {"power-loss", "destroyed"}),
        ([CONF / "recommended.conf"], 2, set()),
        ([CONF / "three.conf"], 3, {"power-loss"}),
        ([CONF / "pair-slave.conf"], 2, {"power-loss", "destroyed"}),
        ([CONF / "pair-slave.conf", CONF / "pair-master.conf"], 2, {"power-loss"}),
    ]
    for files, brokers, losing in cases:
        run = Run(folder, *(part for file in files for part in ("--conf", file)), "--seed", "1..3")
        name = " + ".join(Path(file).name for file in files)
        report.check(f"{name}: {brokers} brokers; loss under {sorted(losing)}",
                     run.status == (4 if name == "pair-slave.conf" else 0)  # Its master is a guess.
                     and run.fits() and run.brokers() == brokers and run.losing() == losing, run.shown)
        report.check(f"{name}: every send before the fault is acknowledged",
                     bool(run.cells) and all(each["baseline"]["acked"] >= 99 for cell in run.cells.values()
                                             for each in cell["runs"]), run.shown)
    run = Run(folder, "--conf", CONF / "recommended.conf", *FEW)
    report.check("one slave is too few to resume with inSyncReplicas=2, and the fix is another one",
                 "until fixed" in run.text and "too few brokers" in run.words and run.fix() == [({}, 1)],
                 run.shown)


def other_names(report, folder):
    run = Run(folder, "--conf", CONF / "other-name-master.conf", "--conf", CONF / "other-name-slave.conf",
              *FEW)
    report.check("a slave with another brokerName is named as the cause, and the fix renames it",
                 "another brokerName" in run.words and run.fix()[0][0]["brokerName"] == "east-main",
                 run.shown)


def other_cluster(report, folder):
    slave = ("--conf", CONF / "other-name-slave.conf")
    run = Run(folder, *slave, *FEW)
    report.check("the default master joins the slave's cluster, so only the last messages are lost",
                 0 < run.cells["destroyed"]["quantiles"]["lost"] <= 20 and "never finds" not in run.words,
                 run.shown)
    stranger = write(folder, "slave.conf", "brokerName=broker-a\nbrokerId=1\nbrokerRole=SLAVE\n")
    run = Run(folder, "--conf", EXAMPLE, "--conf", stranger, *FEW)
    report.check("a slave that leaves out its master's cluster name gets no messages",
                 run.cells["destroyed"]["quantiles"]["lost"] >= 200 and "never finds its master" in run.words
                 and run.fix()[0][0]["brokerClusterName"] == "TradeCluster", run.shown)


def as_scenario(report, folder):
    printed = subprocess.run([DRYDOCK, "check", "--conf", CONF / "recommended.conf"], capture_output=True,
                             text=True, check=False)
    runs = (Run(folder, write(folder, "drill.json", printed.stdout), "--seed", "1"),
            Run(folder, "--conf", CONF / "recommended.conf", "--seed", "1"))
    prints = [[cell["runs"][0]["fingerprint"] for cell in run.cells.values()] for run in runs]
    report.check("check prints the main job as a scenario that gives the same runs",
                 len(prints[0]) == 3 and prints[0] == prints[1], printed.stderr + runs[0].shown)


def refusals(report, folder):
    many = write(folder, "many.conf", "brokerRole=SYNC_MASTER\ninSyncReplicas=9\n")
    master = ("--conf", CONF / "pair-master.conf")
    no_id = write(folder, "no-id.conf", "brokerRole=SLAVE\n")
    comment = write(folder, "comment.conf", "brokerId=1\nbrokerRole=SLAVE # copy\n")
    for arguments, wanted in [
        ([*master, "--conf", no_id], "unless its brokerId is above 0"),
        ([*master, "--conf", comment], "comment.conf: line 2: brokerRole"),
        ([*master, "--conf", f"slave={comment}"], "uses ASYNC_MASTER"),
        ([*master, "--conf", f"slave={EXAMPLE}"], "set brokerRole=SLAVE"),
        ([*master, *("--conf", CONF / "pair-slave.conf") * 2], "both have brokerId=1"),
        (["--conf", CONF / "pair-master.conf", "--set", "duplicationEnable=true"], "Duplication mode"),
        (["--conf", EXAMPLE, "--conf", EXAMPLE], "both describe the master"),
        (["--conf", many], "at most 7"),
        (["--conf", f"other={EXAMPLE}"], "master= or slave="),
        (["--conf", EXAMPLE, "--expect", "loss is bad"], "--expect"),
        (["--conf", EXAMPLE, "--set", "/matrix/fault=[\"destroyed\"]"], "--set"),
    ]:
        run = Run(folder, *arguments)
        report.check(f"refused, naming {wanted}",
                     run.status == 2 and run.text == "" and wanted in run.errors and not run.cells, run.shown)


def ignored_values(report, folder):
    run = Run(folder, "--conf", CONF / "inline-comment.conf", *FEW)
    warning = run.text.split("\n\n")[1]
    report.check("ignored values come first, with the values that RocketMQ uses",
                 run.fits() and warning.startswith("WARNING") and "ASYNC_FLUSH" in warning
                 and "ASYNC_MASTER" in warning, run.shown)
    report.check("those values are simulated", run.losing() == {"power-loss", "destroyed"}, run.shown)
    run = Run(folder, "--conf", CONF / "lowercase.conf", "--seed", "1", "--quiet")
    report.check("--quiet still warns, on standard error", "ASYNC_FLUSH" in run.errors, run.shown)
    twice = write(folder, "twice.conf", "flushDiskType=SYNC_FLUSH\nflushDiskType=ASYNC_FLUSH\n")
    small = write(folder, "small.conf", "brokerId=1\nbrokerRole=SLAVE\nmappedFileSizeCommitLog=1048576\n")
    for files, wanted in [([CONF / "lowercase.conf"], "uses ASYNC_FLUSH"), ([twice], "from line 2"),
                          ([CONF / "pair-master.conf", small], "mappedFileSizeCommitLog differs"),
                          ([EXAMPLE, CONF / "pair-slave.conf"], "has no brokerName")]:
        run = Run(folder, *(part for file in files for part in ("--conf", file)), "--strict")
        report.check(f"--strict refuses: {wanted}", run.status == 2 and wanted in run.errors
                     and all(cell["verdict"] == "inconclusive" for cell in run.cells.values()), run.shown)
    subprocess.run([DRYDOCK, "init"], cwd=folder, capture_output=True, check=True)
    run = Run(folder, "drill.json", "--conf", CONF / "lowercase.conf", "--seed", "1")
    report.check("a drill that overrides a default says so",
                 "overrides the default flushDiskType=ASYNC_FLUSH" in run.words, run.shown)


def thresholds(report, folder):
    conf = write(folder, "a b;$(x).conf", "flushDiskType=ASYNC_FLUSH\n")
    run = Run(folder, "--conf", conf, *FEW, "--expect", "acked_loss = 0")
    report.check("--expect turns a permitted loss into a failure",
                 run.status == 1 and run.fits() and run.text.splitlines()[-1].startswith("FAIL"), run.shown)
    command = re.search(r"^Replay +(.*?)\n\n", run.text, re.MULTILINE | re.DOTALL)
    environment = {**os.environ, "PATH": f"{Path(DRYDOCK).parent}:{os.environ['PATH']}"}
    pasted = subprocess.run(["bash", "-c", command[1] if command else "false"], cwd=folder, env=environment,
                            capture_output=True, text=True, check=False)
    report.check("the printed command can be pasted into a shell", "FAIL" in pasted.stdout,
                 run.shown + pasted.stdout + pasted.stderr)
    replayed = subprocess.run([DRYDOCK, "replay", run.out / "repro.json"], capture_output=True, text=True,
                              check=False)
    report.check("its repro.json fails in the same way", replayed.returncode == 1
                 and "bit for bit" in replayed.stdout, replayed.stdout + replayed.stderr)
    stall = (DRILLS / "first-attempt.json", "--seed", "1", "--expect")
    report.check("--expect applies to a drill too, and rto sees an outage that begins late",
                 [Run(folder, *stall, text).status for text in ("rto.fault < 10s", "rto < 10s")] == [0, 1])
    run = Run(folder, "--conf", EXAMPLE, *FEW, "--set", "/behaviour={\"bugs\": [\"ack-before-flush\"]}",
              "--set", "load/producers/producer/rate=2000/s", "--set",
              "topology/hosts/master-host/disk/profile=sata-ssd")
    report.check("a seeded bug breaks the guarantee of SYNC_FLUSH",
                 run.status == 1 and run.cells["power-loss"]["verdict"] == "safety", run.shown)
    run = Run(folder, "--conf", EXAMPLE, *FEW, "--set", "maxMessageSize=512")
    report.check("a cluster that accepts no message does not pass",
                 run.status == 1 and "MESSAGE_ILLEGAL" in run.text, run.shown)


def on_terminal(folder, environment):
    """Everything that a short run writes to a terminal."""
    ours, theirs = pty.openpty()
    with subprocess.Popen([DRYDOCK, "run", "--conf", EXAMPLE, "--seed", "1"], cwd=folder, stdout=theirs,
                          stderr=theirs, env={"TERM": "xterm", **environment}):
        os.close(theirs)
        data = b""
        try:
            while piece := os.read(ours, 4096):
                data += piece
        except OSError:  # Linux reports the end of a terminal's output as EIO.
            pass
    os.close(ours)
    return data.decode()


def forms(report, folder):
    arguments = ("--conf", EXAMPLE, "--seed", "1")
    plain = Run(folder, *arguments)
    report.check("--quiet prints the verdict line only",
                 Run(folder, *arguments, "--quiet").text == plain.text.splitlines(keepends=True)[-1])
    verbose = Run(folder, *arguments, "--verbose")
    report.check("--verbose prints the losses and the steps, then the tables, and the same verdict",
                 verbose.text.startswith(plain.text.split("\nNote")[0])
                 and verbose.text.endswith(plain.text.splitlines(keepends=True)[-1])
                 and "rto.fault by stage" in verbose.text, verbose.shown)
    report.check("--json prints result.json",
                 json.loads(Run(folder, *arguments, "--json").text) == plain.result)
    report.check("a pipe gets no colour", "\x1b" not in plain.text)
    shown = on_terminal(folder, {})
    report.check("a terminal gets colour and an ETA",
                 "\x1b[1;33mPASS WITH RISKS" in shown and "ETA" in shown, repr(shown))
    shown = on_terminal(folder, {"NO_COLOR": "1"})
    report.check("NO_COLOR turns colour off", "PASS" in shown and "\x1b[1" not in shown, repr(shown))
    matrix = Run(folder, "ack-matrix", "--seed", "1", "--conf", CONF / "inline-comment.conf")
    report.check("18 cells and two warnings fit, too",
                 matrix.status in (0, 4) and matrix.fits(), matrix.shown)


def stopped(folder, out, number):
    """Signals a long run once its progress line shows a finished run; returns the exit status."""
    ours, theirs = pty.openpty()
    with subprocess.Popen([DRYDOCK, "run", "--conf", EXAMPLE, "--seed", "1..100000", "--out", out, "-j", "1"],
                          cwd=folder, stdout=subprocess.DEVNULL, stderr=theirs) as process:
        os.close(theirs)
        select.select([ours], [], [])
        process.send_signal(number)
    os.close(ours)
    return process.returncode


def interruptions(report, folder):
    def green(out):
        cases = ElementTree.parse(out / "junit.xml")
        return all(cases.find(f".//{tag}") is None for tag in ("failure", "error"))

    for number, status in ((signal.SIGINT, 130), (signal.SIGKILL, -signal.SIGKILL)):
        out = Run(folder, "--conf", EXAMPLE, "--seed", "1").out
        was_green = green(out)
        report.check(f"after {number.name}, the older green junit.xml is gone",
                     was_green and stopped(folder, out, number) == status and not green(out))
        if number == signal.SIGINT:
            cells = json.loads((out / "result.json").read_text())["cells"]
            report.check("the finished runs are saved", len(cells[0]["runs"]) >= 1
                         and all(cell["verdict"] == "inconclusive" for cell in cells))


def main():
    report = tap.Report()
    for part in (example, shapes, other_names, other_cluster, as_scenario, refusals, ignored_values,
                 thresholds, forms, interruptions):
        if len(sys.argv) == 1 or part.__name__ in sys.argv[1:]:
            with tempfile.TemporaryDirectory() as folder:
                part(report, Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
