"""explore, shrink, replay, why, sensitivity, runs and merge from outside. Prints TAP; by hand:

    DRYDOCK=build/tools/cli/drydock DRYDOCK_EDITED=build/tests/drills/drydock-edited \\
        python3 tests/drills/explore.py [PART ...]
"""

import contextlib
import json
import os
import re
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402
from sizes import size  # noqa: E402
from window_claims import WINDOW_DATA  # noqa: E402

DRYDOCK = os.path.abspath(os.environ["DRYDOCK"])
FOUND = ROOT / "scenarios" / "found"
WINDOWS = ROOT / "scenarios" / "windows"
SWITCHES = WINDOW_DATA["switches"]


class Commands:
    """Runs drydock in a folder of its own, and reports on it."""

    def __init__(self, report, folder):
        self.check = report.check
        self.folder = Path(folder)

    def run(self, *arguments, program=DRYDOCK):
        return subprocess.run([program, *map(str, arguments)], cwd=self.folder, capture_output=True, text=True)

    def expect(self, what, arguments, status, pattern="", program=DRYDOCK):
        done = self.run(*arguments, program=program)
        self.check(what, done.returncode == status and bool(re.search(pattern, done.stdout, re.S)),
                   f"status {done.returncode}\n{done.stdout[-4000:]}{done.stderr}")
        return done.stdout

    def sql(self, store, query):
        with contextlib.closing(sqlite3.connect(self.folder / store)) as database:
            return database.execute(query).fetchall()

    def repro(self, folder):
        return json.loads((self.folder / folder / "repro.json").read_text())

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content))
        return name


def silence(drydock):
    runs = size(100, 2000)
    text = drydock.expect(f"{runs} hardened runs find nothing",
                          ["explore", "--mode", "single", "--mode", "classic", "--runs", runs], 0,
                          rf"{runs // 10} were run twice.*failed +0 of {runs}")
    excused = re.search(r"^excused .*\(([\d.]+) %\)", text, re.M)
    drydock.check("they check durability and progress in every run, and excuse under 5 % of the messages",
                  not re.search(r"not checked +(durability|delivery|progress|replication)", text)
                  and excused and float(excused[1]) < 5, text)
    drydock.check("they reach every property", "NEVER" not in text, text)
    drydock.check("kills and power losses meet a broker in every phase in which it runs",
                  all(re.search(rf"^{kind} +\S+( +[\d,]+){{4}}$", text, re.M)
                      for kind in ("process.kill", "host.power-loss")), text)
    few = size(15, 100)
    drydock.expect("unlimited runs say so, and what they leave unchecked", ["explore", "--unlimited", "--runs", few],
                   0, rf"single, classic, fenced;.*unlimited faults, safety only.*not checked +progress in {few} runs")


def sensitivity(drydock):
    caught_as = {"ack-before-copy": "safety/acked-loss", "recovery-appends-behind-hole": "safety/corruption",
                 "index-chain-loops": "safety/index.endless", "copy-timeout-told-as-refusal": "safety/failed_stored",
                 "slave-trusts-lengths": "safety/replicas.unequal",
                 "load-refuses-unfinished-file": "liveness/stuck-without-master"}
    for bug, signature in list(caught_as.items())[:size(3, None)]:
        drydock.expect(f"{bug} is found within 200 runs, and shrunk to at most 4 faults",
                       ["sensitivity", "--bug", bug, "--runs", 200, "--out", "."], 0,
                       rf" [0-4] +[\d.]+ m?s  {signature}\n")
        drydock.expect("after a harmless edit of the engine its repro gives the same failure",
                       ["replay", f"{bug}/repro.json"], 1, "the same failure, on another way",
                       program=os.path.abspath(os.environ["DRYDOCK_EDITED"]))
    drydock.expect("what is not found is said", ["sensitivity", "--bug", "load-refuses-short-queue", "--runs", 1], 1,
                   "NOT FOUND.*0 of 1 found")


