"""RocketMQ's broker gets the user's settings as they are written, whatever the model makes of them."""

import json
import random
import re
import sys

from jars import EQUAL, POWER_LOSS, ROOT, WORLD, drill, main, run

FAST = ["--set", "timing/pre_touch=instant"]
SLOW_LOAD = {"producers": {"p": {"rate": "5/s"}}}


def confirmed_counts(session):
    """Returns how many settings each start of a broker has confirmed."""
    logs = "".join(file.read_text() for file in (session.folder / "out/rocketmq-logs").iterdir())
    return dict(re.findall(r"(\S+) drydock: the broker has confirmed (\d+) settings", logs))


def write_files(session, files):
    folder = session.folder / "conf"
    folder.mkdir(exist_ok=True)
    for old in folder.iterdir():
        old.unlink()
    for index, values in enumerate(files):
        (folder / f"b{index}.conf").write_text("".join(f"{key}={value}\n" for key, value in values.items()))
    return ["--conf", "conf"]


def files_of_mode(mode):
    common = {"brokerName": "a", "namesrvAddr": "names.example:9876"}
    if mode == "dledger":
        peers = ";".join(f"n{i}-h{i}.example:40911" for i in range(3))
        group = {"enableDLegerCommitLog": "true", "dLegerGroup": "a", "dLegerPeers": peers}
        return [common | group | {"dLegerSelfId": f"n{i}"} for i in range(3)]
    if mode == "controller":
        return [common | {"enableControllerMode": "true", "controllerAddr": "c.example:9878"}] * 2
    if mode not in ("pair", "acting"):
        return [common]
    common |= {"enableSlaveActingMaster": "true"} if mode == "acting" else {}
    return [common | {"brokerRole": "SYNC_MASTER"}, common | {"brokerRole": "SLAVE", "brokerId": 1}]


def scenario(session, *faults, **keys):
    """Writes a drill that takes its topology from the user's files."""
    text = {"load": SLOW_LOAD, "demands": "safety", "expectations": ["acked_loss = 0"]}
    text["phases"] = {"prepare": "120 s", "warm": "1 s", "inject": "1 s", "hold": "1 s", "heal": "1 s"}
    text |= {"faults": {"plan": faults}} if faults else {}
    (session.folder / "drill.json").write_text(json.dumps(text | keys))
    return "drill.json"


def dledger_pool(session):
    """In apache/rocketmq#2457, a member that has started as a SLAVE has no pool when it leads."""
    kill = {"do": "process.kill", "on": "role:master", "when": "300 ms"}
    phases = {"prepare": "120 s", "warm": "1 s", "inject": "1 s", "hold": "80 s", "heal": "0 s"}
    for role, refuses in (("SLAVE", True), ("ASYNC_MASTER", False)):
        pool = {"transientStorePoolEnable": "true", "mappedFileSizeCommitLog": 1 << 20}
        files = [each | pool for each in files_of_mode("dledger")]
        files[1:] = [each | {"brokerRole": role, "brokerId": 1} for each in files[1:]]
        words = [scenario(session, kill, phases=phases), *write_files(session, files), *FAST]
        (result,) = run(session, f"members with the role {role} lose nothing", words, 0)
        busy = sum(each["count"] for each in result["health"]["failed_sends"] if "busy" in each["status"])
        session.check("only a former SLAVE refuses sends for good", (busy > 200) == refuses, str(busy))


def beyond_model(session):
    values = {"inSyncReplicas": 200, "enableConsumeQueueExt": True, "syncFlushTimeout": 0}
    file = drill(session, POWER_LOSS, conf={"a": values})
    session.expect("the model refuses the settings", ["run", file], 2)
    (lost,) = run(session, "the jars run with them", [file], 1)
    session.check("unflushed messages are lost", 0 < lost["metrics"]["acked_loss"] < lost["loss"]["acked"])
    counts = confirmed_counts(session)
    session.check("each start confirms them", counts == {"a#1": "3", "a#2": "3"}, str(counts))
    session.expect("the run replays", ["replay", "out/repro.json"], 1, EQUAL)

    change = {"do": "operator.reconfigure", "on": "a", "when": "0 s", "for": "0 s"}
    change["set"] = {"startAcceptSendRequestTimeStamp": 1 << 62}
    file = drill(session, change, demands="safety")
    session.expect("the model refuses the new setting", ["run", file], 2, "--world sim-rocketmq")
    (refused,) = run(session, "the jars take it", [file], 0)
    session.check("it has its effect", "system-error" in refused["statuses"], str(refused["statuses"]))

    file = drill(session, conf={"a": {"messageStorePlugIn": "com.example.Store"}})
    (missing,) = run(session, "a plug-in without its jar gives no answer", [file], 4)
    session.check("the class is named", "com.example.Store" in missing["note"], missing["note"])


def spelt_at_random(chance, kind, default):
    if kind == "boolean":
        return chance.choice([default, default.upper(), default + " ", "yes", str(default != "true")])
    number = int(default) + chance.choice([0, 1, 7])
    return chance.choice([number, f"+{number}", f"0{number}", f"{number} ", f"{number} # new"])


def generated(session):
    """Thirty clusters with random keys and spellings, in all modes and on three releases."""
    rows = [line.split("\t") for line in (ROOT / "tools/conf_table/properties.tsv").read_text().splitlines()]
    # Other values of these keys select another mode or another store, or keep a broker from starting.
    fixed = re.compile("Port|brokerId|Mode|DLe|Acting|Size|Num|duplication|[Rr]ocks|Time[sS]tamp|Perm")
    keys = [
        row[1:4]
        for row in rows
        if row[0] in ("BrokerConfig", "MessageStoreConfig", "NettyServerConfig", "NettyClientConfig")
        and re.fullmatch(r"true|false|\d+", row[3])
        and row[2] != "String"
        and not fixed.search(row[1])
    ]
    modes = ["single", "pair", "dledger", "fenced", "k8s-pv", "shared-fs", "acting", "controller"]
    for seed in range(30):
        chance = random.Random(seed)
        release = ("4.9.4", "5.3.3", "5.5.1")[seed % 3]
        mode = modes[seed // 3 % (6 if release == "4.9.4" else 8)]
        files = [
            base | {key: spelt_at_random(chance, kind, value) for key, kind, value in chance.sample(keys, 25)}
            for base in files_of_mode(mode)
        ]
        words = [scenario(session), *write_files(session, files), "--rocketmq", release, *FAST]
        words += ["--ha", mode] if mode in ("fenced", "k8s-pv", "shared-fs") else []
        done = session.run("run", *words, *WORLD, "--seed", 1, "--out", "out")
        counts = confirmed_counts(session) if done.returncode != 2 else {}
        session.check(
            f"cluster {seed} ({mode}, {release}, status {done.returncode}) confirms {counts}",
            done.returncode != 3 and len(counts) >= len(files) and "0" not in counts.values(),
            done.stdout + done.stderr,
        )


if __name__ == "__main__":
    sys.exit(main(dledger_pool, beyond_model, generated))
