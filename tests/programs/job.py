"""The main job for an application: drydock run --conf CLUSTER --conf PROGRAMS."""

import json
import os
import shlex
import shutil
import sys
from pathlib import Path

import mistakes
import shop
import sizes
from ledger import CONTROLLED, DLEDGER
from shop import ALLOW, EXACTLY_ONCE, ROOT, billing, check_of, customers, ledger, run

JOB = ["--conf", "broker.conf", "--conf", "programs.json"]
QUICK = [*JOB, "--timing", "instant"]
CLUSTER_FAULTS = {"no-faults", "broker-killed", "power-loss", "host-destroyed", "broker-hangs"}


def write_job(session, conf="flushDiskType=SYNC_FLUSH", **changes):
    shutil.copy(Path(__file__).with_name("orders.py"), session.folder)
    programs = {"customers": customers(), "billing": billing("--idempotent"), "ledger": ledger()}
    file = {"topics": {"orders": {"queues": 1}}, "checks": [EXACTLY_ONCE]}
    file |= changes | {"programs": programs | changes.get("programs", {})}
    (session.folder / "programs.json").write_text(
        json.dumps(file, indent=1).replace("${broker-a.ip}", "routed")
    )
    (session.folder / "broker.conf").write_text(conf + "\n")


def result_in(session):
    return json.loads((session.folder / "out/result.json").read_text())


def rows(session):
    write_job(session, programs={"billing": billing()})
    runs = run(session, "a naive consumer fails", QUICK, 1)
    wanted = CLUSTER_FAULTS | {"unstored-sends", "lost-answer", "redelivery", "early-commit", "kill-billing"}
    session.check("each fault is tried", runs.keys() == wanted, f"{runs.keys()}")
    session.check(
        "the redelivery shows it", set(check_of(runs["redelivery"], "once")["stages"]) == {"redelivered"}
    )
    session.check("a destroyed broker stays down", runs["host-destroyed"]["application"]["cluster_is_down"])

    failure = result_in(session)["judgement"]["failures"][0]
    again = run(session, "its command repeats a failure", shlex.split(failure["replay"])[2:], 1, out="again")
    session.check(
        "with the same runs",
        len(again) == 2
        and all(runs[name]["fingerprint"] == each["fingerprint"] for name, each in again.items()),
    )
    words = ["explain", "out", ALLOW, "--cell", "fault=no-faults", "--message", 1]
    session.expect("the stored scenario repeats the run without faults", words, 0)


def findings(session):
    def expect(
        fault, signature, stage=None, conf="flushDiskType=SYNC_FLUSH\nsyncFlushTimeout=1000", **changes
    ):
        write_job(session, conf, **changes)
        result = run(session, f"{fault} fails", [*QUICK, "--faults", fault], 1)[fault]
        stages = set(check_of(result, "every")["stages"])
        session.check(
            f"as {signature}",
            result["signature"] == signature and (not stage or stages == {stage}),
            f"{stages}",
        )

    missing = "safety/every-accepted"
    expect(
        "early-commit", missing, "not-applied", programs={"billing": billing("--idempotent", "--late", "1")}
    )
    expect("unstored-sends", missing, "unconfirmed", programs={"customers": customers("--trusts")})
    pipeline = {
        "relay": billing("--group", "relay", "--forwards", "bills"),
        "billing": billing("--idempotent", "--topic", "bills"),
    }
    topics = {"orders": {"queues": 1}, "bills": {"queues": 1}}
    expect("failed-send", missing, "not-applied", programs=pipeline, topics=topics)
    # The cluster recovers, so the last refusal is not the reason for the silence.
    for fault in ["broker-hangs", "unstored-sends", "lost-answer"]:
        expect(fault, "liveness/application-stalled", programs={"customers": customers("--gives-up")})


def modes(session):
    safe = "flushDiskType=SYNC_FLUSH\nsyncFlushTimeout=1000\nslaveTimeout=1000\n"
    for name, conf, options in [
        ("classic", "brokerRole=SYNC_MASTER", []),
        ("Controller", CONTROLLED, []),
        ("DLedger", DLEDGER, []),
        *[(mode, "", ["--ha", mode]) for mode in ["fenced", "k8s-pv", "shared-fs"]],
    ]:
        write_job(session, safe + conf)
        runs = run(session, f"a correct service passes in the mode {name}", [*JOB, *options], 0)
        session.check("under all faults", len(runs) >= 9, f"{runs.keys()}")

    write_job(session, safe + "brokerName=a")
    (session.folder / "b.conf").write_text(safe + "brokerName=b")
    runs = run(session, "a service that uses only one of two groups fails", [*JOB, "--conf", "b.conf"], 1)
    failed = {name: each["signature"] for name, each in runs.items() if each["verdict"] != "pass"}
    session.check("when that is destroyed", failed == {"host-destroyed": "liveness/application-stalled"})
    (session.folder / "b.conf").write_text("brokerName=b")
    words = [*JOB, "--conf", "b.conf", "--faults", "unstored-sends-a"]
    runs = run(session, "the row of one group can be selected", words, 0)
    session.check("alone", runs.keys() == {"no-faults", "unstored-sends-a"})


