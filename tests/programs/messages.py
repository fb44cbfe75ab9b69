"""The ledger of the programs' messages, the faults that aim at them, and the stages of failed keys."""

import json
import sys

import shop
from shop import (
    ALLOW,
    BROKER_KILL,
    EVERY,
    billing,
    check_of,
    customers,
    doubts_of,
    drill,
    printed,
    run,
    service,
    shell,
)

ASYNC = {"broker-a": {"flushDiskType": "ASYNC_FLUSH", "flushIntervalCommitLog": "10000"}}
POWER_LOSS = {"do": "host.power-loss", "on": "broker-a", "when": "3 s", "for": "1 s"}
LOST_ANSWER = {"do": "net.reset", "on": "customers", "when": {"message": "before-answer"}}
PAUSED_CONSUMER = {"do": "process.pause", "on": "billing", "when": "0 s", "for": "10 s"}
WITHOUT_FACTS = {"customers": service("send", role="client"), "ledger": None}


def messages_of(result):
    return result["application"]["messages"]


def failed_keys(result, kind="every"):
    return {key["key"]: key["stage"] for key in check_of(result, kind)["keys"]}


def kinds_of_sends(session):
    for name, options, acknowledged in [
        ("single", [], True),
        ("batch", ["--batch", "3"], True),
        ("one-way", ["--one-way"], False),
        ("transactional", ["--transactions", "--commits"], True),
    ]:
        programs = {"customers": customers(*options), "checker": service("answer")}
        job = drill(session, programs=programs, checks=[EVERY])
        result = run(session, f"{name} sends pass", job, 0)["no-faults"]
        count = len(printed(session, "no-faults", "accepted"))
        wanted = dict.fromkeys(["sent", "stored", "delivered", "committed"], count)
        wanted |= {"acknowledged": count * acknowledged, "one_way": count * (not acknowledged)}
        found = messages_of(result)
        session.check("the ledger has what was printed", count > 10 and found == found | wanted, f"{found}")

    hello = r"printf '\x16\x03\x01\x00\x01x' >/dev/tcp/${broker-a.ip}/10911; sleep 1000"
    first = hello.replace("${broker-a.ip}/10911; sleep 1000", "${name-server.ip}/9876; exit 1")
    job = drill(session, programs={"secret": shell(first)})
    session.expect("a failed start names TLS", ["run", job, ALLOW], 4, "TLS")
    programs = WITHOUT_FACTS | {"secret": shell(hello)}
    result = run(session, "TLS is not a pass", drill(session, programs=programs, checks=None), 4)["plan"]
    session.check("its program is named", messages_of(result)["undecoded"] == {"secret": "TLS"})


def without_patterns(session):
    job = drill(session, [BROKER_KILL | {"for": "5 s"}], None, WITHOUT_FACTS)
    result = run(session, "a kill loses nothing", job, 0)["plan"]
    metrics = result["metrics"]
    session.check("the outage is measured", 5e9 <= metrics["rto"] <= 7e9, f"{metrics}")
    session.check("with every send", result["loss"]["acked"] == len(printed(session, "plan", "accepted")))
    session.check("and nothing is lost", metrics["acked_loss"] == 0)
    result = run(
        session, "a frozen consumer passes", drill(session, [PAUSED_CONSUMER], None, WITHOUT_FACTS), 0
    )["plan"]
    # It freezes for 10 s, and commits every 5 s.
    session.check("its delay is measured", 9.5e9 <= messages_of(result)["longest_delay_ns"] <= 15.5e9)

    job = drill(session, [PAUSED_CONSUMER, POWER_LOSS], None, WITHOUT_FACTS, conf=ASYNC)
    result = run(session, "a power loss with ASYNC_FLUSH fails", job, 1)["plan"]
    accepted = {int(key) for _, key in printed(session, "plan", "accepted")}
    # The orders are numbered as the messages are, until a send finds no connection.
    lost = {message["key"] for message in result["loss"]["lost"]}
    session.check("the last orders before it are lost", lost and lost < accepted, f"{lost}")
    session.expect("explain asks for permission", ["explain", "out"], 2, ALLOW)
    session.expect("and follows a lost message", ["explain", "out", ALLOW], 0, "LOST")
    words = ["explain", "out/repro.json", ALLOW, "--message", 1]
    session.expect("or any other", words, 0, "commits an offset")

    programs = WITHOUT_FACTS | {"customers": shell("sleep 1000", role="client")}
    result = run(session, "no message is no pass", drill(session, [BROKER_KILL], None, programs), 4)["plan"]
    session.check("a doubt says so", "incomplete" in {kind for kind, _ in doubts_of(result)})


