"""Each way in which a drill with programs could pass without evidence, or blame the wrong thing."""

import json
import sys

import shop
from shop import (
    BROKER_KILL,
    EVERY,
    EXACTLY_ONCE,
    KILL,
    billing,
    check_of,
    customers,
    doubts_of,
    drill,
    ledger,
    run,
    shell,
)

OPEN_EVERY = ("incomplete", "every accepted in charged")
NO_PROGRESS = ("incomplete", "the progress of accepted")
UNTESTED = ("untested", "every charged once")


def wrong_patterns(session):
    for name, programs in {
        "no line is accepted": {"customers": customers(facts={"accepted": r"^ok (\d+)"})},
        "no line is charged": {"ledger": ledger(facts={"charged": r"^order (\d+)"})},
        "the keys have different forms": {"ledger": ledger("sed 's/$/|paid/' charges")},
    }.items():
        runs = run(session, name, drill(session, checks=[EVERY], programs=programs), 4)
        session.check("no cell has an answer", all(OPEN_EVERY in doubts_of(each) for each in runs.values()))
    runs = run(session, "too few keys", drill(session, checks=[EVERY | {"at_least": 10000}]), 4)
    session.check("the check says so", doubts_of(runs["plan"]) == {OPEN_EVERY})
    last_digit = {
        "customers": customers(facts={"accepted": r"^accepted \d*(\d)$"}),
        "ledger": ledger(facts={"charged": r"(\d)$"}),
    }
    runs = run(
        session,
        "a pattern captures a part of the key",
        drill(session, checks=[EVERY], programs=last_digit),
        4,
    )
    session.check("no new key came after the fault", doubts_of(runs["plan"]) == {NO_PROGRESS, OPEN_EVERY})
    runs = run(
        session, "a verifier omits a key", drill(session, programs={"ledger": ledger("sed 1d charges")}), 1
    )
    session.check("the run without faults shows it too", runs["no-faults"]["verdict"] == "safety")
    runs = run(
        session, "a verifier fails", drill(session, programs={"ledger": ledger("head -3 charges; exit 1")}), 4
    )
    session.check("that is no loss", doubts_of(runs["plan"]) == {("program", "ledger")})


def hidden_keys(session):
    def with_writer(name, status, first_key, fault="host.power-loss"):
        script = f"for ((i = {first_key}; ; i++)); do echo $i >>keys; echo accepted $i; sleep 0.5; done"
        writer = shell(script, role="client", restart=True, facts={"accepted": r"^accepted (\d+)"})
        programs = {"customers": writer, "billing": None, "ledger": ledger("cat keys", host="customers")}
        return run(
            session,
            name,
            drill(session, [KILL | {"do": fault, "on": "customers"}], [EVERY], programs),
            status,
        )

    with_writer("unsynced keys are lost", 1, "${incarnation}000")
    runs = with_writer("a client that counts from 1 again would hide that", 4, "1")
    session.check("the check is open", doubts_of(runs["plan"]) == {OPEN_EVERY})
    runs = run(session, "two clients share keys", drill(session, programs={"guests": customers()}), 4)
    session.check("the check is open", doubts_of(runs["plan"]) == {OPEN_EVERY})
    printing = {"billing": billing("--idempotent", facts={"billed": r"^billed (\d+)"})}
    job = drill(session, checks=[{"every": "billed", "in": "charged"}], programs=printing)
    run(session, "a redelivery may repeat a key", job, 0)

    for name, script, pattern in [
        ("a verifier prints one line", "echo $(cat charges) 1", r"(\d+)"),
        ("a pattern also takes a second column", "sed 's/$/|100/' charges", r"(\d+)"),
        ("a list of words", "sed 's/^/k/' charges | paste -sd,", r"k(\d+)"),
    ]:
        checks = [{"only": "accepted", "in": "charged", "once": True}]
        job = drill(session, checks=checks, programs={"ledger": ledger(script, facts={"charged": pattern})})
        result = run(session, name, job, 4)["plan"]
        session.check("nothing is judged", result["signature"] == "inconclusive/program-failed")