def kept(drydock):
    """What exploration has found once. These files outlive the builds that wrote them."""
    for path in sorted(FOUND.glob("*.json")):
        drydock.expect(f"{path.name} holds", ["run", path, "--quiet",
                                              *(["--perturb"] if "--perturb" in path.read_text() else [])], 0)
    for path in sorted(FOUND.glob("bugs/*.json")):
        text = path.read_text()
        signature = text[3:text.index(":")]
        run = ["run", path, *(["--perturb"] if "--perturb" in text else [])]
        cells = json.loads(drydock.run(*run, "--json").stdout)["cells"]
        found = [each["signature"] for each in cells[0]["runs"]]
        drydock.check(f"{path.stem} fails as {signature}", signature in found, str(found))
        if path.stem == "dispatch-before-flush":  # A signature names one checker only.
            drydock.check("what was delivered is gone", cells[0]["runs"][0]["deliveries"]["gone"] > 0)
        failing = cells[0]["runs"][found.index(signature) if signature in found else 0]["seed"]
        drydock.expect("and its drill passes without the bug",
                       [*run, "--quiet", *size(["--seed", failing], []), "--set", "behaviour/bugs=[]"], 0)


def windows(drydock):
    """Each window loses messages, and one change closes it. Exploration finds no other."""
    shown = {switch for path in sorted(WINDOWS.glob("*.json")) for switch in one_window(drydock, path)}
    drydock.check("the search hardens exactly the switches that close a window", shown == set(SWITCHES["store"]),
                  str(shown))
    drydock.expect("those of one broker are as wide as they are said to be",
                   ["run", ROOT / "scenarios/flush-windows.json", "--quiet"], 0)
    other_windows(drydock, dict.fromkeys(SWITCHES["store"], "hardened"))


def one_window(drydock, path):
    """Returns the switches that close the window."""
    drill = json.loads(path.read_text())
    cells = drill["matrix"]["window"]
    hardened = [changes for changes in cells.values() if "behaviour" in str(changes)]
    drydock.check(f"{path.stem} has RocketMQ's behaviour and CRC settings, and hardens one switch at a time",
                  drill["behaviour"] == {"preset": "rocketmq-5.3.3", "set": {}} and cells["open"] == {}
                  and "CRC" not in path.read_text()
                  and all(list(changes.values()) == ["hardened"] for changes in hardened), str(cells))
    done = drydock.run("run", path, "--seed", size("1", "1..20"), "--json")
    result = json.loads(done.stdout)
    metric = drill["expectations"][0]["every_run"].split()[0]
    lost = {cell["id"]: [run["metrics"][metric] for run in cell["runs"]] for cell in result["cells"]}
    fired = all(fault["began_ns"] >= 0 for cell in result["cells"] for run in cell["runs"] for fault in run["faults"])
    drydock.check("every run loses messages while it is open, and none does after the change",
                  done.returncode == 0 and fired and all(lost.pop("window=open")) and bool(lost)
                  and not any(map(any, lost.values())), f"{lost}\n{done.stderr}")
    return [key.removeprefix("behaviour/set/") for changes in hardened for key in changes]


def losses(drydock, mode, switches, runs):
    """Seeds that lose messages which no window excuses, whichever damage their signature names."""
    # The modes enable the CRC of properties, which RocketMQ does not do by default.
    default_crc = ["--set", "enabledAppendPropCRC=false", "--set", "forceVerifyPropCRC=false"]
    store = f"{mode}-{len(switches)}.db"
    drydock.run("explore", ROOT / f"scenarios/modes/{mode}.json", "--preset", "rocketmq-5.3.3", "--runs", runs,
                "--set", f"behaviour/set={json.dumps(switches)}", *default_crc, "--store", store,
                "--shrink-for", "0s")
    lost = dict(drydock.sql(store, "SELECT seed, lost FROM runs WHERE lost IS NOT NULL"))
    # An unused queue file or a zeroed state file can keep 5.3.3 from starting. Such a run is repeated without
    # those defects.
    for seed, text in drydock.sql(store, "SELECT seed, repro FROM runs WHERE lost IS NULL AND repro != ''"):
        run = repeated(drydock, text, "--set", "behaviour/set/queue.keeps-unit-of-zeros=hardened",
                       "--set", "behaviour/set/config.rewritten-in-place=hardened")
        if run["metrics"].get("acked_loss") is not None:
            lost[seed] = run["metrics"]["acked_loss"]
    drydock.check(f"nearly all of {runs} runs of {mode} tell what they have lost", len(lost) >= 0.98 * runs)
    return [seed for seed, count in lost.items() if count > 0]