def idle_consumers(session):
    for name, consumer, status in [
        ("commits no more", billing("--commits-until", "15"), 1),
        ("rejects all", billing("--rejects-from", "15", "--refuses", "0", "--reconsume-times", "0"), 1),
        ("reads another topic", billing("--topic", "TBW102x"), 4),
    ]:
        job = drill(session, [BROKER_KILL], None, WITHOUT_FACTS | {"billing": consumer})
        run(session, f"a consumer that {name} does not pass", job, status)
    programs = WITHOUT_FACTS | {"customers": service("send", "--count", "3", "--idles", "1000")}
    job = drill(session, [BROKER_KILL], None, programs, load={})
    run(session, "a load that ends before the fault is no failure", job, 4)


def several_producers(session):
    topics = {"orders": {"queues": 1}, "pay": {"queues": 1}}
    for topic, checks in [("orders", [EVERY]), ("pay", [EVERY]), ("pay", None)]:
        for options, status in [([], 0), (["--gives-up"], 1)]:
            second = service("send", "--first", "1001", "--topic", topic, *options, role="client")
            programs = {"second": second} | ({} if checks else WITHOUT_FACTS)
            job = drill(session, [BROKER_KILL], checks, programs, topics=topics)
            result = run(session, f"a second producer of {topic} with {options}", job, status)["plan"]
            session.check("is judged by itself", len(result["application"]["stalls"]) == status)

    # The answer to its last send comes after the partition, and shows no recovery.
    second = service("send", "--first", "1001", "--gives-up", role="client")
    cut = LOST_ANSWER | {"do": "net.partition", "on": "second", "for": "15 s"}
    run(session, "a late answer is no recovery", drill(session, [cut], [EVERY], {"second": second}), 1)

    second = service("send", "--first", "1001", "--count", "3", "--idles", "1000", role="client")
    result = run(session, "one burst passes", drill(session, [BROKER_KILL], [EVERY], {"second": second}), 0)[
        "plan"
    ]
    session.check(
        "with a doubt", "the sends of second" in {each.get("expectation") for each in result["doubts"]}
    )

    # A server answers its caller until the broker is killed. Another client keeps the fact going.
    web = """
import http.server, time
server = http.server.HTTPServer(("", 80), http.server.BaseHTTPRequestHandler)
for _ in range(17):
    server.handle_request()
time.sleep(1000)"""
    calls = "for i in $(seq 5000 9000); do curl -sm 1 -o /dev/null web && echo accepted $i; sleep 0.5; done"
    programs = {
        "web": {"run": ["python3", "-c", web], "ready": {"port": 80}},
        "caller": shell(calls, role="client", facts={"accepted": r"^accepted (\d+)"}),
    }
    job = drill(session, [BROKER_KILL], [{"only": "accepted", "in": "charged"}], programs)
    result = run(session, "a dead server behind one of two clients fails", job, 1)["plan"]
    session.check("as a stall", result["signature"] == "liveness/application-stalled")

    # The keys are spread over two topics, evenly or not.
    for count in ["100", "2"]:
        for options, stage in [(["--drops", "1002"], "not-applied"), (["--jumps", "1"], "skipped")]:
            programs = {
                "second": customers("--first", "1001", "--topic", "pay", "--count", count),
                "cashier": billing("--topic", "pay", "--group", "cashier", *options, host="billing"),
            }
            result = run(
                session, "a lost payment fails", drill(session, [], [EVERY], programs, topics=topics), 1
            )[""]
            session.check(
                f"as {stage}", failed_keys(result) == {"1002": stage}, f"{check_of(result, 'every')}"
            )
    del programs["cashier"]
    result = run(
        session, "a topic without a consumer fails", drill(session, [], [EVERY], programs, topics=topics), 1
    )[""]
    session.check("but it was sent", set(failed_keys(result).values()) == {"unknown"})