def no_recovery(session):
    def with_client(name, status, *options, **keys):
        job = drill(session, [BROKER_KILL], [EVERY], {"customers": customers(*options)}, **keys)
        return run(session, name, job, status)["plan"]

    with_client("a client that reconnects passes", 0)
    result = with_client("one that never does fails", 1, "--never-reconnects")
    session.check("it is a stall", result["signature"] == "liveness/application-stalled")
    result = with_client("a short heal proves nothing", 4, "--never-reconnects", phases={"heal": "1 s"})
    session.check("for want of progress", doubts_of(result) == {NO_PROGRESS})
    for name, options in {
        "a load that ends before the fault": ["--count", "5"],
        "a load that ends during it": ["--count", "18"],
        "a client that idles after its work": ["--count", "5", "--idles", "9999"],
    }.items():
        session.check("for want of progress", doubts_of(with_client(name, 4, *options)) == {NO_PROGRESS})
    job = drill(session, [BROKER_KILL | {"when": "0 s"}], [EVERY], phases={"warm": "1 ms"})
    session.check(
        "nothing was at stake",
        doubts_of(run(session, "a fault before the first key", job, 4)["plan"]) == {NO_PROGRESS},
    )
    job = drill(session, checks=[{"every": "charged", "once": True}])
    result = run(session, "only a verifier has facts", job, 4)["plan"]
    session.check("nothing shows a recovery", doubts_of(result) == {("incomplete", "progress")})

    job = drill(
        session,
        checks=[EVERY],
        programs={
            "billing": shell("sleep 15; exec python3 orders.py consume ${broker-a.ip}", files=["orders.py"])
        },
    )
    result = run(session, "a fault before the first delivery", job, 4)["plan"]
    session.check("nothing was at stake", doubts_of(result) == {("incomplete", "the first delivery")})
    attempts = {"customers": customers("--never-reconnects", facts={"sent": r"^(?:accepted|refused) (\d+)"})}
    job = drill(session, [BROKER_KILL], [{"only": "sent", "in": "charged"}], attempts)
    result = run(session, "only the attempts continue", job, 1)["plan"]
    session.check("the ledger shows it", result["signature"] == "liveness/application-stalled")
    attempts["billing"] = billing(restart=False)
    job = drill(
        session, [{"do": "process.kill", "on": "billing"}], [{"only": "sent", "in": "charged"}], attempts
    )
    result = run(session, "only the sends continue", job, 4)["plan"]
    session.check("the check is open", doubts_of(result) == {("incomplete", "only sent in charged")})
    notes = json.loads((session.folder / "out/result.json").read_text())["notices"]
    session.check("a note says that no check finds a loss", any("lost key" in note for note in notes))


def no_redelivery(session):
    naive = {"billing": billing()}
    result = run(
        session, "a naive consumer gets nothing twice", drill(session, [BROKER_KILL], programs=naive), 4
    )["plan"]
    session.check(
        "once is untested", doubts_of(result) == {UNTESTED} and check_of(result, "once")["redeliveries"] == 0
    )
    (result,) = run(session, "a drill has no faults", drill(session, [], programs=naive), 4).values()
    session.check("once is untested", doubts_of(result) == {UNTESTED})

    job = drill(session, [BROKER_KILL], programs={"billing": billing("--refuses", "3")})
    result = run(session, "it gets a message again that it has refused", job, 4)["plan"]
    session.check(
        "once is untested", doubts_of(result) == {UNTESTED} and check_of(result, "once")["redeliveries"] == 1
    )

    job = drill(
        session, [BROKER_KILL], programs=naive | {"customers": customers("--property", "UNIQ_KEY=batch")}
    )
    result = run(session, "messages share their UNIQ_KEY, as in a batch", job, 4)["plan"]
    session.check(
        "once is untested", doubts_of(result) == {UNTESTED} and check_of(result, "once")["redeliveries"] == 0
    )

    two = naive | {"audit": billing("--group", "audit")}
    kill_audit = [KILL | {"on": "audit"}]
    result = run(session, "another group gets the redeliveries", drill(session, kill_audit, programs=two), 4)[
        "plan"
    ]
    session.check(
        "they do not count",
        doubts_of(result) == {UNTESTED} and result["application"]["redeliveries"]["audit"] > 0,
    )
    named = [EXACTLY_ONCE | {"deliveries": "billing"}]
    run(session, "nor with the consumer named", drill(session, kill_audit, named, two), 4)
    run(
        session,
        "the named consumer's own count",
        drill(session, [KILL], named, two | {"billing": billing("--idempotent")}),
        0,
    )

    printing = {"billing": billing("--idempotent", facts={"billed": r"^billed (\d+)"})}
    by_fact = [EXACTLY_ONCE | {"deliveries": "billed"}]
    run(session, "a fact can show the redeliveries", drill(session, [KILL], by_fact, printing), 0)
    audit = {"audit": billing("--group", "audit", "--idempotent", facts={"billed": r"^billed (\d+)"})}
    run(
        session,
        "the lines of another group are none",
        drill(session, [BROKER_KILL], by_fact, printing | audit),
        4,
    )
    run(session, "nor are that group's repetitions", drill(session, kill_audit, by_fact, printing | audit), 4)
    job = drill(
        session,
        [KILL],
        [{"every": "charged", "once": True, "deliveries": "billed"}, {"only": "accepted", "in": "charged"}],
        printing | {"ledger": ledger("sed 1,20d charges")},
    )
    result = run(session, "nor are repetitions of keys outside the check", job, 4)["plan"]
    session.check("once is untested", doubts_of(result) == {UNTESTED})
    limited = [EXACTLY_ONCE | {"cells": {"fault": "plan"}}]
    run(session, "the control gets the checks of the other cells", drill(session, [KILL], limited), 0)
    sets = json.dumps({"plan": [KILL], "other": [BROKER_KILL]})
    runs = run(
        session, "a cell has no check", [drill(session, [KILL], limited), "--set", f"/faults={sets}"], 4
    )
    session.check("that is the reason", doubts_of(runs["other"]) == {("incomplete", "any check")})
    run(session, "and their absence", drill(session, [BROKER_KILL], by_fact, printing), 4)


