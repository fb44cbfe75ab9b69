"""The quarterly drills, their recovery metrics, and runs of several drills. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/quarterly.py [PART ...]
"""

import json
import os
import shlex
import shutil
import signal
import sys
import xml.etree.ElementTree as ET
from typing import Any

import jsonschema
from command_test import CASES, HANG_LIMIT_S, ROOT, Session, main, wait_until

EXAMPLES = ROOT / "docs" / "examples"
SEEDS = ["--seed", "1..8" if os.environ.get("DRYDOCK_LONG") else "1"]
DRILLS = ["failover", "controller", "name-server", "replica-lag", "disk-full", "backlog", "stale-route"]
LAYERS = ["layer.commit_log", "layer.consume_queue", "layer.index", "layer.routes"]
FIGURES = ["switch_latency", "send.error_peak", "delivery.recovery", "acked_loss", "delivered_again", *LAYERS]
SECOND = 1_000_000_000
# These keep the runs short, and change no verdict.
QUICK = ["--operator-delay", "10s", "--set", "load/producers/producer/rate=20"]
# The stages of an outage up to the moment at which the new master serves.
UNTIL_SERVING = [
    "fault_duration",
    "operator_delay",
    "failure_detection",
    "election",
    "process_stop",
    "restart_delay",
    "process_start",
    "store_recovery",
]


def read(session: Session, path: str) -> Any:
    return json.loads((session.folder / path).read_text())


def runs_of(result: Any) -> list[Any]:
    return [run for cell in result["cells"] for run in cell["runs"]]


def first_run(session: Session, *arguments: Any) -> Any:
    return runs_of(json.loads(session.run("run", *arguments, "--seed", 1, "--json").stdout))[0]


def write_classic(session: Session, master: str, slaves: int) -> list[str]:
    folder = session.folder / f"classic-{slaves}"
    folder.mkdir()
    (folder / "master.conf").write_text(f"brokerName=a\n{master}\n")
    for number in range(1, slaves + 1):
        (folder / f"slave-{number}.conf").write_text(f"brokerName=a\nbrokerRole=SLAVE\nbrokerId={number}\n")
    return ["--conf", folder.name]


def modes(session: Session) -> None:
    """In `expected`, p is a pass, F a failure, and - a drill that does not apply."""
    words = {"p": "pass", "F": "fail", "-": "not applicable"}
    for mode, options, expected in (
        ("default", [], "ppppppp"),
        ("single", ["--conf", EXAMPLES / "broker.conf"], "--p-ppp"),
        ("classic", write_classic(session, "brokerRole=SYNC_MASTER\ninSyncReplicas=2", 2), "p-ppppp"),
        ("groups", ["--conf", EXAMPLES / "two-groups"], "p-pFppp"),
        ("dledger", ["--conf", EXAMPLES / "dledger", "--separate-hosts"], "p-Fpppp"),
    ):
        done = session.run("run", "quarterly", *options, *SEEDS, *QUICK, "--json")
        drills = json.loads(done.stdout)["drills"]
        session.check(
            f"{mode}: each drill has the outcome that its settings imply",
            [(drill["name"], drill["outcome"]) for drill in drills]
            == [(f"quarterly/{name}", words[word]) for name, word in zip(DRILLS, expected, strict=True)]
            and done.returncode == int("F" in expected),
            str([(drill["outcome"], drill["reason"]) for drill in drills]),
        )
        session.check(
            f"{mode}: exactly the drills that did not pass have a reason",
            all(bool(drill["reason"]) == (drill["outcome"] != "pass") for drill in drills),
        )
        figures = {
            name: drill["highest"] for name, drill in zip(DRILLS, drills, strict=True) if drill["result"]
        }
        session.check(
            f"{mode}: each drill records every figure",
            all(set(FIGURES) <= set(own) for own in figures.values()),
            str(figures),
        )
        session.check(
            f"{mode}: the layers are 0 exactly where the master keeps running",
            all(
                (own[layer] == 0) == (name in ("name-server", "disk-full", "backlog"))
                for name, own in figures.items()
                for layer in LAYERS
            ),
            str(figures),
        )
        session.check(
            f"{mode}: the error peak is 0 exactly where no send fails",
            all((own["send.error_peak"] == 0) == (own["send.failed"] == 0) for own in figures.values()),
        )
        session.check(
            f"{mode}: a consumer that was down for 60 s recovers soon after that",
            60 * SECOND < figures["backlog"]["delivery.recovery"] < 85 * SECOND,
            str(figures["backlog"]),
        )
        if mode == "dledger":
            own = figures["failover"]
            session.check(
                "a DLedger leader dispatches its last entries before it becomes the master",
                own["layer.commit_log"] < own["layer.consume_queue"] <= own["failover"],
                str(own),
            )
        if "failover" in figures.get("failover", {}):
            session.check(
                f"{mode}: the switch latency is the time that the election log shows",
                figures["failover"]["switch_latency"] == figures["failover"]["failover"],
            )


