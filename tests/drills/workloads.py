"""Failing consumers, delayed and transactional messages, and the options of producers. Prints TAP."""

import json
import sys

from command_test import CASES, ROOT, main

SECOND = 10**9
SMALL = {"mappedFileSizeCommitLog": 1 << 20, "mappedFileSizeConsumeQueue": 20_000, "maxHashSlotNum": 500,
         "maxIndexNum": 2000, "flushDiskType": "SYNC_FLUSH", "messageDelayLevel": "1s 5s 1s 2s",
         "transactionTimeOut": 1000, "transactionCheckInterval": 2000}
COUNT = 100
READER = {"c": {}}


def drill(producer=None, consumers=None, faults=(), conf=None, brokers=("a",)):
    scenario = {
        "timing": "instant",
        "topology": {"name_servers": {"ns": {}}, "brokers": {name: {} for name in brokers}},
        "conf": {name: {**SMALL, **(conf or {})} for name in brokers},
        "topics": {"drill": {"queues": 2}},
        "load": {"producers": {"p": {"rate": 50, "body": 64, "messages": COUNT, **(producer or {})}}},
        "phases": {"warm": "1 s", "inject": "3 s", "hold": "15 s"},
    }
    if consumers:
        scenario["load"]["consumers"] = consumers
    if faults:
        scenario["faults"] = {"f": list(faults)}
    return scenario


def save(session, scenario):
    (session.folder / "d.json").write_text(json.dumps(scenario))
    return "d.json"


def measure(session, scenario):
    """Returns the metrics of one run, with its verdict and the number of acknowledged sends."""
    done = session.run("run", save(session, scenario), "--json", "--jobs", "1")
    assert done.returncode in (0, 1), done.stdout[-2000:] + done.stderr
    run = json.loads(done.stdout)["cells"][0]["runs"][0]
    return {**run["metrics"], "verdict": run["verdict"], "acked": run["loss"]["acked"]}


def shows(session, name, scenario, expected):
    """Checks metrics against values or predicates. The default verdict is pass."""
    found = measure(session, scenario)
    wrong = {key: found.get(key) for key, value in {"verdict": "pass", **expected}.items()
             if not (value(found[key]) if callable(value) else found.get(key) == value)}
    session.check(name, not wrong, f"{wrong} in {found}")
    return found


def positive(value):
    return value > 0


def retries(session):
    always = {"fails": {"max_reconsume_times": 2}}
    dead = {"retry.failures": 3 * COUNT, "retry.redelivered": 2 * COUNT, "retry.dead_letters": COUNT,
            "delivered": COUNT, "delivered_again": 0, "duplicates": 0}
    shows(session, "a message is a dead letter after maxReconsumeTimes retries",
          drill({}, {"c": always}), dead)
    shows(session, "so it is without a route",
          drill({"broker": "a", "queues": 2}, {"c": {**always, "broker": "a"}}), dead)
    member = {**always, "group": "g"}
    shows(session, "a group shares the retry queues of two brokers",
          drill({}, {"c": member, "d": member}, brokers=("a", "b")),
          {"retry.dead_letters": COUNT, "retry.waiting": 0, "duplicates": 0})
    shows(session, "a message that fails once is processed once",
          drill({}, {"c": {"fails": {"times": 1}}}), {"retry.failures": COUNT, "retry.succeeded": COUNT})
    shows(session, "a consumer that fails for a second fails on that second's messages",
          drill({"messages": 500}, {"c": {"fails": {"after": "5 s", "for": "1 s"}}}),
          {"retry.succeeded": lambda count: 48 <= count <= 52, "retry.waiting": 0})
    shows(session, "retries that are not due are waiting",
          drill({}, {"c": always}, conf={"messageDelayLevel": "1h"}), {"retry.waiting": COUNT})
    kill = {"do": "process.kill", "on": "a", "when": "500 ms", "for": "1 s"}
    shows(session, "a killed broker loses no retry", drill({}, {"c": always}, [kill]),
          {"retry.dead_letters": positive, "retry.waiting": 0})
    power_loss = {"do": "host.power-loss", "on": "a-host", "when": "11050 ms", "for": "1 s"}
    lazy = {"flushDiskType": "ASYNC_FLUSH", "flushCommitLogLeastPages": 100}
    shows(session, "a power loss takes retries that were not flushed",
          drill({}, {"c": {**always, "after": "12 s"}}, [power_loss], lazy),
          {"acked_loss": 0, "retry.lost": positive, "verdict": "safety"})


