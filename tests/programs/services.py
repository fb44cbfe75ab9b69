"""Real clients and databases in a drill: the Spring Boot example, Go, PostgreSQL and mqadmin."""

import json
import shutil
import sys
from pathlib import Path

import shop
from shop import ALLOW, EVERY, KILL, ROOT, billing, check_of, drill, run

JARS = ["--world", "sim-rocketmq"]
IDEMPOTENT = ["--set", "programs/billing/environment/BILLING_IDEMPOTENT=true"]


def build(session, folder, *commands):
    shutil.copytree(folder, session.folder, dirs_exist_ok=True)
    for command in commands:
        done = session.command(*command.split())
        session.check(command, done.returncode == 0, done.stdout + done.stderr)


def spring(session, world):
    def repeats():
        session.expect(
            "it repeats its fingerprint", ["replay", "out/repro.json", ALLOW, "--run", 1], 1, "bit for bit"
        )

    build(session, ROOT / "docs/examples/application", "mvn -q -B package")
    runs = run(session, "the naive consumer fails", ["drill.json", *world], 1)
    session.check("it charges twice", runs["billing-killed"]["signature"] == "safety/once-charged")
    session.check("but not without faults", runs["no-faults"]["verdict"] == "pass")
    repeats()
    passed = run(session, "the idempotent one passes", ["drill.json", *world, *IDEMPOTENT], 0)
    session.check("with redeliveries", check_of(passed["billing-killed"], "once")["redeliveries"] > 0)
    again = run(session, "it passes again", ["drill.json", *world, *IDEMPOTENT], 0)
    session.check(
        "with equal fingerprints",
        all(again[cell]["fingerprint"] == each["fingerprint"] for cell, each in passed.items()),
    )
    runs = run(
        session,
        "it fails with ASYNC_FLUSH",
        ["drill.json", *world, *IDEMPOTENT, "--set", "flushDiskType=ASYNC_FLUSH"],
        1,
    )
    failed = {cell: each["signature"] for cell, each in runs.items() if each["verdict"] != "pass"}
    session.check("only the power loss loses orders", failed == {"and-power-loss": "safety/every-accepted"})
    repeats()


def spring_on_model(session):
    spring(session, [])


def spring_on_jars(session):
    spring(session, JARS)


def spring_with_postgres(session):
    build(session, ROOT / "docs/examples/application", "mvn -q -B package")
    runs = run(session, "PostgreSQL keeps every charge", "postgres.json", 0)
    session.check("with redeliveries", check_of(runs["power-loss"], "once")["redeliveries"] > 0)
    job = ["postgres.json", "--set", "programs/db/environment/SYNC=off"]
    runs = run(session, "without synchronous_commit it loses some", job, 1)
    session.check("after a power loss", runs["power-loss"]["signature"] == "safety/every-accepted")


def build_go_client(session):
    module = "go get github.com/apache/rocketmq-client-go/v2@v2.1.2"
    folder = Path(__file__).with_name("goclient")
    build(session, folder, "go mod init orders", module, "go build -mod=mod -o client")


def go_client(session):
    build_go_client(session)
    programs = {
        "customers": {
            "run": ["./client", "send"],
            "role": "client",
            "facts": {"accepted": r"^accepted (\d+)"},
        },
        "billing": {
            "run": ["./client", "consume"],
            "ready": {"line": "listening"},
            "facts": {"charged": r"^billed (\d+)"},
        },
        "ledger": None,
    }
    for world in [[], JARS]:
        runs = run(
            session, "the Go client bills twice after a kill", [drill(session, programs=programs), *world], 1
        )
        once = check_of(runs["plan"], "once")
        session.check("the wire shows the same redeliveries", once["redeliveries"] == once["failed"] > 0)
        session.check(
            "no order is missing",
            check_of(runs["plan"], "every")["tested"] and runs["plan"]["metrics"]["check.missing"] == 0,
        )
        session.expect("it repeats", ["replay", "out/repro.json", ALLOW], 1, "bit for bit")


def go_consumers(session):
    build_go_client(session)
    consumer = {
        "run": ["./client", "consume"],
        "ready": {"line": "listening"},
        "facts": {"charged": r"^billed (\d+)"},
    }
    source = {"run": ["./client", "send"], "role": "client", "facts": {"accepted": r"^accepted (\d+)"}}
    programs = {"customers": source, "billing": consumer, "second": consumer, "ledger": None}
    destroy = {"do": "host.destroy", "on": "second", "when": "2 s"}
    job = drill(session, [destroy], [EVERY], programs, topics={"orders": {"queues": 4}})
    run(session, "a survivor gets the time to take over the queues of a destroyed host", job, 0)
    times = [time for time, _ in shop.printed(session, "plan", "billed")]
    session.check("the broker needs two minutes for that", max(times) > 120)

    job = drill(
        session,
        [KILL | {"do": "process.pause"}],
        programs=programs,
        topics={"orders": {"queues": 4}},
        timing=None,
    )
    result = run(session, "an answer that a rebalance discards does not test once", job, 4)["plan"]
    session.check("it has counted as a redelivery", check_of(result, "once")["redeliveries"] > 0)

    twins = dict.fromkeys(["billing", "second"], consumer | {"run": ["./client", "consume", "twin"]})
    job = drill(session, [], [EVERY], programs | twins, topics={"orders": {"queues": 4}})
    result = run(session, "equal client ids are no failure of the application", job, 4)[""]
    session.check("a doubt names the limit", {kind for kind, _ in shop.doubts_of(result)} == {"unsimulated"})


def mqadmin(session):
    def with_reset(group, time):
        words = ["mqadmin", "resetOffsetByTime", "-t", "orders", "-g", group, "-s", time]
        reset = {"run": words, "role": "step", "ready": {"line": r"^broker-a +0 +\d+"}}
        plan = [KILL | {"for": "12 s"}, {"do": "operator.run", "on": "reset", "when": "8 s"}]
        return [
            drill(
                session,
                plan,
                [EVERY],
                {"reset": reset, "billing": billing("--idempotent")},
                conf={"broker-a": {"brokerName": "broker-a"}},
            ),
            *JARS,
        ]

    run(session, "a reset to the beginning loses nothing", with_reset("billing", "0"), 0)
    runs = run(session, "a reset to now skips orders", with_reset("billing", "now"), 1)
    session.check("they are missing", runs["plan"]["signature"] == "safety/every-accepted")
    runs = run(session, "mqadmin exits with 0 after an error", with_reset("billing", "yesterday"), 4)
    session.check(
        "the step is the reason",
        shop.doubts_of(runs["plan"]) == {("program", "a step")},
        json.dumps(runs["plan"]["doubts"]),
    )


if __name__ == "__main__":
    sys.exit(
        shop.main(spring_on_model, spring_on_jars, spring_with_postgres, go_client, go_consumers, mqadmin)
    )
