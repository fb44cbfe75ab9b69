"""operator.upgrade and drydock run upgrade, on RocketMQ's jars."""

import json
import os
import sys
import zipfile

from jar_clients import run_with_elections
from jars import EQUAL, ROOT, WORLD, copy_jars, drill, main, run

QUICK = ["--clients", "drydock", "--set", "timing/pre_touch=instant"]
BROKER = ["--conf", ROOT / "docs/examples/broker.conf"]
CONTROLLED = ["--conf", ROOT / "docs/examples/controller"]
FOUR_TO_FIVE = ["--rocketmq", "4.9.4", "--to", "5.3.3"]
UP = {"do": "operator.upgrade", "on": "a", "to": "5.3.3"}
BACK = {"do": "operator.upgrade", "on": "a", "to": "initial", "when": {"after_end_of": 0}}


def pair(session, master="", slave=""):
    (session.folder / "m.conf").write_text(f"brokerName=a\nbrokerRole=SYNC_MASTER\n{master}")
    (session.folder / "s.conf").write_text(f"brokerName=a\nbrokerId=1\nbrokerRole=SLAVE\n{slave}")
    return ["--conf", "m.conf", "--conf", "s.conf"]


def steps_of(session, *faults, **keys):
    load = {"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {}}}
    return drill(
        session,
        *faults,
        rocketmq="4.9.4",
        load=load,
        phases={"warm": "2 s", "hold": "1 s", "heal": "1 s"},
        **keys,
    )


def rehearse(session, name, words, status):
    """Returns the run that has the rollback."""
    return max(run(session, name, words, status), key=lambda each: len(each["steps"]))


def bad_upgrades(session):
    for words, text in (
        (BROKER, "--to"),
        (["--to", "5.5.1"], "--conf"),
        ([*BROKER, "--to", "5.3.3"], "--rocketmq"),
        ([*BROKER, "--to", "5.5.1/../x"], "give a release"),
        ([*BROKER, "--to", "."], "no rocketmq-broker"),
        ([*BROKER, "--to", "5.5.1", "--world", "sim"], "sim-rocketmq"),
        ([*BROKER, "--to", "5.5.1", "--to-set", "listenPort=1"], "cannot change"),
        ([*BROKER, "--to", "5.5.1", "--kinds", "odd"], "no kind 'odd'"),
        ([*BROKER, *FOUR_TO_FIVE, "--kinds", "timed"], "4.9.4 lacks"),
        (["--conf", ROOT / "docs/examples/dledger", "--to", "4.4.0"], "no DLedger mode"),
        ([*CONTROLLED, "--to", "4.9.4"], "no Controller mode"),
    ):
        session.expect(f"the refusal says {text}", ["run", "upgrade", *words], 2, text)
    for change, text in (({"on": "p"}, "servers"), ({"for": "1 s"}, "recovered"), ({"to": "new"}, "initial")):
        session.expect(f"{change} is refused", ["check", steps_of(session, UP | change)], 2, text)


def missing_release(session):
    (session.folder / "mvn").symlink_to("/bin/false")
    home = session.folder / "home/lib"
    home.mkdir(parents=True)
    for name in ("broker", "namesrv"):
        zipfile.ZipFile(home / f"rocketmq-{name}-5.3.3.jar", "w").close()
    changes = {"PATH": f"{session.folder}:{os.environ['PATH']}", "XDG_CACHE_HOME": str(session.folder)}
    words = ["run", "upgrade", *BROKER, "--rocketmq-home", "home", "--to", "5.4.0", "--out", "out"]
    session.expect("it is named", words, 2, "could not download RocketMQ 5.4.0", env=os.environ | changes)
    session.check("before the first run", not (session.folder / "out").exists())


def changed_keys(session):
    """The model restarts the broker without another release, but has the same tables."""

    def change_with(master, **more):
        file = steps_of(session, UP | more, topology={"brokers": {"a": {}, "b": {"role": "slave"}}})
        done = session.run("run", file, *pair(session, master), "--json")
        session.check("the model gives no answer", done.returncode == 4, done.stderr)
        (change,) = json.loads(done.stdout)["release_changes"]
        return change, {key["name"] for key in change["keys"] if key["given"]}

    change, keys = change_with("haSlaveFallbehindMax=1000000\n")
    session.check(
        "RocketMQ 5 ignores a key, and waits for no slave",
        keys == {"brokerRole", "haSlaveFallbehindMax"},
        str(keys),
    )
    session.check(
        "defects open and close",
        "one-in-sync-replica" in change["opens"] and "empty-last-file" in change["closes"],
    )
    change, keys = change_with("inSyncReplicas=2\n")
    session.check(
        "a key that was set in advance helps",
        keys == {"inSyncReplicas"} and "one-in-sync-replica" not in change["opens"],
        str(keys),
    )
    change, _ = change_with("flushDiskType=SYNC_FLUSH\n", set={"flushDiskType": "ASYNC_FLUSH"})
    session.check("a weaker setting closes no defect", "unwritten-records" not in change["closes"])
    topology = {"name_servers": {"ns": {}}, "brokers": {"a": {}}}
    for servers, count in ((["ns"], 0), (["ns", "a"], 1)):
        file = steps_of(session, *(UP | {"on": server} for server in servers), topology=topology)
        changes = json.loads(session.run("run", file, "--json").stdout).get("release_changes", [])
        session.check(f"the upgrade of {servers} changes {count} brokers", len(changes) == count)


def failed_rollback(session):
    """The old release gets a setting with which it cannot start."""
    file = steps_of(session, UP, BACK | {"set": {"mappedFileSizeConsumeQueue": 2000}})
    up, back = run(session, "it is a finding", [file], 1)[0]["steps"]
    session.check("the upgrade works", up["recovered_ns"] > up["started_ns"] > 0, str(up))
    session.check(
        "the rollback has RocketMQ's error",
        back["started_ns"] < 0 and "length not matched" in back["error"],
        str(back),
    )
    log = (session.folder / "out/rocketmq-logs/seed-1.log").read_text()
    session.check(
        "only the second broker has the keys of RocketMQ 5",
        [f"a#{n} INFO timerWheelEnable=" in log for n in (1, 2, 3)] == [False, True, False],
    )
    session.expect("it replays", ["replay", "out/repro.json"], 1, EQUAL)


def classic(session):
    files = pair(session, "inSyncReplicas=2\ntotalReplicas=2\n")
    result = rehearse(session, "4.9.4 to 5.3.3 passes", ["upgrade", *files, *FOUR_TO_FIVE], 0)
    order = [fault["target"] for fault in result["faults"]]
    session.check(
        "the master comes last",
        order == ["name-server", *["slave-1", "master"] * 2, "name-server"],
        str(order),
    )
    session.check("each step recovers", all(step["recovered_ns"] > 0 for step in result["steps"]))
    session.check(
        "both releases wait for the slave", all(result["faults"][i]["rto_client_ns"] > 5e9 for i in (1, 3))
    )
    session.check(
        "each repeat has its step",
        sum(step["repeated"] for step in result["steps"]) == result["metrics"]["delivered_again"],
    )


def master_address(session):
    """A slave of RocketMQ 5 with haMasterAddress never replicates."""
    files = pair(session, slave="haMasterAddress=127.0.0.1:10912\n")
    result = rehearse(
        session, "the control fails", ["upgrade", *files, *FOUR_TO_FIVE, *QUICK, "--kinds", "ordinary"], 1
    )
    stuck = [step["timed_out"] for step in result["steps"]]
    session.check(
        "until the slave's rollback", stuck == [False, True, True, False, False, False], str(result["steps"])
    )


def stopped_wheel(session):
    """The rollback delivers the waiting messages, so the final checkers find nothing."""
    load = {"producers": {"p": {"rate": "1/s", "delay": "2 s"}}, "consumers": {"c": {}}}
    stop = UP | {"to": "initial", "set": {"timerStopEnqueue": True}}
    (result,) = run(session, "a stalled kind fails", [drill(session, stop, BACK, load=load, phases={})], 1)
    session.check(
        "at its step", [step["timed_out"] for step in result["steps"]] == [True, False], str(result["steps"])
    )


def hidden_loss(session):
    """RocksDB queues that are built from a log lack its first message. The old files still have it."""
    change = ["--to-set", "storeType=defaultRocksDB", "--kinds", "ordinary"]
    runs = run(
        session, "the rollback does not hide it", ["upgrade", *BROKER, *FOUR_TO_FIVE, *QUICK, *change], 1
    )
    lost = sorted([step["lost"] for step in each["steps"]] for each in runs)
    session.check("it counts at the broker's upgrade", lost == [[0, 0, 0, 0], [0, 1]], str(lost))


def own_build(session):
    run(session, "the jars are fetched", [steps_of(session)], 0)
    copy_jars("4.9.4", session.folder / "build")
    session.expect(
        "its version is checked",
        ["run", steps_of(session, UP | {"home": "build"}), *WORLD],
        2,
        "has RocketMQ 4.9.4",
    )
    (session.folder / "build/lib/rocketmq-store-4.9.4.jar").unlink()
    words = ["upgrade", *BROKER, "--rocketmq", "4.9.4", "--to", "build", *QUICK, "--kinds", "ordinary"]
    result = rehearse(session, "a broken build fails", words, 1)
    session.check(
        "with its error", "NoClassDefFoundError" in result["steps"][1]["error"], str(result["steps"])
    )
    session.check("the rollback saves every message", result["metrics"]["acked_loss"] == 0)


def on_linux(session):
    done = session.run(
        "run",
        steps_of(session, UP, BACK, clients="5.5.1"),
        "--world",
        "rocketmq",
        "--json",
        env=os.environ | {"DRYDOCK_JVM_LOGS": str(session.folder)},
    )
    (result,) = json.loads(done.stdout)["cells"][0]["runs"]
    session.check("both steps pass", done.returncode == 0 and len(result["steps"]) == 2, result["note"])
    newer = [log for log in session.folder.glob("jvm-*.log") if "timerWheelEnable=" in log.read_text()]
    session.check("one JVM was a broker of RocketMQ 5", len(newer) == 1)


def controlled(session):
    result = run_with_elections(session, ["upgrade", *CONTROLLED, "--to", "5.5.1"])
    session.check("there is one switchover in each direction", result["metrics"]["elections"] == 2)


if __name__ == "__main__":
    sys.exit(
        main(
            bad_upgrades,
            missing_release,
            changed_keys,
            failed_rollback,
            classic,
            master_address,
            stopped_wheel,
            hidden_loss,
            own_build,
            on_linux,
            controlled,
        )
    )
