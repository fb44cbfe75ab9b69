"""Apache RocketMQ on a disk that loses power: run --world rocketmq, and confirm --explore."""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "remote"))
from command_test import main, sizes
from linux_world import needs_root
from real_slurm import RealSlurm

# With this interval, no flush happens to fall between the last message and the power loss.
DRILL = ["run", "windows/async-flush", "--world", "rocketmq", "--seed", 1, "--json",
         "--set", "flushIntervalCommitLog=60000", "--set", "phases/inject=0s",
         "--set", 'phases/hold={"until": {"event": "process.killed"}, "at_most": "60 s"}']


def check_losses(session, store, *options):
    if not needs_root(session, "a power loss on RocketMQ"):
        return
    done = session.run(*DRILL, *options)
    result = json.loads(done.stdout)
    metrics = {cell["values"]["window"]: cell["runs"][0]["metrics"] for cell in result["cells"]}
    session.check(f"{store}: ASYNC_FLUSH loses messages", metrics["open"]["acked_loss"] > 0, str(metrics))
    session.check(f"{store}: SYNC_FLUSH loses none",
                  metrics["sync-flush"]["acked_loss"] == 0 < metrics["sync-flush"]["send.acked"],
                  str(metrics))
    session.check(f"{store}: the drill passes on RocketMQ",
                  (done.returncode, result["world"]) == (0, "rocketmq"), done.stderr)


def default_store(session):
    check_losses(session, "the default store")


def rocksdb_queues(session):
    check_losses(session, "RocksDB queues", "--set", "storeType=defaultRocksDB")


def generated_plan(session):
    if not needs_root(session, "a generated plan on RocketMQ"):
        return
    words = ["confirm", "--explore", "--mode", "single", "--seed", 1, "--sim-seed", "1..10", "--out", "out"]
    with RealSlurm() as slurm:
        slurm.start()
        first = session.run(*words, "--on", "slurm", "--shards", 1, env=slurm.environment)
    file = session.folder / "out/plan-1/confirm.json"
    result = json.loads(file.read_text())
    cell, = result["cells"]
    session.check("a shard compares a plan", first.returncode in (0, 1) and cell["real"][0]["answered"],
                  first.stdout + first.stderr)
    cell["differences"] = ["acked_loss"]
    file.write_text(json.dumps(result))
    session.expect("a second command uses the stored result", words, 1, "DIFFERS in acked_loss")
    session.expect("a disagreement is saved as a drill", ["check", "out/disagreements/plan-1.json"], 0)


if __name__ == "__main__":
    sys.exit(main(default_store, *sizes.size([], [rocksdb_queues, generated_plan])))
