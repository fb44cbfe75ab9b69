"""Pop consumers, and timed and delayed messages, on Apache RocketMQ."""

import json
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


def run(session, *options):
    (session.folder / "drill.json").write_text(json.dumps(DRILL))
    done = session.run("run", "drill.json", "--world", "rocketmq", "--seed", 1, "--json", *options)
    assert done.stdout, done.stderr
    result, = json.loads(done.stdout)["cells"][0]["runs"]
    return done.returncode, result["metrics"], result["note"]


def sound_broker(session):
    status, metrics, note = run(session, "--set", "storeType=defaultRocksDB")
    session.check("every message arrives, and none is early",
                  status == 0 and metrics["undelivered"] == metrics["delayed.early"] == 0, note)
    session.check("the unacknowledged messages come back",
                  0 < metrics["pop.returned"] < metrics["pop.processed"], str(metrics))


def stopped_timer(session):
    """This setting is the seeded bug. The revival of popped messages needs the timer wheel too."""
    status, metrics, note = run(session, "--set", "timerStopEnqueue=true")
    session.check("the timed messages are lost",
                  status == 1 and metrics["acked_loss"] == metrics["delayed.stranded"] > 0, note)
    session.check("the unacknowledged messages are lost",
                  metrics["pop.lost"] > 0 == metrics["pop.returned"], str(metrics))


if __name__ == "__main__":
    sys.exit(main(sound_broker, stopped_timer))