def repeated(drydock, text, *options):
    """Runs a stored failure again, and returns its run of result.json."""
    repro = json.loads(text)
    done = drydock.run("run", drydock.write("again.json", repro["scenario"]), "--json", *options,
                       *(["--perturb"] if repro["perturb"] else []))
    return json.loads(done.stdout)["cells"][0]["runs"][0]


def other_windows(drydock, closed):
    for mode in ("single", "classic"):
        drydock.check(f"as it is, {mode} loses what it has promised", bool(losses(drydock, mode, {}, size(30, 60))))
        seeds = losses(drydock, mode, closed, int(os.environ.get("DRYDOCK_RUNS", size(30, 1000))))
        drydock.check(f"with those windows closed, {mode} does not", not seeds, f"seeds {seeds}")


def skips(drydock, store):
    """Returns the seeds in which a consumer skips messages. A signature names only the first finding."""
    query = "SELECT seed, repro FROM runs WHERE verdict = 'safety' AND signature != 'safety/index.missed'"
    return [seed for seed, text in drydock.sql(store, query)
            if repeated(drydock, text)["metrics"]["delivery_skipped"] > 0]


def failover_windows(drydock):
    """In Controller mode and DLedger mode, exploration finds no loss outside of the documented windows."""
    for mode in ("controller", "dledger"):
        drydock.check(f"with RocketMQ's behaviour, {mode} loses messages", bool(losses(drydock, mode, {}, 24)))
        closed = dict.fromkeys(SWITCHES["store"] + SWITCHES[mode], "hardened")
        seeds = losses(drydock, mode, closed, int(os.environ.get("DRYDOCK_RUNS", size(30, 1000))))
        drydock.check(f"with {len(closed)} switches hardened, it loses none", not seeds, f"seeds {seeds}")
        seeds = skips(drydock, f"{mode}-{len(closed)}.db")
        drydock.check("and no consumer skips a message", not seeds, f"seeds {seeds}")


def from_failure_to_drill(drydock):
    found = "drydock-found/safety-acked-loss"
    drydock.expect("a planted bug is found", ["explore", "--mode", "single", "--bug", "ack-before-flush",
                                              "--runs", 400, "--shrink-for", "0s"], 1, f"replay {found}/repro.json")
    drydock.expect("its repro replays", ["replay", f"{found}/repro.json"], 1, "the same failure, bit for bit")
    drydock.expect("a shrink without time says how to go on",
                   ["shrink", f"{found}/repro.json", "--for", "0s", "--out", "small"], 0, "the time limit was reached")
    small = "small/repro.json"
    drydock.expect("and goes on in place", ["shrink", small, "--out", "small"], 0, r"to [12] in \d+ runs\n")
    repro = drydock.repro("small")
    drydock.check("a consumer, whom a loss does not need, is gone", "consumers" not in repro["scenario"]["load"])
    drydock.run("run", "small/drill.json", "--out", "ran", *(["--perturb"] if repro["perturb"] else []))
    drydock.check("drill.json is the same run", drydock.repro("ran")["runs"] == repro["runs"])

    trace = drydock.expect("a trace has faults and events, and the verdict", ["replay", small, "--trace"], 1,
                           r"store\.appended.*FAULT.*store\.recovery-finished.*bit for bit")
    part = drydock.expect("a replay stops at an event", ["replay", small, "--trace", "--until", "serving.started:2"],
                          0, r"broker-a +master +serving")
    drydock.check("with the begin of the same trace", part.count(" serving.started ") == 2
                  and trace.startswith(part[:part.index("STOP")].rsplit("\n", 1)[0]), part)
    early = drydock.expect("and at a time", ["replay", small, "--trace", "--until", "500ms"], 0, "STOP")
    times = [float(time) for time in re.findall(r"^ +(\d+\.\d{9}) ", early, re.M)]
    drydock.check("before any later event", 0 < max(times) <= 0.5, early)
    drydock.expect("a moment that never comes is told", ["replay", small, "--until", "9h"], 4, "the run is over")
    recovered = float(re.findall(r"([\d.]+) +broker-a +store.recovery-finished", trace)[-1])
    drydock.expect("no future brings back what recovery has cut",
                   ["replay", small, "--at", f"{int(recovered * 1000) + 1}ms", "--branch", 5], 1,
                   "5 of 5 branches.*the same failure")

    repro["scenario"]["behaviour"] = {"preset": "hardened"}
    drydock.expect("without the bug there is nothing to shrink", ["shrink", drydock.write("mended.json", repro)], 4,
                   "the run does not fail")


