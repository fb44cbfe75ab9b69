"""Compares the ledger with the records that Drydock's and RocketMQ's clients keep themselves.

Both must be equal, apart from what a client does between its socket and its caller:

  unsent  The client has found no route or connection, so the attempt is not on the network.
  late    The client has timed out or died, but has still read SEND_OK from its socket.
  unused  A consumer has read a message, but has dropped it in a rebalance or died before its listener ran.
"""

import copy
import itertools
import json
import os
import random
from collections import Counter

import shop
import sizes

CONTROLLED = "enableControllerMode=true\ncontrollerAddr=10.0.0.1:9878\nallAckInSyncStateSet=true\n"
DLEDGER = "enableDLegerCommitLog=true\ndLegerGroup=a\ndLegerSelfId=n0\ndLegerPeers=" + ";".join(
    f"n{i}-10.0.1.{i + 1}:40911" for i in range(3)
)
SINGLE = [["flushDiskType=SYNC_FLUSH\nsyncFlushTimeout=1000"], ["flushDiskType=ASYNC_FLUSH"]]
REPLICATED = [["brokerRole=SYNC_MASTER"], [CONTROLLED], [DLEDGER], ["brokerName=a", "brokerName=b"]]
FAULTS = [
    {"do": "process.kill", "on": "role:master", "for": "1 s"},
    {"do": "host.power-loss", "on": "role:master", "for": "1 s"},
    {"do": "process.pause", "on": "role:master", "for": "4 s"},
    {"do": "disk.hang", "on": "role:master", "for": "4 s"},
    {"do": "net.partition", "on": "role:master", "for": "4 s"},
    {"do": "net.reset", "on": "role:master"},
    {"do": "process.kill", "on": "producer", "for": "1 s"},
    {"do": "process.kill", "on": "consumer", "for": "1 s"},
]
KINDS = [
    ({}, {}),
    ({"body": "8 KiB"}, {"batch": 3}),
    ({"delay_level": 1}, {}),
    ({"transaction": {"rollback": "20%", "unknown": "20%"}}, {}),
    ({}, {"fails": {"share": "20%", "times": 1}}),
    ({}, {"ordered": True}),
]


def generate(session, seed, clusters, clients):
    """Writes full.json. Returns the faults, and whether the producer uses transactions."""
    draw = random.Random(seed)
    producer, consumer = draw.choice(KINDS)
    faults = [
        each | {"when": f"{draw.randrange(6000)} ms"} for each in draw.sample(FAULTS, draw.randint(0, 2))
    ]
    drill = {
        "timing": "instant",
        "clients": clients,
        "topics": {"orders": {"queues": draw.choice([1, 4])}},
        "topology": {"name_servers": {"name-server": {}}, "brokers": {"broker-a": {}}},
        "load": {
            "producers": {"producer": {"topic": "orders", "rate": "10/s"} | producer},
            "consumers": {"consumer": {"topic": "orders", "group": "billing"} | consumer},
        },
        "phases": {"warm": "3 s", "inject": "10 s", "hold": "3 s", "heal": "3 s", "settle": "25 s"},
        "faults": {"plan": faults},
    }
    (session.folder / "drill.json").write_text(json.dumps(drill))
    files = []
    for number, text in enumerate(draw.choice(clusters)):
        (session.folder / f"{number}.conf").write_text(f"transactionCheckInterval=3000\n{text}\n")
        files += ["--conf", f"{number}.conf"]
    done = session.run("check", "drill.json", *files)
    assert done.returncode == 0, done.stderr
    scenario = json.loads(done.stdout)
    del scenario["format"]
    scenario.pop("matrix", None)
    scenario["faults"] = dict([next(iter(scenario["faults"].items()))])
    (session.folder / "full.json").write_text(json.dumps(scenario))
    return faults, "transaction" in producer


def differences_of(own, seen):
    """Yields a word for each difference. `seen` is None if the ledger lacks the attempt."""
    if seen is None:
        yield "WRONG attempt" if own["acked"] else "unsent"
    elif (seen["broker"], seen["queue"]) != (own["broker"], own["queue"]):
        yield "WRONG place"
    elif seen["acked"] != own["acked"]:
        yield "late" if own["unanswered"] and seen["acked"] else "WRONG answer"