def early_verifier(session):
    slow = {"billing": billing("--idempotent", "--work", "1")}
    result = run(session, "a slow consumer gets its time", drill(session, programs=slow), 0)["plan"]
    session.check("it has charged everything", check_of(result, "every")["tested"])
    result = run(
        session, "a short settle is no loss", drill(session, programs=slow, phases={"settle": "2 s"}), 4
    )["plan"]
    session.check("the check is open", OPEN_EVERY in doubts_of(result))

    outbox = shell("while sleep 40; do cp charges posted; done", host="billing")
    job = drill(session, programs={"outbox": outbox, "ledger": ledger("cat posted || true")})
    run(session, "so does work that the protocol does not show", job, 0)
    run(
        session,
        "and a delayed message",
        drill(session, programs={"customers": customers("--property", "DELAY=6")}),
        0,
    )

    for name, change in [
        ("repeats a charge", "head -1 charges >>charges"),
        ("removes one", "sed -i 1d charges"),
    ]:
        sweeper = shell(f"sleep 60; {change}; sleep 999", host="billing")
        run(session, f"a job {name} after the load", drill(session, programs={"sweeper": sweeper}), 1)

    job = drill(session, [BROKER_KILL], programs={"billing": billing("--retries", "3")})
    result = run(session, "a retry after the load charges twice", job, 1)["plan"]
    session.check("it is the retried key", [key["key"] for key in check_of(result, "once")["keys"]] == ["3"])
    job = drill(
        session, programs={"billing": billing("--idempotent", "--retries", "3")}, phases={"settle": "20 s"}
    )
    result = run(session, "a retry that is still due leaves once open", job, 4)["plan"]
    session.check("the check is open", doubts_of(result) == {("incomplete", "every charged once")})


def transactions(session):
    def with_checker(name, status, checker, check=EVERY):
        programs = {"customers": customers("--transactions"), "checker": checker}
        return run(session, name, drill(session, checks=[check], programs=programs), status)["plan"]

    for check in [EVERY, {"only": "accepted", "in": "charged"}]:
        result = with_checker("no producer is left for the broker's checks", 4, None, check)
        session.check("that is the reason", doubts_of(result) == {("incomplete", "transactions")})
    with_checker("a server commits the transactions", 0, shop.service("answer"))
    result = with_checker("one that rolls them back fails", 1, shop.service("answer", "--forgets"))
    keys = [int(key["key"]) for key in check_of(result, "every")["keys"]]
    session.check(
        "each tenth key is missing", keys == list(range(10, check_of(result, "every")["examined"] + 1, 10))
    )