def why(drydock):
    short = ["--seed", "1..2", "--set", "phases/warm=1s", "--set", "load/producers/producer/rate=20/s"]
    drill = ROOT / "scenarios/power-loss.json"
    drydock.expect("against a power loss RocketMQ's defaults need the synchronous flush", ["why", drill, *short], 0,
                   r"best change +flush.*\nnone +([1-9]\d*) .*\nflushDiskType=SYNC_FLUSH +0 +\1 ")
    drydock.expect("who has it needs nothing", ["why", drill, *short, "--conf", ROOT / "docs/examples/broker.conf"],
                   0, "best change +no change is needed")


def stores(drydock):
    explore = ["explore", "--mode", "single", "--bug", "dispatch-skips-tail", "--shrink-for", "0s"]
    for jobs in (1, 3):
        drydock.run(*explore, "--runs", 40, "--jobs", jobs, "--store", f"jobs-{jobs}.db")
    one, three = (drydock.sql(f"jobs-{jobs}.db", "SELECT seed, fingerprint FROM runs") for jobs in (1, 3))
    drydock.check("guided rounds are the same with any number of jobs", one == three and len(one) == 40)
    for shard in (1, 2):
        drydock.run(*explore, "--runs", 8, "--shard", f"{shard}/2", "--store", f"{shard}.db")
    drydock.expect("shards are merged", ["merge", "1.db", "2.db", "--into", "all.db"], 0, ": 16 runs added")
    drydock.expect("once", ["merge", "1.db", "all.db", "--into", "all.db"], 0, ": 0 runs added")
    drydock.check("together they are the first round",
                  drydock.sql("all.db", "SELECT seed, fingerprint FROM runs ORDER BY seed") == one[:16])
    failed = drydock.sql("all.db", "SELECT rowid FROM runs WHERE verdict = 'safety'")
    runs = ["runs", "all.db"]
    drydock.expect("runs are filtered", [*runs, "--where", "seed=1?"], 0, r"\A([^\n]+\n){8}\Z")
    drydock.expect("grouped", [*runs, "--group-by", "drill"], 0, rf"16 +{len(failed)} +1 +single")
    drydock.expect("shown by exploration", [*runs, "--trend"], 0, r"2/2 +8 .*1/2 +8 ")
    drydock.expect("their coverage adds up", [*runs, "--coverage"], 0, r"pull.goes-on-inside-queue +always +16\n")
    stored = json.loads(drydock.run(*runs, "--repro", failed[-1][0]).stdout)
    drydock.expect("a stored failure replays", ["replay", drydock.write("stored.json", stored)], 1, "bit for bit")
    drydock.expect("a plateau ends an exploration", ["explore", "--mode", "single", "--plateau", size(1, 2)], 0, "plateau")
    drydock.expect("no time, no answer", ["explore", "--for", "0s"], 4)


