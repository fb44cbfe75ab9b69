"""The simulator still shows what real RocketMQ did in the recorded runs. This needs no JVM.

tools/record_outcomes.py writes the records. The rule is that of docs/reference/confirm.md. An outcome under
"differs" is a known disagreement, but a real loss must always occur in some simulated run.
"""

import json
import sys

from command_test import ROOT, main
from whole_job import Answer

FILE = ROOT / "scenarios/jobs/real-outcomes.jsonl"
RECORDS = [json.loads(line) for line in FILE.read_text().splitlines()]


def options_of(record):
    return [ROOT / word if word.startswith("docs/examples/") else word for word in record["options"]]


def differences(record, simulated):
    def agrees(name):
        real = record["outcomes"].get(name, 0)
        counts = [run[name] for run in simulated if name in run and (run[name] > 0) == (real > 0)]
        known = name in record["differs"]
        if name == "acked_loss" and real > 0:
            return counts and (known or min(counts) // 2 - 5 <= real <= 2 * max(counts) + 5)
        return counts or known

    return sorted(name for name in set(record["outcomes"]).union(*simulated) if not agrees(name))


def confirm_words(session, record):
    drill = record.get("drill") or "--faults=" + record["entry"]["name"]
    if not isinstance(drill, str):
        (session.folder / "drill.json").write_text(json.dumps(drill))
        drill = "drill.json"
    cell = [f"--cell={axis}={value}" for axis, value in record["cell"].items()]
    spread = "30s" if "entry" in record else "0s"
    return ["confirm", drill, *cell, *options_of(record), "--spread", spread, "--jobs", 1, "--out", "out"]


def unexplained(session, record, batches=("1", "2..3", "4..10", "11..30", "31..100", "101..200")):
    """Simulates more seeds until every outcome has occurred. Returns the names of the others."""
    simulated = []
    for seeds in batches:
        done = session.run(*confirm_words(session, record), "--only", "simulator", "--sim-seed", seeds)
        assert done.returncode == 4, done.stderr
        result = json.loads((session.folder / "out/confirm.json").read_text())
        assert result["rocketmq"] == record["rocketmq"], result["rocketmq"]
        assert result["cells"][0].get("entry") == record.get("entry"), result["cells"][0]["id"]
        simulated += [run["outcomes"] for run in result["cells"][0]["simulated"] if run["answered"]]
        if not differences(record, simulated):
            break
    return differences(record, simulated)


def recorded_runs(session):
    for line, record in enumerate(RECORDS, 1):
        missing = unexplained(session, record)
        session.check(f"line {line}: {record['cell']} on {record['rocketmq']}", not missing,
                      f"differs in {missing}")


def marks(session):
    """A loss is marked as seen only with a record of the same entry, release, mode and gap."""
    for entry, options, seen in (
            ("new-log-file", [], True),
            ("new-log-file", ["--rocketmq=5.3.1"], False),
            ("new-log-file", ["--ha=fenced"], False),
            ("failed-journal", [], True),
            ("failed-journal", ["--set=flushDiskType=ASYNC_FLUSH"], False)):
        answer = Answer(session, "marks", "--conf", ROOT / "docs/examples/broker.conf", "--faults", entry,
                        "--seed=1..2", *options)
        session.check(f"{entry} with {options} is {'' if seen else 'not '}marked as seen on RocketMQ",
                      answer.losses[entry]["seen_on_rocketmq"] == seen, answer.shown)


def hung_disk(session):
    """In five real runs, the controller replaced the master 9.8 to 11.8 s after its last SEND_OK."""
    session.run("confirm", "controller/hung-disk", "--cell", "jvm=default", "--only", "simulator",
                "--set", "topology/brokers/broker-a/jvm/pre_touch=false", "--sim-seed", 2, "--out", "out")
    run, = json.loads((session.folder / "out/confirm.json").read_text())["cells"][0]["simulated"]
    session.check("a new JVM without pre-touch stops at once, so its heartbeat expires",
                  9e9 <= run["stages_ns"]["failure_detection"] <= 16e9, str(run))


def zeroed_files(session):
    """RocketMQ did not start if the power failed 7 or 9 s into a hang, but did after 4, 12 or 16 s."""
    for seconds, starts in ((4, True), (7, False), (9, False), (12, True), (16, True)):
        plan = [{"do": "disk.hang", "on": "master", "part": "data-writes", "when": "0 s",
                 "for": f"{seconds + 1} s"},
                {"do": "host.power-loss", "on": "master", "when": f"{seconds} s", "for": "2 s"}]
        session.run("run", "faults/zeroed-state-files", "--set", "faults/plan=" + json.dumps(plan),
                    "--set", "phases/warm=17s", "--seed", "1..5", "--out", "out")
        runs = json.loads((session.folder / "out/result.json").read_text())["cells"][0]["runs"]
        started = sum("acked_loss" in run["metrics"] for run in runs)
        session.check(f"after {seconds} s, most simulated brokers {'start' if starts else 'stay down'}",
                      (started >= 3) == starts, f"{started} of 5 started")


def wrong_records(session):
    for window, lost, known in (("sync-flush", 1, []), ("sync-flush", 1, ["acked_loss"]), ("open", 500, [])):
        record = {"rocketmq": "5.3.3", "drill": "windows/async-flush", "cell": {"window": window},
                  "options": [], "outcomes": {"acked_loss": lost}, "differs": known}
        session.check(f"an invented loss of {lost} in the cell {window} is noticed",
                      "acked_loss" in unexplained(session, record, ["1..3"]))


if __name__ == "__main__":
    sys.exit(main(recorded_runs, marks, hung_disk, zeroed_files, wrong_records))