def protections(session: Session) -> None:
    """Each drill passes with its protection, as `modes` shows for the default cluster."""
    (session.folder / "broker.conf").write_text(
        "enableControllerMode=true\nallAckInSyncStateSet=true\ncontrollerAddr=10.0.0.1:9878\n"
    )
    all_day = ";".join(f"{hour:02}" for hour in range(24))
    small_files = ["--set", "mappedFileSizeCommitLog=4194304", "--set", f"deleteWhen={all_day}"]
    for drill, options, text in (
        ("failover", ["--set", "minInSyncReplicas=3"], "too few brokers are left"),
        ("controller", ["--conf", "broker.conf"], "Run three controllers"),
        ("name-server", ["--set", "namesrvAddr=10.0.0.1:9876"], "only one name server"),
        ("replica-lag", ["--set", "allAckInSyncStateSet=false"], "allAckInSyncStateSet=true: no loss"),
        ("disk-full", ["--set", "cleanResourceInterval=3600000"], "took sends although its disk was full"),
        ("disk-full", ["--set", 'behaviour/bugs=["disk-stays-full"]'], "writes never resumed"),
        ("backlog", [*small_files, "--set", "fileReservedTime=0"], "deleted unread"),
        ("stale-route", ["--set", "load/producers/producer/route_poll=1h"], "writes never resumed"),
    ):
        done = session.run("run", f"quarterly/{drill}", "--seed", 1, *QUICK, *options)
        session.check(f"{drill} fails with {options[-1]}", done.returncode == 1, done.stdout + done.stderr)
        session.check(f"its summary says: {text}", text in " ".join(done.stdout.split()), done.stdout)
    session.expect(
        "backlog passes with the same small files if they are kept",
        ["run", "quarterly/backlog", "--seed", 1, *QUICK, *small_files],
        0,
    )
    session.expect(
        "a classic cluster that keeps every acked message still reports the consumer's skips",
        [
            "run",
            "quarterly/replica-lag",
            "--seed",
            1,
            *QUICK,
            *write_classic(session, "brokerRole=SYNC_MASTER\ninSyncReplicas=2", 2),
        ],
        0,
        "The consumer skipped",
    )
    session.expect(
        "--expect can accept the loss of asynchronous replication",
        [
            "run",
            "quarterly/replica-lag",
            "--seed",
            1,
            *QUICK,
            "--set",
            "allAckInSyncStateSet=false",
            "--expect",
            "acked_loss <= 120",
        ],
        0,
    )


def lag_report(session: Session, status: int, *options: Any) -> str:
    """Runs replica-lag in a combined report, and returns that report as one line."""
    drills = ["quarterly/replica-lag", "quarterly/disk-full"]
    done = session.expect(
        f"replica-lag exits with {status} for {options[1]}",
        ["run", *drills, "--seed", 1, *QUICK, *options, "--out", "out"],
        status,
    )
    return " ".join(done.stdout.split())