def stages(session):
    def expect(stage, keys, faults=(), kind="every", **parts):
        programs = {name: parts.pop(name) for name in ["customers", "billing"] if name in parts}
        checks = [EVERY | {"once": kind == "once"}]
        result = run(session, f"{stage} fails", drill(session, faults, checks, programs, **parts), 1)
        result = result.get("plan") or result[""]
        found = failed_keys(result, kind)
        is_right = found == dict.fromkeys(keys or found, stage)
        session.check("with that stage", found and is_right, f"{check_of(result, kind)}")

    expect("never-sent", ["7"], customers=customers("--omits", "7"))
    session.expect("explain names the key", ["explain", "out", ALLOW], 0, "'7' fails")
    expect("not-applied", ["7"], billing=billing("--drops", "7"))
    session.expect("explain shows its message", ["explain", "out", ALLOW], 0, "Message 7 ")
    expect("skipped", ["7"], billing=billing("--jumps", "6"))
    expect("dead", ["7"], billing=billing("--refuses", "7", "--reconsume-times", "0"))
    hung_disk = {"do": "disk.hang", "on": "broker-a", "when": "1 s", "for": "10 s"}
    quick_answers = {"broker-a": {"flushDiskType": "SYNC_FLUSH", "syncFlushTimeout": "200"}}
    faults = [PAUSED_CONSUMER, hung_disk, POWER_LOSS]
    expect("unconfirmed", None, faults, customers=customers("--trusts"), conf=quick_answers)
    # The consumer reads nothing before the power loss, so it has no offset to skip with.
    late = billing() | {"run": ["bash", "-c", "echo listening; sleep 20; exec " + " ".join(billing()["run"])]}
    expect("lost", None, [POWER_LOSS], billing=late, conf=ASYNC, phases={"warm": "2 s"})
    for stage, how in [("sent-twice", "as-new"), ("stored-twice", "as-same")]:
        expect(stage, None, [LOST_ANSWER], "once", customers=customers("--repeats", how), billing=billing())
    anonymous = customers("--repeats", "as-new", "--without-ids")
    expect("unknown", None, [LOST_ANSWER], "once", customers=anonymous, billing=billing())
    expect("unknown", ["7"], customers=customers("--renames", "7"))
    expect("redelivered", None, [shop.KILL], "once", billing=billing())
    expect("retried", ["7"], (), "once", billing=billing("--retries", "7"))
    # The consumer postpones an order with a second message. It is to blame only if that comes back.
    for how in ["as-new", "as-same"]:
        postpones = ["--postpones", "7", "--repeats", how]
        expect("not-applied", ["7"], billing=billing(*postpones, "--drops", "7"))
        expect("unknown", ["7"], billing=billing(*postpones, "--misroutes", "7"))
    twice = billing("--postpones", "7", "--repeats", "as-new", "--retries", "7")
    expect("unknown", ["7"], (), "once", billing=twice)


def neighbours(session):
    # Each message also names another order. The send of order 7 is refused, and the consumer is correct.
    # The order that names it is sent twice, so the mentions fit the other orders with fewer messages.
    for distance in [-1, 1, -2]:
        for options, stages in [([], {"unconfirmed"}), (["--without-keys"], {"unconfirmed", "unknown"})]:
            words = f"--trusts --misroutes 7 --mentions {distance} --doubles {7 - distance}".split()
            sender = customers(*words, *options) | {"facts": {"accepted": r"^accepted ([3-9]|1\d)$"}}
            job = drill(session, [], [EVERY], {"customers": sender})
            found = failed_keys(run(session, f"a mention at {distance} with {options} fails", job, 1)[""])
            session.check("not in the consumer", set(found) == {"7"} and found["7"] in stages, f"{found}")


def copies(session):
    # The broker persists delay offsets and commits late, so a kill makes it repeat them.
    kill = BROKER_KILL | {"when": {"fact": "billed", "occurrence": 10}}
    for fault, options, origin in [
        (LOST_ANSWER, ["--repeats", "as-same"], "customers sent it at "),
        (kill, ["--property", "DELAY=1"], "only once, and the broker released"),
        (kill, ["--transactions", "--commits", "--special", "1"], "only once; its transaction was committed"),
    ]:
        consumer = billing() | {"facts": {"billed": r"^billed (\d+)"}}
        programs = {"customers": customers(*options), "billing": consumer, "checker": service("answer")}
        job = drill(session, [fault], [EVERY | {"once": True}], programs, phases={"hold": "70 s"})
        keys = check_of(run(session, f"a copy with {options} fails", job, 1)["plan"], "once")["keys"]
        places = [key["where"] for key in keys if key["stage"] == "stored-twice"]
        session.check("and its origin is named", places and all(origin in each for each in places), f"{keys}")


