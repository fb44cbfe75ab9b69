"""`drydock store verify` against a real start of `drydock serve broker` on the same store. Prints TAP."""

import os
import shutil
import sys

from command_test import main
from serve import ADDRESSES, Broker, write_conf

SIZES = {
    "mappedFileSizeCommitLog": 65536,
    "mappedFileSizeConsumeQueue": 200,
    "maxHashSlotNum": 50,
    "maxIndexNum": 500,
}
QUEUE = "consumequeue/orders/0"
BROKEN = '{"a":'
REFUSAL = "a broker would not start on this store"


def write(*names, text=BROKEN):
    return lambda store: [(store / name).write_text(text) for name in names]


def resize(pattern, size):
    return lambda store: os.truncate(min(store.glob(pattern)), size)


def remove(name):
    return lambda store: (store / name).unlink()


def swap_type(name):
    """Puts a directory in the place of a file, and a file in the place of a directory."""

    def change(store):
        path = store / name
        if path.is_dir():
            shutil.rmtree(path)
            path.write_text("x")
        else:
            path.unlink(missing_ok=True)
            path.mkdir()

    return change


def both_copies(name):
    return write(f"config/{name}", f"config/{name}.bak")


# Each entry has the changes, and a text that the report must contain.
STOPS_BROKER = {
    "a short CommitLog file": ([resize("commitlog/*", 1000)], "has 1000 bytes, not 65536"),
    "a foreign file in the CommitLog": ([write("commitlog/notes")], "notes is not named by an offset"),
    "a short ConsumeQueue file": ([resize(f"{QUEUE}/*", 100)], "has 100 bytes, not 200"),
    "an empty first ConsumeQueue file": ([resize(f"{QUEUE}/*", 0)], "has 0 bytes, not 200"),
    "a foreign file in a ConsumeQueue": ([write(f"{QUEUE}/notes")], "notes is not named by an offset"),
    "a short index file": ([resize("index/*", 100)], "has 100 bytes"),
    "a long checkpoint": ([resize("checkpoint", 8192)], "has 8192 bytes"),
    "an empty state file with a damaged backup": (
        [write("config/topics.json", text=""), write("config/topics.json.bak")],
        "topics.json is empty",
    ),
    **{
        f"both copies of {name}": ([both_copies(name)], f"{name}.bak is damaged")
        for name in ("topics.json", "consumerOffset.json", "subscriptionGroup.json", "delayOffset.json")
    },
    **{
        f"{name} of the wrong type": ([swap_type(name)], f"{name} is not a")
        for name in ("abort", "checkpoint", "lock", "config", "consumequeue", "index")
    },
}
DAMAGE = {
    "a gap in the CommitLog": ([remove(f"commitlog/{65536:020}")], "is missing before"),
    "a gap in a ConsumeQueue": ([remove(f"{QUEUE}/{200:020}")], "the file at 200 is missing"),
    "a short checkpoint": ([resize("checkpoint", 10)], "has 10 bytes"),
    "a damaged backup": ([write("config/topics.json.bak")], "topics.json.bak is damaged"),
    "a damaged state file": (
        [write("config/delayOffset.json"), write("config/delayOffset.json.bak", text="{}")],
        "starts from the backup",
    ),
    "a damaged state file without a backup": ([write("config/delayOffset.json")], "without this state"),
    "a wrong checksum": (
        [write("config/delayOffset.json", text='{"checksum":"00000000","offsetTable":{}}')],
        "wrong checksum",
    ),
}
HARMLESS = {
    "no change": ([], "clean"),
    "what a kill during a save leaves": (
        [write("config/delayOffset.json", text=""), write("config/delayOffset.json.bak", text="{}")],
        "starts from the backup",
    ),
    "an empty last ConsumeQueue file": ([write(f"{QUEUE}/{10**6:020}", text="")], "clean"),
}


def make_store(session):
    """Returns the broker.conf, and a function that restores the store and then changes it."""
    store, original = session.folder / "store", session.folder / "original"
    conf = write_conf(session.folder, store, **SIZES)
    broker = Broker(conf)
    session.run("send", "--to", broker.at, "--topic", "orders", "--count", 160)
    broker.stop()
    shutil.copytree(store, original)

    def changed(changes):
        shutil.rmtree(store)
        shutil.copytree(original, store)
        for change in changes:
            change(store)
        return store

    return conf, changed


def starts(session, conf):
    process = session.start("serve", "broker", "--conf", conf, "--listen", next(ADDRESSES))
    served = any(line.startswith("serving ") for line in process.stdout)
    process.kill()
    process.communicate()
    return served


def agreement(session):
    conf, changed = make_store(session)
    for cases, status, refused in ((STOPS_BROKER, 1, True), (DAMAGE, 1, False), (HARMLESS, 0, False)):
        for name, (changes, text) in cases.items():
            done = session.expect(
                f"verify: {name}", ["store", "verify", changed(changes), "--conf", conf], status, text
            )
            seen = (REFUSAL in done.stdout, not starts(session, conf))
            session.check(
                f"verify and a broker agree: {name}", seen == (refused, refused), f"{seen}\n{done.stdout}"
            )


def reports(session):
    conf, changed = make_store(session)
    store = changed([resize("commitlog/*", 1000), resize(f"{QUEUE}/*", 100), both_copies("topics.json")])
    text = session.run("store", "verify", store).stdout
    session.check(
        "every reason is reported, also without a broker.conf",
        text.count("a broker refuses to start") == 3,
        text,
    )
    session.expect(
        "without a broker.conf, the sizes that a broker needs are named",
        ["store", "verify", changed([])],
        0,
        "only with mappedFileSizeConsumeQueue=200",
    )
    session.expect(
        "a file that only RocketMQ loads",
        ["store", "verify", changed([both_copies("consumerFilter.json")])],
        1,
        "(only RocketMQ loads it): a broker refuses to start",
    )
    session.expect(
        "a file that only a hardened broker loads",
        ["store", "verify", changed([write("lineage")])],
        1,
        "lineage is damaged",
    )
    conf.write_text(conf.read_text() + "mappedFileSizeConsumeQueue=400\n")
    session.expect(
        "a broker.conf that does not fit",
        ["store", "verify", changed([]), "--conf", conf],
        1,
        "has 200 bytes, not 400",
    )
    session.check("a broker refuses that too", not starts(session, conf))


if __name__ == "__main__":
    sys.exit(main(agreement, reports))