def page_cache(session):
    def with_billing(name, status, option, **keys):
        run(
            session,
            name,
            drill(session, programs={"billing": billing("--idempotent", *option), "ledger": ledger(**keys)}),
            status,
        )

    with_billing("a verifier reads unsynced charges", 0, ["--unsynced"])
    notes = json.loads((session.folder / "out/result.json").read_text())["notices"]
    session.check("a note offers the power loss", any("after_power_loss" in note for note in notes))
    with_billing("after a power loss, they are missing", 1, ["--unsynced"], after_power_loss=True)
    cells = json.loads((session.folder / "out/result.json").read_text())["cells"]
    checks = [check_of(cell["runs"][0], "every") for cell in cells]
    session.check("it is the cause", any(check["broken_by_final_power_loss"] for check in checks))
    for name, script, reading, check in [
        ("it erases a duplicate", "head -1 charges >extra", "cat charges extra || true", EXACTLY_ONCE),
        (
            "it erases an invented key",
            "echo 9999 >extra",
            "cat charges extra || true",
            {"only": "accepted", "in": "charged"},
        ),
        (
            "it ends a hang",
            "touch /dev/shm/hung",
            "test -e /dev/shm/hung && sed 1d charges || cat charges",
            EVERY,
        ),
    ]:
        step = shell(script + "; echo done", role="step", host="billing", ready={"line": "done"})
        plan = [KILL, {"do": "operator.run", "on": "step", "when": "4 s"}]
        job = drill(session, plan, [check], {"step": step, "ledger": ledger(reading, after_power_loss=True)})
        run(session, f"the first reading counts although {name}", job, 1)
    fragile = shell("test -e dirty && exit 1; touch dirty; sync; sleep 999")
    job = drill(session, programs={"fragile": fragile, "ledger": ledger(after_power_loss=True)})
    for cell, result in run(session, "a server does not survive that power loss", job, 1).items():
        session.check(f"it is the cause in {cell}", "after_power_loss" in result["application"]["stalls"][0])
    with_billing("synced ones survive it", 0, [], after_power_loss=True)


def failed_starts(session):
    for name, program in {
        "a server exits": shell("echo no licence; exit 7"),
        "a server never listens": shell("echo no licence; sleep 999", ready={"port": 80}),
        "a setup prints an error": shell("echo no licence", role="setup", ready={"line": "success"}),
        "a client crashes": shell("sleep 1; echo no licence >&2; exit 1", role="client"),
    }.items():
        result = run(session, name, drill(session, programs={"extra": program}), 4)["plan"]
        session.check(
            "it is no loss, and has its last line",
            result["signature"] == "inconclusive/program-failed" and "no licence" in result["note"],
        )

    once = "test -e started && { echo stale lock; exit 1; }; touch started; "
    once += "exec python3 orders.py consume ${broker-a.ip}"
    job = drill(session, programs={"billing": shell(once, files=["orders.py"], ready={"line": "listening"})})
    result = run(session, "a server cannot start again", job, 1)["plan"]
    session.check(
        "it is a stall with its last line",
        result["signature"] == "liveness/application-stalled" and "stale lock" in result["note"],
    )
    session.check("its missing keys are not called lost", "check.missing" not in result["metrics"])

    flaky = "test ${incarnation} = 2 && exit 9; exec python3 orders.py consume ${broker-a.ip} --idempotent"
    run(
        session,
        "a server that crashes once is restarted",
        drill(session, programs={"billing": shell(flaky, files=["orders.py"])}),
        0,
    )
    risks = json.loads((session.folder / "out/result.json").read_text())["judgement"]["risks"]
    session.check("the crash is a risk", [risk["kind"] for risk in risks] == ["program-crash"])


def beyond_model(session):
    job = drill(session, programs={"customers": customers("--property", "TIMER_DELAY_SEC=5")})
    result = run(session, "the model has no timer wheel", job, 4)["plan"]
    session.check("the doubt says so", ("unsimulated", None) in doubts_of(result))


if __name__ == "__main__":
    sys.exit(
        shop.main(
            wrong_patterns,
            hidden_keys,
            no_recovery,
            no_redelivery,
            early_verifier,
            transactions,
            page_cache,
            failed_starts,
            beyond_model,
        )
    )
