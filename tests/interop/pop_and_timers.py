"""Pop consumers, and timed and delayed messages, on Apache RocketMQ and on an own build."""

import json
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import main

DRILL = {
    "topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}}},
    "conf": {"a": {"flushDiskType": "SYNC_FLUSH", "mappedFileSizeCommitLog": 1 << 24}},
    "load": {"producers": {"timed": {"topic": "later", "rate": 5, "delay": "2 s"},
                           "delayed": {"topic": "popped", "rate": 5, "delay_level": 1}},
             "consumers": {"reader": {"topic": "later"},
                           "worker": {"topic": "popped", "pop": {"invisible": "2 s", "unacked": "50%"}}}},
    "phases": {"warm": "15 s", "inject": "0 s", "hold": "0 s"},
}


def run(session, *options, **changes):
    (session.folder / "drill.json").write_text(json.dumps(DRILL | changes))
    done = session.run("run", "drill.json", "--world", "rocketmq", "--seed", 1, "--json", *options)
    assert done.stdout, done.stderr
    result, = json.loads(done.stdout)["cells"][0]["runs"]
    return done.returncode, result.get("metrics"), result["note"]


def sound_broker(session):
    status, metrics, note = run(session, "--set", "storeType=defaultRocksDB")
    session.check("every message arrives, and none is early",
                  status == 0 and metrics["undelivered"] == metrics["delayed.early"] == 0, note)
    session.check("the unacknowledged messages come back",
                  0 < metrics["pop.returned"] < metrics["pop.processed"], str(metrics))


def stopped_timer(session):
    """This setting is the seeded bug. The revival of popped messages needs the timer wheel too."""
    # With a short invisible time, a slow broker can revive a message without the wheel.
    status, metrics, note = run(session, "--set", "timerStopEnqueue=true",
                                "--set", "load/consumers/worker/pop/invisible=20s")
    session.check("the timed messages are lost",
                  status == 1 and metrics["acked_loss"] == metrics["delayed.stranded"] > 0, note)
    session.check("the unacknowledged messages are lost",
                  metrics["pop.lost"] > 0 == metrics["pop.returned"], str(metrics))


def refused_timers(session):
    load = DRILL["load"] | {"consumers": {"reader": {"topic": "later"}}}
    status, _, note = run(session, "--set", "timerWheelEnable=false", load=load)
    session.check("refused timed messages give no PASS", status == 4 and "timed has not" in note, note)


def own_build(session):
    """The build is a renamed release, which the earlier parts have downloaded."""
    cache = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"))
    (session.folder / "build/lib").mkdir(parents=True)
    for jar in map(Path, (cache / "drydock/rocketmq-5.3.3/class-path").read_text().split(":")):
        (session.folder / "build/lib" / jar.name.replace("5.3.3", "5.9.0-SNAPSHOT")).symlink_to(jar)
    home = ["--rocketmq-home", "build", "--set", "phases/warm=1s"]
    load = {"producers": {"p": {"rate": 5}}}
    status, _, note = run(session, *home, "--set", "newKey=true", load=load)
    session.check("a key that the build ignores gives no PASS", status == 3 and "newKey=true" in note, note)
    (session.folder / "new.conf").write_text("flushDiskType=SYNC_FLUSH\nnewKey=true\n")
    status, metrics, note = run(session, *home, "--conf", "new.conf", load=load)
    session.check("neither does a key that it does not get", status == 4 and metrics["acked_loss"] == 0, note)


if __name__ == "__main__":
    sys.exit(main(sound_broker, stopped_timer, refused_timers, own_build))