def refusals(drydock):
    drydock.run("explore", "--bug", "index-chain-loops", "--runs", 1, "--shrink-for", "0s", "--store", "good.db")
    found = "drydock-found/safety-index.endless"
    good = f"{found}/repro.json"
    drydock.run("merge", "good.db", "--into", "newer.db")
    drydock.sql("newer.db", "PRAGMA user_version = 2")
    drydock.sql("foreign.db", "CREATE TABLE theirs (x)")

    def with_fault(name, **fault):
        repro = drydock.repro(found)
        repro["scenario"]["faults"]["plan"] = [{"when": {"at": "0 s"}, "for": "1 s", **fault}]
        return drydock.write(name, repro)

    cases = [
        (["replay", with_fault("nobody.json", do="process.kill", on="nobody")], "there is no process 'nobody'"),
        (["shrink", with_fault("undone.json", do="host.destroy", on="broker-a")], "is permanent or instantaneous"),
        (["replay", drydock.write("old.json", {"format": "drydock-repro-1"})], "this drydock reads drydock-repro-4"),
        (["runs", "newer.db"], "newer.db: the database has format version 2"),
        (["merge", "good.db", "newer.db", "--into", "made.db"], "newer.db: the database has format version 2"),
        (["explore", "--store", "foreign.db"], "foreign.db: is not a Drydock database"),
        (["explore", "--store", "old.json"], "old.json: file is not a database"),
        (["runs", "none.db"], "none.db: unable to open"),
        (["runs", "good.db", "--where", "colour=red"], "there is no column 'colour'"),
        (["runs", "good.db", "--repro", 9], "has no run 9"),
        (["explore", "--mode", "paxos"], "known here: single, classic"),
        (["explore", "--preset", "safe"], "--preset: there is no 'safe'"),
        (["sensitivity", "--bug", "ack-before-flsh"], "did you mean 'ack-before-flush'"),
        (["explore", "--shard", "3/2"], "--shard: must be I/N"),
        (["explore", "--for", "soon"], "--for: must be"),
        (["explore", "--runs", 0], "--runs"),
        (["explore", "--out", "old.json/below"], "is not a writable directory"),
        (["explore", "--set", "flushDiskType=SYNC_FLUSH"], "name a scenario"),
        (["explore", ROOT / "scenarios/storage/hang.json"], "has no broker"),
        (["explore", ROOT / "scenarios/power-loss.json", "--set", "brokerRole=SYNC_MASTER", "--preset", "hardened"],
         "has fewer brokers than sends wait for"),
        (["replay", good, "--until", "store.flushed:0"], "--until: must be"),
        (["replay", good, "--at", "9h", "--branch", 2], "--at: must be before the end"),
        (["why", good, "--run", 2], "--run: must be 1 to 1"),
        (["replay", good, "--run", 2], "--run: must be 1 to 1"),
    ]

    def files():
        return {path: path.read_bytes() for path in drydock.folder.rglob("*") if path.is_file()}

    before = files()
    for arguments, wanted in cases:
        done = drydock.run(*arguments)
        drydock.check(f"{arguments[0]} refuses: {wanted}", done.returncode == 2 and done.stdout == ""
                      and done.stderr.count("\n") == 1 and wanted in done.stderr, done.stdout + done.stderr)
    drydock.check("no refusal has made or changed a file", files() == before)


def main(*functions):
    """Runs those that the command line names, or all, each in a folder of its own."""
    parts = {part.__name__: part for part in functions}
    report = tap.Report()
    for name in sys.argv[1:] or parts:
        with tempfile.TemporaryDirectory() as folder:
            parts[name](Commands(report, folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main(silence, sensitivity, kept, windows, failover_windows, from_failure_to_drill, why, stores,
                  refusals))