def two_consumers(session):
    # The first consumer drops an order, and also passes it on. The second one writes elsewhere.
    topics = {"orders": {"queues": 1}, "mails": {"queues": 1}}
    programs = {
        "billing": billing("--drops", "7", "--forwards", "mails", "--also-charges"),
        "mailer": billing(
            "--topic", "mails", "--group", "mailer", "--refuses", "7", "--reconsume-times", "0"
        ),
    }
    result = run(session, "a dropped order fails", drill(session, [], [EVERY], programs, topics=topics), 1)[
        ""
    ]
    session.check("in the consumer that the verifier reads", failed_keys(result) == {"7": "not-applied"})
    programs["mailer"] |= {"host": "billing", "run": [*programs["mailer"]["run"], "--drops", "7"]}
    result = run(
        session, "also if both write there", drill(session, [], [EVERY], programs, topics=topics), 1
    )[""]
    session.check("but then either can be the cause", failed_keys(result) == {"7": "unknown"})


def pipelines(session):
    def expect(name, stage, options, faults=(), kind="every"):
        programs = {
            "relay": billing("--forwards", "bills", "--group", "relay", *options) | {"facts": {}},
            "billing": billing("--topic", "bills"),
        }
        topics = {"orders": {"queues": 1}, "bills": {"queues": 1}}
        job = drill(session, faults, [EVERY | {"once": kind == "once"}], programs, topics=topics)
        runs = run(session, f"a relay that {name} fails", job, 1)
        result = runs.get("plan") or runs[""]
        found = set(failed_keys(result, kind).values())
        session.check(f"as {stage}", found == {stage}, f"{check_of(result, kind)}")

    expect("ignores a refused send", "unconfirmed", ["--misroutes", "7"])
    gives_back = ["--misroutes", "7", "--refuses", "7", "--reconsume-times", "0"]
    expect("gives that message back", "dead", gives_back)
    expect("is killed", "sent-twice", [], [shop.KILL | {"on": "relay"}], "once")

    # The broker is read-only for a while, and the consumer commits although its retry was refused.
    change = {"do": "operator.reconfigure", "on": "broker-a", "for": "0 s"}
    faults = [
        change | {"set": {"brokerPermission": bits}, "when": when} for bits, when in [(4, "0 s"), (6, "15 s")]
    ]
    job = drill(session, faults, [EVERY], {"billing": billing("--refuses", "8", "--work", "1.5")})
    result = run(session, "a refused retry fails", job, 1)["plan"]
    session.check(
        "not in the listener", failed_keys(result) == {"8": "retrying"}, f"{check_of(result, 'every')}"
    )
    session.check("and no broker has taken it back", messages_of(result)["retried"] == 0)


def aims(session):
    def killed_at(point, on="billing", **programs):
        fault = {"do": "process.kill", "on": on, "when": {"message": point}, "for": "1 s"}
        return drill(session, [fault], programs={"billing": billing()} | programs)

    result = run(session, "a kill before a commit fails", killed_at("before-offset-commit"), 1)["plan"]
    # The consumer commits every 5 s, and gets two orders a second.
    session.check("it repeats all since the last commit", 9 <= check_of(result, "once")["failed"] <= 12)

    result = run(session, "a kill after a delivery fails", killed_at("after-delivery"), 1)["plan"]
    once = check_of(result, "once")
    session.check("that delivery had no effect", once["redeliveries"] == once["failed"] + 1, f"{once}")

    job = drill(session, [LOST_ANSWER], [EVERY])
    found = messages_of(run(session, "a lost answer passes", job, 0)["plan"])
    session.check(
        "one message is stored without it", found["stored"] == found["acknowledged"] + 1, f"{found}"
    )
    session.check("and the program saw that", len(printed(session, "plan", "refused")) == 1)

    sender = customers("--transactions", "--commits", "--first", "${incarnation}001", restart=True)
    sender["facts"] = {"accepted": r"^accepted (\d+)"}
    fault = {
        "do": "process.kill",
        "on": "customers",
        "when": {"message": "before-transaction-end"},
        "for": "1 s",
    }
    job = drill(session, [fault], [EVERY], {"customers": sender, "checker": service("answer")})
    result = run(session, "a kill before the end of a transaction passes", job, 0)["plan"]
    session.check(
        "the broker asks about that one",
        result["metrics"]["transaction.checks"] == 1,
        json.dumps(result["metrics"]),
    )

    for when in [{"message": "before-lunch"}, {"message": "before-answer", "effect": 1}, {"effect": 0}]:
        job = drill(session, [shop.KILL | {"when": when}])
        session.expect(f"{when} is refused", ["run", job, ALLOW], 2, "/faults/plan/0/when")


if __name__ == "__main__":
    sys.exit(
        shop.main(
            kinds_of_sends,
            without_patterns,
            idle_consumers,
            several_producers,
            stages,
            neighbours,
            copies,
            two_consumers,
            pipelines,
            aims,
        )
    )