def compare_attempts(send, attempts):
    """Returns the differences under the best choice of the attempts that were sent."""
    own = send["attempts"]
    # A client that has died has recorded no attempt.
    if not send["ended"]:
        return []
    choices = []
    for places in itertools.combinations(range(len(own)), len(attempts)):
        seen = dict(zip(places, attempts, strict=True))
        choices.append([word for i, each in enumerate(own) for word in differences_of(each, seen.get(i))])
    return min(choices, key=is_wrong, default=["WRONG further attempt"])


def compare(records, faults, has_transactions):
    """Returns the number of each kind of difference, and of the things that are equal."""
    own = records["own"]
    ledger = {message["key"]: message for message in records["ledger"]}
    found = Counter(sends=len(own["sends"]))
    found["WRONG messages"] = len(records["ledger"]) - len(
        ledger.keys() & {send["key"] for send in own["sends"]}
    )
    found["WRONG protocol"] = len(records["undecoded"])
    victims = {fault["on"] for fault in faults}
    may_drop = bool(victims & {"consumer", "role:master"})
    for send in own["sends"]:
        message = ledger.get(send["key"], {"attempts": [], "deliveries": []})
        found.update(compare_attempts(send, message["attempts"]))
        offsets = [attempt["offset"] for attempt in message["attempts"] if attempt["acked"]]
        found["WRONG offset"] += send["acked"] and send["offset"] not in offsets
        if has_transactions and send["acked"]:
            found["WRONG outcome"] += message.get("committed", False) and send["rolled_back"]
            found["WRONG outcome"] += bool(send["deliveries"]) and not message.get("committed")
        given, read = ({tuple(each) for each in side["deliveries"]} for side in (send, message))
        found["deliveries"] += len(given)
        found["WRONG delivery"] += len(given - read)
        found["unused" if may_drop else "WRONG delivery"] += len(read - given)
    for name, may_differ in [("retries", may_drop), ("checks", "producer" in victims)]:
        found[name] = own[name]
        further = sum(message[name] for message in ledger.values()) - own[name]
        found["unused" if may_differ and further > 0 else "WRONG " + name] += abs(further)
    return +found


def is_wrong(found):
    return any(name.startswith("WRONG") for name in found)


def check_seeded_bugs(session, records):
    bugs = {
        "lacks a message": lambda ledger: ledger.pop(1),
        "has a message twice": lambda ledger: ledger.append(ledger[0]),
        "lacks an acknowledgement": lambda ledger: ledger[0]["attempts"][-1].update(acked=False),
        "has a wrong offset": lambda ledger: ledger[0]["attempts"][-1].update(offset=7),
        "lacks a delivery": lambda ledger: ledger[0]["deliveries"].clear(),
        "has a further retry": lambda ledger: ledger[0].update(retries=9),
    }
    for name, change in bugs.items():
        changed = copy.deepcopy(records)
        change(changed["ledger"])
        session.check(f"a ledger that {name} is noticed", is_wrong(compare(changed, [], False)))


def compare_runs(session, seeds, clusters, clients, world):
    total = Counter()
    plain = None
    for seed in seeds:
        faults, has_transactions = generate(session, seed, clusters, clients)
        done = session.command(os.environ["LEDGER_DRIVER"], "full.json", seed, world)
        assert done.returncode == 0, done.stderr
        records = json.loads(done.stdout)
        found = compare(records, faults, has_transactions)
        session.check(f"seed {seed}", found["sends"] > 0 and not is_wrong(found), f"{found} {faults}")
        total += found + Counter(runs=1, identical_runs=not found.keys() & {"unsent", "late", "unused"})
        plain = plain or (records if not faults and not has_transactions else None)
    print("#", dict(total))
    session.check("most messages were delivered", total["deliveries"] > total["sends"] / 2)
    return plain


def own_clients(session):
    check_seeded_bugs(session, compare_runs(session, range(1, 101), SINGLE + REPLICATED, "drydock", "sim"))


def java_clients(session):
    compare_runs(session, range(1, sizes.size(5, 101)), SINGLE * 8 + REPLICATED, "rocketmq", "sim-rocketmq")


if __name__ == "__main__":
    raise SystemExit(shop.main(own_clients, java_clients))