def long_stall(session: Session) -> None:
    shutil.copytree(EXAMPLES / "controller", session.folder / "unclean")
    controller = session.folder / "unclean/controller.conf"
    controller.write_text(controller.read_text().replace("UncleanMaster=false", "UncleanMaster=true"))
    acting = "inSyncReplicas=2\ntotalReplicas=2\nenableAutoInSyncReplicas=true\nenableSlaveActingMaster=true"
    (session.folder / "auto").mkdir()
    for name, role in (("master", "SYNC_MASTER"), ("slave", "SLAVE\nbrokerId=1")):
        (session.folder / f"auto/{name}.conf").write_text(f"brokerName=a\nbrokerRole={role}\n{acting}\n")
    slow = ["--set", "haHousekeepingInterval=90000", "--set", "haMaxTimeSlaveNotCatchup=90000"]
    for options, remedy in (
        (["unclean"], "enableElectUncleanMaster=false on the controllers: no loss"),
        (["unclean", *slow], "enableElectUncleanMaster=false on the controllers: no loss"),
        (["auto"], "enableAutoInSyncReplicas=false and 2 slaves per master: no loss"),
    ):
        report = lag_report(session, 1, "--conf", *options)
        session.check(f"its report says: {remedy}", remedy in report, report)
        runs = runs_of(read(session, "out/replica-lag/result.json"))
        session.check(
            "only the long stall loses messages",
            [run["metrics"]["acked_loss"] > 0 for run in runs] == [True, False],
        )
    lag_report(session, 0, *write_classic(session, "brokerRole=SYNC_MASTER\ninSyncReplicas=2", 2))

    report = lag_report(session, 0, "--conf", EXAMPLES / "controller")
    session.check(
        "the report says that writes waited for the old master",
        "no slave was elected, and writes did not resume until the old master returned" in report,
        report,
    )
    report = lag_report(session, 0, "--conf", EXAMPLES / "dledger", "--separate-hosts")
    session.check("it does not say so after an election", "did not resume" not in report, report)


def explanations(session: Session) -> None:
    (session.folder / "one.conf").write_text(
        "brokerRole=SYNC_MASTER\ninSyncReplicas=2\nflushDiskType=SYNC_FLUSH\n"
    )
    conf = ["--conf", "one.conf"]
    report = lag_report(session, 0, *conf)
    session.check(
        "a pass without recovery is explained",
        "Writes did not resume, so only the loss was checked" in report,
        report,
    )
    findings = read(session, "out/replica-lag/result.json")["findings"]
    session.check(
        "the advice for skips names no setting that is already made",
        [each["fix"] for each in findings if each["symptom"] == "skipped"] == [None],
        str(findings),
    )
    retried = runs_of(read(session, "out/replica-lag/result.json"))[0]
    once = first_run(
        session, "quarterly/replica-lag", *conf, *QUICK, "--set", "load/producers/producer/retries=0"
    )
    session.check(
        "the duplicates are stored retries",
        "their retries made duplicates" in report
        and 0 == once["loss"]["duplicates"] < retried["loss"]["duplicates"],
        str((once["metrics"], retried["metrics"])),
    )
    session.expect(
        "an allowed loss says how to fail on it",
        ["run", "quarterly/failover", "quarterly/controller", "--conf", EXAMPLES / "two-groups"],
        0,
        "Allowed  Broker failover: It lost acknowledged messages",
    )

    own = "topology/controllers/conf/enableElectUncleanMaster=true"
    session.run("import", "--conf", EXAMPLES / "controller", "--out", "cluster.json")
    for cluster in (["--conf", EXAMPLES / "controller"], ["--cluster", "cluster.json"]):
        for given in ([], ["--set", own]):
            done = session.run("run", "quarterly/name-server", *cluster, *given, "--seed", 1, "--json")
            replay = shlex.split(json.loads(done.stdout)["replay"])
            session.check(
                f"the replay command has only the given options: {cluster[0]} {given}",
                replay[3:] == [*map(str, cluster), *given],
                str(replay),
            )

    names = ["\u652f\u4ed8.json", "\u8ba2\u5355.json"]
    for name in names:
        (session.folder / name).write_text('{"load": {"producers": {"p": {"rate": 5}}}}')
    session.run("run", *names, "--seed", 1, "--out", "named")
    suites = [suite.get("name") for suite in ET.parse(session.folder / "named/junit.xml").getroot()]
    session.check(
        "files with non-ASCII names have their own JUnit suites",
        suites == [f"{name}." for name in names],
        str(suites),
    )