def guards(session):
    write_job(session, programs={"billing": billing("--drops", "7")})
    runs = run(session, "a failure without faults", QUICK, 1)
    session.check("ends the job", runs.keys() == {"no-faults"})

    write_job(session, programs={"billing": billing("--idempotent", restart=False)})
    run(session, "once is open without a redelivery", [*QUICK, "--faults", "lost-answer"], 4)

    write_job(session)
    run(session, "a selection without a redelivery passes", [*QUICK, "--faults", "broker-killed"], 0)
    session.check(
        "with a doubt", "untested" in {doubt["kind"] for doubt in result_in(session)["judgement"]["doubts"]}
    )
    run(session, "a fault that does not apply is open", [*QUICK, "--faults", "half-message"], 4)
    done = session.run(
        "run", *QUICK, ALLOW, "--faults", "redelivery", env=os.environ | {"DRYDOCK_PROGRESS": "0"}
    )
    session.check("each step shows progress", all(f"step {n} of 2" in done.stderr for n in "12"), done.stderr)

    # The variables of a job must not replace those of a shell.
    script = "master=7; group=8; echo accepted ${master}${group}; exec " + " ".join(
        billing("--idempotent")["run"]
    )
    write_job(session, programs={"billing": billing() | {"run": ["bash", "-c", script]}})
    done = session.expect("check prints the job", ["check", *JOB], 0)
    session.check(
        "with the user's command",
        json.loads(done.stdout)["programs"]["billing"]["run"][2].startswith(script[:50]),
    )


def bad_jobs(session):
    write_job(session)
    for words, text in [
        (JOB, ALLOW),
        (["--conf", ".", ALLOW], "name that file itself"),
        (["--conf", "programs.json", ALLOW], "add your cluster"),
        ([*JOB, "--conf", "./programs.json", ALLOW], "second programs file"),
        (["ack-matrix", *JOB, ALLOW], "cannot be added to a drill"),
        ([*JOB, ALLOW, "--faults", "kill-biling"], "kill-billing"),
        ([*JOB, ALLOW, "--fix-out", "fixed"], "--fix-out"),
        ([*JOB, ALLOW, "--world", "linux"], "does not support programs"),
    ]:
        session.expect(f"{words} is refused", ["run", *words], 2, text)
    for changes, place in [
        ({"faults": {}}, "/faults"),
        ({"check": []}, "/check"),
        ({"programs": {"extra": {"run": ["no-such-program"]}}}, "/programs/extra/run/0"),
    ]:
        write_job(session, **changes)
        done = session.expect(f"{place} is refused", ["run", *JOB, ALLOW], 2, place)
        line = int(done.stderr.split("programs.json:")[1].split(":")[0])
        text = (session.folder / "programs.json").read_text().splitlines()[line - 1]
        session.check("at its line", place[1:] in text or "no-such-program" in text, text)

    session.expect("init keeps a file", ["init", "--programs"], 2)
    (session.folder / "programs.json").unlink()
    session.expect("init writes one", ["init", "--programs"], 0)
    session.expect("which is a valid job", ["check", *JOB], 0)
    session.expect("and names the jar to replace", ["run", *JOB, ALLOW], 2, "target/service.jar")


def build_example(session, mistake=None):
    shutil.copytree(ROOT / "docs/examples/application", session.folder, dirs_exist_ok=True)
    if mistake:
        mistakes.apply(mistake, session.folder)
    done = session.command("mvn", "-q", "-B", "package")
    assert done.returncode == 0, done.stdout + done.stderr


def correct_service(session):
    build_example(session)
    run(session, "the example passes", [*JOB, "--seed", sizes.size("1", "1..20")], 0)


def usual_mistakes(session):
    for name, mistake in mistakes.MISTAKES.items():
        build_example(session, mistake)
        runs = run(session, name, JOB, 1)
        found = {stage for each in runs.values() for stage in check_of(each, mistake.check)["stages"]}
        # A send that is not repeated can have failed before the network, or at the broker.
        allowed = {mistake.stage} | ({"unconfirmed"} if mistake.stage == "never-sent" else set())
        session.check(
            f"its stage is {mistake.stage}", mistake.stage in found and found <= allowed, f"{found}"
        )


if __name__ == "__main__":
    sys.exit(shop.main(rows, findings, modes, guards, bad_jobs, correct_service, usual_mistakes))