def delays(session):
    delayed = {"delay_level": 2}
    shows(session, "a delayed message is at most one poll late", drill(delayed, READER),
          {"delivered": COUNT, "duplicates": 0, "delayed.lateness": lambda ns: ns < SECOND // 5})
    shows(session, "a message that is not due is not lost",
          drill(delayed, READER, conf={"messageDelayLevel": "1h"}),
          {"delayed.waiting": COUNT, "delivered": 0})
    step = {"do": "clock.step", "on": "a-host", "when": "2 s", "by": "10 s"}
    shows(session, "a clock that jumps ahead delivers early", drill(delayed, READER, [step]),
          {"delayed.early": COUNT, "verdict": "safety"})
    wipe = {"do": "disk.wipe", "on": "a-host", "when": "2 s"}
    shows(session, "a waiting message that leaves the log is lost", drill(delayed, READER, [wipe]),
          {"acked_loss": COUNT, "verdict": "safety"})


def transactions(session):
    found = shows(session, "rolled-back messages are neither delivered nor lost",
                  drill({"transaction": {"rollback": "30%"}}, READER),
                  {"transaction.rolled_back": positive, "transaction.lateness": lambda ns: ns < SECOND})
    session.check("all others are delivered", found["delivered"] + found["transaction.rolled_back"] == COUNT)
    unknown = {"transaction": {"unknown": "100%", "checks": 3}}
    shows(session, "an unknown transaction waits for the check that decides it", drill(unknown, READER),
          {"delivered": COUNT, "transaction.checks": lambda count: count >= 3 * COUNT,
           "transaction.lateness": lambda ns: 5 * SECOND < ns < 8 * SECOND})
    shows(session, "it is waiting until then", drill(unknown, READER, conf={"transactionTimeOut": 60_000}),
          {"transaction.waiting": COUNT})
    shows(session, "it is lost after transactionCheckMax checks",
          drill(unknown, READER, conf={"transactionCheckMax": 2}),
          {"acked_loss": COUNT, "transaction.stranded": COUNT, "verdict": "safety"})
    kill = {"do": "process.kill", "on": "p", "when": "0 s", "for": "1 s"}
    shows(session, "a restarted producer answers for its predecessor, and sends only the rest",
          drill(unknown, READER, [kill]),
          {"acked": lambda count: COUNT - 1 <= count <= COUNT, "transaction.waiting": 0})


def awaited_messages(session):
    """The messages that arrive in time must not hide those that never arrive."""
    def outlasts_hold(ns):
        return 15 * SECOND < ns < 30 * SECOND

    some = {"transaction": {"unknown": "30%"}}
    shows(session, "a transaction that is never checked is late",
          drill(some, READER, conf={"transactionTimeOut": 600_000}),
          {"delivered": positive, "transaction.lateness": outlasts_hold})
    gone = {"do": "host.destroy", "on": "reader-host", "when": "500 ms"}
    for name, producer in {"transaction": {"transaction": {}}, "delayed": {"delay_level": 1}}.items():
        scenario = drill(producer, {"c": {"host": "reader-host"}}, [gone])
        scenario["topology"]["hosts"] = {"reader-host": {}}
        shows(session, f"{name}: a message that no consumer reads is late", scenario,
              {"delivered": positive, f"{name}.lateness": outlasts_hold})
    paused = {"do": "process.pause", "on": "d", "when": "0 s", "for": "10 s"}
    for name, producer in {"transaction": {"transaction": {}}, "delayed": {"delay_level": 1}}.items():
        shows(session, f"{name}: a fast group does not hide a slow one",
              drill(producer, {"c": {}, "d": {}}, [paused]),
              {f"{name}.lateness": lambda ns: ns > 9 * SECOND})
    unread = drill({"transaction": {}}, {"c": {"topic": "drill"}})
    unread["topics"]["other"] = {"queues": 1}
    unread["load"]["producers"]["q"] = {**unread["load"]["producers"]["p"], "topic": "other"}
    shows(session, "a message in a topic without a consumer is not late", unread,
          {"acked": 2 * COUNT, "delivered": COUNT, "transaction.lateness": lambda ns: ns < SECOND})


def open_limits(session):
    """A limit is undecided if something that it did not examine could still break it."""
    def answers(name, scenario, limit, status):
        done = session.run("run", save(session, {**scenario, "expectations": [limit]}), "--json")
        kinds = [doubt["kind"] for doubt in json.loads(done.stdout)["judgement"]["doubts"]]
        expected = (status, ["incomplete"] if status == 4 else [])
        session.check(name, (done.returncode, kinds) == expected, f"{done.returncode} {kinds}")

    endless = drill({"transaction": {"unknown": "30%"}}, READER, conf={"transactionTimeOut": 60_000})
    answers("a check that has not come can break a limit", endless, "transaction.lateness < 40 s", 4)
    answers("but not one above its time", endless, "transaction.lateness < 63 s", 0)
    answers("the wait so far breaks a lower limit", endless, "transaction.lateness < 5 s", 1)
    gone = {"do": "host.destroy", "on": "reader-host", "when": "500 ms"}
    kill = {"do": "process.kill", "on": "c", "when": "0 s", "for": "10 s"}
    for name, producer in {"transaction": {"transaction": {}}, "delayed": {"delay_level": 1}}.items():
        scenario = drill(producer, {"c": {"host": "reader-host"}}, [gone])
        scenario["topology"]["hosts"] = {"reader-host": {}}
        answers(f"{name}: no limit holds without a consumer", scenario, f"{name}.lateness < 1 h", 4)
        answers(f"{name}: a consumer's recovery is not measured", drill(producer, READER, [kill]),
                "delivery.recovery < 2 s", 4)
    mixed = drill({"delay_level": 1}, {"c": {"topic": "drill"}, "d": {"topic": "other"}}, [kill])
    mixed["topics"]["other"] = {"queues": 1}
    mixed["load"]["producers"]["q"] = {"topic": "other", "rate": 5}
    answers("another group's recovery does not stand in", mixed, "delivery.recovery < 2 s", 4)
    answers("it is measured with ordinary messages", drill({}, READER, [kill]), "delivery.recovery < 2 s", 1)


def producers(session):
    shows(session, "sizes are drawn by weight",
          drill({"body": [{"size": 64, "weight": 3}, "2 KiB"]}, conf={"maxMessageSize": 1024}),
          {"acked": lambda count: 60 < count < 90})
    bursts = drill({"burst": 40, "rate": 4, "messages": 1000})
    shows(session, "bursts at 0 s and at 10 s fill a load of 19 s", {**bursts, "phases": {"warm": "5 s"}},
          {"acked": 80})
    session.expect("the sends of a killed producer end with it",
                   ["run", CASES / "drills/killed-producer.json", "--jobs", "1"], 0)


def refusals(session):
    for producer, consumer, text in (
            ({"body": []}, {}, "must have 1 to 100 sizes"),
            ({"body": [{"size": "5 MiB"}]}, {}, "/body/0/size: must be 1 B to 4 MiB"),
            ({"attempt_timeout": "3 s"}, {}, "make it shorter than timeout"),
            ({"transaction": {}, "delay_level": 1}, {}, "does not delay transactional messages"),
            ({"transaction": {}, "broker": "a", "queues": 2}, {}, "needs a route from name servers"),
            ({"transaction": {"checks": 2}}, {}, "has no effect"),
            ({}, {"fails": {}, "ordered": True}, "not supported for an ordered consumer"),
            ({"delay": "5 s", "delay_level": 1}, {}, "cannot be combined with delay_level"),
            ({"delay": "2 h"}, {}, "must be 1 s to 1 h"),
            ({}, {"pop": {}, "fails": {}}, "cannot be combined with fails"),
            ({}, {"pop": {}, "batch": 33}, "at most 32 for a pop consumer"),
            ({}, {"fails": {"after": "1 h"}}, "must be shorter than the load")):
        session.expect(text, ["check", save(session, drill(producer, {"c": consumer}))], 2, text)
    session.expect("a metric without its workload gives no answer",
                   ["run", save(session, drill()), "--expect", "retry.lost = 0"], 4, "'fails'")


def missing_consumer(session):
    file = save(session, drill())
    for metric in ("delivered_again", "delivery_skipped", "undelivered", "delivered_gone"):
        session.expect(f"{metric} = 0 does not pass without a consumer",
                       ["run", file, "--expect", f"{metric} = 0"], 4, "there is no consumer")
    session.expect("an allowance needs none", ["run", file, "--expect", "delivery_skipped >= 0"], 0)
    (session.folder / "broker.conf").write_text("flushDiskType=SYNC_FLUSH\n")
    done = session.run("run", "--conf", "broker.conf", "--seed", 1, "--faults", "process-kill",
                       "--expect", "delivered_gone = 0", "--json")
    account, = json.loads(done.stdout)["cells"][0]["accounts"]
    session.check("in a basic fault, such a condition covers every message",
                  (done.returncode, account["delivered"]) == (0, account["acked"]), str(account))


def only_on_rocketmq(session):
    for name, scenario in (("timer wheel", drill({"delay": "1 s"}, READER)),
                           ("Pop consumption", drill(consumers={"c": {"pop": {}}})),
                           ("RocksDB", drill(conf={"storeType": "defaultRocksDB"})),
                           ("writeWithoutMmap", drill(conf={"writeWithoutMmap": True}))):
        done = session.run("run", save(session, scenario), "--rocketmq", "5.5.1", "--json")
        line, = json.loads(done.stdout)["unsimulated"]
        session.check(f"{name} is named, and makes the answer inconclusive",
                      done.returncode == 4 and name in line and "--world sim-rocketmq" in line, line)
    for path in sorted((ROOT / "scenarios/rocketmq").glob("*.json")):
        # These expect a harm that the model lacks, and a failed check outranks the missing answer.
        harms = ("stale-route", "zero-entry", "acl-pop", "proxy-fifo", "proxy-master-down", "proxy-restart")
        # A power loss loses messages in `broadcast`. In `new-address`, the run ends before Drydock's own
        # consumer resumes.
        status = 1 if path.stem in (*harms, "broadcast", "new-address") else 4
        session.expect(f"the model refers {path.name} to the jars", ["run", path], status, "sim-rocketmq")
    session.expect("timed messages need a consumer", ["check", save(session, drill({"delay": "1 s"}))], 2,
                   "only a consumer notices")
    session.expect("a wrong store type is reported",
                   ["run", save(session, drill()), "--set", "storeType=rocksdb"], 0, "defaultRocksDB")
    session.expect("confirm has nothing to compare", ["confirm", "rocketmq/pop"], 2, "--world sim-rocketmq")
    session.expect("RocketMQ 4 would ignore the delay",
                   ["run", "rocketmq/timed", "--world", "rocketmq", "--rocketmq", "4.9.8"], 2,
                   "before RocketMQ 5.0")


def examples(session):
    for path in sorted((ROOT / "scenarios/workloads").glob("*.json")):
        session.expect(f"{path.name} holds", ["run", path, "--jobs", "1"], 0)


if __name__ == "__main__":
    sys.exit(main(retries, delays, transactions, awaited_messages, open_limits, producers, refusals,
                  missing_consumer, only_on_rocketmq, examples))