def recovery_metrics(session: Session) -> None:
    classic = write_classic(session, "", 1)
    for name, options in (("a promotion", classic), ("an election", [])):
        run = first_run(session, "quarterly/failover", *options, *QUICK)
        values, stages = run["metrics"], run["rto"]["detailed_stages_ns"]
        serving = sum(stages[stage] for stage in UNTIL_SERVING)
        routed = values["rto.fault"] - stages["client_retry"]
        session.check(
            f"{name}: the switch ends with the stage in which the master begins to serve",
            values["switch_latency"] == serving,
            str((values, stages)),
        )
        session.check(
            f"{name}: the CommitLog is recovered in the last second before that",
            serving - SECOND < values["layer.commit_log"] <= serving,
            str(values),
        )
        session.check(
            f"{name}: the routes recover between the client's route change and its first SEND_OK",
            routed <= values["layer.routes"] < values["rto.fault"],
            str((values, stages)),
        )
        session.check(
            f"{name}: every send of some second fails, and no message arrives before writes resume",
            values["send.error_peak"] == 100 and values["delivery.recovery"] > values["layer.routes"],
        )

    run = first_run(
        session,
        "quarterly/disk-full",
        "--conf",
        EXAMPLES / "two-groups",
        *QUICK,
        "--set",
        "load/producers/producer/retries=0",
    )
    session.check(
        "without retries, half of the sends fail while one of two groups refuses them",
        50 <= run["metrics"]["send.error_peak"] <= 60,
        str(run["metrics"]),
    )

    for drill, layer, damage in (
        ("b007-forgotten-index", "layer.index", lambda loss: loss["index_missed"] + loss["index_endless"]),
        (
            "b001-undispatched-tail",
            "layer.consume_queue",
            lambda loss: sum(bool(lost["queue"]) for lost in loss["lost"]),
        ),
    ):
        runs = runs_of(json.loads(session.run("run", f"incidents/{drill}", "--seed", 1, "--json").stdout))
        pairs = {(run["metrics"][layer] is None, damage(run["loss"]) > 0) for run in runs}
        session.check(
            f"{layer} is never exactly where the read-back finds that layer damaged",
            pairs == {(True, True), (False, False)},
            str(pairs),
        )
    session.expect(
        "the figures work in --expect",
        ["run", "quarterly/failover", "--seed", 1, *QUICK, "--expect", "layer.routes < 1s"],
        1,
        "expected layer.routes < 1",
    )
    session.expect(
        "a cluster without an index passes",
        [
            "run",
            "quarterly/stale-route",
            "--seed",
            1,
            *QUICK,
            "--conf",
            EXAMPLES / "broker.conf",
            "--set",
            "messageIndexEnable=false",
        ],
        0,
    )


def write_drills(session: Session) -> None:
    """Writes drills/pass.json, drills/fail.json and drills/open.json, named for their verdicts."""
    (session.folder / "drills").mkdir()
    kill = {"do": "process.kill", "for": "1 s"}
    for name, fault, bound in (
        ("pass", kill, "60 s"),
        ("fail", kill, "1 ms"),
        ("open", {**kill, "when": {"event": "store.flush-failed"}}, "60 s"),
    ):
        drill = {
            "load": {"producers": {"p": {"rate": 5}}},
            "faults": {"kill": [fault]},
            "expectations": [f"rto < {bound}"],
        }
        (session.folder / "drills" / f"{name}.json").write_text(json.dumps(drill))


def several_drills(session: Session) -> None:
    write_drills(session)
    session.expect("1 wins over 4", ["run", "drills/open.json", "drills/fail.json"], 1, "FAIL: 1 of 2")
    session.expect(
        "4 wins over 0", ["run", "drills/open.json", "drills/pass.json"], 4, "INCONCLUSIVE: 1 of 2"
    )
    done = session.expect("a directory stands for its drills", ["run", "drills", "--out", "out"], 1)
    session.check("the verdict is the last line", done.stdout.splitlines()[-1].startswith("FAIL:"))
    whole = read(session, "out/result.json")
    session.check(
        "result.json lists them in order",
        [(drill["outcome"], drill["result"]) for drill in whole["drills"]]
        == [("fail", "fail/result.json"), ("inconclusive", "open/result.json"), ("pass", "pass/result.json")],
    )
    session.run("run", "drills/fail.json", "--out", "alone")
    session.check(
        "a drill's files are those that it writes alone",
        all(
            (session.folder / "out/fail" / path.name).read_bytes() == path.read_bytes()
            for path in (session.folder / "alone").iterdir()
        ),
    )
    schema = json.loads((ROOT / "reports/result.schema.json").read_text())
    problems = list(
        jsonschema.Draft202012Validator(schema).iter_errors(read(session, "out/fail/result.json"))
    )
    session.check("they match the schema", not problems, str(problems))
    junit = ET.parse(session.folder / "out/junit.xml")
    session.check(
        "junit.xml has the failure, and an error for the inconclusive drill",
        [len(junit.findall(f".//{kind}")) for kind in ("failure", "error")] == [1, 1],
    )
    session.check(
        "summary.md links to each drill",
        (session.folder / "out/summary.md").read_text().count("/summary.md)") == 3,
    )
    session.expect("compare reads a drill's result", ["compare", "alone", "out/fail"], 0)

    (session.folder / "other").mkdir()
    (session.folder / "other/pass.json").write_text((session.folder / "drills/pass.json").read_text())
    session.expect(
        "two drills may have one file name", ["run", "other", "drills/pass.json", "--out", "out"], 0
    )
    session.check(
        "each gets a folder",
        [drill["result"] for drill in read(session, "out/result.json")["drills"]]
        == ["other-pass/result.json", "drills-pass/result.json"],
    )
    session.expect(
        "a folder of shipped drills works without a checkout",
        ["run", "linux", "--set", "no/such=1"],
        2,
        "linux/kill-pause-partition",
    )


def bad_input(session: Session) -> None:
    write_drills(session)
    (session.folder / "typo.json").write_text('{"fault": {}}')
    (session.folder / "empty").mkdir()
    for arguments, text in (
        (["drills", "typo.json"], "typo.json"),
        (["drills", "missing.json"], "missing.json"),
        (["drills", "drills/pass.json"], "given twice"),
        (["drills", ""], "is empty"),
        (["empty"], "without a drill"),
        (["drills", "--seed", "x"], "--seed"),
        (["quarterly/fail-over"], "quarterly/failover"),
        (["quarterly", "--conf", "missing.conf"], "missing.conf"),
        (["quarterly", "--expect", "no_such_metric = 0"], "no_such_metric"),
        (["quarterly/controller", "--conf", EXAMPLES / "broker.conf"], "does not apply"),
    ):
        done = session.run("run", *arguments, "--out", "out")
        session.check(
            f"refused in one line, before anything runs: {text}",
            done.returncode == 2
            and text in done.stderr
            and done.stderr.count("\n") == 1
            and not done.stdout
            and not (session.folder / "out").exists(),
            done.stderr,
        )
    session.expect(
        "drills that all do not apply are not a pass",
        ["run", "quarterly/controller", "quarterly/failover", "--conf", EXAMPLES / "broker.conf"],
        4,
    )


def quarterly_files(session: Session) -> None:
    session.run("import", "--conf", EXAMPLES / "two-groups", "--out", "cluster.json")
    drills = [
        "run",
        "quarterly/controller",
        "quarterly/replica-lag",
        "--seed",
        1,
        *QUICK,
        "--out",
        "quarterly",
    ]
    (session.folder / "quarterly/controller").mkdir(parents=True)
    shutil.copy(CASES / "formats/result.json", session.folder / "quarterly/controller")
    session.expect(
        "--cluster gives the drills their cluster", [*drills, "--cluster", "cluster.json"], 1, "2 groups"
    )
    session.check(
        "a drill that does not apply is skipped in junit.xml, and its old files are removed",
        len(ET.parse(session.folder / "quarterly/junit.xml").findall(".//skipped")) == 1
        and not (session.folder / "quarterly/controller").exists(),
    )
    result = read(session, "quarterly/replica-lag/result.json")
    run = runs_of(result)[0]
    session.expect(
        "explain finds a lost message",
        ["explain", "quarterly/replica-lag/result.json", "--message", run["loss"]["lost"][0]["key"]],
        0,
    )
    session.expect(
        "explain asks for one drill", ["explain", "quarterly/result.json", "--message", 1], 2, "of one drill"
    )
    session.check(
        "the replay command repeats the run",
        first_run(session, *shlex.split(result["replay"])[2:])["fingerprint"] == run["fingerprint"],
    )


def interruption(session: Session) -> None:
    write_drills(session)
    endless = CASES / "drills/one-power-loss.json"
    with session.start(
        "run", endless, "drills/pass.json", "--seed", "1..20000", "-j1", "--out", "out"
    ) as process:
        wait_until((session.folder / "out/pass/report.html").exists)
        session.check(
            "until the end, the combined result is not a pass",
            read(session, "out/result.json")["status"] == 4,
        )
        process.send_signal(signal.SIGINT)
        output = process.communicate(timeout=HANG_LIMIT_S)[0]
    session.check(
        "an interrupt ends all drills, and the report says which did not run",
        process.returncode == 130
        and "INTERRUPTED" in output
        and read(session, "out/result.json")["drills"][1]["outcome"] == "not run",
        output,
    )


if __name__ == "__main__":
    sys.exit(
        main(
            modes,
            protections,
            long_stall,
            explanations,
            recovery_metrics,
            several_drills,
            bad_input,
            quarterly_files,
            interruption,
        )
    )
